package io.millrace.coordinator.delivery;

import static io.millrace.coordinator.delivery.AcknowledgeType.ACCEPT;
import static io.millrace.coordinator.delivery.AcknowledgeType.GAP;
import static io.millrace.coordinator.delivery.AcknowledgeType.REJECT;
import static io.millrace.coordinator.delivery.AcknowledgeType.RELEASE;
import static io.millrace.coordinator.delivery.AcknowledgeType.RENEW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Pause;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.RecordLock;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.model.CpuTime;
import io.millrace.model.OffsetRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Member `a` has the records 0 to 9 until time 30,000, unless a test says otherwise.
class InFlightRecordsTest {

    private static final DeliveryLimits LIMITS = new DeliveryLimits(100, 3, 30_000, true, false, RetryBackoff.NONE);

    private static final DeliveryLimits PAUSING = LIMITS.withPause(600_000).withMaxRecordLocks(1_000);
    private static final Moment NOW = new Moment(0, 1_800_000_000_000L);

    private final InFlightRecords records = new InFlightRecords(0);

    InFlightRecordsTest() {
        records.acquire(0, 10, "a", 0, 30_000);
        records.takeChanges(NOW);
    }

    private static OffsetRange range(long first, long end) {
        return new OffsetRange(first, end);
    }

    private Errors acknowledge(String member, long first, long end, AcknowledgeType type) {
        return records.acknowledge(member, List.of(new Acknowledgement(range(first, end), type)), LIMITS, 1_000);
    }

    private long next(long nowMs) {
        return records.nextOffset(LIMITS, nowMs);
    }

    private static StateBatch batch(long first, long end, DeliveryState state, int deliveries) {
        return new StateBatch(range(first, end), state, deliveries);
    }

    private static InFlightRecords restored(long startOffset, List<StateBatch> batches, Moment now) {
        return new InFlightRecords(new ShareState(0, 0, startOffset, 0, batches), now);
    }

    @Test
    void theStartOffsetPassesOnlyFinalRecords() {
        assertEquals(Errors.NONE, acknowledge("a", 3, 6, ACCEPT));
        assertEquals(0, records.startOffset());
        assertEquals(Errors.NONE, acknowledge("a", 0, 2, REJECT));
        assertEquals(2, records.startOffset());
        assertEquals(Errors.NONE, acknowledge("a", 2, 3, GAP));
        assertEquals(6, records.startOffset());
        assertEquals(Errors.NONE, acknowledge("a", 6, 10, ACCEPT));
        assertEquals(10, records.startOffset());
        assertEquals(0, records.unfinishedCount(records.endOffset()));
    }

    /// Workers that choose random delays leave a run for each record. Searching all runs for each retry takes minutes.
    @Test
    void aRetryIsFoundWithoutSearchingAllPausedRecords() throws Exception {
        int count = 2 * InFlightRecords.MAX_RUNS;
        var batches = new ArrayList<StateBatch>();
        for (int offset = 0; offset < count; offset++) {
            var pause = new Pause(NOW.wallMs() + count - offset, count);
            batches.add(new StateBatch(range(offset, offset + 1), DeliveryState.AVAILABLE, 1, pause));
        }
        CpuTime.assertAtMost(Duration.ofSeconds(10), () -> {
            var paused = restored(0, batches, NOW);

            for (int nowMs = 1; nowMs <= count; nowMs++) {
                assertEquals(nowMs, paused.nextTimeMs());
                assertEquals(count - nowMs, paused.nextOffset(LIMITS, nowMs));
            }
        });
    }

    @Test
    void onlyTheMemberThatHasARecordCanAcknowledgeIt() {
        assertEquals(Errors.INVALID_RECORD_STATE, acknowledge("b", 0, 1, ACCEPT));
        assertEquals(Errors.NONE, acknowledge("a", 5, 6, ACCEPT));
        assertEquals(Errors.INVALID_RECORD_STATE, acknowledge("a", 5, 6, ACCEPT));
        assertEquals(Errors.INVALID_RECORD_STATE, acknowledge("a", 4, 7, ACCEPT));
        assertEquals(Errors.INVALID_REQUEST, acknowledge("a", 9, 11, ACCEPT));
    }

