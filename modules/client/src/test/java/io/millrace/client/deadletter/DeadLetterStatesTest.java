package io.millrace.client.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.deadletter.DeadLetterStates.State;
import io.millrace.model.record.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class DeadLetterStatesTest {

    private static LogRecord about(long source, long offset) {
        return new LogRecord(offset, 1_000, null, null, DeadLetterFixture.headersFrom("orders", 3, source, "rejected"));
    }

    /// Otherwise it would be sent after the first one was deleted.
    @Test
    void aDuplicateOfASentDeadLetterCountsAsSent() {
        var states = new DeadLetterStates(Map.of());
        var first = states.next(0, about(77, 10));
        assertEquals(State.WAITING, first.state());
        states.setDone(states.lastPlace(0));
        var second = states.next(0, about(78, 11));
        assertEquals(State.WAITING, second.state());
        assertEquals(State.DUPLICATE, states.next(0, about(77, 14)).state());
        assertTrue(states.wasSent(first));
        assertFalse(states.wasSent(second));
        states.setDone(states.lastPlace(0));

        var stored = states.takeChanges();
        assertEquals(Map.of(), states.takeChanges());
        var later = new DeadLetterStates(stored);
        assertEquals(State.WAITING, later.next(0, about(78, 11)).state());
        assertEquals(State.REDRIVEN, later.next(0, about(77, 14)).state());
    }

    @Test
    void aRecordOfAnotherTopicWithTheSameNameIsNoDuplicate() {
        var states = new DeadLetterStates(Map.of());
        var found = new ArrayList<State>();
        for (var id : List.of(new Uuid(1, 1), new Uuid(2, 2), new Uuid(2, 2))) {
            var headers = new ArrayList<>(DeadLetterFixture.headersFrom("orders", 0, 0, "rejected"));
            headers.add(DeadLetterFixture.header("__dlq.errors.topic.id", id.toString()));
            found.add(states.next(0, new LogRecord(found.size(), 0, null, null, headers))
                    .state());
        }
        assertEquals(List.of(State.WAITING, State.WAITING, State.DUPLICATE), found);
    }

    /// Those of earlier releases, and of Spring Kafka.
    @Test
    void withoutTheIdOfTheTopicADuplicateHasTheSameContent() {
        var letters = new DeadLetterFixture();
        for (var value : List.of("old", "new", "new"))
            letters.add(value, DeadLetterFixture.headersFrom("orders", 0, 0, "rejected"));
        assertEquals(
                List.of(State.WAITING, State.WAITING, State.DUPLICATE),
                letters.read(letters.states(), 0).stream()
                        .map(DeadLetter::state)
                        .toList());
    }

    /// Deleted records and transaction markers have no dead letter.
    @Test
    void offsetsWithoutARecordLeaveNoGap() {
        var states = new DeadLetterStates(Map.of());
        for (int offset = 100; offset < 200; offset += 2) {
            states.next(0, new LogRecord(offset, 0, null, null, List.of()));
            states.setDone(states.lastPlace(0));
        }
        var progress = Objects.requireNonNull(states.takeChanges().get(0));
        assertEquals(199, progress.offset());
        assertEquals("", progress.metadata());
    }

    @Test
    void deadLettersAreSelected() {
        var letter = new DeadLetterStates(Map.of()).next(0, about(1, 10));
        assertTrue(new DeadLetterSelection("REJ", "orders", "billing", 1_001).selects(letter));
        assertFalse(new DeadLetterSelection("REJ", "orders", "billing", 1_000).selects(letter));
        assertFalse(new DeadLetterSelection(null, "payments", null, 1_001).selects(letter));
        var ordinary = new DeadLetter(0, letter.record(), null, State.WAITING);
        assertTrue(DeadLetterFixture.ALL.selects(ordinary));
        assertFalse(new DeadLetterSelection("REJ", null, null, 1_001).selects(ordinary));
        for (var name : new String[] {"dlq.billing", "orders.DLT", "orders-dlt", "a_dead_letters", "dlq"})
            assertTrue(DeadLetterSelection.isUsualName(name), name);
        assertFalse(DeadLetterSelection.isUsualName("deadline.orders"));
    }

    @Test
    void aTopicHasDeadLettersIfItsSettingOrItsNameSaysSo() {
        assertTrue(DeadLetterSelection.isDeadLetterTopic("failed", "true"));
        assertTrue(DeadLetterSelection.isDeadLetterTopic("dlq.billing", "false"));
        assertFalse(DeadLetterSelection.isDeadLetterTopic("failed", "false"));
        assertFalse(DeadLetterSelection.isDeadLetterTopic("failed", null));
    }
}
