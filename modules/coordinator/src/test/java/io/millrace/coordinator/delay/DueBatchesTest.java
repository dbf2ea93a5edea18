package io.millrace.coordinator.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.coordinator.delay.DelayLogEntry.Confirmed;
import io.millrace.coordinator.delay.DelayLogEntry.Delivered;
import io.millrace.coordinator.delay.DelaySchedule.Delivery;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// The batches on their way to one partition, and what the next leader makes of them.
class DueBatchesTest extends DelayLogTest {

    private void writeConfirmations() {
        write(assertNotNullEntry(schedule.takeConfirmations()), List.of(), NOW);
    }

    /// Decides three batches, with the records 5, 6 and 7. The partition knows their producer.
    private List<Delivery> sendThreeBatches() {
        replay();
        store(NOW);
        deliver(NOW);
        writeConfirmations();
        store(NOW + 1, NOW + 2, NOW + 3);
        for (int i = 1; i <= 3; i++) decide(NOW + i);
        return schedule.takeUnsent(NOW + 3);
    }

    @Test
    void aBatchDoesNotWaitForThePreviousOne() {
        assertEquals(List.of(5L, 6L, 7L), offsets(sendThreeBatches()));
        store(NOW + 4, NOW + 5, NOW + 6);
        for (int i = 4; i <= 6; i++) decide(NOW + i);
        var next = schedule.takeUnsent(NOW + 6);
        assertEquals(2, next.size(), "the topic recognizes five batches");
        next.forEach(schedule::confirm);
        assertEquals(1, offsets(deliver(NOW + 6)).size());
    }

    @Test
    void afterAFailureTheFirstBatchIsSentAlone() {
        var sent = sendThreeBatches();
        schedule.onFailed(sent.get(0), NOW + 3);
        assertNull(schedule.onUnknownProducer(sent.get(1), log.size()), "the first one was not written");
        long later = schedule.nextEventMs(NOW + 3);
        assertEquals(List.of(), schedule.takeUnsent(later), "the third one has no outcome");
        assertNull(schedule.onUnknownProducer(sent.get(2), log.size()));
        var first = schedule.takeUnsent(later);
        assertEquals(List.of(5L), offsets(first));
        assertEquals(sent.getFirst().entry(), first.getFirst().entry());
        schedule.confirm(first.getFirst());
        assertEquals(List.of(6L, 7L), offsets(schedule.takeUnsent(later)));
    }

    /// The partition takes them in order, so the first one is there as well, although its response is lost.
    @Test
    void theNextLeaderRepeatsTheBatchesAfterTheLastConfirmedOne() {
        var sent = sendThreeBatches();
        schedule.confirm(sent.get(1));
        writeConfirmations();
        replay();
        assertEquals(
                List.of(sent.get(2).entry()),
                schedule.takeUnsent(NOW).stream().map(Delivery::entry).toList());
    }

    @Test
    void anotherProducerWritesWhatTheTopicRefuses() {
        var sent = sendThreeBatches();
        var renewed = Objects.requireNonNull(schedule.onUnknownProducer(sent.getFirst(), log.size()));
        assertEquals(List.of(5L), renewed.offsets());
        assertNotEquals(sent.getFirst().entry().producerId(), renewed.producerId());
        for (var behind : sent.subList(1, 3)) assertNull(schedule.onUnknownProducer(behind, log.size()));
        assertEquals(List.of(), schedule.takeUnsent(NOW + 3), "the new entry is not committed");
        write(renewed, List.of(), NOW + 3);
        var first = schedule.takeUnsent(NOW + 3);
        assertEquals(List.of(renewed), first.stream().map(Delivery::entry).toList());
        assertNotNull(first.getFirst().records());
        replay();
        assertEquals(renewed, schedule.takeUnsent(NOW).getFirst().entry());
    }

    /// It would take the second one as the first if that arrived earlier.
    @Test
    void aPartitionGetsTheFirstBatchOfAProducerAlone() {
        replay();
        store(NOW + 1, NOW + 2, NOW + 3);
        for (int i = 1; i <= 3; i++) decide(NOW + i);
        confirmAlone(1);
        var others = schedule.takeUnsent(NOW);
        assertEquals(List.of(2L, 3L), offsets(others));
        others.forEach(schedule::confirm);

        schedule.deletableEnd(NOW);
        store(NOW + 4, NOW + 5);
        for (int i = 4; i <= 5; i++) decide(NOW + i);
        assertEquals(1, schedule.takeUnsent(NOW).size(), "the partition may have forgotten the producer");
    }

    /// Sends the next batch, which has this record, and no other before its response.
    private void confirmAlone(long offset) {
        var sent = schedule.takeUnsent(NOW);
        assertEquals(List.of(offset), offsets(sent));
        assertEquals(List.of(), schedule.takeUnsent(NOW));
        schedule.confirm(sent.getFirst());
    }

    @Test
    void theFirstBatchOfTheNextLeaderWaitsForThoseOfItsPredecessor() {
        sendThreeBatches();
        replay();
        store(NOW + 4);
        confirmAlone(5);
        decide(NOW + 4);
        var others = schedule.takeUnsent(NOW);
        assertEquals(List.of(6L, 7L), offsets(others));
        schedule.confirm(others.get(0));
        assertEquals(List.of(), schedule.takeUnsent(NOW));
        schedule.confirm(others.get(1));
        confirmAlone(12);
    }

    /// A log as leaders write it that send one batch at a time: each entry begins when the previous batch is in the
    /// topic.
    ///
    /// @param records 1 to this number are delivered
    private void deliverOneByOne(int records) {
        var due = new long[records];
        Arrays.fill(due, NOW);
        store(due);
        for (int i = 0; i < records; i++) write(new Delivered(ORDERS, 1L << 61, i, List.of(i + 1L)), List.of(), NOW);
    }

    /// The leader fails before it writes which batches are confirmed. The next one repeats only the last, and confirms
    /// only that.
    @Test
    void whatAnOlderReleaseHasDeliveredIsNotRepeated() {
        deliverOneByOne(4);
        write(new Confirmed(List.of(log.size() - 1L)), List.of(), NOW);
        replay();
        assertEquals(List.of(), deliver(NOW));
    }

    /// The others are in the topic for certain, and it may have forgotten them.
    @Test
    void onlyTheLastFiveBatchesAreRepeated() {
        deliverOneByOne(9);
        replay();
        assertEquals(List.of(5L, 6L, 7L, 8L, 9L), offsets(deliver(NOW)));
    }

    /// Leaders of older releases repeat only the last batch.
    @Test
    void atTheLevelOfOlderReleasesABatchWaitsForThePreviousOne() {
        mayOverlap = false;
        replay();
        store(NOW + 1, NOW + 2, NOW + 3);
        decide(NOW + 1);
        var first = schedule.takeUnsent(NOW);
        assertEquals(List.of(1L), offsets(first));
        assertEquals(List.of(), schedule.decide(NOW + 3, log.size()));
        assertEquals(LogChunk.NEVER, schedule.nextEventMs(NOW + 3), "nothing happens before the response");
        schedule.confirm(first.getFirst());
        decide(NOW + 3);
        assertEquals(
                List.of(2L, 3L), schedule.takeUnsent(NOW).getFirst().entry().offsets());
    }
}