    @Test
    void aRefusedAcknowledgementChangesNothing() {
        var acknowledgements =
                List.of(new Acknowledgement(range(0, 5), ACCEPT), new Acknowledgement(range(4, 6), ACCEPT));
        assertEquals(Errors.INVALID_RECORD_STATE, records.acknowledge("a", acknowledgements, LIMITS, 1_000));
        assertEquals(10, records.unfinishedCount(records.endOffset()));
        assertFalse(records.hasChanges());
    }

    /// As in Kafka: the lock of the member may have expired, but the record is final already.
    @Test
    void anAcknowledgementBeforeTheStartOffsetIsNoError() {
        assertEquals(Errors.NONE, acknowledge("a", 0, 5, ACCEPT));
        assertEquals(Errors.NONE, acknowledge("a", 0, 5, ACCEPT));
        assertEquals(Errors.NONE, acknowledge("b", 2, 3, RELEASE));
        assertEquals(5, records.startOffset());
    }

    @Test
    void aReleasedRecordIsDeliveredBeforeNewOnes() {
        assertEquals(10, next(1_000));
        assertEquals(Errors.NONE, acknowledge("a", 4, 5, RELEASE));
        assertEquals(4, next(1_000));
    }

    @Test
    void aLockExpiresUnlessItIsRenewed() {
        assertEquals(Errors.NONE, acknowledge("a", 0, 4, RENEW));
        assertTrue(records.hasChanges(), "a renewal is stored");
        assertEquals(30_000, records.nextTimeMs());
        records.expireLocks(LIMITS, 29_999);
        assertEquals(10, next(29_999));
        records.expireLocks(LIMITS, 30_000);
        assertEquals(4, next(30_000));
        assertEquals(31_000, records.nextTimeMs());
        assertEquals(Errors.INVALID_RECORD_STATE, acknowledge("a", 4, 5, ACCEPT));
        assertEquals(Errors.NONE, acknowledge("a", 0, 4, ACCEPT));
    }

    @Test
    void renewalsCanBeForbidden() {
        var limits = new DeliveryLimits(100, 3, 30_000, false, false, RetryBackoff.NONE);
        var renewal = List.of(new Acknowledgement(range(0, 4), RENEW));
        assertEquals(Errors.INVALID_RECORD_STATE, records.acknowledge("a", renewal, limits, 1_000));
    }

    @Test
    void aMemberThatLeavesReleasesOnlyItsOwnRecords() {
        records.acquire(10, 20, "b", 0, 30_000);
        records.release("b", true, LIMITS, 1_000);
        assertEquals(10, next(1_000));
        assertEquals(Errors.NONE, acknowledge("a", 0, 10, ACCEPT));
    }

    @Test
    void aRecordIsArchivedAfterTheLastDelivery() {
        for (int delivery = 2; delivery <= 3; delivery++) {
            records.release("a", true, LIMITS, 1_000);
            assertEquals(0, next(1_000));
            records.acquire(0, 10, "a", 0, 30_000);
        }
        records.release("a", true, LIMITS, 1_000);
        assertEquals(10, records.startOffset());
        assertEquals(10, next(1_000));
    }

    @Test
    void recordsThatMembersHaveAreLimited() {
        records.acquire(10, 100, "b", 0, 30_000);
        assertEquals(InFlightRecords.NONE, next(1_000));
        assertEquals(Errors.NONE, acknowledge("b", 50, 60, ACCEPT));
        assertEquals(100, next(1_000), "final records do not count, even after one that is not");
    }

    @Test
    void changesAreReturnedOnce() {
        assertEquals(Errors.NONE, acknowledge("a", 0, 2, ACCEPT));
        assertEquals(Errors.NONE, acknowledge("a", 5, 7, ACCEPT));
        assertEquals(Errors.NONE, acknowledge("a", 7, 8, RELEASE));
        var changes =
                new ChangedState(2, 2, List.of(batch(7, 8, DeliveryState.AVAILABLE, 1)), OffsetSet.EMPTY.with(5, 7));
        assertEquals(
                List.of(batch(7, 8, DeliveryState.AVAILABLE, 1), batch(5, 7, DeliveryState.ACKNOWLEDGED, 1)),
                changes.allAsBatches());
        assertEquals(changes, records.takeChanges(NOW));
        assertFalse(records.hasChanges());
        assertEquals(new ChangedState(2, 2, List.of(), OffsetSet.EMPTY), records.takeChanges(NOW));
        records.markAllChanged();
        var all = new ChangedState(
                2,
                2,
                List.of(locked(2, 5, "a", 0), batch(7, 8, DeliveryState.AVAILABLE, 1), locked(8, 10, "a", 0)),
                OffsetSet.EMPTY.with(5, 7));
        assertEquals(all, records.takeChanges(NOW));
    }

