package io.millrace.coordinator.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.model.OffsetRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class OrderedRecordsTest {

    private static final DeliveryLimits LIMITS = new DeliveryLimits(100, 5, 30_000, true, false, RetryBackoff.NONE);
    private static final DeliveryOrder BY_KEY = new DeliveryOrder(true, false);
    private static final DeliveryOrder BY_PRIORITY = new DeliveryOrder(false, true);
    private static final DeliveryOrder BY_BOTH = new DeliveryOrder(true, true);

    private static final Moment NOW = new Moment(0, 1_000);
    private final InFlightRecords records = new InFlightRecords(0);
    private OrderedRecords ordered = new OrderedRecords(records, BY_KEY);

    /// The log has records with these keys; `-` for none.
    private void keys(String keys) {
        var found = new ArrayList<RecordTraits>();
        for (int i = 0; i < keys.length(); i++) found.add(record(i, keys.charAt(i), 0));
        ordered.add(found, keys.length());
    }

    private void log(DeliveryOrder order, RecordTraits... found) {
        ordered = new OrderedRecords(records, order);
        ordered.add(List.of(found), found.length);
    }

    private void store() {
        records.takeChanges(NOW);
        records.onChangesStored();
    }

    private static RecordTraits record(long offset, char key, int priority) {
        return new RecordTraits(offset, key == '-' ? RecordTraits.NO_KEY : key, priority, Long.MAX_VALUE);
    }

    /// The offsets that a member gets.
    private List<Long> acquire(String member, int maxRecords) {
        var selection = ordered.select(member, maxRecords, LIMITS, NOW);
        for (long first = selection.firstOffset() / 10 * 10; !selection.isFull(); first += 10)
            selection.add(new OffsetRange(first, first + 10));
        var offsets = new ArrayList<Long>();
        for (var part : selection.acquired())
            for (long offset = part.offsets().first(); offset < part.offsets().end(); offset++) offsets.add(offset);
        assertEquals(offsets.size(), selection.count());
        return offsets;
    }

    private void acknowledge(String member, AcknowledgeType type, long... offsets) {
        for (long offset : offsets) {
            var one = List.of(new Acknowledgement(new OffsetRange(offset, offset + 1), type));
            assertEquals(Errors.NONE, records.acknowledge(member, one, LIMITS, 0));
        }
        store();
    }

    @Test
    void aRecordThatIsNotDueHoldsUpOnlyItsKey() {
        log(BY_KEY, new RecordTraits(0, 'x', 0, Long.MAX_VALUE, 2_000), record(1, 'x', 0), record(2, 'y', 0));

        assertEquals(List.of(2L), acquire("a", 10));
        ordered.expire(LIMITS, 2_000);
        assertEquals(List.of(0L), acquire("a", 10));
    }

    /// A member that got two records of a key could release the first and accept the second.
    @Test
    void oneRecordOfAKeyIsDeliveredAtATime() {
        keys("xyxzyx");

        assertEquals(List.of(0L, 1L, 3L), acquire("a", 10));
        assertEquals(List.of(), acquire("a", 10));
        acknowledge("a", AcknowledgeType.ACCEPT, 0);
        acknowledge("a", AcknowledgeType.REJECT, 1);
        assertEquals(List.of(2L, 4L), acquire("b", 10));
    }

    /// Otherwise the next leader could deliver the first record after the second.
    @Test
    void theNextRecordOfAKeyWaitsUntilTheAcknowledgementIsStored() {
        keys("xx");
        acquire("a", 1);
        records.takeChanges(NOW);
        var accepted = List.of(new Acknowledgement(new OffsetRange(0, 1), AcknowledgeType.ACCEPT));
        assertEquals(Errors.NONE, records.acknowledge("a", accepted, LIMITS, 0));
        records.onChangesStored();
        assertEquals(List.of(), acquire("a", 1), "that write began before the acknowledgement");

        store();
        assertEquals(List.of(1L), acquire("a", 1));
    }

    /// Every other record has the key that waits, and the others have a key each.
    @Test
    void aKeyWithABacklogDoesNotHoldUpAMillionOtherRecords() {
        for (long first = 0; first < 1_000_000; first += 10_000) {
            var found = LongStream.range(first, first + 10_000)
                    .mapToObj(offset -> new RecordTraits(offset, offset % 2 == 0 ? -1 : offset, 0, Long.MAX_VALUE));
            ordered.add(found.toList(), first + 10_000);
        }
        assertTrue(ordered.sizeBytes() < 40 << 20, ordered.sizeBytes() + " bytes");
        assertEquals(List.of(0L), acquire("slow", 1));

        for (long next = 1; next < 1_000_000; next += 160) {
            var offsets = acquire("a", 80);
            assertEquals(List.of(next, next + 158), List.of(offsets.getFirst(), offsets.getLast()));
            acknowledge(
                    "a",
                    AcknowledgeType.ACCEPT,
                    offsets.stream().mapToLong(Long::longValue).toArray());
        }
        assertEquals(List.of(), acquire("a", 80));

        records.advanceStart(1_000_000);
        store();
        assertTrue(ordered.sizeBytes() < 1_000, ordered.sizeBytes() + " bytes");
    }

    @Test
    void priorityHoldsOverTheWholeBacklog() {
        log(
                BY_PRIORITY,
                LongStream.range(0, 200_001)
                        .mapToObj(offset -> record(offset, '-', offset == 200_000 ? 9 : 0))
                        .toArray(RecordTraits[]::new));

        assertEquals(List.of(200_000L), acquire("a", 10));
        assertEquals(List.of(0L), acquire("a", 1));
    }

    @Test
    void aRecordExpiresBehindARecordOfItsKey() {
        log(BY_KEY, record(0, 'x', 0), new RecordTraits(1, 'x', 0, 999), record(2, 'x', 0));
        assertEquals(List.of(0L), acquire("a", 10));
        store();
        assertEquals(List.of(), acquire("a", 10));

        acknowledge("a", AcknowledgeType.ACCEPT, 0);
        assertEquals(List.of(2L), acquire("a", 10));
    }

    @Test
    void aReleasedRecordHoldsBackTheLaterOnesOfItsKey() {
        keys("xxy");
        assertEquals(List.of(0L), acquire("a", 1));
        acknowledge("a", AcknowledgeType.RELEASE, 0);
        assertEquals(List.of(0L, 2L), acquire("b", 10));
    }

    /// Otherwise they would be selected for ever.
    @Test
    void recordsThatCompactionHasRemovedAreForgotten() {
        keys("uvwxyz");
        var selection = ordered.select("a", 10, LIMITS, NOW);
        selection.addParts(List.of(new OffsetRange(1, 2), new OffsetRange(3, 4)));
        selection.skip(new OffsetRange(4, 5));
        assertEquals(2, selection.count());
        acknowledge("a", AcknowledgeType.ACCEPT, 1, 3);
        assertEquals(5, records.startOffset());
        assertEquals(List.of(5L), acquire("a", 10));
    }

    @Test
    void aPauseHoldsBackTheKeyToo() {
        keys("xxy");
        acquire("a", 1);
        var limits = new DeliveryLimits(100, 5, 30_000, true, false, new RetryBackoff(1_000, 1_000));
        var released = List.of(new Acknowledgement(new OffsetRange(0, 1), AcknowledgeType.RELEASE));
        assertEquals(Errors.NONE, records.acknowledge("a", released, limits, 0));
        assertEquals(List.of(2L), acquire("b", 10));
    }

    @Test
    void recordsWithoutAKeyHaveNoOrder() {
        keys("---");
        assertEquals(List.of(0L), acquire("a", 1));
        assertEquals(List.of(1L, 2L), acquire("b", 10));
    }

    @Test
    void higherPrioritiesComeFirst() {
        log(BY_PRIORITY, record(0, 'x', 0), record(1, 'y', 7), record(2, 'x', 7), record(3, 'z', -1));
        assertEquals(List.of(1L, 2L), acquire("a", 10));
        assertEquals(List.of(0L), acquire("a", 10));
        assertEquals(List.of(3L), acquire("a", 10));
        assertEquals(List.of(), acquire("a", 10));
    }

    /// Otherwise nothing would be delivered here: the first record of x has a low priority, and the second one has
    /// to wait for it.
    @Test
    void theOrderOfAKeyCountsMoreThanPriorities() {
        log(BY_BOTH, record(0, 'x', 1), record(1, 'x', 9), record(2, 'y', 5));
        assertEquals(List.of(2L), acquire("a", 10));
        assertEquals(List.of(0L), acquire("a", 10));
        acknowledge("a", AcknowledgeType.ACCEPT, 0);
        assertEquals(List.of(1L), acquire("a", 10));
    }

    @Test
    void expiredRecordsAreNotDelivered() {
        log(
                DeliveryOrder.PLAIN,
                new RecordTraits(0, 1, 0, 999),
                new RecordTraits(1, 1, 0, 1_000),
                new RecordTraits(2, 1, 0, 1_001));
        var selection = ordered.select("a", 10, LIMITS, NOW);
        assertEquals(2, selection.firstOffset());
        assertEquals(2, records.startOffset());
    }

    @Test
    void offsetsWithoutARecordDoNotHoldTheStartOffset() {
        ordered.add(List.of(record(2, 'x', 0), record(5, 'y', 0)), 8);
        assertEquals(2, records.startOffset());
        assertEquals(2, records.unfinishedCount(8));
        assertEquals(List.of(2L, 5L), acquire("a", 10));
        acknowledge("a", AcknowledgeType.ACCEPT, 2, 5);
        assertEquals(8, records.startOffset());
    }

    @Test
    void afterARestartAPausedRecordStillHoldsBackItsKey() {
        keys("xyxy");
        acquire("a", 10);
        var failed = List.of(
                new Acknowledgement(new OffsetRange(0, 1), AcknowledgeType.RELEASE),
                new Acknowledgement(new OffsetRange(1, 2), AcknowledgeType.ACCEPT));
        assertEquals(Errors.NONE, records.acknowledge("a", failed, LIMITS.withPause(1_000), 0));
        var stored = ShareState.initial(0, 0, 0)
                .after(0, 0, 0, records.takeChanges(NOW).allAsBatches(), Progress.NONE);

        var next = new OrderedRecords(new InFlightRecords(stored, NOW), BY_KEY);
        next.add(List.of(record(0, 'x', 0), record(1, 'y', 0), record(2, 'x', 0), record(3, 'y', 0)), 4);

        assertEquals(3, next.select("b", 10, LIMITS, NOW).firstOffset());
        assertEquals(0, next.select("b", 10, LIMITS, new Moment(1_000, 2_000)).firstOffset());
    }

    /// It may be the reason why others fail that are delivered with it.
    @Test
    void theLastDeliveryOfARecordIsOneOfItsOwn() {
        keys("xyz");
        for (int delivery = 1; delivery < 5; delivery++) {
            assertEquals(List.of(0L), acquire("a", 1));
            acknowledge("a", AcknowledgeType.RELEASE, 0);
        }
        assertEquals(List.of(0L), acquire("a", 10));
        assertEquals(List.of(1L, 2L), acquire("a", 10));
    }
}
