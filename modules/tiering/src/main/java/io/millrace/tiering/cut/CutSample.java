package io.millrace.tiering.cut;

import io.millrace.log.producer.LastDelivery;
import io.millrace.log.producer.TransactionPosition;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What leaders report while commits are held back.
///
/// @param partitions        those that may be tiered
/// @param delayLogs         the committed offsets of the partitions of `__delayed_records`
/// @param groupCoordinators the partitions of `__consumer_offsets` that are loaded
/// @param committers        by group, the ids of the producers that commit its offsets in transactions
public record CutSample(
        Map<PartitionId, OfPartition> partitions,
        SortedMap<Integer, OffsetRange> delayLogs,
        List<Integer> groupCoordinators,
        SortedMap<String, List<Long>> committers) {

    public static final CutSample NONE = union(List.of());

    /// @param isCopying whether its records are uploaded
    /// @param plainEnd  its leader knows of no transaction before this offset
    /// @param producers the ids of those that have ended transactions here
    public record OfPartition(
            boolean isCopying,
            long plainEnd,
            TransactionPosition position,
            List<Long> producers,
            @Nullable LastDelivery delivery) {}

    public static CutSample union(List<CutSample> samples) {
        var all = new CutSample(new LinkedHashMap<>(), new TreeMap<>(), new ArrayList<>(), new TreeMap<>());
        for (var sample : samples) {
            all.partitions.putAll(sample.partitions);
            all.delayLogs.putAll(sample.delayLogs);
            all.groupCoordinators.addAll(sample.groupCoordinators);
            all.committers.putAll(sample.committers);
        }
        return all;
    }
}