    /// A record that is delivered again before its release was stored: the store must learn of the first
    /// delivery.
    @Test
    void aDeliveryIsStoredAsALockUntilItEnds() {
        assertEquals(Errors.NONE, acknowledge("a", 0, 10, RELEASE));
        records.acquire(0, 10, "b", 0, 30_000);
        assertEquals(List.of(locked(0, 10, "b", 1)), records.takeChanges(NOW).batches());
    }

    private static StateBatch locked(long first, long end, String member, int earlierDeliveries) {
        var lock = new RecordLock(member, 30_000, NOW.wallMs() - NOW.ms() + 30_000);
        return new StateBatch(range(first, end), DeliveryState.AVAILABLE, earlierDeliveries, Pause.NONE, lock);
    }

    @Test
    void aStoredStateContinues() {
        var stored = List.of(
                batch(0, 8, DeliveryState.ACKNOWLEDGED, 1),
                batch(10, 12, DeliveryState.ARCHIVED, 3),
                batch(12, 14, DeliveryState.AVAILABLE, 2),
                batch(20, 30, DeliveryState.ACKNOWLEDGED, 1));
        var restored = restored(5, stored, NOW);
        assertEquals(8, restored.startOffset());
        assertEquals(30, restored.endOffset());
        assertEquals(2 + 2 + 6, restored.unfinishedCount(restored.endOffset()));
        assertEquals(8, restored.nextOffset(LIMITS, 0), "between two batches are records that were never delivered");
        restored.acquire(12, 14, "a", 0, 30_000);
        restored.release("a", true, LIMITS, 1_000);
        assertEquals(2 + 6, restored.unfinishedCount(restored.endOffset()), "the third delivery was the last");
    }

    @Test
    void deletedRecordsAreNotDelivered() {
        records.advanceStart(4);
        assertEquals(4, records.startOffset());
        assertEquals(6, records.unfinishedCount(records.endOffset()));
        assertEquals(Errors.NONE, acknowledge("a", 0, 10, ACCEPT));
        records.advanceStart(500);
        assertEquals(500, next(1_000));
        assertEquals(500, records.takeChanges(NOW).startOffset());
    }

    @Test
    void aDeadRecordHoldsTheStartOffsetUntilItIsInTheDeadLetterTopic() {
        var limits = new DeliveryLimits(100, 1, 30_000, true, true, RetryBackoff.NONE);
        var rejected = List.of(new Acknowledgement(range(0, 2), REJECT), new Acknowledgement(range(2, 3), RELEASE));
        assertEquals(Errors.NONE, records.acknowledge("a", rejected, limits, 1_000));
        assertEquals(0, records.startOffset());
        assertEquals(10, next(1_000), "it is not delivered any more");
        var stored = records.takeChanges(NOW).batches();
        assertEquals(List.of(batch(0, 2, DeliveryState.ARCHIVING, 1), batch(2, 3, DeliveryState.ARCHIVING, 1)), stored);
        var again = restored(0, stored, NOW).nextDead(10);
        assertEquals(List.of(new DeadRecords(range(0, 3), 1, DeadReason.UNKNOWN, "")), again, "also after a failure");
        var first = new DeadRecords(range(0, 2), 1, DeadReason.REJECTED, "");
        var second = new DeadRecords(range(2, 3), 1, DeadReason.DELIVERED_TOO_OFTEN, "");
        assertEquals(List.of(first, second), records.nextDead(10));
        assertEquals(List.of(first), records.nextDead(1));
        records.archiveDead(range(0, 2));
        assertEquals(List.of(second), records.nextDead(10));
        records.archiveDead(range(0, 3));
        assertEquals(List.of(), records.nextDead(10));
        assertEquals(3, records.startOffset());
    }

