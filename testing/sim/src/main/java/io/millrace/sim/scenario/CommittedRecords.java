package io.millrace.sim.scenario;

import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Partition;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.scenario.SimProducer.SentBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Checks what a simulated cluster guarantees for one partition: acknowledged records are never lost, and
/// records that a consumer has read never change or disappear.
final class CommittedRecords {

    private record ReadBatch(OffsetRange offsets, ByteBuffer bytes) {}

    private final SimCluster cluster;
    private final TreeMap<Long, ReadBatch> readBatches = new TreeMap<>();
    private final Map<SentBatch, OffsetRange> acknowledgedOffsets = new HashMap<>();
    private final Map<Integer, Integer> leaderOfEpoch = new HashMap<>();
    private final Map<Integer, Long> durableEnds = new HashMap<>();
    private final Map<Partition, Long> highWatermarks = new HashMap<>();

    /// The nodes whose current process has registered with the controller.
    private final Set<Integer> registered = new HashSet<>();

    private long committedEnd;
    private long lastHighWatermark;
    private long deletedBefore;

    CommittedRecords(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// The highest offset below which records were readable on any node or acknowledged to a producer.
    long committedEnd() {
        return committedEnd;
    }

    /// Called before the leader's acknowledgement is sent to the producer.
    void onAcknowledged(SentBatch sent, OffsetRange offsets, SimReplicaNode leader, int epoch) {
        cluster.trace(() -> "node %d acknowledges %s at %s".formatted(leader.id(), sent, offsets));
        checkLeader(leader, epoch);
        var before = acknowledgedOffsets.put(sent, offsets);
        if (before != null && !before.equals(offsets)) {
            throw new InvariantViolation(
                    "P2", "%s was acknowledged at offsets %s, before at %s".formatted(sent, offsets, before));
        }
        checkNode(leader);
        if (offsets.end() > committedEnd) {
            throw new InvariantViolation(
                    "R1", "offsets %s are acknowledged, but the high watermark is %d".formatted(offsets, committedEnd));
        }
    }

    private void checkLeader(SimReplicaNode node, int epoch) {
        var other = leaderOfEpoch.putIfAbsent(epoch, node.id());
        if (other != null && other != node.id()) {
            throw new InvariantViolation(
                    "R8", "nodes %d and %d both lead in leader epoch %d".formatted(other, node.id(), epoch));
        }
    }

    /// Checks every node. Called after each step of the simulation.
    void checkNodes() {
        for (var node : cluster.nodes()) checkNode(node);
        var partitionState = cluster.partitionState();
        for (var node : cluster.nodes()) {
            // an unregistered node cannot lead; when it registers, it reports whether it lost data
            boolean isTrusted = registered.contains(node.id())
                    && (partitionState.inSync().contains(node.id())
                            || partitionState.eligibleLeaders().contains(node.id()));
            long durableEnd = durableEnds.getOrDefault(node.id(), 0L);
            if (isTrusted && durableEnd < committedEnd) {
                throw new InvariantViolation(
                        "R9",
                        "node %d may lead with durable end offset %d, but %d is committed"
                                .formatted(node.id(), durableEnd, committedEnd));
            }
        }
    }

    private void checkNode(SimReplicaNode node) {
        if (node.isAlive() && cluster.controller().isRegistered(node)) registered.add(node.id());
        else if (node.isAlive()) registered.remove(node.id());
        var partition = node.partition();
        if (partition == null || partition.isOffline()) return;
        durableEnds.put(node.id(), partition.durableEnd());
        long highWatermark = partition.highWatermark();
        var before = highWatermarks.put(partition, highWatermark);
        if (before != null && highWatermark < before) {
            throw new InvariantViolation("R5", "the high watermark went back: %s, before %d".formatted(node, before));
        }
        if (partition.isLeader()) checkLeader(node, partition.state().leaderEpoch());
        if (highWatermark > partition.logEndOffset()) throw new InvariantViolation("R5", node.toString());
        committedEnd = Math.max(committedEnd, highWatermark);
    }

    /// Reads from a node at `offset`, as a consumer would.
    ///
    /// @return the offset to continue at; `offset` itself when there is nothing to read yet
    long read(SimReplicaNode node, long offset, ReadContext reader) {
        var partition = node.partition();
        if (partition == null) return offset;
        while (true) {
            switch (partition.read(reader, offset, 1 << 10, true)) {
                case ReadResult.Records(var slice, long highWatermark, var _, var _, var _, var _, var _) -> {
                    if (partition.isLeader()) checkHighWatermark(node, highWatermark);
                    if (slice == null) return offset;
                    try {
                        return checkBatches(node, offset, slice.fileSlice().readFully());
                    } catch (IOException e) {
                        throw new InvariantViolation("R1", "I/O error on a fault-free disk: " + e, e);
                    } finally {
                        slice.fileSlice().release();
                    }
                }
                case ReadResult.Refused(var code, var _, var _, var _) -> {
                    if (code == Errors.OFFSET_OUT_OF_RANGE) {
                        if (offset < partition.logStartOffset() && offset < deletedBefore) {
                            return partition.logStartOffset();
                        }
                        throw new InvariantViolation(
                                "R7",
                                "%s returned OFFSET_OUT_OF_RANGE for offset %d, which is not deleted"
                                        .formatted(node, offset));
                    }
                    return offset;
                }
                case ReadResult.Diverged diverged -> throw new InvariantViolation("R11", diverged.toString());
                case ReadResult.Download _ -> throw new IllegalStateException("this node has no object store");
                case ReadResult.Cold(var lookup) -> {
                    lookup.run();
                    if (partition.reader().completeLookup(lookup).isPresent()) return offset;
                }
            }
        }
    }

    /// A consumer that moves from leader to leader must never see the high watermark go back.
    private void checkHighWatermark(SimReplicaNode node, long highWatermark) {
        if (highWatermark < 0) return;
        if (highWatermark < lastHighWatermark) {
            throw new InvariantViolation(
                    "R5",
                    "%s returned high watermark %d, before it was %d"
                            .formatted(node, highWatermark, lastHighWatermark));
        }
        lastHighWatermark = highWatermark;
    }

    /// A DeleteRecords request for everything before `offset` was made.
    void onDeleted(long offset) {
        deletedBefore = Math.max(deletedBefore, offset);
    }

    private long checkBatches(SimReplicaNode node, long offset, ByteBuffer bytes) {
        long next = offset;
        int at = bytes.position();
        while (bytes.limit() - at >= RecordBatch.HEADER_BYTES) {
            var batch = new RecordBatch(bytes, at);
            int size = batch.sizeBytes();
            if (bytes.limit() - at < size) break;
            // clients discard batches with a wrong checksum
            if (node.hasCorruptedData() && batch.crc() != batch.computeCrc()) break;
            var copy = ByteBuffer.allocate(size).put(0, bytes, at, size);
            if (batch.endOffset() > offset) {
                addBatch(node, next, new ReadBatch(new OffsetRange(batch.baseOffset(), batch.endOffset()), copy));
                next = batch.endOffset();
            }
            at += size;
        }
        return next;
    }

    private void addBatch(SimReplicaNode node, long next, ReadBatch read) {
        if (read.offsets().first() > next && next >= deletedBefore) {
            throw new InvariantViolation(
                    "R1", "%s has a gap from offset %d to %s".formatted(node, next, read.offsets()));
        }
        var before = readBatches.putIfAbsent(read.offsets().first(), read);
        if (before != null && !before.bytes().equals(read.bytes())) {
            throw new InvariantViolation(
                    "R3",
                    "%s returned %s, but %s was read there before"
                            .formatted(node, toBatch(read.bytes()), toBatch(before.bytes())));
        }
    }

    private static RecordBatch toBatch(ByteBuffer bytes) {
        return new RecordBatch(bytes, 0);
    }

    /// Called when everything was read from the first offset on. Every acknowledged batch must be there, at its
    /// acknowledged offsets, and none twice.
    void checkAcknowledged() {
        var bySequence = new HashMap<String, ReadBatch>();
        for (var each : readBatches.values()) {
            var batch = toBatch(each.bytes());
            var duplicate = bySequence.put(batch.producerId() + "/" + batch.baseSequence(), each);
            if (duplicate != null) {
                throw new InvariantViolation(
                        "P2", "%s is stored twice, also at offsets %s".formatted(batch, duplicate.offsets()));
            }
        }
        acknowledgedOffsets.forEach((sent, offsets) -> {
            var found = readBatches.get(offsets.first());
            if (found == null && offsets.first() < deletedBefore) return;
            if (found == null || !sent.matches(found.bytes())) {
                throw new InvariantViolation(
                        "R1",
                        "%s was acknowledged at offsets %s, but the log has %s there"
                                .formatted(sent, offsets, describe(found)));
            }
        });
    }

    private static String describe(@Nullable ReadBatch found) {
        return found == null ? "nothing" : toBatch(found.bytes()).toString();
    }
}
