package io.millrace.coordinator.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.model.ErasureDelay;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Records that do not wait any more leave the log in time, whatever else waits.
class DelayErasureTest extends DelayLogTest {

    private static final long MINUTE_MS = 60_000;
    private static final long YEAR = NOW + 365 * 24 * 60 * MINUTE_MS;
    private static final ByteBuffer ANNA = ByteBuffer.wrap("anna".getBytes(StandardCharsets.UTF_8));
    private static final SourceBatch NO_PRODUCER = new SourceBatch(-1, (short) -1, -1, false, 0);

    private long nowMs = NOW;
    private long start;
    private long movedRecords;

    @BeforeEach
    void lead() {
        replay();
    }

    @Test
    void theLastRecordOfAQuietLogLeaves() {
        send(LogRecord.of(NOW, null, ANNA));
        pass(9);
        assertTrue(has(ANNA), "a retry has to be recognized");
        pass(3);
        assertFalse(has(ANNA));

        send(LogRecord.of(nowMs, null, ANNA));
        assertEquals(1, offsets(deliver(nowMs)).size());
    }

    @Test
    void aRecordThatWaitsForAYearIsMovedOnceAndKeepsNoOther() {
        store(YEAR);
        send(LogRecord.of(NOW, null, ANNA));
        pass(12);
        assertFalse(has(ANNA));
        pass(120);
        assertEquals(1, movedRecords);
        replayFrom(start);
        assertEquals(1, offsets(deliver(YEAR)).size());
    }

    @Test
    void aCancelledRecordLeavesWithItsCancellation() {
        store(YEAR);
        var cancellation = CancellationSweepTest.cancellation(7);
        send(LogRecord.of(YEAR, cancellation.key(), ANNA));
        pass(30);
        send(cancellation);
        pass(25);
        assertFalse(has(ANNA));
        assertTrue(log.stream().skip(start).noneMatch(record -> Objects.equals(record.key(), cancellation.key())));
        replayFrom(start);
        assertEquals(1, offsets(deliver(YEAR)).size());
    }

    @Test
    void aPurgedRecordLeaves() {
        send(LogRecord.of(YEAR, null, ANNA));
        write(new DelayLogEntry.Purged(ORDERS.topicId()), List.of(), NOW);
        pass(12);
        assertFalse(has(ANNA));
    }

    /// There are too many parts to end the last by its age alone.
    @Test
    void aLargeBacklogIsMovedRarelyButInTime() {
        var due = new long[300];
        Arrays.fill(due, YEAR);
        for (int i = 0; i < 100; i++) store(due);
        long delayMinutes = ErasureDelay.forBytes(30_000_000) / MINUTE_MS;
        send(LogRecord.of(NOW, null, ANNA));
        for (int minute = 0; minute < delayMinutes + 5; minute++) {
            send(LogRecord.of(nowMs, null, null));
            pass(1);
            if (minute < delayMinutes - 2) assertEquals(0, movedRecords);
        }
        assertFalse(has(ANNA));
        assertEquals(30_000, movedRecords);
        assertEquals(30_000, schedule.waiting());
    }

    private void send(LogRecord record) {
        write(new Stored(ORDERS, 1, NO_PRODUCER, 1, List.of()), List.of(record), nowMs);
    }

    private boolean has(ByteBuffer value) {
        return log.stream().skip(start).anyMatch(record -> value.equals(record.value()));
    }

    /// Does what the leader does, every ten seconds.
    private void pass(int minutes) {
        for (long endMs = nowMs + minutes * MINUTE_MS; nowMs < endMs; nowMs += 10_000) {
            deliver(nowMs);
            for (var range = schedule.nextToSweep(nowMs); range != null; range = schedule.nextToSweep(nowMs))
                schedule.onSwept(read(range));
            for (var entry : schedule.takeDiscarded()) write(entry, List.of(), nowMs);
            var confirmed = schedule.takeConfirmations();
            if (confirmed != null) write(confirmed, List.of(), nowMs);
            for (var range = schedule.nextToMove(nowMs); range != null; range = schedule.nextToMove(nowMs))
                for (var moved : schedule.move(read(range))) {
                    write(moved.entry(), moved.records(), nowMs);
                    movedRecords += moved.records().size();
                }
            start = Math.max(start, schedule.deletableEnd(nowMs));
        }
    }
}
