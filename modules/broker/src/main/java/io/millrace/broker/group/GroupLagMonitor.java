package io.millrace.broker.group;

import io.millrace.broker.group.PartitionLag.Measurement;
import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.log.config.LogConfig;
import io.millrace.log.read.BatchTimeLookup;
import io.millrace.model.Clock;
import io.millrace.model.DeletedUnread;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.GroupPosition;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.read.TimeResult;
import io.millrace.request.FileTaskRunner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exports the lag of groups as metrics, in records and in seconds. One instance per event loop, for the
/// groups that the loop coordinates.
///
/// The lag in seconds is the age of the oldest batch that the group has not committed, by the batch's newest
/// timestamp; 0 if there is none. A file thread looks the timestamp up, once per batch and group.
///
/// The leaders of partitions without a replica on this node are asked for their bounds. For these partitions the
/// lag in seconds is 0.
///
/// It also starts the [UnreadScans], exports the [UnreadGauges] and the [GroupPosition]s, and sends the
/// [LogStartReports].
///
/// # Limits
///
/// The [LagBudget] decides which committed offsets get gauges of their own. The other offsets of a group share one
/// pair: the sum of their lags, and the age in the partition with the largest lag.
///
/// A round looks up at most
/// [#MAX_LOOKUPS_PER_ROUND] timestamps. The remaining offsets keep their last timestamp and come first in the next
/// round. Rounds never overlap.
final class GroupLagMonitor {

    static final int MAX_LOOKUPS_PER_ROUND = 500;

    /// Of these, so many may be in the object store, for the partitions of each loop: each downloads megabytes.
    static final int MAX_DOWNLOADS_PER_ROUND = 2;

    /// After so many sources and offsets, the loop handles requests.
    private static final int SLICE_SIZE = 2_000;

    private static final long READ_FAILED = Long.MIN_VALUE;
    private static final long POSTPONED = Long.MIN_VALUE + 1;
    private static final Logger LOG = LoggerFactory.getLogger(GroupLagMonitor.class);

    /// A group with offsets.
    ///
    /// @param offsets     in how many partitions; at least 1
    /// @param committedMs when it last committed or made progress, in milliseconds since 1970
    /// @param read        passes its offsets on
    record Source(String group, int offsets, boolean hasMembers, long committedMs, Consumer<OffsetReader> read) {}

    /// Receives up to where groups have read.
    interface OffsetReader {
        void onOffset(String topic, int partition, Position position);
    }

    /// How far a group is in a partition.
    ///
    /// @param finished how many records from `offset` on a share group has finished
    /// @param stored   null for a share group
    record Position(
            long offset,
            int finished,
            DeletedUnread deleted,
            @Nullable CommittedOffset stored) {

        static Position of(CommittedOffset stored) {
            return new Position(stored.offset(), 0, stored.deleted(), stored);
        }

        static Position ofShareGroup(long offset, int finished, DeletedUnread deleted) {
            return new Position(offset, finished, deleted, null);
        }
    }

    private final Shards shards;
    private final Shard shard;
    private final FileTaskRunner fileTasks;
    private final ShardContext context;
    private final LogStartReports logStarts;
    private final PartitionEnds starts;
    private final PartitionEnds ends;
    private final Clock clock;
    private final LagSeries series;
    private final UnreadScans scans;

    /// Offsets whose timestamp must be looked up, the longest waiting first.
    private final LinkedHashSet<PartitionLag> awaitingTimestamp = new LinkedHashSet<>();

    /// The sums that the current round computes.
    private LagSums sums = new LagSums();

    /// The offsets whose leaders have not answered in the current round.
    private final Set<PartitionLag> unanswered = new HashSet<>();

    /// Replaced by the loop in each round, and read by the thread that keeps the history of the metrics.
    private volatile List<GroupPosition> positions = List.of();

    private int sliceSize;
    private long round;
    private boolean isRoundRunning;

