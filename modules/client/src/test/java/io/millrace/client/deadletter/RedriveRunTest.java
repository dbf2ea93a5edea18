package io.millrace.client.deadletter;

import static io.millrace.client.deadletter.DeadLetterFixture.ALL;
import static io.millrace.client.deadletter.DeadLetterFixture.TOPIC;
import static io.millrace.client.deadletter.DeadLetterFixture.bytes;
import static io.millrace.client.deadletter.DeadLetterFixture.headersFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.deadletter.RedriveOptions.Destination;
import io.millrace.model.record.LogRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RedriveRunTest {

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final List<LogRecord> letters = new ArrayList<>();

    private void add(String value, String source, long offset) {
        letters.add(new LogRecord(letters.size(), 0, null, bytes(value), headersFrom(source, 0, offset, "rejected")));
    }

    private void add(String... values) {
        for (var value : values) add(value, "orders", letters.size());
    }

    private RedriveRun start(@Nullable Destination to, long max) throws Exception {
        return RedriveRun.start(cluster, TOPIC, new RedriveOptions(ALL, to, max, false, false), _ -> null);
    }

    private Redrive.Result finish(RedriveRun run) throws Exception {
        for (var letter : letters) if (!run.add(run.states().next(0, letter))) break;
        return run.finish();
    }

    private Redrive.Result redrive() throws Exception {
        return finish(start(Destination.TOPIC, Long.MAX_VALUE));
    }

    private void refuseBadRecords() {
        cluster.onProduce = values -> values.contains("bad") ? Errors.INVALID_RECORD : Errors.NONE;
    }

    @Test
    void aRefusedRecordIsLeftOutAndNothingIsAborted() throws Exception {
        add("a", "b", "bad", "c", "d");
        refuseBadRecords();
        var result = redrive();
        assertEquals(List.of(List.of("commit", "a", "b", "c", "d")), cluster.transactions);
        assertEquals(4, result.redriven());
        assertEquals(1, result.failed());
        assertEquals(2, result.failures().getFirst().offset());
    }

    @Test
    void aRefusedRecordDoesNotCountForTheMaximum() throws Exception {
        add("bad", "a", "b");
        refuseBadRecords();
        var result = finish(start(Destination.TOPIC, 1));
        assertEquals(List.of("commit", "a"), cluster.transactions.getLast());
        assertTrue(result.hasMore());
    }

    @Test
    void theDuplicateOfARefusedRecordIsNotNotedAsSent() throws Exception {
        add("bad", "orders", 7);
        add("bad", "orders", 7);
        refuseBadRecords();
        var run = start(Destination.TOPIC, 10);
        assertEquals(1, finish(run).duplicates());
        assertEquals(
                DeadLetterStates.State.DUPLICATE,
                run.states().next(0, letters.getLast()).state());
    }

    /// The first attempt may have written the batch. Its halves would then be in the topic twice.
    @Test
    void aRefusalAfterAnUnknownOutcomeAbortsTheTransaction() {
        add("a", "b");
        var codes = new ArrayDeque<>(List.of(Errors.REQUEST_TIMED_OUT, Errors.MESSAGE_TOO_LARGE));
        cluster.onProduce = _ -> codes.removeFirst();
        assertThrows(ClientException.class, this::redrive);
        assertEquals(List.of(List.of("abort")), cluster.transactions);
    }

    @Test
    void aPartitionThatTakesNothingIsTriedOnce() throws Exception {
        for (int i = 0; i < 600; i++) add("a");
        add("b", "refunds", 0);
        var attempts = new AtomicInteger();
        cluster.onProduce = values ->
                values.contains("a") && attempts.incrementAndGet() > 0 ? Errors.POLICY_VIOLATION : Errors.NONE;
        var result = redrive();
        assertEquals(1, attempts.get());
        assertEquals(Map.of("refunds", 1L), result.sources());
        assertEquals(600, result.failed());
        assertEquals(Redrive.MAX_NAMED_FAILURES, result.failures().size());
    }

    @Test
    void manyRecordsOrALargeRecordFillATransaction() throws Exception {
        for (int i = 0; i < 502; i++) add("a");
        add("x".repeat(600_000), "b");
        redrive();
        assertEquals(
                List.of(500, 2, 1, 1),
                cluster.transactions.stream().map(each -> each.size() - 1).toList());
    }

    @Test
    void progressThatCannotBeStoredStopsTheRedriveBeforeItWrites() {
        var random = new Random(1);
        for (int offset = 0; offset < 30_000; offset++)
            add("a", offset == 1 || (offset > 0 && random.nextBoolean()) ? "no topic!" : "orders", offset);
        assertEquals(
                new Failure.TooManyGaps(0, 1),
                assertThrows(ClientException.class, this::redrive).failure());
        assertEquals(
                Set.of("commit"),
                cluster.transactions.stream().map(List::getFirst).collect(Collectors.toSet()));
    }

    @Test
    void theClusterIsAskedOnceWhetherHeadersCanBeTrusted() throws Exception {
        add("a");
        add("b", "payments", 1);
        add("c", "payments", 2);
        assertEquals(
                Map.of("payments", new Redrive.Unconfirmed(2, "forged")),
                redrive().unconfirmed());
        assertEquals(List.of("orders", "payments"), cluster.checked);
        assertEquals(List.of(List.of("commit", "a")), cluster.transactions);
    }

    @Test
    void noProgressIsStoredForANewDeadLetterTopicOfTheSameName() throws Exception {
        add("a");
        var run = start(Destination.TOPIC, 10);
        cluster.topicId = new Uuid(2, 2);
        assertThrows(ClientException.class, () -> finish(run));
        assertEquals(List.of(), cluster.transactions);
    }

    /// The dead letter of a consumer group has no id of its topic.
    @Test
    void byDefaultOnlyTheDeadLetterOfAConsumerGroupGoesToAllReaders() throws Exception {
        add("a");
        assertEquals(1, finish(start(null, 10)).redriven());
        var ofNode = new ArrayList<>(letters.removeFirst().headers());
        ofNode.add(DeadLetterFixture.header("__dlq.errors.topic.id", cluster.topicId.toString()));
        letters.add(new LogRecord(0, 0, null, bytes("b"), ofNode));
        assertThrows(ClientException.class, () -> finish(start(null, 10)));
        assertEquals(List.of(List.of("commit", "a")), cluster.transactions);
    }

    @Test
    void aRedriveToOneGroupNeedsAnUpgradedCluster() {
        add("a");
        var refusal = assertThrows(ClientException.class, () -> finish(start(Destination.GROUP, 10)));
        assertInstanceOf(Failure.NotUpgraded.class, refusal.failure());
        assertEquals(List.of(), cluster.transactions);
    }
}
