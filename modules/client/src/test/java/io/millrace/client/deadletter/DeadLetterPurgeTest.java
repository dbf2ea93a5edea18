package io.millrace.client.deadletter;

import static io.millrace.client.deadletter.DeadLetterFixture.ALL;
import static io.millrace.client.deadletter.DeadLetterFixture.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeadLetterPurgeTest {

    private final DeadLetterFixture letters = new DeadLetterFixture();

    private DeadLetterPurge purge(String topic, boolean isRedrivenOnly, long beforeMs) {
        var states = letters.states();
        var purge = new DeadLetterPurge(topic, isRedrivenOnly, beforeMs, states);
        letters.read(states, 0).forEach(purge::add);
        return purge;
    }

    @Test
    void aPartitionIsDeletedUpToTheFirstThatStays() {
        letters.addRejected(1).addRejected(2).addRejected(3).addRejected(4);
        assertEquals(Map.of(0, 4L), purge(TOPIC, false, Long.MAX_VALUE).ends());
        assertEquals(Map.of(0, 2L), purge(TOPIC, false, 2_000).ends());
        assertEquals(Map.of(), purge(TOPIC, true, Long.MAX_VALUE).ends());
        letters.redrive(new DeadLetterSelection(null, null, null, 1_000), 10, 0);
        var redriven = purge(TOPIC, true, Long.MAX_VALUE);
        assertEquals(Map.of(0, 1L), redriven.ends());
        assertEquals(1, redriven.count());
    }

    /// The user may have named the wrong topic.
    @Test
    void ordinaryRecordsStay() {
        letters.addRejected(1).add("an order", List.of());
        assertEquals(Map.of(0, 1L), purge("orders", false, Long.MAX_VALUE).ends());
        assertEquals(Map.of(0, 2L), purge(TOPIC, false, Long.MAX_VALUE).ends());
    }

    /// The redrive was ended before it has seen the duplicate.
    @Test
    void aSentDeadLetterStaysBeforeADuplicateOfIt() {
        letters.addRejected(1).addRejected(2).addRejected(3).addRejected(2);
        letters.redrive(ALL, 2, 0);
        var purge = purge(TOPIC, true, Long.MAX_VALUE);
        assertEquals(Map.of(0, 1L), purge.ends());
        assertEquals(1, purge.count());
        assertEquals(1, letters.redrive(ALL, 10, 1).size());
        assertEquals(Map.of(0, 4L), purge(TOPIC, true, Long.MAX_VALUE).ends());
    }
}
