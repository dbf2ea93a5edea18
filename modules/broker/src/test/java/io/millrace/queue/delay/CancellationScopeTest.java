package io.millrace.queue.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.model.Split;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedPosition;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.wire.Partitioner;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A record with the same key waits in each of eight partitions.
class CancellationScopeTest extends DelayNodeTest {

    private static final int PARTITIONS = 8;
    private static final String KEY = "order-7";
    private static final int OWN = Partitioner.MURMUR2.partitionOf(bytes(KEY), PARTITIONS);
    private static final Set<Integer> HASHED = Stream.of(Partitioner.values())
            .map(each -> each.partitionOf(bytes(KEY), PARTITIONS))
            .collect(Collectors.toSet());

    @BeforeEach
    void delayRecords() {
        for (int index = 1; index < PARTITIONS; index++)
            fixture.applyRecords(new MetadataRecord.PartitionCreated(
                    BrokerFixture.ORDERS, index, fixture.orders(0).state()));
        fixture.runAll();
        for (int index = 0; index < PARTITIONS; index++) remind(index);
        assertTrue(HASHED.size() > 1 && !HASHED.contains(0), HASHED.toString());
    }

    private AppendResult write(int partition, LogRecord record) {
        return write(partition, new BatchBuilder().add(record));
    }

    private AppendResult write(int partition, BatchBuilder batch) {
        var result = fixture.orders(partition).append(batch.build(), new AppendOptions((short) -1, 10_000), () -> {});
        fixture.runAll();
        return result.value();
    }

    private void remind(int partition) {
        write(partition, record(KEY + "=1", DueTime.AFTER, "1h"));
    }

    private AppendResult cancel(int partition, String scope) {
        return write(partition, cancellation(scope));
    }

    private LogRecord cancellation(String scope) {
        var headers = List.of(
                new LogRecord.Header(DueTime.CANCEL, null), new LogRecord.Header(DueTime.CANCEL_SCOPE, bytes(scope)));
        return new LogRecord(-1, fixture.clock.wallMs(), bytes(KEY), null, headers);
    }

    /// The partitions in which nothing waits.
    private Set<Integer> cancelled() {
        var listed = (DelayedAnswer.Listed)
                ask("orders", BrokerFixture.ORDERS, new DelayedQuery.Page(DelayedPosition.START, 100));
        var all = new HashSet<>(IntStream.range(0, PARTITIONS).boxed().toList());
        for (var waiting : listed.records()) all.remove(waiting.position().partition());
        return all;
    }

    private void split(Split split) {
        fixture.applyRecords(new MetadataRecord.SplitChanged(BrokerFixture.ORDERS, split));
    }

    @Test
    void byDefaultACancellationStaysInItsPartition() {
        cancel(OWN, "");
        assertEquals(Set.of(OWN), cancelled());
    }

    @Test
    void withADeclaredPartitionerItFindsTheRecordsOfAllClients() {
        configure("partitioner", "murmur2");
        cancel(OWN, "");
        restart();
        assertEquals(HASHED, cancelled());
    }

    @Test
    void aChosenPartitionIsTheOnlyOne() {
        configure("partitioner", "murmur2");
        cancel(0, "");
        cancel(OWN, "partition");
        assertEquals(Set.of(0, OWN), cancelled());
    }

    @Test
    void duringAGrowthItReachesTheParentButNotTheChildren() {
        split(Split.open(0, 1, PARTITIONS, 0));
        cancel(0, "");
        assertEquals(Set.of(0), cancelled());

        remind(0);
        cancel(OWN, "");
        assertTrue(cancelled().contains(0));
    }

    @Test
    void inTheWholeTopicItSparesOnlyLaterRecords() {
        cancel(OWN, "topic");
        remind(0);
        restart();
        assertEquals(Set.of(1, 2, 3, 4, 5, 6, 7), cancelled());
    }

    @Test
    void itIsRefusedIfAPartitionMayHaveMissedIt() {
        assertInstanceOf(AppendResult.Refused.class, cancel(OWN, "everywhere"));
        lostResponses = 1;
        assertInstanceOf(AppendResult.Refused.class, cancel(OWN, "topic"));
    }

    /// The first attempt has reached all other partitions, but not its own.
    @Test
    void aRetrySparesWhatWasWrittenSinceTheFirstAttempt() {
        lostResponses = 1;
        assertInstanceOf(AppendResult.Refused.class, append(0, cancellation("topic")));
        remind(1);
        restart();
        assertInstanceOf(AppendResult.Appended.class, append(0, cancellation("topic")));
        assertEquals(Set.of(0, 2, 3, 4, 5, 6, 7), cancelled());
    }

    @Test
    void theSameSequenceNumberInAnotherPartitionIsNoRetry() {
        append(0, cancellation("topic"));
        remind(0);
        remind(2);
        write(1, new BatchBuilder().producer(PRODUCER, (short) 0, 0).add(cancellation("topic")));
        assertEquals(PARTITIONS, cancelled().size());
    }
}
