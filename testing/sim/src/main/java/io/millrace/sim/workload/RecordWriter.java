package io.millrace.sim.workload;

import io.millrace.checker.Event;
import io.millrace.checker.RecordId;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Creates the records of one producer for one topic. Each record has a unique id, by which it is recognised
/// when it is read. Reports to the [TopicHistory] what was sent, acknowledged or refused.
public final class RecordWriter {

    private static final int MAX_RECORDS = 4;
    private static final int MAX_FILLER_BYTES = 60;
    private static final int BATCHES_PER_POWER_FAILURE = 3_000;

    private final SimKafkaClient client;
    private final TopicHistory history;
    private final int historyClient;
    private final int producerNumber;
    private int recordCount;
    private Decorator decorator = (_, _, record) -> record;

    /// Changes the records before they are sent.
    public interface Decorator {
        LogRecord decorate(long recordId, int partition, LogRecord record);
    }

    /// @param name the producer's name in messages, without its number
    public RecordWriter(SimKafkaClient client, TopicHistory history, String name) {
        this.client = client;
        this.history = history;
        this.producerNumber = client.simulation().nextProducerNumber();
        this.historyClient = history.registerClient(name + " " + producerNumber);
    }

    /// The number of the producer, unique in the run.
    int producerNumber() {
        return producerNumber;
    }

    public TopicHistory history() {
        return history;
    }

    public void setDecorator(Decorator decorator) {
        this.decorator = decorator;
    }

    /// Must be called before the first record is written.
    ///
    /// @param isIdempotent whether records must be stored at most once, and in order
    public void start(boolean isIdempotent) {
        history.addEvent(historyClient, new Event.ProducerStarted(client.nowNs(), producerNumber, isIdempotent));
    }

    /// A random number of records for one batch.
    public int randomBatchSize() {
        return 1 + client.random().nextInt(MAX_RECORDS);
    }

    /// Adds new records to a batch for `partition`.
    ///
    /// @return the ids of the records
    List<Long> addRecords(int records, BatchBuilder batch, int partition, long timeMs) {
        var recordIds = new ArrayList<Long>();
        for (int i = 0; i < records; i++) {
            long recordId = RecordId.of(producerNumber, recordCount++);
            recordIds.add(recordId);
            var value =
                    RecordId.newValue(recordId, partition, client.random().nextInt(MAX_FILLER_BYTES), client.random());
            var record = LogRecord.of(timeMs, history.retentionModel().keyOf(recordId), ByteBuffer.wrap(value));
            batch.add(decorator.decorate(recordId, partition, record));
            history.addEvent(historyClient, new Event.Sent(client.nowNs(), partition, recordId));
        }
        return recordIds;
    }

    /// The records were acknowledged, so they must not be lost.
    ///
    /// @param baseOffset the offset of the first one; -1 when the response had none
    public void onAcknowledged(int partition, List<Long> recordIds, long baseOffset) {
        long offset = baseOffset;
        for (long recordId : recordIds)
            history.addEvent(
                    historyClient, new Event.Acked(client.nowNs(), partition, recordId, offset < 0 ? -1 : offset++));
        client.simulation().onAcknowledged(client.random(), BATCHES_PER_POWER_FAILURE);
    }

    /// The records were refused, so they must never appear.
    public void onRefused(int partition, List<Long> recordIds) {
        for (long recordId : recordIds)
            history.addEvent(historyClient, new Event.Refused(client.nowNs(), partition, recordId));
    }
}
