package io.millrace.client.deadletter;

import static io.millrace.client.deadletter.DeadLetterFixture.ALL;
import static io.millrace.client.deadletter.DeadLetterFixture.TOPIC;
import static io.millrace.client.deadletter.DeadLetterFixture.bytes;
import static io.millrace.client.deadletter.DeadLetterFixture.header;
import static io.millrace.client.deadletter.DeadLetterFixture.headersFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.deadletter.Redrive.Result;
import io.millrace.client.deadletter.Redrive.SourceRecord;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RedriveTest {

    private final DeadLetterFixture letters = new DeadLetterFixture();

    private static List<String> values(List<SourceRecord> sent) {
        return sent.stream()
                .map(record -> StandardCharsets.UTF_8
                        .decode(Objects.requireNonNull(record.value()).duplicate())
                        .toString())
                .toList();
    }

    @Test
    void aRecordGoesBackOnceWithItsOwnHeaders() {
        var own = header("trace", "t1");
        var headers = new ArrayList<>(List.of(own));
        headers.addAll(headersFrom("orders", 1, 77, "rejected"));
        letters.add("order 77", headers);
        assertEquals(
                List.of(new SourceRecord("orders", 1, null, bytes("order 77"), List.of(own))),
                letters.redrive(ALL, 10, 0));
        assertEquals(List.of(), letters.redrive(ALL, 10, 0));
        assertEquals(new Result(Map.of(), Map.of(), 0, 0, 0, Map.of(), 0, List.of(), false), letters.result());
    }

    @Test
    void whatCannotBeSentIsCounted() {
        letters.addRejected(1)
                .addRejected(1)
                .add("from nowhere", List.of())
                .add("from a deleted topic", headersFrom("invoices", 0, 3, "rejected"))
                .add("from here", headersFrom(TOPIC, 0, 3, "rejected"))
                .add(null, headersFrom("orders", 0, 4, "rejected"))
                .add("a payment", headersFrom("payments", 5, 3, "rejected"));
        var sent = letters.redrive(ALL, 10, 0);
        assertEquals(List.of("order 1", "a payment"), values(sent));
        assertEquals(-1, sent.getLast().partition(), "the source has fewer partitions now");
        assertEquals(
                new Result(Map.of("orders", 1L, "payments", 1L), Map.of(), 1, 3, 1, Map.of(), 0, List.of(), false),
                letters.result());
        assertEquals(2, letters.result().redriven());
    }

    @Test
    void thereIsMoreOnlyIfAnotherOneIsSelected() {
        letters.addRejected(1).addRejected(2).add("late", headersFrom("orders", 1, 3, "expired"));
        var rejected = new DeadLetterSelection("rejected", null, null, Long.MAX_VALUE);
        assertEquals(List.of("order 1"), values(letters.redrive(rejected, 1, 0)));
        assertTrue(letters.result().hasMore());
        assertEquals(List.of("order 2"), values(letters.redrive(rejected, 1, 0)));
        assertFalse(letters.result().hasMore());
    }

    /// Here the second one has another reason, so the user has not selected it.
    @Test
    void aDuplicateIsNotSentAfterTheFirstOneWasDeleted() {
        letters.addRejected(1).add("order 1", headersFrom("orders", 1, 1, "delivered too often"));
        var rejected = new DeadLetterSelection("rejected", null, null, Long.MAX_VALUE);
        assertEquals(List.of("order 1"), values(letters.redrive(rejected, 10, 0)));
        assertEquals(List.of(), letters.redrive(ALL, 10, 1));
    }

    @Test
    void aMissingCopyIsReadFromTheSource() {
        letters.add(null, headersFrom("orders", 1, 77, "rejected"));
        var states = letters.states();
        var redrive = new Redrive(TOPIC, ALL, 10, states);
        var candidate = redrive.next(letters.read(states, 0).getFirst());
        assertNotNull(candidate);
        assertTrue(candidate.isAtSource(DeadLetterFixture.source(2)));
        assertFalse(candidate.isAtSource(DeadLetterFixture.source(1)), "there is no partition 1");
        var own = List.of(new Header("trace", bytes("t1")));
        assertNull(redrive.complete(
                candidate, DeadLetterFixture.source(2), new LogRecord(78, 0, null, bytes("the next one"), own)));
        assertEquals(
                new SourceRecord("orders", 1, null, bytes("order 77"), own),
                redrive.complete(
                        candidate, DeadLetterFixture.source(2), new LogRecord(77, 0, null, bytes("order 77"), own)));
        redrive.onSent("orders", candidate.place(), false);
        assertEquals(
                new Result(Map.of("orders", 1L), Map.of(), 0, 0, 1, Map.of(), 0, List.of(), false), redrive.result());
    }
}