    /// @param ends   the ends of partitions on other nodes
    /// @param budget shared by all loops
    GroupLagMonitor(
            Shards shards,
            Shard shard,
            ShardContext context,
            LogStartReports logStarts,
            PartitionEnds ends,
            RecordSearch search,
            LagBudget budget) {
        this.shards = shards;
        this.shard = shard;
        this.context = context;
        this.fileTasks = FileTaskRunner.of(context);
        this.logStarts = logStarts;
        this.starts = logStarts.starts();
        this.ends = ends;
        this.clock = context.clock();
        this.scans = new UnreadScans(shard, search, logStarts.groups(), clock);
        this.series = new LagSeries(shards.all().indexOf(shard), budget, context.metrics(), lag -> {
            awaitingTimestamp.remove(lag);
            scans.remove(lag);
        });
        context.metrics().groupPositions(() -> positions);
    }

    /// Starts a round over all groups of the loop, unless the previous round is still running.
    void startRound(Collection<Source> sources) {
        if (isRoundRunning) return;
        isRoundRunning = true;
        round++;
        readSlice(series.beginRound(round, sources, clock.wallMs()).iterator());
    }

    void removeAll() {
        series.removeAll();
        positions = List.of();
    }

    /// Reads one slice per event loop iteration, so that requests are handled in between.
    private void readSlice(Iterator<Source> sources) {
        if (!sources.hasNext()) {
            series.endRound(sums);
            sums = new LagSums();
            measureLags();
            return;
        }
        for (sliceSize = 0; sliceSize < SLICE_SIZE && sources.hasNext(); sliceSize++) {
            var source = sources.next();
            source.read().accept((topic, partition, position) -> onOffset(source, topic, partition, position));
        }
        sums.measureSlice(shard, starts, ends).thenAccept(_ -> Shards.execute(shard, () -> readSlice(sources)));
    }

    private void onOffset(Source source, String topic, int partition, Position position) {
        var group = source.group();
        sliceSize++;
        var existing = shard.image().readableTopic(topic);
        if (existing.isEmpty() || existing.get().partition(partition).isEmpty()) return;
        var sourceId = shard.image().sourceId(existing.get().id());
        var key = new PartitionLag.Key(group, topic, partition);
        var lag = series.findOrAdd(key);
        if (position.stored() != null) series.exportIdleTime(group);
        if (lag != null) {
            lag.onCommittedOffset(round, sourceId, position.offset(), position.finished(), position.deleted());
            lag.onStored(existing.get().id(), position.stored(), source.hasMembers());
        } else if (series.trySum(group)) {
            sums.add(group, new PartitionId(sourceId, partition), position.offset(), position.finished());
        }
    }

    /// Reads the lag from the partitions.
    private void measureLags() {
        queryOwners(series.ofPartitions(), GroupLagMonitor::measureLag)
                .flatMap(this::askLeaders)
                .thenAccept(measured -> {
                    measured.forEach(PartitionLag::onMeasured);
                    publishPositions();
                    reportLogStarts();
                    scans.startPass(series.ofPartitions());
                    for (var lag : series.all()) {
                        if (lag.needsTimestamp()) awaitingTimestamp.add(lag);
                        else awaitingTimestamp.remove(lag);
                    }
                    updateTimestamps();
                });
    }

    private void publishPositions() {
        long nowNs = clock.monotonicNs();
        var byTopic = new LinkedHashMap<List<String>, GroupPosition>();
        for (var lag : series.all())
            byTopic.merge(
                    List.of(lag.key().group(), lag.key().topic()),
                    lag.position(!unanswered.contains(lag), nowNs),
                    GroupPosition::plus);
        unanswered.clear();
        positions = List.copyOf(byTopic.values());
    }

    /// A follower may have been measured, but only the leader knows why its log begins where it does.
    private void reportLogStarts() {
        var changed = new LinkedHashMap<PartitionLag.Key, PartitionId>();
        for (var lag : series.ofPartitions())
            if (lag.hasNewLogStart()) changed.put(lag.key(), new PartitionId(lag.topicId(), lag.partition()));
        if (changed.isEmpty()) return;
        starts.find(shard, new LinkedHashSet<>(changed.values())).thenAccept(found -> {
            var byGroup = new LinkedHashMap<String, List<GroupCommand.LogStart>>();
            changed.forEach((key, id) -> {
                var start = found.get(id);
                if (start != null && start.code() == Errors.NONE)
                    byGroup.computeIfAbsent(key.group(), _ -> new ArrayList<>())
                            .add(new GroupCommand.LogStart(
                                    key.topic(), key.partition(), start.offset(), start.deletedOnRequest()));
            });
            byGroup.forEach((group, seen) -> logStarts.send(shard, group, seen));
        });
    }

