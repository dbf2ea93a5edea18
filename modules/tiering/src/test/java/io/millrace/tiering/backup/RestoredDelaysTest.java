package io.millrace.tiering.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.delay.DelayLogEntry;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.DelayProducers;
import io.millrace.model.record.LogRecord;
import io.millrace.tiering.delay.DelayLogStore;
import io.millrace.wire.record.KafkaRecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RestoredDelaysTest {

    private static final long DELIVERER = DelayProducers.id(1);

    private final ModelCluster cluster = new ModelCluster();
    private final ModelLog orders = cluster.orders;
    private int sequence;

    /// @param producer of a transaction; -1 for none
    /// @return the offset of the record
    private long delay(long producer, long value) {
        var source = new DelayLogEntry.SourceBatch(producer, (short) 0, 0, producer >= 0, 0);
        return cluster.appendDelayed(new DelayLogEntry.Stored(orders.id, 0, source, 1, List.of()), value) + 1;
    }

    private void deliver(long value) {
        long entry = cluster.appendDelayed(
                new DelayLogEntry.Delivered(orders.id, DELIVERER, sequence, List.of(delay(-1, value))));
        orders.append(new BatchBuilder().producer(DELIVERER, (short) 0, sequence++), value);
        cluster.appendDelayed(new DelayLogEntry.Confirmed(List.of(entry)));
    }

    private void commit(long producer) {
        orders.write(producer, 0);
        orders.end(producer, true);
        cluster.appendDelayed(new DelayLogEntry.TransactionEnded(orders.id, producer, 1, true, false));
    }

    private void assertRestored(Long... values) throws Exception {
        var plan = cluster.restore();
        var found = new ArrayList<Long>();
        for (var batch : cluster.appended)
            new KafkaRecordReader(1_000).read(batch, record -> {
                if (record.key() == null) found.add(record.timestampMs());
            });
        assertEquals(List.of(values), found);
        assertEquals(Map.of("orders", (long) values.length), plan.findings().delayedRecords());
        assertEquals(List.of(), plan.findings().warnings());
    }

    @Test
    void recordsComeBackUnlessTheirDeliveryIsUploaded() throws Exception {
        delay(-1, 1);
        deliver(2);
        cluster.backUp();
        assertRestored(1L, 2L);

        deliver(3);
        cluster.upload(orders);
        deliver(4);
        cluster.backUp();
        assertRestored(1L, 4L);
    }

    @Test
    void recordsComeBackOnlyWithTheirTransactions() throws Exception {
        for (long producer = 1; producer <= 3; producer++) delay(producer, producer);
        commit(1);
        cluster.upload(orders);
        cluster.backUp();
        commit(2);
        cluster.backUp();
        assertRestored(1L);
    }

    @Test
    void purgedRecordsStayAway() throws Exception {
        delay(-1, 1);
        cluster.appendDelayed(new DelayLogEntry.Purged(orders.id.topicId()));
        delay(-1, 2);
        cluster.backUp();
        assertRestored(2L);
    }

    @Test
    void aMissingPartIsReported() {
        delay(-1, 1);
        cluster.backUp();
        assertTrue(cluster.store.objects.keySet().removeIf(DelayLogStore::isPart));
        assertLinesMatch(
                List.of("the store lacks a part of the log of delayed records.*"),
                cluster.restore().findings().warnings());
    }

    @Test
    void aDuplicateCancelsNothingThoughTheCopyLacksItsOriginal() {
        var key = ByteBuffer.allocate(1);
        var cancellation = new LogRecord(-1, 1, key, null, List.of(new LogRecord.Header("deliver-cancel", null)));
        long entry = 0;
        for (var record : List.of(LogRecord.of(1, key, null), cancellation)) {
            var source = new DelayLogEntry.SourceBatch(5, (short) 0, sequence++, false, 0);
            entry = cluster.appendDelayed(
                    new DelayLogEntry.Stored(orders.id, 0, source, 1, List.of()), List.of(record));
        }
        cluster.appendDelayed(new DelayLogEntry.Discarded(orders.id, new OffsetRange(entry + 1, entry + 2)));
        cluster.backUp();
        assertEquals(Map.of("orders", 1L), cluster.restore().findings().delayedRecords());
    }
}
