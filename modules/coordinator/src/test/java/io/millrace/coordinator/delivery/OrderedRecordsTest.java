package io.millrace.coordinator.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.OffsetRange;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class OrderedRecordsTest {

    private static final DeliveryLimits LIMITS = new DeliveryLimits(100, 5, 30_000, true, false, RetryBackoff.NONE);
    private static final DeliveryOrder BY_KEY = new DeliveryOrder(true, false);
    private static final DeliveryOrder BY_PRIORITY = new DeliveryOrder(false, true);
    private static final DeliveryOrder BY_BOTH = new DeliveryOrder(true, true);

    private final InFlightRecords records = new InFlightRecords(0);
    private final OrderedRecords ordered = new OrderedRecords(records);

    /// The log has records with these keys; `-` for none.
    private void keys(String keys) {
        var found = new ArrayList<RecordTraits>();
        for (int i = 0; i < keys.length(); i++) found.add(record(i, keys.charAt(i), 0));
        ordered.add(found, keys.length());
    }

    private static RecordTraits record(long offset, char key, int priority) {
        return new RecordTraits(offset, key == '-' ? RecordTraits.NO_KEY : key, priority, Long.MAX_VALUE);
    }

    /// The offsets that a member gets.
    private List<Long> acquire(String member, int maxRecords, DeliveryOrder order) {
        var selection = ordered.select(member, maxRecords, order, LIMITS, 0, 0);
        for (long first = 0; first < 100 && !selection.isFull(); first += 10)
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
    }

    @Test
    void theRecordsOfAKeyGoToOneMember() {
        keys("xyxzyx");
        assertEquals(List.of(0L), acquire("a", 1, BY_KEY));
        assertEquals(List.of(1L, 3L, 4L), acquire("b", 10, BY_KEY), "not those of x, which a has");
        assertEquals(List.of(2L), acquire("a", 1, BY_KEY));
        acknowledge("a", AcknowledgeType.ACCEPT, 0, 2);
        assertEquals(List.of(5L), acquire("b", 10, BY_KEY), "now x is free");
    }

    @Test
    void aReleasedRecordHoldsBackTheLaterOnesOfItsKey() {
        keys("xxy");
        assertEquals(List.of(0L), acquire("a", 1, BY_KEY));
        acknowledge("a", AcknowledgeType.RELEASE, 0);
        assertEquals(List.of(0L, 1L, 2L), acquire("b", 10, BY_KEY));
    }

    /// Otherwise they would be selected for ever.
    @Test
    void recordsThatCompactionHasRemovedAreForgotten() {
        keys("uvwxyz");
        var selection = ordered.select("a", 10, DeliveryOrder.PLAIN, LIMITS, 0, 0);
        selection.addParts(List.of(new OffsetRange(1, 2), new OffsetRange(3, 4)));
        selection.skip(new OffsetRange(4, 5));
        assertEquals(2, selection.count());
        acknowledge("a", AcknowledgeType.ACCEPT, 1, 3);
        assertEquals(5, records.startOffset());
        assertEquals(List.of(5L), acquire("a", 10, DeliveryOrder.PLAIN));
    }

    @Test
    void aPauseHoldsBackTheKeyToo() {
        keys("xxy");
        acquire("a", 1, BY_KEY);
        var limits = new DeliveryLimits(100, 5, 30_000, true, false, new RetryBackoff(1_000, 1_000));
        var released = List.of(new Acknowledgement(new OffsetRange(0, 1), AcknowledgeType.RELEASE));
        assertEquals(Errors.NONE, records.acknowledge("a", released, limits, 0));
        assertEquals(List.of(2L), acquire("b", 10, BY_KEY));
    }

    @Test
    void recordsWithoutAKeyHaveNoOrder() {
        keys("---");
        assertEquals(List.of(0L), acquire("a", 1, BY_KEY));
        assertEquals(List.of(1L, 2L), acquire("b", 10, BY_KEY));
    }

    @Test
    void higherPrioritiesComeFirst() {
        ordered.add(List.of(record(0, 'x', 0), record(1, 'y', 7), record(2, 'x', 7), record(3, 'z', -1)), 4);
        assertEquals(List.of(1L, 2L), acquire("a", 10, BY_PRIORITY));
        assertEquals(List.of(0L), acquire("a", 10, BY_PRIORITY));
        assertEquals(List.of(3L), acquire("a", 10, BY_PRIORITY));
        assertEquals(List.of(), acquire("a", 10, BY_PRIORITY));
    }

    /// Otherwise nothing would be delivered here: the first record of x has a low priority, and the second one has
    /// to wait for it.
    @Test
    void theOrderOfAKeyCountsMoreThanPriorities() {
        ordered.add(List.of(record(0, 'x', 1), record(1, 'x', 9), record(2, 'y', 5)), 3);
        assertEquals(List.of(2L), acquire("a", 10, BY_BOTH));
        assertEquals(List.of(0L), acquire("a", 10, BY_BOTH));
        assertEquals(List.of(1L), acquire("a", 10, BY_BOTH));
    }

    @Test
    void expiredRecordsAreNotDelivered() {
        ordered.add(
                List.of(
                        new RecordTraits(0, 1, 0, 999),
                        new RecordTraits(1, 1, 0, 1_000),
                        new RecordTraits(2, 1, 0, 1_001)),
                3);
        var selection = ordered.select("a", 10, DeliveryOrder.PLAIN, LIMITS, 0, 1_000);
        assertEquals(2, selection.firstOffset());
        assertEquals(2, records.startOffset());
    }

    @Test
    void offsetsWithoutARecordDoNotHoldTheStartOffset() {
        ordered.add(List.of(record(2, 'x', 0), record(5, 'x', 0)), 8);
        assertEquals(2, records.startOffset());
        assertEquals(2, records.unfinishedCount());
        assertEquals(List.of(2L, 5L), acquire("a", 10, BY_KEY));
        acknowledge("a", AcknowledgeType.ACCEPT, 2, 5);
        assertEquals(8, records.startOffset());
    }

    /// As many as the limit allows, so no new ones can be acquired.
    @Test
    void recordsThatWereDeliveredBeforeARestartAreDeliveredAgain() {
        keys("x".repeat(100));
        assertEquals(100, acquire("a", 100, BY_KEY).size());
        records.release("a", LIMITS);
        var stored = records.takeChanges();
        var restored = new InFlightRecords(stored.startOffset(), stored.batches(), 200);
        var next = new OrderedRecords(restored);
        assertEquals(100, next.missingCount(LIMITS));
        next.add(List.of(record(0, 'x', 0), record(1, 'x', 0)), 2);
        assertEquals(98, next.missingCount(LIMITS));
        assertEquals(0, next.select("b", 10, BY_KEY, LIMITS, 0, 0).firstOffset());
    }

    /// It may be the reason why others fail that are delivered with it.
    @Test
    void theLastDeliveryOfARecordIsOneOfItsOwn() {
        keys("xyz");
        for (int delivery = 1; delivery < 5; delivery++) {
            assertEquals(List.of(0L), acquire("a", 1, BY_KEY));
            acknowledge("a", AcknowledgeType.RELEASE, 0);
        }
        assertEquals(List.of(0L), acquire("a", 10, BY_KEY));
        assertEquals(List.of(1L, 2L), acquire("a", 10, BY_KEY));
    }
}
