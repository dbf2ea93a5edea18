package io.millrace.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.log.producer.ProducerStateTable.Check;
import io.millrace.model.record.AddressedRecords;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// For the log, a batch for one share group is data of a transaction, although it is a control batch.
class AddressedBatchesTest {

    private static final long PRODUCER = 9;

    private final CompactionFixture log = new CompactionFixture();

    AddressedBatchesTest() throws IOException {}

    /// Of `key=value` records.
    private static RecordBatch addressed(int sequence, String... records) {
        var batch = new BatchBuilder().producer(PRODUCER, (short) 0, sequence).redriven(true);
        for (var record : records) {
            var parts = record.split("=", -1);
            batch.add(
                    AddressedRecords.wrap(LogRecord.of(1, UTF_8.encode(parts[0]), UTF_8.encode(parts[1])), "billing"));
        }
        return new RecordBatch(batch.build(), 0);
    }

    private List<String> records() throws IOException {
        var all = new ArrayList<String>();
        for (var batch : log.batches()) {
            if (batch.isMarker()) continue;
            CompactionFixture.read(batch, stored -> {
                var record = batch.isAddressed() ? AddressedRecords.content(stored) : stored;
                all.add((batch.isAddressed() ? "billing " : "") + CompactionFixture.text(record.key()) + "="
                        + CompactionFixture.text(record.value()));
            });
        }
        return all;
    }

    @Test
    void itKeepsItsTransactionOpenAndIsRecognizedAfterACrash() throws IOException {
        log.put("a=1");
        log.append(addressed(0, "a=1", "b=1"));
        log.append(addressed(2, "c=1"));
        log.roll();
        log.rig.kill();
        log.rig.open();
        var producers = log.rig.log().producers();
        assertEquals(1, producers.firstUnstableOffset(4));
        assertInstanceOf(Check.Duplicate.class, producers.check(addressed(2, "c=1")));
        assertInstanceOf(Check.Refused.class, producers.check(addressed(4, "d=1")));
    }

    @Test
    void compactionRemovesItsRecordsLikeOthersButTheyReplaceNone() throws IOException {
        log.put("a=new");
        log.append(addressed(0, "a=old", "b=old"));
        log.append(CompactionFixture.marker(PRODUCER, true));
        log.append(addressed(2, "c=aborted"));
        log.append(CompactionFixture.marker(PRODUCER, false));
        log.put("b=new");
        log.roll();
        log.clean();
        assertEquals(List.of("a=new", "billing a=old", "b=new"), records());
        log.rig.kill();
        log.rig.open();
        assertEquals(
                Long.MAX_VALUE,
                log.rig.log().producers().firstUnstableOffset(log.rig.log().endOffset()));
        assertEquals(2, log.batches().stream().filter(RecordBatch::isAddressed).count(), "one of them is empty");
    }
}
