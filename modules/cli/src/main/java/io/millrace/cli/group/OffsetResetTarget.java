package io.millrace.cli.group;

import io.millrace.cli.query.OffsetBounds;
import io.millrace.cli.query.OffsetLookup;
import io.millrace.cli.query.TopicPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// What `group reset-offsets` sets the committed offsets to. They are limited to each partition's offset range.
sealed interface OffsetResetTarget {

    /// The same position in every partition.
    record ToPosition(TopicPosition position) implements OffsetResetTarget {}

    /// The committed offset plus `records`, which may be negative.
    record Shift(long records) implements OffsetResetTarget {}

    /// Offsets from a file.
    record Restore(OffsetsFile saved) implements OffsetResetTarget {}

    /// The partitions with a committed offset, or with one in the file.
    default Set<TopicPartition> knownPartitions(Map<TopicPartition, OffsetAndMetadata> committed) {
        return this instanceof Restore(var saved) ? saved.offsets().keySet() : committed.keySet();
    }

    /// What a group becomes that does not exist yet: a share group if the offsets are those of one.
    default GroupType typeOfNewGroup() {
        return this instanceof Restore(var saved) ? saved.type() : GroupType.CLASSIC;
    }

    /// The change of the committed offset in each partition.
    ///
    /// @param partitions the selected partitions
    /// @param committed  the group's current offsets
    default List<OffsetMove> moves(
            Set<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> committed, OffsetLookup lookup)
            throws Exception {
        var moves = new ArrayList<OffsetMove>();
        switch (this) {
            case ToPosition(var position) ->
                position.resolve(partitions, lookup)
                        .forEach((partition, offset) -> moves.add(new OffsetMove(
                                partition, committed.get(partition), withMetadata(offset, committed.get(partition)))));
            case Shift(long records) -> {
                var bounds = OffsetBounds.of(partitions, lookup);
                for (var partition : partitions) {
                    var from = committed.get(partition);
                    if (from == null) continue; // No offset to shift.
                    long offset = bounds.clamp(partition, from.offset() + records);
                    moves.add(new OffsetMove(partition, from, withMetadata(offset, from)));
                }
            }
            case Restore(var saved) -> {
                var bounds = OffsetBounds.of(partitions, lookup);
                for (var partition : partitions) {
                    var previous = saved.offsets().get(partition);
                    var to = previous == null
                            ? null
                            : withMetadata(bounds.clamp(partition, previous.offset()), previous);
                    moves.add(new OffsetMove(partition, committed.get(partition), to));
                }
            }
        }
        return moves;
    }

    /// Keeps the metadata and leader epoch of an unchanged offset; they do not apply to any other offset.
    private static OffsetAndMetadata withMetadata(long offset, @Nullable OffsetAndMetadata known) {
        return known != null && known.offset() == offset ? known : new OffsetAndMetadata(offset);
    }
}
