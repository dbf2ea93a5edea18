package io.millrace.client.deadletter;

import io.millrace.client.topic.KeyWriters;
import io.millrace.client.topic.TopicKeys;
import io.millrace.model.Splits;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// What the cluster says about a topic that dead letters name as their source.
///
/// @param formerId   its id in the cluster that a link has copied it from; else the same as `id`
/// @param partitions 0 if it does not exist
/// @param writers    where its keys belong
/// @param obstacle   why dead letters that name it may be forged; null if forging them gains nothing
/// @param addressees the share groups that can get dead letters back alone; null if the cluster takes no redriven
///                   batches, as before its upgrade
record RedriveSource(
        Uuid id,
        Uuid formerId,
        int partitions,
        KeyWriters writers,
        @Nullable String obstacle,
        @Nullable Set<String> addressees) {

    static final RedriveSource MISSING = new RedriveSource(
            Uuid.ZERO_UUID,
            Uuid.ZERO_UUID,
            0,
            new KeyWriters(new TopicKeys(0, null, Splits.NONE), List.of(), false),
            null,
            null);

    boolean exists() {
        return partitions > 0;
    }

    /// The partition to which a record goes back: its former partition, unless its key is known to belong
    /// elsewhere.
    ///
    /// @param former -1 if it is unknown, or does not exist any more
    /// @param offset where the record was in that partition
    int partitionOf(@Nullable ByteBuffer key, int former, long offset) {
        if (key == null) return Math.max(former, 0);
        var keys = writers.keys();
        return keys.declared() != null || former < 0
                ? keys.partitioner().partitionOf(key, partitions)
                : keys.descendantOf(key, former, offset, writers.likeliestFirst());
    }

    /// Whether a dead letter is from an earlier topic of this name.
    boolean hasReplaced(DeadLetterOrigin origin) {
        return origin.wasReplacedBy(id) && origin.wasReplacedBy(formerId);
    }
}