    private void updateUnread(long nowMs) {
        var image = shard.image();
        var configs = new HashMap<String, LogConfig>();
        for (var lag : series.ofPartitions())
            image.topic(lag.topicId())
                    .ifPresent(topic -> lag.updateUnread(
                            configs.computeIfAbsent(
                                    topic.name(),
                                    name -> LogConfig.from(context.topicValues().apply(image, name))),
                            nowMs));
    }

    /// Adds the lag in partitions that are not on this node.
    private Promise<Map<PartitionLag, Measurement>> askLeaders(Map<PartitionLag, Measurement> onThisNode) {
        var elsewhere = new LinkedHashMap<PartitionLag, PartitionId>();
        onThisNode.forEach((lag, measurement) -> {
            if (measurement.equals(Measurement.NO_LAG))
                elsewhere.put(lag, new PartitionId(lag.topicId(), lag.partition()));
        });
        if (elsewhere.isEmpty()) return Promise.completed(onThisNode);
        var ids = new LinkedHashSet<>(elsewhere.values());
        return Promise.allOf(List.of(starts.find(shard, ids), ends.find(shard, ids)))
                .map(found -> {
                    var all = new LinkedHashMap<>(onThisNode);
                    elsewhere.forEach((lag, id) -> {
                        var start = found.getFirst().get(id);
                        var end = found.getLast().get(id);
                        if (start != null && end != null && start.code() == Errors.NONE && end.code() == Errors.NONE)
                            all.put(lag, lag.measure(start.offset(), end.offset(), 0));
                        else {
                            all.put(lag, lag.measurement()); // until the leader answers
                            unanswered.add(lag);
                        }
                    });
                    return all;
                });
    }

    /// Runs on the loop of the partitions.
    private static Promise<List<Measurement>> measureLag(Shard owner, List<PartitionLag> measured) {
        return Promise.completed(
                measured.stream().map(lag -> measureLag(owner, lag)).toList());
    }

    private static Measurement measureLag(Shard owner, PartitionLag lag) {
        var partition = owner.replica(lag.topicId(), lag.partition());
        return partition == null ? Measurement.NO_LAG : lag.measure(partition);
    }

    private void updateTimestamps() {
        var requested = awaitingTimestamp.stream().limit(MAX_LOOKUPS_PER_ROUND).toList();
        queryOwners(requested, this::wakeAndLookUp).thenAccept(times -> {
            times.forEach((lag, timeMs) -> {
                if (timeMs == POSTPONED) return;
                awaitingTimestamp.remove(lag);
                if (timeMs == READ_FAILED) awaitingTimestamp.add(lag);
                else lag.onTimestamp(lag.measurement().firstUncommitted(), timeMs);
            });
            long nowMs = clock.wallMs();
            series.all().forEach(lag -> lag.updateSeconds(nowMs));
            updateUnread(nowMs);
            isRoundRunning = false;
        });
    }

    /// A dormant partition wakes once for each offset at which a group stays behind, unless the heap is full.
    private Promise<List<Long>> wakeAndLookUp(Shard owner, List<PartitionLag> requested) {
        if (owner.memory().isFullWith(0)) return lookUpTimestamps(owner, requested);
        var opened = requested.stream()
                .map(lag -> owner.find(lag.topicId(), lag.partition()))
                .toList();
        return Promise.allOf(opened).flatMap(_ -> lookUpTimestamps(owner, requested));
    }

    /// Runs on the loop of the partitions. Returns an empty list if the queue of the file threads is full.
    private Promise<List<Long>> lookUpTimestamps(Shard owner, List<PartitionLag> requested) {
        var lookups = new ArrayList<@Nullable BatchTimeLookup>();
        for (var lag : requested) lookups.add(timestampLookup(owner, lag));
        return fileTasks
                .submit(owner, () -> readTimestamps(lookups), List::<Long>of, _ -> {})
                .map(reading -> reading.flatMap(times -> withRemoteTimestamps(owner, requested, times)))
                .orElseGet(() -> Promise.completed(List.of()));
    }

