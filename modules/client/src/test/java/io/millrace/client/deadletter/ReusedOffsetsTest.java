package io.millrace.client.deadletter;

import static io.millrace.client.deadletter.DeadLetterFixture.ALL;
import static io.millrace.client.deadletter.DeadLetterFixture.TOPIC;
import static io.millrace.client.deadletter.DeadLetterFixture.bytes;
import static io.millrace.client.deadletter.DeadLetterFixture.header;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.client.deadletter.DeadLetterStates.State;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// After a restore or an unclean election, a topic has the same id, but other records at the same offsets.
class ReusedOffsetsTest {

    private static final RedriveSource SOURCE = DeadLetterFixture.source(2);

    private final DeadLetterFixture letters = new DeadLetterFixture();

    /// As earlier releases write them.
    private static List<Header> withoutTimestamp(Header... own) {
        var headers = new ArrayList<>(List.of(own));
        headers.addAll(DeadLetterFixture.headersFrom("orders", 1, 77, "rejected"));
        headers.add(header("__dlq.errors.topic.id", SOURCE.id().toString()));
        return headers;
    }

    private static List<Header> withTimestamp(long timestampMs) {
        var headers = withoutTimestamp();
        headers.add(header("__dlq.errors.timestamp", Long.toString(timestampMs)));
        return headers;
    }

    private void assertOnlyTheThirdIsADuplicate() {
        assertEquals(
                List.of(State.WAITING, State.WAITING, State.DUPLICATE),
                letters.read(letters.states(), 0).stream()
                        .map(DeadLetter::state)
                        .toList());
    }

    @Test
    void aRecordWithAnotherValueIsSentAndNotPurged() {
        letters.add("lost", withoutTimestamp()).redrive(ALL, 10, 0);
        letters.add("new", withoutTimestamp());
        var states = letters.states();
        var purge = new DeadLetterPurge(TOPIC, true, Long.MAX_VALUE, states);
        letters.read(states, 0).forEach(purge::add);
        assertEquals(Map.of(0, 1L), purge.ends());
        assertEquals(1, letters.redrive(ALL, 10, 0).size());
    }

    @Test
    void aRecordWithOtherHeadersIsNoDuplicate() {
        for (var user : List.of("anna", "bela", "bela")) letters.add("remind", withoutTimestamp(header("user", user)));
        assertOnlyTheThirdIsADuplicate();
    }

    @Test
    void aRecordWithAnotherTimestampIsNoDuplicate() {
        letters.add(null, withTimestamp(5)).add(null, withTimestamp(6)).add(null, withTimestamp(6));
        assertOnlyTheThirdIsADuplicate();
    }

    /// A node does not know the timestamp of a record that it cannot read.
    @Test
    void aDeadLetterWithNeitherCopyNorTimestampIsNotConfirmed() {
        letters.add(null, withTimestamp(-1)).add(null, withTimestamp(5));
        var states = letters.states();
        var redrive = new Redrive(TOPIC, ALL, 10, states);
        var confirmed = new ArrayList<Boolean>();
        for (var letter : letters.read(states, 0))
            confirmed.add(redrive.isConfirmed(Objects.requireNonNull(redrive.next(letter)), SOURCE));
        assertEquals(List.of(false, true), confirmed);
    }

    @Test
    void aNewRecordIsNotSentInPlaceOfALostRecord() {
        letters.add(null, withTimestamp(5));
        var states = letters.states();
        var redrive = new Redrive(TOPIC, ALL, 10, states);
        var candidate =
                Objects.requireNonNull(redrive.next(letters.read(states, 0).getFirst()));
        assertNull(redrive.complete(candidate, SOURCE, new LogRecord(77, 6, null, bytes("new"), List.of())));
        assertNotNull(redrive.complete(candidate, SOURCE, new LogRecord(77, 5, null, bytes("old"), List.of())));
    }
}
