package io.millrace.sim.scenario;

import io.millrace.model.PartitionId;
import io.millrace.model.PurgePoint;
import io.millrace.net.Loop;
import io.millrace.replica.Partition;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.FetchPosition;
import io.millrace.rpc.replication.FetchedPartition;
import io.millrace.sim.InvariantViolation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The leader's fetch session with one follower: the fetch positions of its partitions, and the offsets it was
/// sent last.
final class SimFetchSession {

    private record SentOffsets(long highWatermark, long logStartOffset) {}

    private static final ByteBuffer NO_RECORDS = ByteBuffer.allocate(0);

    private final SimReplicaNode server;
    private final int followerId;
    private final long followerEpoch;
    private final SimNetwork.Connection connection;
    private final Consumer<List<FetchedPartition>> onResponse;
    private final Map<PartitionId, FetchPosition> positions = new LinkedHashMap<>();
    private final Map<PartitionId, SentOffsets> lastSentOffsets = new HashMap<>();
    private final Runnable listener = this::onUpdate;
    private Loop.@Nullable Timer deadline;
    private boolean isFetchPending;

    /// @param onResponse receives the response, on the follower
    SimFetchSession(
            SimReplicaNode server,
            int followerId,
            long epoch,
            SimNetwork.Connection connection,
            Consumer<List<FetchedPartition>> onResponse) {
        this.server = server;
        this.followerId = followerId;
        this.followerEpoch = epoch;
        this.connection = connection;
        this.onResponse = onResponse;
    }

    void fetch(List<FetchPosition> changed, List<PartitionId> forgotten, int maxWaitMs, int maxBytes) {
        for (var id : forgotten) {
            positions.remove(id);
            lastSentOffsets.remove(id);
        }
        for (var position : changed) positions.put(position.partition(), position);
        isFetchPending = true;
        deadline = server.loop().schedule(TimeUnit.MILLISECONDS.toNanos(maxWaitMs), () -> {
            deadline = null;
            if (isFetchPending) respond(read());
        });
        onUpdate();
    }

    /// New records or a new high watermark may be available.
    private void onUpdate() {
        if (!isFetchPending) return;
        var responses = read();
        if (responses.stream().anyMatch(each -> mustRespond(each) || !lastSentOffsets.containsKey(each.partition()))) {
            respond(responses);
            return;
        }
        for (var position : positions.values()) {
            var partition = findPartition(position.partition());
            if (partition != null) partition.addListener(readContext(position), listener);
        }
    }

    private static boolean mustRespond(FetchedPartition response) {
        return response.records().hasRemaining() || response.code() != Errors.NONE || response.divergingEnd() >= 0;
    }

    private void respond(List<FetchedPartition> responses) {
        close();
        for (var each : responses)
            lastSentOffsets.put(each.partition(), new SentOffsets(each.highWatermark(), each.logStartOffset()));
        connection.sendToClient(() -> onResponse.accept(responses));
    }

    void close() {
        isFetchPending = false;
        if (deadline != null) deadline.cancel();
        deadline = null;
        for (var id : positions.keySet()) {
            var partition = findPartition(id);
            if (partition != null) partition.removeListener(listener);
        }
    }

    private @Nullable Partition findPartition(PartitionId id) {
        return server.isAlive() ? server.shard().partitionIfOpen(id.topicId(), id.index()) : null;
    }

    private ReadContext readContext(FetchPosition position) {
        return new ReadContext.Follower(followerId, followerEpoch, position.leaderEpoch(), position.lastEpoch());
    }

    private List<FetchedPartition> read() {
        var responses = new ArrayList<FetchedPartition>();
        for (var position : positions.values()) {
            var partition = findPartition(position.partition());
            var found = partition == null ? error(position, Errors.NOT_LEADER_OR_FOLLOWER) : read(partition, position);
            var lastSent = lastSentOffsets.get(position.partition());
            boolean isNew = !new SentOffsets(found.highWatermark(), found.logStartOffset()).equals(lastSent);
            if (isNew || mustRespond(found)) responses.add(found);
        }
        return responses;
    }

    private static FetchedPartition error(FetchPosition position, Errors code) {
        return new FetchedPartition(position.partition(), code, -1, -1, -1, -1, NO_RECORDS);
    }

    private FetchedPartition read(Partition partition, FetchPosition position) {
        while (true) {
            var result = partition.read(readContext(position), position.offset(), position.maxBytes(), true);
            partition.deletions().onReplicaLogStart(followerId, followerEpoch, position.logStartOffset());
            switch (result) {
                case ReadResult.Records(var slice, long highWatermark, var _, long start, var _, var _, var _) -> {
                    if (slice == null) return fetched(position, highWatermark, start, NO_RECORDS);
                    try {
                        return fetched(
                                position,
                                highWatermark,
                                start,
                                slice.fileSlice().readFully());
                    } catch (IOException e) {
                        throw new InvariantViolation("R1", "I/O error on a fault-free disk: " + e, e);
                    } finally {
                        slice.fileSlice().release();
                    }
                }
                case ReadResult.Refused refused -> {
                    return refused(
                            position,
                            refused.code() == Errors.OFFSET_OUT_OF_RANGE
                                    ? refused.with(partition.reader().readProducerSnapshot(refused.logStartOffset()))
                                    : refused);
                }
                case ReadResult.Diverged(var common, long highWatermark, long start) -> {
                    return new FetchedPartition(
                            position.partition(),
                            Errors.NONE,
                            highWatermark,
                            start,
                            common.epoch(),
                            common.endOffset(),
                            NO_RECORDS);
                }
                case ReadResult.Download _ -> throw new IllegalStateException("this node has no object store");
                case ReadResult.Cold(var lookup) -> {
                    lookup.run();
                    var failed = partition.reader().completeLookup(lookup);
                    if (failed.isPresent()) return refused(position, failed.get());
                }
            }
        }
    }

    private static FetchedPartition refused(FetchPosition position, ReadResult.Refused refused) {
        return new FetchedPartition(
                position.partition(),
                refused.code(),
                refused.highWatermark(),
                refused.logStartOffset(),
                -1,
                -1,
                NO_RECORDS,
                refused.producerSnapshot(),
                PurgePoint.NONE,
                null);
    }

    private static FetchedPartition fetched(
            FetchPosition position, long highWatermark, long start, ByteBuffer records) {
        return new FetchedPartition(position.partition(), Errors.NONE, highWatermark, start, -1, -1, records);
    }

    /// The follower has synced its log up to these offsets.
    void onDurable(List<DurableOffset> ends) {
        for (var end : ends) {
            var partition = findPartition(end.partition());
            if (partition != null) partition.onReplicaDurable(followerId, followerEpoch, end);
        }
    }
}
