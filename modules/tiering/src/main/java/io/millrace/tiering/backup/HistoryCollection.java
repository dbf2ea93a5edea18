package io.millrace.tiering.backup;

import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.request.coordinator.CoordinatorRuntime;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.tiering.cut.CommitSet;
import io.millrace.tiering.cut.Cut;
import io.millrace.tiering.cut.CutComparison;
import io.millrace.tiering.cut.CutHistory;
import io.millrace.tiering.cut.CutRequest;
import io.millrace.tiering.cut.OffsetTimeline;
import io.millrace.tiering.cut.Rollback;
import io.millrace.tiering.delay.DelayLogCopier;
import io.millrace.tiering.delay.DelayLogCopy;
import io.millrace.tiering.delay.DelayLogStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Gives one backup its [RecentHistory]: takes a cut, compares it with the previous backup, and copies the new
/// delayed records.
///
/// Invariant: the image is older than the cut. So the cut knows every commit and delivery in the backup's objects.
final class HistoryCollection {

    private static final int LOGS_AT_A_TIME = 4;

    private final ClusterClient cluster;
    private final TieringConfig config;
    private final Backup previous;
    private final RecentHistory before;
    private final Map<String, List<CommitSet.Offset>> groupsBefore;
    private final Backup backup;
    private final List<String> staleParts;

    /// @param previous   without a history if it is not known what has happened before
    /// @param staleParts gets what cannot be collected
    HistoryCollection(
            ClusterClient cluster, TieringConfig config, Backup previous, Backup backup, List<String> staleParts) {
        this.cluster = cluster;
        this.config = config;
        this.previous = previous;
        this.before = Objects.requireNonNullElse(previous.recent(), RecentHistory.EMPTY);
        this.groupsBefore = GroupOffsets.committed(previous.groups());
        this.backup = backup;
        this.staleParts = staleParts;
    }

    /// @param isUrgent see [CutComparison#extend]
    Task<Backup> run(int nodeId, boolean isUrgent, StoredBackups stored, LeaderReads reads) {
        // with thousands of producers, comparing takes too long for an event loop
        var fileThread = stored.fileThread();
        var compared = fileThread
                .run(() -> Result.of(sampleRequest()))
                .then(request -> new CutCollection(cluster, backup.image(), backup.wallMs(), nodeId)
                        .run(request)
                        .then(cut -> fileThread.run(() -> Result.of(compare(cut, isUrgent)))));
        return compared.then(found -> copyDelayLogs(
                        found.cut(), deliveredMs(found.timelines(), found.rollback()), stored.delayLogs(), reads)
                .then(copies -> Task.of(backup.withOffsets(offsetsAt(found.cut()))
                        .withRecent(new RecentHistory(
                                found.cuts(), found.timelines(), copies, Map.of(), List.copyOf(staleParts))))));
    }

    private record Comparison(
            Cut cut, CutHistory cuts, Rollback rollback, Map<PartitionId, OffsetTimeline> timelines) {}

    private Comparison compare(Cut cut, boolean isUrgent) {
        var cuts = CutComparison.extend(baseline(cut), cut, backup.image(), config, isUrgent);
        var rollback = Rollback.of(cuts, backup.image());
        return new Comparison(cut, cuts, rollback, timelines(cut, rollback));
    }

    private CutRequest.Sample sampleRequest() {
        var rollback = Rollback.of(before.cuts(), previous.image());
        var settledEnds = new LinkedHashMap<PartitionId, Long>();
        before.cuts()
                .positions()
                .forEach((id, position) -> settledEnds.put(id, Math.min(position.stableEnd(), rollback.stableEnd(id))));
        var settledStarts = new LinkedHashMap<PartitionId, Long>();
        for (var id : Backup.partitions(previous.image(), _ -> true)) {
            var log = previous.image().remoteLogs().of(id);
            var objects = log.objects();
            if (objects != null && objects.offsets().first() < log.startOffset())
                settledStarts.put(id, Math.min(log.startOffset(), rollback.inputStart(id)));
        }
        return new CutRequest.Sample(settledEnds, settledStarts);
    }

