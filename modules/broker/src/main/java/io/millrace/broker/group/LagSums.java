package io.millrace.broker.group;

import io.millrace.broker.group.PartitionLag.Measurement;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Adds up the lag of each group in the partitions that have no gauges of their own, during one round of the
/// [GroupLagMonitor]. There may be millions of such offsets, so it keeps only the current slice of them. Used on
/// the loop that coordinates the groups.
final class LagSums {

    /// The lag of one group.
    ///
    /// @param worst      the partition with the largest lag
    /// @param isComplete whether all leaders have answered
    record Sum(long records, PartitionId worst, Measurement inWorst, boolean isComplete) {

        private Sum plus(Sum other) {
            var larger = other.inWorst.records() > inWorst.records() ? other : this;
            return new Sum(records + other.records, larger.worst, larger.inWorst, isComplete && other.isComplete);
        }

        /// The lag does not fall because a leader is silent.
        void exportAs(PartitionLag lag) {
            if (!isComplete && records < lag.measurement().records()) return;
            lag.takeAgeFrom(worst);
            lag.onMeasured(new Measurement(inWorst.firstUncommitted(), records, inWorst.log(), 0));
        }
    }

    private record Offset(String group, PartitionId partition, long committed, int finished) {}

    private final List<Offset> slice = new ArrayList<>();
    private final Map<String, Sum> sums = new HashMap<>();

    void add(String group, PartitionId partition, long committedOffset, int finished) {
        slice.add(new Offset(group, partition, committedOffset, finished));
    }

    /// Asks the leaders about the offsets that were added since the last call. No offset may be added meanwhile.
    Promise<Boolean> measureSlice(Shard shard, PartitionEnds starts, PartitionEnds ends) {
        if (slice.isEmpty()) return Promise.completed(true);
        var ids = slice.stream().map(Offset::partition).distinct().toList();
        return Promise.allOf(List.of(starts.find(shard, ids), ends.find(shard, ids)))
                .map(found -> {
                    for (var offset : slice)
                        sums.merge(offset.group(), measure(offset, found.getFirst(), found.getLast()), Sum::plus);
                    slice.clear();
                    return true;
                });
    }

    private static Sum measure(
            Offset offset, Map<PartitionId, PartitionEnds.End> starts, Map<PartitionId, PartitionEnds.End> ends) {
        var start = starts.get(offset.partition());
        var end = ends.get(offset.partition());
        if (start == null || end == null || start.code() != Errors.NONE || end.code() != Errors.NONE)
            return new Sum(0, offset.partition(), Measurement.NO_LAG, false);
        var lag = Measurement.of(offset.committed(), offset.finished(), start.offset(), end.offset(), 0);
        return new Sum(lag.records(), offset.partition(), lag, true);
    }

    /// Null if no offset of the group was added.
    @Nullable
    Sum of(String group) {
        return sums.get(group);
    }
}
