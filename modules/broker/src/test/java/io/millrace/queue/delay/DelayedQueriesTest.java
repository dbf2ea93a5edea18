package io.millrace.queue.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedAnswer.Counted;
import io.millrace.model.delay.DelayedAnswer.Failed;
import io.millrace.model.delay.DelayedAnswer.Listed;
import io.millrace.model.delay.DelayedAnswer.Matched;
import io.millrace.model.delay.DelayedPosition;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counting, listing and purging the records that wait.
class DelayedQueriesTest extends DelayNodeTest {
    private DelayedAnswer ask(DelayedQuery query) {
        return ask("orders", BrokerFixture.ORDERS, query);
    }

    private Counted count() {
        return (Counted) ask(new DelayedQuery.Count());
    }

    /// The values on all pages.
    private List<String> list(String topic, int max) {
        var values = new ArrayList<String>();
        for (var after = Optional.of(DelayedPosition.START); after.isPresent(); ) {
            var page = (Listed) ask(topic, Uuid.ZERO_UUID, new DelayedQuery.Page(after.get(), max));
            assertTrue(page.records().size() <= max);
            for (var delayed : page.records())
                values.add(text(delayed.record().value()).strip());
            after = page.next();
        }
        return values;
    }

    @Test
    void cancelledAndDeliveredRecordsDoNotCount() {
        assertEquals(Counted.NONE, count());
        long nowMs = fixture.clock.wallMs();
        append(
                0,
                record("a=1", "deliver-after", "3h"),
                record("b=2", "deliver-after", "2h"),
                record("c=3", "deliver-after", "1s"));
        assertEquals(new Counted(3, nowMs + 1_000), count());
        fixture.advanceTime(1_000);
        append(3, record("b=", "deliver-cancel", ""));
        assertEquals(List.of("1"), list("orders", 10));
        restart();
        assertEquals(new Counted(1, nowMs + 3 * 3_600_000), count());
    }

    @Test
    void aMatchCountsTheRecordsOfItsKeyThatStillWait() {
        var match = new DelayedQuery.Match(bytes("a"), DelayedQuery.Match.ALL_PARTITIONS);
        append(0, record("a=1", "deliver-after", "1s"), record("b=2", "deliver-after", "1h"));
        for (int i = 0; i < 40; i++) append(2 + i, record("a=" + " ".repeat(60_000), "deliver-after", "1h"));
        assertEquals(new Matched(41), ask(match));
        fixture.advanceTime(1_000);
        assertEquals(new Matched(40), ask(match));
        append(42, record("a=", "deliver-cancel", ""), record("a=3", "deliver-after", "1h"));
        restart();
        assertEquals(new Matched(1), ask(match));
    }

    @Test
    void recordsOfAnOpenTransactionAreNotShown() {
        writeInTransaction(0, "a=1");
        assertEquals(Counted.NONE, count());
        assertEquals(List.of(), list("orders", 10));
        endTransaction(1, true);
        assertEquals(List.of("1"), list("orders", 10));
    }

    /// The records fill several parts of two logs, and pages end at the number of records or at their size.
    @ParameterizedTest
    @ValueSource(ints = {7, 1_000})
    void pagesHaveEachRecordOnceByDueTime(int max) {
        var id = new Uuid(9, 9);
        fixture.create("reminders", id, 3, "delivery.delay", "on");
        fixture.runAll();
        append(0, record("other=topic", "deliver-after", "1m"));
        int records = 60;
        for (int i = 0; i < records; i++) {
            int hours = 1 + i * 17 % records;
            var batch = new BatchBuilder().add(record("k=" + hours + " ".repeat(60_000), "deliver-after", hours + "h"));
            var partition =
                    Objects.requireNonNull(fixture.shards.owner(id, i % 3).partitionIfOpen(id, i % 3));
            var _ = partition.append(batch.build(), (short) 1, () -> {});
            fixture.runAll();
        }
        assertEquals(IntStream.rangeClosed(1, records).mapToObj(String::valueOf).toList(), list("reminders", max));
    }

    @Test
    void purgedRecordsAreNotDeliveredByTheNextLeader() {
        var keyless = new LogRecord(
                -1,
                fixture.clock.wallMs(),
                null,
                bytes("3"),
                List.of(new LogRecord.Header("deliver-after", bytes("1h"))));
        append(0, record("a=1", "deliver-after", "1s"), record("b=2", "deliver-after", "1h"), keyless);
        assertEquals(3, ((Counted) ask(new DelayedQuery.Purge())).records());
        fixture.advanceTime(1_000);
        assertEquals(0, waitingBytes());
        append(3, record("b=4", "deliver-after", "1h"));
        restart();
        assertEquals(1, count().records());
        fixture.advanceTime(3_600_000);
        assertEquals(List.of("b=4"), visible());
    }

    @Test
    void aPurgeOfAnEarlierTopicWithTheNameIsRefused() {
        append(0, record("a=1", "deliver-after", "1h"));
        var failed = (Failed) ask("orders", new Uuid(1, 1), new DelayedQuery.Purge());
        assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, failed.code());
        assertEquals(1, count().records());
    }

    @Test
    void aPurgeNeedsTheUpgrade() {
        setLevel(ClusterLevel.OVERLAPPING_DELIVERIES);
        var failed = (Failed) ask(new DelayedQuery.Purge());
        assertTrue(failed.reason().contains("millrace cluster upgrade"), failed.reason());
    }
}
