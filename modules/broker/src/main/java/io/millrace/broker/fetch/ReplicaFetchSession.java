package io.millrace.broker.fetch;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.read.ReadResult;
import io.millrace.request.ColdReads;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The fetch session of a follower: the partitions that it replicates over one connection. Belongs to the
/// connection's loop.
///
/// A fetch reads only the partitions that are due: those in the request, and those whose listener has been
/// notified since the last fetch. So idle partitions cost nothing.
final class ReplicaFetchSession {

    /// The result of reading one partition.
    record Outcome(FollowerPartition partition, ReadResult.Done result) {}

    private static final long NS_PER_MS = 1_000_000;

    /// How long a fetch without new records waits before it checks for a new high watermark to send.
    private static final long HIGH_WATERMARK_DELAY_NS = 25 * NS_PER_MS;

    private final Shards shards;
    private final Shard shard;
    private final ColdReads coldReads;
    private final int node;
    private final long brokerEpoch;
    private final Map<PartitionId, FollowerPartition> partitions = new LinkedHashMap<>();
    private final Set<FollowerPartition> due = new LinkedHashSet<>();
    private final AtomicLong remainingSnapshotBytes = new AtomicLong();
    private final Set<FollowerPartition> behindHighWatermark = new LinkedHashSet<>();
    private @Nullable Promise<List<Outcome>> pendingFetch;
    private int maxBytes;
    private int nextEpoch;
    private Loop.@Nullable Timer timeoutTimer;
    private Loop.@Nullable Timer highWatermarkTimer;
    private boolean isReading;
    private boolean isTimedOut;
    private boolean isClosed;

    /// @param shard       the shard of the connection's loop
    /// @param brokerEpoch the epoch of the node's registration
    ReplicaFetchSession(Shards shards, Shard shard, ColdReads coldReads, int node, long brokerEpoch) {
        this.shards = shards;
        this.shard = shard;
        this.coldReads = coldReads;
        this.node = node;
        this.brokerEpoch = brokerEpoch;
    }

    int node() {
        return node;
    }

    long brokerEpoch() {
        return brokerEpoch;
    }

    /// Applies the changes of a fetch request: partitions that are added, updated or forgotten.
    ///
    /// @return false if the request does not have the expected session epoch; then nothing has changed
    boolean update(FetchRequestData request) {
        if (request.sessionEpoch() <= 0) {
            partitions.values().forEach(this::removeListener);
            partitions.clear();
            due.clear();
            behindHighWatermark.clear();
            nextEpoch = 0;
        } else if (request.sessionEpoch() != nextEpoch) {
            return false;
        }
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        for (var topic : request.forgottenTopicsData()) {
            for (int index : topic.partitions()) remove(new PartitionId(topic.topicId(), index));
        }
        for (var topic : request.topics()) {
            for (var requested : topic.partitions()) {
                var id = new PartitionId(topic.topicId(), requested.partition());
                var partition = partitions.get(id);
                if (partition == null) {
                    partition = add(id, requested);
                    partitions.put(id, partition);
                } else {
                    partition.updatePosition(requested);
                }
                due.add(partition);
            }
        }
        return true;
    }

    private FollowerPartition add(PartitionId id, FetchRequestData.FetchPartition requested) {
        var owner = shards.owner(id.topicId(), id.index());
        var self = new FollowerPartition[1];
        self[0] = new FollowerPartition(id, owner, requested, remainingSnapshotBytes, () -> {
            if (owner == shard) onChange(self[0]);
            else Shards.execute(shard, () -> onChange(self[0]));
        });
        return self[0];
    }

    private void remove(PartitionId id) {
        var partition = partitions.remove(id);
        if (partition == null) return;
        due.remove(partition);
        behindHighWatermark.remove(partition);
        removeListener(partition);
    }

    private void removeListener(FollowerPartition partition) {
        if (partition.owner() == shard) partition.removeListener();
        else Shards.execute(partition.owner(), partition::removeListener);
    }

    /// Completes as soon as there is anything new for the follower, or with an empty list after `maxWaitMs`. There
    /// must be only one fetch at a time.
    Promise<List<Outcome>> fetch(int maxWaitMs, int maxResponseBytes) {
        var response = new Promise<List<Outcome>>();
        pendingFetch = response;
        maxBytes = maxResponseBytes;
        isTimedOut = maxWaitMs <= 0;
        due.addAll(behindHighWatermark);
        behindHighWatermark.clear();
        read();
        if (!response.isDone() && !isTimedOut)
            timeoutTimer = shard.loop().schedule(maxWaitMs * NS_PER_MS, this::onTimeout);
        return response;
    }

    private void onChange(FollowerPartition partition) {
        if (partitions.get(partition.id()) != partition) return;
        due.add(partition);
        if (pendingFetch != null && !isReading) read();
    }

