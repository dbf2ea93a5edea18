package io.millrace.link.mirror;

import io.millrace.link.cluster.Brokers;
import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.model.Task;
import io.millrace.model.link.MirrorState;
import io.millrace.model.record.RecordBatch;
import io.millrace.request.ConcurrencyLimiter;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// Finds out whether a mirror that was behind for longer than `delete.retention.ms` can go on.
///
/// Compaction removes a tombstone or marker only after the records that it concerns. So the audit first notes the
/// holes that lie ahead, and then checks that the source still has every record of the mirror. If so, these holes
/// hide nothing that the mirror needs.
final class CompactionAudit {

    private static final int READ_BYTES = 1 << 20;

    /// Eight bytes each. The holes after these need another audit.
    private static final int MAX_HOLES = 1 << 17;

    /// @param pauseNs counts bytes from the source, and says how long to wait for the rate limit
    record Limits(ConcurrencyLimiter running, LongUnaryOperator pauseNs) {}

    /// Batches in which, or before which, compaction has removed records.
    static final class Holes {

        static final Holes NONE = new Holes(LongStream.empty());

        private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

        private final long[] hashes;

        private Holes(LongStream hashes) {
            this.hashes = hashes.sorted().toArray();
        }

        /// @param previousEnd of the batch before it
        static boolean isHole(long previousEnd, RecordBatch batch) {
            return batch.baseOffset() > previousEnd || !BatchIdentity.hasAllRecords(batch);
        }

        /// False also if the hole has grown.
        boolean contains(long previousEnd, RecordBatch batch) {
            return Arrays.binarySearch(hashes, hash(previousEnd, batch)) >= 0;
        }

        private static long hash(long previousEnd, RecordBatch batch) {
            return (previousEnd * MULTIPLIER + batch.baseOffset()) * MULTIPLIER + batch.recordCount();
        }
    }

    private final SourceCluster source;
    private final PartitionAddress address;
    private final LedMirror mirror;
    private final Limits limits;
    private final long end;
    private final LongStream.Builder holes = LongStream.builder();
    private int holeCount;
    private long sourceEnd = Long.MAX_VALUE;
    private long position;

    /// @param mirror its log is all committed, and does not grow meanwhile
    CompactionAudit(SourceCluster source, PartitionAddress address, LedMirror mirror, Limits limits) {
        this.source = source;
        this.address = address;
        this.mirror = mirror;
        this.limits = limits;
        this.end = mirror.partition().logEndOffset();
        this.position = end;
    }

    /// The harmless holes; empty if a tombstone or marker may be missing.
    Task<Optional<Holes>> run() {
        var isIntact =
                limits.running().submit(() -> Task.repeat(this::noteHoles).then(_ -> hasAllCopiedRecords()));
        return isIntact.map(intact -> intact ? Optional.of(new Holes(holes.build())) : Optional.empty());
    }

    private Task<Boolean> noteHoles() {
        return readSource().map(read -> {
            sourceEnd = Math.min(sourceEnd, read.highWatermark());
            for (var batch : read.batches()) {
                if (batch.endOffset() <= position) continue;
                if (Holes.isHole(position, batch)) {
                    holes.add(Holes.hash(position, batch));
                    holeCount++;
                }
                position = batch.endOffset();
            }
            return position < sourceEnd && holeCount < MAX_HOLES;
        });
    }

    /// What the source has deleted by retention is about to be deleted here, but an open transaction would stay open.
    private Task<Boolean> hasAllCopiedRecords() {
        return PartitionRequests.offset(source, address, PartitionRequests.EARLIEST)
                .then(start -> {
                    position = Math.max(start, mirror.partition().logStartOffset());
                    if (mirror.log().openTransactions().stream().anyMatch(open -> open.txnFirstOffset() < position))
                        return Task.of(false);
                    return Task.repeat(this::compare).map(_ -> position >= end);
                });
    }

    /// Advances the position over records that the source still has.
    private Task<Boolean> compare() {
        if (position >= end) return Task.of(false);
        return read(mirror.cluster(), mirror.address()).combine(this::readSource, (own, other) -> {
            long next = Math.min(
                    own.batches().getLast().endOffset(),
                    other.batches().getLast().endOffset());
            var counts = other.batches().stream()
                    .collect(Collectors.toMap(RecordBatch::baseOffset, RecordBatch::recordCount));
            boolean hasAll = own.batches().stream()
                    .filter(batch -> batch.baseOffset() < next && !batch.isControl())
                    .allMatch(batch -> counts.getOrDefault(batch.baseOffset(), -1) >= batch.recordCount());
            if (hasAll) position = next;
            return hasAll;
        });
    }

    private Task<PartitionRequests.Read> readSource() {
        return read(source, address).then(read -> {
            long bytes =
                    read.batches().stream().mapToLong(RecordBatch::sizeBytes).sum();
            return mirror.cluster().after(limits.pauseNs().applyAsLong(bytes)).then(_ -> Task.of(read));
        });
    }

    /// Fails unless it gets beyond the position.
    private Task<PartitionRequests.Read> read(Brokers brokers, PartitionAddress partition) {
        if (!mirror.isIn(MirrorState::isCopying)) return Task.failed("this node does not copy the partition any more");
        return PartitionRequests.read(brokers, partition, position, READ_BYTES)
                .then(read ->
                        read.batches().isEmpty() || read.batches().getLast().endOffset() <= position
                                ? Task.failed("offset %d of %s cannot be read now".formatted(position, partition))
                                : Task.of(read));
    }
}
