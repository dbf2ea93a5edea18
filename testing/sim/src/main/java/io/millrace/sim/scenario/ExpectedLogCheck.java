package io.millrace.sim.scenario;

import io.millrace.log.Log;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.read.TimeLookup;
import io.millrace.logdir.Durability;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.sim.InvariantViolation;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashSet;
import org.jspecify.annotations.Nullable;

/// Compares a log with the expected one: first the recovered state ([#checkRecovered]), then the reported offsets
/// and the readable records while it is open ([#checkOffsets]).
final class ExpectedLogCheck {

    private static final int READ_BYTES = 8 << 10;

    private final ExpectedLog expected;
    private final Log log;

    ExpectedLogCheck(ExpectedLog expected, Log log) {
        this.expected = expected;
        this.log = log;
    }

    /// Checks a log that was just opened, and then adopts its state as the expected one.
    ///
    /// @param namesAreJournaled if false, the first segments may be lost as long as nothing in them was
    ///                          guaranteed
    void checkRecovered(boolean namesAreJournaled) throws IOException {
        if (!log.quarantinedRanges().isEmpty()) throw violation("R13", "quarantined: " + log.quarantinedRanges());
        long start = log.startOffset();
        long end = log.endOffset();
        long max = namesAreJournaled ? expected.maxStart : Math.max(expected.maxStart, end);
        if (start < expected.minStart || start > max) {
            throw violation(
                    "R1", "the log start offset is not in %d..%d".formatted(expected.minStart, expected.maxStart));
        }
        if (log.writtenEnd() != end) throw violation("R1", "a recovered log has unwritten records");
        var last = readBatches(start, end);
        checkSurvivors(last, start);
        expected.head = last == null ? lastBatchBefore(end) : last;
        expected.startOffset = start;
        expected.maxStart = start;
        expected.endOffset = end;
        expected.writtenEnd = end;
        checkEpochs();
        checkTimes();
        checkProducerState();
    }

    /// Reads the whole log, which must be one path through the tree of appended batches. Returns its last
    /// batch; null when the log is empty.
    private @Nullable BatchNode readBatches(long start, long end) throws IOException {
        BatchNode last = null;
        long at = start;
        while (at < end) {
            var bytes = read(at, end, READ_BYTES);
            int position = 0;
            while (bytes.length - position >= RecordBatch.HEADER_BYTES) {
                var batch = new RecordBatch(ByteBuffer.wrap(bytes), position);
                if (batch.sizeBytes() > bytes.length - position) break;
                var found = expected.appendedAt(batch.baseOffset(), bytes, position);
                if (found == null) throw violation("R3", "this batch was never appended: " + batch);
                boolean follows =
                        last == null ? found.baseOffset <= start && found.endOffset > start : found.previous == last;
                if (!follows) throw violation("R3", "%s does not follow %s".formatted(found, last));
                last = found;
                position += batch.sizeBytes();
            }
            if (position == 0 || last == null) throw violation("R3", "no complete batch at offset " + at);
            at = last.endOffset;
        }
        if (last != null && last.endOffset != end)
            throw violation("R3", "the log does not end with its last batch " + last);
        return last;
    }

    private byte[] read(long at, long end, int maxBytes) throws IOException {
        var slice = log.reader().readBlocking(at, end, maxBytes, true);
        if (slice.isEmpty()) throw violation("R1", "no records at offset " + at);
        try {
            var buffer = slice.get().fileSlice().readFully();
            var bytes = new byte[buffer.remaining()];
            buffer.get(bytes);
            return bytes;
        } finally {
            slice.get().fileSlice().release();
        }
    }

    /// Checks that the path ending with `last` includes every batch that had to survive.
    private void checkSurvivors(@Nullable BatchNode last, long start) {
        var required = expected.head;
        while (required != null && required.endOffset > expected.writtenEnd) required = required.previous;
        if (required == null || (required.endOffset <= expected.maxStart && required.endOffset <= start)) return;
        var found = last;
        while (found != null && found.endOffset > required.endOffset) found = found.previous;
        if (found != required) throw violation("R1", "lost %s, found %s".formatted(required, found));
    }

    /// The last batch before `end` when the log is empty; null when it is unknown.
    private @Nullable BatchNode lastBatchBefore(long end) {
        var batch = expected.head;
        while (batch != null && batch.endOffset > end) batch = batch.previous;
        return batch == null || batch.endOffset == end ? batch : null;
    }

    /// The leader epoch history must agree with the epochs in the batches.
    private void checkEpochs() {
        var epochs = log.epochs();
        var seen = new HashSet<Integer>();
        for (var batch = expected.head;
                batch != null && batch.endOffset > expected.startOffset;
                batch = batch.previous) {
            long offset = Math.max(batch.baseOffset, expected.startOffset);
            if (epochs.epochOf(offset) != batch.leaderEpoch()) {
                throw violation(
                        "R4",
                        "offset %d has leader epoch %d in batch %s, but %d in the epoch history %s"
                                .formatted(offset, batch.leaderEpoch(), batch, epochs.epochOf(offset), epochs));
            }
            boolean isLastOfEpoch = seen.add(batch.leaderEpoch());
            var end = epochs.endOffsetFor(batch.leaderEpoch(), log.endOffset());
            if (isLastOfEpoch && end.endOffset() != batch.endOffset) {
                throw violation(
                        "R4",
                        "leader epoch %d ends with batch %s, but at offset %d in the epoch history %s"
                                .formatted(batch.leaderEpoch(), batch, end.endOffset(), epochs));
            }
        }
        if (epochs.latest() > expected.leaderEpoch)
            throw violation("R4", "the epoch history has an unknown leader epoch: " + epochs);
    }

