package io.millrace.tiering.backup;

import io.millrace.model.PartitionId;
import io.millrace.tiering.cut.CutHistory;
import io.millrace.tiering.cut.OffsetTimeline;
import io.millrace.tiering.delay.DelayLogCopy;
import io.millrace.tiering.delay.RestoredTarget;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// The part of a [Backup] with which a restore reconciles partitions that were uploaded at different times.
///
/// @param delayLogs  by partition of `__delayed_records`
/// @param targets    the partitions that get delayed records back; empty until a restore is planned
/// @param staleParts what the backup has taken from its predecessor, in words
public record RecentHistory(
        CutHistory cuts,
        Map<PartitionId, OffsetTimeline> timelines,
        SortedMap<Integer, DelayLogCopy> delayLogs,
        Map<PartitionId, RestoredTarget> targets,
        List<String> staleParts) {

    public static final RecentHistory EMPTY =
            new RecentHistory(CutHistory.EMPTY, Map.of(), Collections.emptySortedMap(), Map.of(), List.of());

    public OffsetTimeline timeline(PartitionId partition) {
        return timelines.getOrDefault(partition, OffsetTimeline.EMPTY);
    }

    public RecentHistory withTargets(Map<PartitionId, RestoredTarget> planned) {
        return new RecentHistory(cuts, timelines, delayLogs, planned, staleParts);
    }
}