    private void onTimeout() {
        timeoutTimer = null;
        isTimedOut = true;
        if (!isReading) complete(List.of());
    }

    /// One round: reads the partitions that are due, each on the loop that owns it.
    private void read() {
        isReading = true;
        remainingSnapshotBytes.set(maxBytes);
        var reading = List.copyOf(due);
        due.clear();
        var byShard = new LinkedHashMap<Shard, List<FollowerPartition>>();
        for (var partition : reading) {
            byShard.computeIfAbsent(partition.owner(), _ -> new ArrayList<>()).add(partition);
        }
        var resultsByShard = new ArrayList<Promise<List<ReadResult.Done>>>(byShard.size());
        var partitionsByShard = List.copyOf(byShard.values());
        byShard.forEach(
                (owner, all) -> resultsByShard.add(shards.call(owner, shard, _ -> read(all), () -> refused(all))));
        Promise.allOf(resultsByShard).thenAccept(results -> onRoundDone(partitionsByShard, results));
    }

    /// Runs on the loop that owns all these partitions.
    private Promise<List<ReadResult.Done>> read(List<FollowerPartition> all) {
        var results = new ArrayList<Promise<ReadResult.Done>>(all.size());
        long remainingBytes = maxBytes;
        for (var partition : all) {
            var result = partition.read(coldReads, node, brokerEpoch, (int) remainingBytes, remainingBytes == maxBytes);
            results.add(result);
            if (result.isDone() && result.value() instanceof ReadResult.Records records) {
                remainingBytes = Math.max(0, remainingBytes - records.sizeBytes());
            }
        }
        return Promise.allOf(results);
    }

    private static List<ReadResult.Done> refused(List<FollowerPartition> all) {
        return all.stream()
                .<ReadResult.Done>map(_ -> new ReadResult.Refused(Errors.NOT_LEADER_OR_FOLLOWER, -1, -1))
                .toList();
    }

    private void onRoundDone(
            List<List<FollowerPartition>> partitionsByShard, List<List<ReadResult.Done>> resultsByShard) {
        isReading = false;
        var outcomes = new ArrayList<Outcome>();
        long remainingBytes = maxBytes;
        for (int s = 0; s < partitionsByShard.size(); s++) {
            for (int i = 0; i < partitionsByShard.get(s).size(); i++) {
                var partition = partitionsByShard.get(s).get(i);
                var result = resultsByShard.get(s).get(i);
                int bytes = result.sizeBytes();
                if (isClosed
                        || partition.isPostponed()
                        || partitions.get(partition.id()) != partition
                        || (bytes > remainingBytes && remainingBytes < maxBytes)) {
                    release(result);
                    if (!isClosed) due.add(partition);
                    continue;
                }
                remainingBytes -= bytes;
                if (partition.hasUnsentRecords()) due.add(partition);
                if (partition.hasChanges(result)) outcomes.add(new Outcome(partition, result));
                else if (partition.isBehindHighWatermark()) behindHighWatermark.add(partition);
            }
        }
        if (isClosed || isTimedOut || !outcomes.isEmpty()) complete(outcomes);
        else if (!due.isEmpty()) read();
        else scheduleHighWatermarkCheck();
    }

    private static void release(ReadResult.Done result) {
        if (result instanceof ReadResult.Records records && records.slice() != null) {
            records.slice().fileSlice().release();
        }
    }

    /// Schedules a check for new high watermarks. They do not notify the listeners, since that would take a
    /// message for every record.
    private void scheduleHighWatermarkCheck() {
        if (behindHighWatermark.isEmpty() || highWatermarkTimer != null) return;
        highWatermarkTimer = shard.loop().schedule(HIGH_WATERMARK_DELAY_NS, () -> {
            highWatermarkTimer = null;
            if (pendingFetch == null || isReading) return;
            due.addAll(behindHighWatermark);
            behindHighWatermark.clear();
            read();
        });
    }

    private void complete(List<Outcome> outcomes) {
        var response = pendingFetch;
        pendingFetch = null;
        if (timeoutTimer != null) timeoutTimer.cancel();
        timeoutTimer = null;
        if (highWatermarkTimer != null) highWatermarkTimer.cancel();
        highWatermarkTimer = null;
        if (response == null) {
            outcomes.forEach(outcome -> release(outcome.result()));
            return;
        }
        for (var outcome : outcomes) {
            outcome.partition().onSent(outcome.result());
            if (outcome.partition().isBehindHighWatermark()) behindHighWatermark.add(outcome.partition());
        }
        response.complete(outcomes);
    }

    /// The connection has closed.
    void onClosed() {
        isClosed = true;
        partitions.values().forEach(this::removeListener);
        partitions.clear();
        if (!isReading) complete(List.of());
    }
}