    /// Adds the timestamps of the records that only the object store has.
    private static Promise<List<Long>> withRemoteTimestamps(
            Shard owner, List<PartitionLag> requested, List<Long> localTimes) {
        var times = new ArrayList<Promise<Long>>();
        int downloads = 0;
        for (int i = 0; i < localTimes.size(); i++) {
            var lag = requested.get(i);
            var partition = owner.partitionIfOpen(lag.topicId(), lag.partition());
            long first = lag.measurement().firstUncommitted();
            boolean isRemote = partition != null
                    && first >= partition.logStartOffset()
                    && first < partition.tiers().localStartOffset();
            boolean isDormant = owner.replica(lag.topicId(), lag.partition()) instanceof DormantReplica;
            if (isDormant && localTimes.get(i) < 0) times.add(Promise.completed(READ_FAILED));
            else if (partition == null || !isRemote) times.add(Promise.completed(localTimes.get(i)));
            else if (downloads++ < MAX_DOWNLOADS_PER_ROUND) times.add(remoteTimestamp(partition, first));
            else times.add(Promise.completed(POSTPONED));
        }
        return Promise.allOf(times);
    }

    private static Promise<Long> remoteTimestamp(Partition partition, long offset) {
        return partition
                .tiers()
                .findByTime(0, new OffsetRange(offset, partition.tiers().localStartOffset()))
                .map(result -> switch (result) {
                    case TimeResult.Found(var found) -> found.timestampMs();
                    case TimeResult.None() -> -1L;
                    case TimeResult.Failed _ -> READ_FAILED;
                });
    }

    private static @Nullable BatchTimeLookup timestampLookup(Shard owner, PartitionLag lag) {
        var partition = owner.partitionIfOpen(lag.topicId(), lag.partition());
        long first = lag.measurement().firstUncommitted();
        if (partition == null || first < partition.tiers().localStartOffset() || first >= partition.highWatermark())
            return null;
        return partition.offsetSearch().batchTime(first);
    }

    /// Runs on a file thread. Returns -1 for an offset without a timestamp, and [#READ_FAILED] if the read failed
    /// and must be retried after the others.
    private static List<Long> readTimestamps(List<@Nullable BatchTimeLookup> lookups) {
        var times = new ArrayList<Long>();
        IOException failure = null;
        for (var lookup : lookups) {
            long timeMs = -1;
            try {
                if (lookup != null) timeMs = lookup.find().orElse(-1);
            } catch (IOException e) {
                timeMs = READ_FAILED;
                failure = e;
            }
            times.add(timeMs);
        }
        if (failure != null)
            LOG.warn(
                    "cannot read the timestamps of uncommitted records, some lags in seconds are out of date: {}",
                    failure.toString());
        return times;
    }

    /// Runs `query` once on each loop that owns some of the partitions, and merges the results.
    ///
    /// @param query returns one result for each element of its list, in that order, or an empty list
    private <R> Promise<Map<PartitionLag, R>> queryOwners(
            Collection<PartitionLag> requested, BiFunction<Shard, List<PartitionLag>, Promise<List<R>>> query) {
        var byOwner = new LinkedHashMap<Shard, List<PartitionLag>>();
        for (var lag : requested) {
            byOwner.computeIfAbsent(shards.owner(lag.topicId(), lag.partition()), _ -> new ArrayList<>())
                    .add(lag);
        }
        var all = new LinkedHashMap<PartitionLag, R>();
        var queries = new ArrayList<Promise<Boolean>>();
        byOwner.forEach((owner, lagsOfOwner) ->
                queries.add(shards.call(owner, shard, target -> query.apply(target, lagsOfOwner), List::<R>of)
                        .map(results -> {
                            for (int i = 0; i < results.size(); i++) all.put(lagsOfOwner.get(i), results.get(i));
                            return true;
                        })));
        return Promise.allOf(queries).map(_ -> all);
    }
}