    @Test
    void aPauseDoublesWithEachDelivery() {
        var limits = new DeliveryLimits(100, 10, 30_000, true, false, new RetryBackoff(1_000, 3_000));
        long nowMs = 0;
        for (long pauseMs : new long[] {1_000, 2_000, 3_000, 3_000}) {
            var released = List.of(new Acknowledgement(range(0, 10), RELEASE));
            assertEquals(Errors.NONE, records.acknowledge("a", released, limits, nowMs));
            assertEquals(nowMs + pauseMs, records.nextTimeMs());
            assertEquals(10, records.nextOffset(limits, nowMs + pauseMs - 1), "others are delivered meanwhile");
            nowMs += pauseMs;
            assertEquals(0, records.nextOffset(limits, nowMs));
            records.acquire(0, 10, "a", 0, nowMs + 30_000);
        }
        records.expireLocks(limits, nowMs + 30_000);
        assertEquals(nowMs + 33_000, records.nextTimeMs());
    }

    /// Otherwise a worker that crashes and is restarted would use up all deliveries at once.
    @Test
    void onlyAMemberThatClosesReturnsNewRecordsWithoutAPause() {
        records.acquire(10, 20, "b", 0, 30_000);
        records.release("a", false, PAUSING, 1_000);
        records.release("b", true, PAUSING, 1_000);
        assertEquals(10, next(1_000), "its application has perhaps not seen them");

        records.acquire(10, 20, "b", 0, 30_000);
        records.release("b", true, PAUSING, 1_000);
        assertEquals(20, next(1_000));
        assertEquals(20, records.pausedCount());
    }

    @Test
    void aPauseIsStoredAndNoClockMakesItLonger() {
        records.release("a", false, PAUSING, 0);
        var stored = records.takeChanges(NOW).batches();

        assertEquals(
                7 + 540_000,
                restored(0, stored, new Moment(7, NOW.wallMs() + 60_000)).nextTimeMs());
        assertEquals(
                7 + 600_000,
                restored(0, stored, new Moment(7, NOW.wallMs() - 3_600_000)).nextTimeMs());
        assertEquals(
                0, restored(0, stored, new Moment(7, NOW.wallMs() + 600_000)).nextOffset(LIMITS, 7));
    }

    /// A third of the records wait for their retry, and the others are accepted or rejected.
    @Test
    void unfinishedRecordsDoNotStopTheGroup() {
        var types = List.of(RELEASE, ACCEPT, REJECT);
        var stored = ShareState.initial(0, 0, 0);
        for (long first = 10; first < 150_010; first += 100) {
            long nowMs = first / 10;
            assertEquals(first, records.nextOffset(PAUSING, nowMs));
            records.acquire(first, first + 100, "b", 0, Long.MAX_VALUE);
            var all = LongStream.range(first, first + 100)
                    .mapToObj(offset -> new Acknowledgement(range(offset, offset + 1), types.get((int) (offset % 3))))
                    .toList();
            assertEquals(Errors.NONE, records.acknowledge("b", all, PAUSING, nowMs));
            var changes = records.takeChanges(new Moment(nowMs, nowMs));
            stored = stored.after(
                    0,
                    changes.startOffset(),
                    changes.completeCount(),
                    changes.batches(),
                    new Progress(changes.finished(), 0));
        }

        assertEquals(50_000, new InFlightRecords(stored, new Moment(0, 0)).pausedCount());
        assertEquals(100_000, stored.completeCount());
        assertTrue(stored.batches().size() < 1_100, stored.batches().size() + " batches");
    }

    @Test
    void whenTheStateIsTooLargeOnlyRetriesAreDelivered() {
        var limits = LIMITS.withMaxRecordLocks(Integer.MAX_VALUE);
        for (int i = 1; i < InFlightRecords.MAX_RUNS; i++) records.acquire(9 + i, 10 + i, "member " + i, 0, 30_000);
        assertEquals(InFlightRecords.NONE, records.nextOffset(limits, 0));

        assertEquals(Errors.NONE, acknowledge("member 5", 14, 15, RELEASE));
        assertEquals(14, records.nextOffset(limits, 0));
    }

    @Test
    void theHolderOfALeaseMayRepeatARequest() {
        var accepted = List.of(new Acknowledgement(range(3, 5), ACCEPT));
        for (int i = 0; i < 2; i++) assertEquals(Errors.NONE, records.acknowledgeLease("a", accepted, LIMITS, 0));

        var renewed = List.of(new Acknowledgement(range(3, 5), RENEW));
        assertEquals(Errors.INVALID_RECORD_STATE, records.acknowledgeLease("a", renewed, LIMITS, 0));
        var ofOthers = List.of(new Acknowledgement(range(3, 6), ACCEPT));
        assertEquals(Errors.INVALID_RECORD_STATE, records.acknowledgeLease("b", ofOthers, LIMITS, 0));
    }
}