    /// A look-up by time must find each batch whose timestamp is later than those of all batches before it.
    private void checkTimes() throws IOException {
        var batches = new ArrayDeque<BatchNode>();
        for (var batch = expected.head; batch != null && batch.endOffset > expected.startOffset; batch = batch.previous)
            batches.addFirst(batch);
        long latestMs = -1;
        for (var batch : batches) {
            long timeMs = batch.toRecordBatch().maxTimestampMs();
            if (timeMs <= latestMs) continue;
            latestMs = timeMs;
            // the last record of a batch has its latest timestamp
            long found = offsetAt(timeMs);
            if (found != batch.endOffset - 1)
                throw violation("R3", "the look-up of the time of %s finds offset %d".formatted(batch, found));
        }
    }

    private long offsetAt(long timeMs) throws IOException {
        try {
            return log.reader()
                    .byTime(timeMs, 0, Long.MAX_VALUE, new KafkaRecordReader(1 << 20))
                    .find()
                    .map(TimeLookup.Result::offset)
                    .orElse(-1L);
        } catch (MalformedRecords e) {
            throw new InvariantViolation("R3", "a look-up by time finds malformed records in " + log, e);
        }
    }

    /// Checks the producer state: the last batches must be recognised as duplicates, the next sequence
    /// accepted, and a gap refused.
    void checkProducerState() {
        for (var batches : expected.producers().values()) {
            var newest = batches.getFirst();
            if (newest.baseOffset < expected.startOffset) continue;
            for (var batch : batches) {
                if (batch.baseOffset < expected.startOffset) continue;
                if (!(log.producers().check(batch.toRecordBatch())
                                instanceof ProducerStateTable.Check.Duplicate(var offsets, var _))
                        || !offsets.equals(new OffsetRange(batch.baseOffset, batch.endOffset))) {
                    throw violation(
                            "P2",
                            "a repetition of %s was not detected as duplicate: %s"
                                    .formatted(batch, log.producers().check(batch.toRecordBatch())));
                }
            }
            expectSequence(newest, newest.lastSequence() + 1, ProducerStateTable.Check.Fresh.class);
            expectSequence(newest, newest.lastSequence() + 2, ProducerStateTable.Check.Refused.class);
        }
    }

    private void expectSequence(BatchNode newest, int sequence, Class<? extends ProducerStateTable.Check> outcome) {
        var check = log.producers().check(newest.withSequence(sequence));
        if (!outcome.isInstance(check)) {
            throw violation("P1", "wrong result for sequence %d after %s: %s".formatted(sequence, newest, check));
        }
    }

    /// Checks the offsets that an open log reports, and records which offsets it reports as written and
    /// durable.
    void checkOffsets() {
        long written = log.writtenEnd();
        long durable = log.durableEnd();
        if (durable > expected.durableEndAtFailure) {
            throw violation(
                    "R15",
                    "the durable end offset is %d, but the log failed at %d"
                            .formatted(durable, expected.durableEndAtFailure));
        }
        if (expected.hasFailed) return;
        boolean isInOrder = log.startOffset() <= durable && durable <= written && written <= log.endOffset();
        if (!isInOrder)
            throw violation("R2", "offsets are out of order: durable to %d, written to %d".formatted(durable, written));
        if (log.startOffset() != expected.startOffset || log.endOffset() != expected.endOffset) {
            throw violation("R3", "wrong log start or end offset");
        }
        expected.writtenEnd = Math.max(expected.writtenEnd, written);
        if (expected.durability == Durability.PAGE_CACHE) return;
        if (durable < expected.reportedDurableEnd) {
            throw violation(
                    "R2",
                    "the durable end offset is %d, before it was %d".formatted(durable, expected.reportedDurableEnd));
        }
        expected.durableEnd = Math.max(expected.durableEnd, durable);
        expected.reportedDurableEnd = Math.max(expected.reportedDurableEnd, durable);
    }

    /// Checks that reading at `offset` returns the appended batch.
    void checkRead(long offset, int maxBytes) throws IOException {
        if (offset >= log.writtenEnd()) return;
        var bytes = read(offset, log.writtenEnd(), maxBytes);
        var batch = expected.head;
        while (batch != null && batch.baseOffset > offset) batch = batch.previous;
        boolean isRight = batch != null && (batch.matches(bytes, 0) || bytes.length < batch.sizeBytes());
        if (!isRight) throw violation("R3", "reading offset %d did not return %s".formatted(offset, batch));
    }

    private InvariantViolation violation(String invariant, String what) {
        return new InvariantViolation(invariant, "%s; expected %s, found %s".formatted(what, expected, log));
    }
}
