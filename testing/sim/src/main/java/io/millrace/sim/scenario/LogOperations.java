package io.millrace.sim.scenario;

import io.millrace.log.Log;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.model.Clock;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.SimClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Random operations on one log, each recorded in its [ExpectedLog]. Possible effects are recorded before the
/// operation, because a crash can interrupt it; certain ones afterwards.
final class LogOperations {

    /// After this time without appends, any log counts as idle.
    private static final long IDLE_MS = 61_000;

    private final RandomGenerator random;
    private final Clock clock;
    private final RandomBatches batches;
    private final @Nullable Consumer<String> trace;

    LogOperations(RandomGenerator random, Clock clock, @Nullable Consumer<String> trace) {
        this.random = random;
        this.clock = clock;
        this.batches = new RandomBatches(random);
        this.trace = trace;
    }

    /// Appends one batch, sometimes in a newer leader epoch.
    void append(ExpectedLog expected, Log log) throws IOException {
        int epoch = latestEpoch(expected, log);
        if (random.nextInt(20) == 0) epoch++;
        var batch = batches.next(expected, clock.wallMs());
        if (!(log.producers().check(batch) instanceof ProducerStateTable.Check.Fresh)) {
            throw new InvariantViolation(
                    "P1",
                    "%s was refused by %s: %s"
                            .formatted(batch, expected, log.producers().check(batch)));
        }
        var appended = expected.append(batch, epoch);
        trace(() -> "append %s to %s".formatted(appended, expected.name()));
        expected.unwritten.add(batch);
        var offsets = log.append(batch, epoch);
        if (offsets.first() != appended.baseOffset || offsets.end() != appended.endOffset) {
            throw new InvariantViolation("R3", "%s was appended at offsets %s".formatted(appended, offsets));
        }
    }

    /// Checks that a failed log keeps refusing appends.
    void checkStillFails(ExpectedLog expected, Log log) {
        try {
            log.append(
                    new RecordBatch(
                            new BatchBuilder().add(LogRecord.of(1, null, null)).build(), 0),
                    0);
            log.write();
        } catch (IOException e) {
            trace(() -> "%s still fails: %s".formatted(expected.name(), e.getMessage()));
            return;
        }
        throw new InvariantViolation("R15", "%s accepts batches again after a failure".formatted(log));
    }

    /// Writes all appended batches at the end of an event loop iteration. Then overwrites their buffers,
    /// because the log must not read them any more.
    void write(ExpectedLog expected, Log log) throws IOException {
        trace(() -> "write " + expected.name());
        log.write();
        for (var batch : expected.unwritten) overwrite(batch.bytes());
        expected.unwritten.clear();
    }

    private static void overwrite(ByteBuffer bytes) {
        while (bytes.hasRemaining()) bytes.put((byte) 0x55);
    }

    /// Reads at a random offset, and checks the producer state.
    void read(ExpectedLog expected, Log log) throws IOException {
        if (log.writtenEnd() == log.startOffset()) return;
        long offset = log.startOffset() + random.nextLong(log.writtenEnd() - log.startOffset());
        new ExpectedLogCheck(expected, log).checkRead(offset, 1 + random.nextInt(3_000));
        new ExpectedLogCheck(expected, log).checkProducerState();
    }

    /// Advances the log start offset.
    void advanceStartOffset(ExpectedLog expected, Log log) throws IOException {
        if (log.durableEnd() == log.startOffset()) return;
        long to = log.startOffset() + random.nextLong(log.durableEnd() - log.startOffset() + 1);
        trace(() -> "advance the start of %s to %d".formatted(expected.name(), to));
        expected.maxStart = Math.max(expected.maxStart, to);
        log.advanceStartOffset(to);
        expected.startOffset = Math.max(expected.startOffset, to);
    }

    /// Applies the retention settings, which deletes one old segment at most.
    void applyRetention(ExpectedLog expected, Log log) throws IOException {
        trace(() -> "apply retention to " + expected.name());
        expected.maxStart = Math.max(expected.maxStart, log.writtenEnd());
        long bytes = log.applyRetention(log.durableEnd());
        if (bytes > 0 && log.config().retentionBytes() < 0 && log.startOffset() > expected.startOffset) {
            throw new InvariantViolation("R17", "%s deleted records without a retention limit".formatted(log));
        }
        expected.startOffset = log.startOffset();
        expected.maxStart = expected.startOffset;
    }

    /// Truncates the log to a random offset.
    void truncate(ExpectedLog expected, Log log) throws IOException {
        if (log.endOffset() == log.startOffset()) return;
        long to = log.startOffset() + random.nextLong(log.endOffset() - log.startOffset() + 1);
        if (to == log.endOffset()) return;
        trace(() -> "truncate %s to %d".formatted(expected.name(), to));
        expected.beforeTruncate(to);
        log.truncateTo(to);
        expected.onTruncated(log.endOffset());
        if (log.endOffset() > to) throw new InvariantViolation("R11", "%s was not truncated to %d".formatted(log, to));
    }

    /// Lets time pass without appends, then flushes the idle log.
    void flushIdle(ExpectedLog expected, Log log, SimClock time) {
        trace(() -> "flush %s if it is idle".formatted(expected.name()));
        time.advance(IDLE_MS);
        boolean hadWork = log.idle().flushIfIdle(false);
        trace(() -> hadWork ? "the log had something to flush" : "the log had nothing to flush");
    }

    /// Starts a new leader epoch without appending anything.
    void startEpoch(ExpectedLog expected, Log log) {
        int epoch = latestEpoch(expected, log) + 1 + random.nextInt(2);
        trace(() -> "leader epoch %d starts in %s".formatted(epoch, expected.name()));
        expected.leaderEpoch = Math.max(expected.leaderEpoch, epoch);
        log.epochs().assign(epoch, log.endOffset());
    }

    private void trace(Supplier<String> what) {
        if (trace != null) trace.accept(what.get());
    }

    /// A truncation to the start offset empties the history. Epochs still never go back, since the controller
    /// assigns them.
    private static int latestEpoch(ExpectedLog expected, Log log) {
        return log.epochs().latest() < 0 ? expected.leaderEpoch : log.epochs().latest();
    }
}
