package io.millrace.coordinator.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.OffsetRange;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class AcquisitionTest {

    private static final DeliveryLimits LIMITS = new DeliveryLimits(100, 5, 30_000, true, false, RetryBackoff.NONE);

    private final InFlightRecords records = new InFlightRecords(0);

    private static OffsetRange range(long first, long end) {
        return new OffsetRange(first, end);
    }

    private static AcquiredRecords acquired(long first, long end, int deliveries) {
        return new AcquiredRecords(range(first, end), deliveries);
    }

    private Acquisition acquisition(AcquireOptions options, DeliveryLimits limits) {
        return new Acquisition(records, "a", options, limits, records.nextOffset(limits, 0), 0);
    }

    /// Offers batches of ten records, from the next offset to 1,000.
    private List<AcquiredRecords> acquire(AcquireOptions options, DeliveryLimits limits) {
        var acquisition = acquisition(options, limits);
        long first = records.nextOffset(limits, 0) / 10 * 10;
        for (; first < 1_000 && !acquisition.isFull(); first += 10) acquisition.add(range(first, first + 10));
        assertEquals(
                acquisition.count(),
                acquisition.acquired().stream()
                        .mapToLong(part -> part.offsets().count())
                        .sum());
        return acquisition.acquired();
    }

    private static AcquireOptions whole(int maxRecords) {
        return new AcquireOptions(maxRecords, 1_000, false);
    }

    private static AcquireOptions strict(int maxRecords) {
        return new AcquireOptions(maxRecords, 1_000, true);
    }

    private void release(long first, long end) {
        var released = List.of(new Acknowledgement(range(first, end), AcknowledgeType.RELEASE));
        assertEquals(Errors.NONE, records.acknowledge("a", released, LIMITS, 0));
    }

    /// A view shows parts of a batch. Other members would have to get the whole batch again.
    @Test
    void aMemberGetsAllPartsOfABatch() {
        var acquisition = acquisition(whole(1), LIMITS);
        assertTrue(acquisition.addParts(List.of(range(0, 2), range(5, 6), range(8, 9))));
        assertTrue(acquisition.isFull());
        assertEquals(List.of(acquired(0, 2, 1), acquired(5, 6, 1), acquired(8, 9, 1)), acquisition.acquired());
    }

    @Test
    void aMemberGetsWholeBatches() {
        assertEquals(List.of(acquired(0, 30, 1)), acquire(whole(25), LIMITS));
        assertEquals(List.of(acquired(30, 40, 1)), acquire(whole(1), LIMITS));
    }

    @Test
    void aStrictLimitDividesABatch() {
        assertEquals(List.of(acquired(0, 25, 1)), acquire(strict(25), LIMITS));
        assertEquals(List.of(acquired(25, 27, 1)), acquire(strict(2), LIMITS));
    }

    @Test
    void largeResultsAreDividedBetweenBatches() {
        var options = new AcquireOptions(50, 15, false);
        assertEquals(List.of(acquired(0, 20, 1), acquired(20, 40, 1), acquired(40, 50, 1)), acquire(options, LIMITS));
    }

    @Test
    void aMemberGetsNoMoreThanTheLocksAllow() {
        assertEquals(List.of(acquired(0, 100, 1)), acquire(whole(500), LIMITS));
        assertEquals(InFlightRecords.NONE, records.nextOffset(LIMITS, 0));
        release(42, 45);
        assertEquals(List.of(acquired(42, 45, 2)), acquire(whole(500), LIMITS), "what was delivered can be again");
    }

    @Test
    void aBatchMayExceedTheLocksOnce() {
        var limits = new DeliveryLimits(15, 5, 30_000, true, false, RetryBackoff.NONE);
        assertEquals(List.of(acquired(0, 20, 1)), acquire(whole(500), limits));
        var few = new DeliveryLimits(4, 5, 30_000, true, false, RetryBackoff.NONE);
        var others = new InFlightRecords(0);
        var acquisition = new Acquisition(others, "a", whole(500), few, 0, 0);
        assertTrue(acquisition.add(range(0, 10)));
        assertTrue(acquisition.isFull());
        assertEquals(4, acquisition.count(), "a batch with more than twice the limit is divided");
        assertEquals(4, others.endOffset());
    }

    @Test
    void markersAndGapsDoNotHoldTheStartOffset() {
        var acquisition = acquisition(whole(500), LIMITS);
        acquisition.skip(range(0, 1));
        assertEquals(1, records.startOffset());
        assertTrue(acquisition.add(range(1, 5)));
        acquisition.skip(range(5, 6));
        assertTrue(acquisition.add(range(9, 12)), "compaction has removed what was before");
        assertEquals(List.of(acquired(1, 5, 1), acquired(9, 12, 1)), acquisition.acquired());
        var accepted = List.of(
                new Acknowledgement(range(1, 5), AcknowledgeType.ACCEPT),
                new Acknowledgement(range(9, 12), AcknowledgeType.ACCEPT));
        assertEquals(Errors.NONE, records.acknowledge("a", accepted, LIMITS, 0));
        assertEquals(12, records.startOffset());
    }

    /// A view shows every other record, and the first one takes long.
    @Test
    void manyGapsDoNotStopTheGroup() {
        long end = 3L * InFlightRecords.MAX_RUNS;
        for (long offset = 0; offset < end; offset += 2) {
            var acquisition = new Acquisition(records, "a", strict(1), LIMITS, offset, 0);
            assertTrue(acquisition.add(range(offset, offset + 1)));
            acquisition.skip(range(offset + 1, offset + 2));
            if (offset == 0) continue;
            var accepted = new Acknowledgement(range(offset, offset + 1), AcknowledgeType.ACCEPT);
            assertEquals(Errors.NONE, records.acknowledge("a", List.of(accepted), LIMITS, 0));
        }
        assertEquals(end, records.nextOffset(LIMITS, 0));
        assertEquals(2, records.takeChanges(new Moment(0, 0)).allAsBatches().size(), "the lock, and all the rest");
    }

    @Test
    void recordsThatFailOftenAreDeliveredInSmallerParts() {
        for (int delivery = 1; delivery <= 3; delivery++) {
            assertEquals(List.of(acquired(0, 10, delivery)), acquire(strict(10), LIMITS));
            release(0, 10);
        }
        assertEquals(List.of(acquired(0, 5, 4)), acquire(whole(500), LIMITS));
        release(0, 5);
        assertEquals(List.of(acquired(0, 1, 5)), acquire(whole(500), LIMITS), "the last time");
        assertEquals(List.of(acquired(1, 2, 5)), acquire(whole(500), LIMITS));
        release(0, 2);
        assertEquals(2, records.startOffset());
    }

    @Test
    void aBatchWithoutAvailableRecordsIsPassedOver() {
        acquire(whole(20), LIMITS);
        release(0, 1);
        var acquisition = acquisition(whole(500), LIMITS);
        assertTrue(acquisition.add(range(0, 10)));
        assertFalse(acquisition.add(range(10, 20)));
        assertTrue(acquisition.add(range(20, 30)));
        assertEquals(List.of(acquired(0, 1, 2), acquired(20, 30, 1)), acquisition.acquired());
    }
}
