package io.millrace.client.cost;

import io.millrace.client.plan.Effect;
import io.millrace.model.ByteSizeText;
import io.millrace.model.DurationText;
import java.util.Set;
import java.util.function.IntToLongFunction;

/// Which records of a topic a plan takes away. In each partition they are those before some offset.
sealed interface Cutoff {

    /// @param offset by partition
    record Before(IntToLongFunction offset) implements Cutoff {
        static final Before END = new Before(_ -> Effect.END);
    }

    record OlderThan(long ageMs) implements Cutoff {}

    /// The records stay in the topic, but share groups no longer get them.
    record Expired(long ageMs) implements Cutoff {}

    /// @param rollsSoon whether the plan also changes when segments are closed
    record BeyondSize(long partitionBytes, boolean rollsSoon) implements Cutoff {}

    /// @param groups as in `retention.consumers`
    record Consumed(Set<String> groups) implements Cutoff {}

    record OnlyInStore() implements Cutoff {}

    /// Any record may have a successor with its key.
    record Compacted() implements Cutoff {}

    /// What happens to the records, to follow their number.
    default String fate() {
        return switch (this) {
            case Before _ -> "will be deleted";
            case OlderThan(long ageMs) -> "will be deleted: older than " + DurationText.formatShort(ageMs);
            case Expired(long ageMs) -> "will expire: older than " + DurationText.formatShort(ageMs);
            case BeyondSize(long bytes, var _) -> "will be deleted: a partition keeps " + ByteSizeText.format(bytes);
            case Consumed(var groups) -> "will be deleted: consumed by " + String.join(", ", groups);
            case OnlyInStore _ -> "will be deleted: only in the object store";
            case Compacted _ -> "will be deleted: only the last record of each key stays";
        };
    }
}
