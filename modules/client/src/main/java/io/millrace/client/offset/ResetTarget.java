package io.millrace.client.offset;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Where a reset moves the committed offsets of a group. [#plan] limits them to the bounds of each partition.
public sealed interface ResetTarget {

    /// The same position in every partition.
    record ToPosition(TopicPosition position) implements ResetTarget {}

    /// The committed offset plus `records`, which may be negative.
    record Shift(long records) implements ResetTarget {}

    /// Offsets that were saved. A partition without a saved offset loses its committed offset.
    record Restore(Map<TopicPartition, ? extends @Nullable OffsetAndMetadata> saved) implements ResetTarget {}

    Pattern SHIFT = Pattern.compile("committed([+-]\\d{1,18})");

    /// Parses `committed-100`, `committed+100` or a [TopicPosition]; empty for any other text.
    static Optional<ResetTarget> parse(String text, long nowMs) {
        var shift = SHIFT.matcher(text);
        if (shift.matches()) return Optional.of(new Shift(Long.parseLong(shift.group(1))));
        return TopicPosition.parse(text, nowMs).map(ToPosition::new);
    }

    /// Whether the text is meant to count from the committed offsets, even if it is not valid.
    static boolean isShift(String text) {
        return text.startsWith("committed");
    }

    /// Says how the target was read, since plain numbers differ between the command line and the REST API.
    ///
    /// @param isolation with which the ends of the partitions are looked up
    default String meaning(IsolationLevel isolation) {
        boolean isStable = isolation == IsolationLevel.READ_COMMITTED;
        var end = isStable ? "the end, before open transactions" : "the end, after open transactions";
        return switch (this) {
            case ToPosition(TopicPosition.Earliest()) -> "the first record";
            case ToPosition(TopicPosition.Latest()) -> end;
            case ToPosition(TopicPosition.At(long offset)) -> "offset " + offset;
            case ToPosition(TopicPosition.Last(long count)) -> count + " before " + end;
            case ToPosition(TopicPosition.Since(long timeMs)) ->
                "the first record since " + Instant.ofEpochMilli(timeMs);
            case Shift(long records) ->
                Math.abs(records) + (records < 0 ? " before" : " after") + " the committed offset";
            case Restore _ -> "the saved offsets";
        };
    }

    /// The time for which the caller of [#plan] has to look up offsets; empty if the target is not a time.
    default Optional<Long> timestampMs() {
        return this instanceof ToPosition(TopicPosition.Since(long timeMs)) ? Optional.of(timeMs) : Optional.empty();
    }

    /// The change of the committed offset in each of `partitions`, in their order. A shift leaves out partitions
    /// without a committed offset.
    ///
    /// @param offsetsAtTime the first offsets since [#timestampMs]; without partitions that have none
    default List<OffsetMove> plan(
            Collection<TopicPartition> partitions,
            Map<TopicPartition, OffsetAndMetadata> committed,
            OffsetBounds bounds,
            Map<TopicPartition, Long> offsetsAtTime) {
        var moves = new ArrayList<OffsetMove>();
        for (var partition : partitions) {
            var from = committed.get(partition);
            var to = switch (this) {
                case ToPosition(var position) ->
                    withMetadata(position.offsetIn(partition, bounds, offsetsAtTime), from);
                case Shift(long records) -> shifted(from, records, partition, bounds);
                case Restore(var saved) -> shifted(saved.get(partition), 0, partition, bounds);
            };
            if (to != null || this instanceof Restore) moves.add(new OffsetMove(partition, from, to));
        }
        return moves;
    }

    private static @Nullable OffsetAndMetadata shifted(
            @Nullable OffsetAndMetadata known, long records, TopicPartition partition, OffsetBounds bounds) {
        return known == null ? null : withMetadata(bounds.clamp(partition, known.offset() + records), known);
    }

    /// Keeps the metadata and leader epoch of an unchanged offset; they do not apply to any other offset.
    private static OffsetAndMetadata withMetadata(long offset, @Nullable OffsetAndMetadata known) {
        return known != null && known.offset() == offset ? known : new OffsetAndMetadata(offset);
    }
}