    /// Without an earlier cut, the history begins with this cut.
    private CutComparison.Previous baseline(Cut cut) {
        boolean isKnown = previous.recent() != null;
        var groups = isKnown ? groupsBefore : cut.groups();
        return new CutComparison.Previous(
                isKnown ? before.cuts() : CutHistory.beginningAt(cut.sample()),
                previous.wallMs(),
                previous.image().remoteLogs(),
                group -> groups.getOrDefault(group, List.of()));
    }

    /// A group that is missing in the cut may have commits that the history lacks, so it stays where it was.
    private Map<String, List<CommitSet.Offset>> offsetsAt(Cut cut) {
        var offsets = new TreeMap<>(cut.groups());
        int count = CutCollection.partitionCount(backup.image(), TopicNameRules.CONSUMER_OFFSETS);
        if (cut.isComplete()
                || count == 0
                || backup.image().topic(TopicNameRules.TRANSACTION_STATE).isEmpty()) return offsets;
        for (var group : GroupOffsets.committed(backup.groups()).keySet())
            if (cut.sample().committers().containsKey(group)
                    || !cut.sample().groupCoordinators().contains(CoordinatorRuntime.partitionOf(group, count)))
                offsets.putIfAbsent(group, groupsBefore.getOrDefault(group, List.of()));
        return offsets;
    }

    private Map<PartitionId, OffsetTimeline> timelines(Cut cut, Rollback rollback) {
        var timelines = new LinkedHashMap<PartitionId, OffsetTimeline>();
        for (var id : Backup.partitions(backup.image(), _ -> true)) {
            boolean isNew =
                    previous.wallMs() > 0 && previous.image().partition(id).isEmpty();
            var timeline = isNew
                    ? new OffsetTimeline(List.of(new OffsetTimeline.Point(previous.wallMs(), 0, null)))
                    : before.timeline(id);
            var sample = cut.sample().partitions().get(id);
            timelines.put(
                    id,
                    sample == null
                            ? before.timeline(id)
                            : timeline.with(cut.wallMs(), sample, rollback.stableEnd(id), config));
        }
        return timelines;
    }

    /// The store, and a copy of it that lags, have all delayed records that were delivered by then.
    private long deliveredMs(Map<PartitionId, OffsetTimeline> timelines, Rollback rollback) {
        long oldestMs = timelines.entrySet().stream()
                .filter(entry -> entry.getValue().lastDelivery() != null)
                .mapToLong(entry -> entry.getValue()
                        .reachedBy(rollback.stableEnd(entry.getKey()))
                        .map(OffsetTimeline.Point::wallMs)
                        .orElse(0L))
                .min()
                .orElse(backup.wallMs());
        return oldestMs - config.lookback().toMillis();
    }

    private Promise<SortedMap<Integer, DelayLogCopy>> copyDelayLogs(
            Cut cut, long deliveredMs, DelayLogStore store, LeaderReads reads) {
        var copies = new TreeMap<Integer, DelayLogCopy>();
        var topic = backup.image().topic(TopicNameRules.DELAYED_RECORDS).orElse(null);
        if (topic == null) return Promise.completed(copies);
        var failures = new ArrayList<String>();
        var indexes = IntStream.range(0, topic.partitions().size()).boxed().toList();
        var copied = Task.forEachConcurrently(indexes, LOGS_AT_A_TIME, index -> {
            var known = before.delayLogs().getOrDefault(index, DelayLogCopy.EMPTY);
            var offsets = cut.sample().delayLogs().get(index);
            copies.put(index, new DelayLogCopy(known.parts(), false));
            if (offsets == null) return Task.done();
            var source = new DelayLogCopier.Source(
                    backup.image().clusterId(),
                    index,
                    offsets,
                    cut.wallMs(),
                    offset -> reads.batches(new PartitionId(topic.id(), index), offset));
            var copier = new DelayLogCopier(store, source, known, deliveredMs);
            return copier.run()
                    .onFailure(failure -> failures.add(failure.message()))
                    .andFinally(() -> copies.put(index, copier.copy()))
                    .handle(_ -> Task.done());
        });
        return copied.result().map(_ -> {
            if (!copies.values().stream().allMatch(DelayLogCopy::isCurrent)) failures.add("not all are copied yet");
            if (!failures.isEmpty()) staleParts.add("delayed records (%s)".formatted(failures.getFirst()));
            return copies;
        });
    }
}
