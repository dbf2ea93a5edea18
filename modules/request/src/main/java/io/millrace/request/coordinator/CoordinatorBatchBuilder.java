package io.millrace.request.coordinator;

import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Packs the records of a coordinator's decisions into record batches. All records of a decision go into one
/// batch.
///
/// Batches are replicated atomically, so a new leader has either all records of a decision or none. If it had only
/// some of them, for example that a member has left but not the group's new epoch, the member's partitions would
/// never be reassigned.
///
/// @param <R> record
final class CoordinatorBatchBuilder<R> {

    /// A batch contains several decisions only up to this size.
    private static final int MAX_SHARED_BATCH_BYTES = 1 << 20;

    /// A decision that is larger than this is split between records that are independent of each other.
    private static final int MAX_BATCH_BYTES = 8 << 20;

    /// A decision that is larger than this is split anywhere, because a batch must fit into a frame between nodes.
    private static final int MAX_ATOMIC_BYTES = 96 << 20;

    private final CoordinatorKind<?, ?, R, ?> kind;
    private final long timestampMs;
    private final long wallClockLeadMs;
    private final List<BatchBuilder> batches = new ArrayList<>();
    private @Nullable ProducerIdAndEpoch batchProducer;
    private int batchBytes;

    /// @param clock gives all records their timestamp
    CoordinatorBatchBuilder(CoordinatorKind<?, ?, R, ?> kind, CoordinatorClock clock) {
        this.kind = kind;
        this.timestampMs = clock.nowMs();
        this.wallClockLeadMs = clock.wallClockLeadMs();
    }

    /// The batches, in log order.
    List<BatchBuilder> batches() {
        return batches;
    }

    /// Adds a decision.
    ///
    /// @param decision its durable records; not empty, and all in the same transaction or in none
    void add(List<R> decision) {
        var records = new ArrayList<LogRecord>(decision.size());
        int size = 0;
        for (var record : decision) {
            var encoded = kind.encode(kind.withTime(record, timeMs -> timeMs + wallClockLeadMs), timestampMs);
            records.add(encoded);
            size += sizeBytes(encoded);
        }
        var producer = kind.producer(decision.getFirst());
        boolean isShared = !batches.isEmpty()
                && batchBytes + size <= MAX_SHARED_BATCH_BYTES
                && Objects.equals(batchProducer, producer);
        if (!isShared) startBatch(producer);
        R previous = decision.getFirst();
        var remaining = records.iterator();
        for (var next : decision) {
            var record = remaining.next();
            int maxBytes = kind.areIndependent(previous, next) ? MAX_BATCH_BYTES : MAX_ATOMIC_BYTES;
            previous = next;
            if (batchBytes > 0 && batchBytes + sizeBytes(record) > maxBytes) startBatch(producer);
            batches.getLast().add(record);
            batchBytes += sizeBytes(record);
        }
    }

    /// Starts a batch. Records of a transaction go into batches with the producer's id and epoch, but without a
    /// sequence number, since the producer did not write them.
    private void startBatch(@Nullable ProducerIdAndEpoch producer) {
        var batch = new BatchBuilder();
        if (producer != null) {
            batch.producer(producer.id(), producer.epoch(), RecordBatch.NO_SEQUENCE)
                    .transactional();
        }
        batches.add(batch);
        batchProducer = producer;
        batchBytes = 0;
    }

    private static int sizeBytes(LogRecord record) {
        return sizeBytes(record.key()) + sizeBytes(record.value());
    }

    private static int sizeBytes(@Nullable ByteBuffer bytes) {
        return bytes == null ? 0 : bytes.remaining();
    }
}
