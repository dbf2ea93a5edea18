package io.millrace.sim.scenario;

import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.scenario.SimProducer.SentBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The expected content of a partition: every appended batch once, in order, and which of them must survive a
/// process crash or a power failure.
final class ExpectedBatches {

    private record AppendedBatch(OffsetRange offsets, SentBatch sent, ByteBuffer bytes) {}

    private final List<AppendedBatch> inOrder = new ArrayList<>();
    private final Map<SentBatch, AppendedBatch> bySent = new HashMap<>();

    /// Records below this offset were acknowledged or readable, so they must never be lost.
    private long guaranteedEnd;

    /// Records below this offset were readable by consumers.
    private long readableEnd;

    /// Records below this offset must survive a process crash.
    private long writtenEnd;

    /// The expected log end offset.
    long endOffset() {
        return inOrder.isEmpty() ? 0 : inOrder.getLast().offsets().end();
    }

    /// The offsets of a batch; null when it is not in the log.
    @Nullable
    OffsetRange offsetsOf(SentBatch sent) {
        var appended = bySent.get(sent);
        return appended == null ? null : appended.offsets();
    }

    /// Adds a batch before it is appended, because a crash during the append may leave it in the log.
    OffsetRange append(SentBatch sent, int leaderEpoch) {
        var bytes = sent.copyBytes();
        var batch = new RecordBatch(bytes, 0);
        batch.setBaseOffsetAndEpoch(endOffset(), leaderEpoch);
        var appended = new AppendedBatch(new OffsetRange(batch.baseOffset(), batch.endOffset()), sent, bytes);
        inOrder.add(appended);
        bySent.put(sent, appended);
        return appended.offsets();
    }

    /// An acknowledgement has told a producer that everything before `end` is durable.
    void onAcknowledged(long end) {
        guaranteedEnd = Math.max(guaranteedEnd, end);
    }

    /// Consumers can read up to `highWatermark`, which must never go back, not even after a restart.
    void onHighWatermark(long highWatermark) {
        if (highWatermark < readableEnd || highWatermark > endOffset()) {
            throw new InvariantViolation(
                    "R5", "the high watermark is %d, before it was %d: %s".formatted(highWatermark, readableEnd, this));
        }
        readableEnd = highWatermark;
        onAcknowledged(highWatermark);
    }

    /// Everything appended so far was written to the file.
    void onWritten() {
        writtenEnd = endOffset();
    }

    /// The process has ended.
    void onProcessEnded(boolean isClosed, boolean isPowerFailure) {
        if (isClosed) guaranteedEnd = endOffset();
        writtenEnd = isPowerFailure ? guaranteedEnd : Math.max(guaranteedEnd, writtenEnd);
    }

    /// The next process has recovered a log that ends at `foundEnd`. Lost batches may be appended again.
    void onRecovered(long foundEnd) {
        if (foundEnd < writtenEnd) {
            throw new InvariantViolation(
                    "R1",
                    "records were lost: the log ends at %d, expected at least %d".formatted(foundEnd, writtenEnd));
        }
        while (endOffset() > foundEnd) bySent.remove(inOrder.removeLast().sent());
        if (endOffset() != foundEnd) {
            throw new InvariantViolation(
                    "R3", "the log ends at %d, which is not the end of a batch: %s".formatted(foundEnd, inOrder));
        }
        writtenEnd = foundEnd;
    }

    /// Checks that `bytes` are whole batches of the log, starting with the one that contains `offset`.
    ///
    /// @return the end offset of the last one
    long check(long offset, ByteBuffer bytes) {
        long at = offset;
        for (var appended : inOrder) {
            if (appended.offsets().end() <= at) continue;
            int size = appended.bytes().remaining();
            if (bytes.remaining() < size) break;
            if (!bytes.slice(bytes.position(), size).equals(appended.bytes())) {
                throw new InvariantViolation(
                        "R3",
                        "the log has %s, expected %s".formatted(new RecordBatch(bytes, bytes.position()), appended));
            }
            bytes.position(bytes.position() + size);
            at = appended.offsets().end();
        }
        if (at == offset) throw new InvariantViolation("R1", "no complete batch at offset " + offset);
        return at;
    }

    @Override
    public String toString() {
        return "%d batches to offset %d, guaranteed to %d, written to %d"
                .formatted(inOrder.size(), endOffset(), guaranteedEnd, writtenEnd);
    }
}
