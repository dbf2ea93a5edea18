package io.millrace.cli.dlq;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.deadletter.Redrive;
import io.millrace.client.deadletter.RedriveBatch;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.jspecify.annotations.Nullable;

/// Sends dead letters back in transactions, each together with the progress.
final class RedriveTransaction {

    /// Records can be as large as brokers allow.
    static final Map<String, Object> PRODUCER_PROPERTIES = Map.of(
            "acks", "all", "enable.idempotence", "true", "max.request.size", 64 << 20, "buffer.memory", 128L << 20);

    private static final long MAX_BYTES = 8 << 20;

    private final Producer<byte[], byte[]> producer;
    private final DeadLetterReader reader;
    private final String topic;
    private final RedriveBatch<ProducerRecord<byte[], byte[]>> batch;

    RedriveTransaction(Producer<byte[], byte[]> producer, DeadLetterReader reader, String topic) {
        this.producer = producer;
        this.reader = reader;
        this.topic = topic;
        this.batch = new RedriveBatch<>(reader.states(), MAX_BYTES);
    }

    /// Adds a record, and commits if the transaction is large enough.
    void add(Redrive.SourceRecord record) throws CommandException {
        batch.add(ClientRecords.toProducerRecord(record), sizeOf(record.key()) + sizeOf(record.value()));
        if (batch.isFull()) commit();
    }

    private static long sizeOf(@Nullable ByteBuffer bytes) {
        return bytes == null ? 0 : bytes.remaining();
    }

    /// Sends everything that was added, and stores the progress.
    void commit() throws CommandException {
        switch (batch.take()) {
            case RedriveBatch.Nothing<?> _ -> {}
            case RedriveBatch.Commit(var records, var progress) -> send(records, progress);
            case RedriveBatch.TooManyGaps(int partition, long firstOffset) ->
                throw new CommandException(
                        ExitCode.FAILED,
                        "too many single records of partition %d were left out to remember them".formatted(partition),
                        "redrive or purge its oldest records first, those from offset " + firstOffset);
        }
    }

    private void send(List<ProducerRecord<byte[], byte[]>> records, Map<Integer, OffsetAndMetadata> progress)
            throws CommandException {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        progress.forEach((partition, offset) -> offsets.put(new TopicPartition(topic, partition), offset));
        try {
            producer.beginTransaction();
            for (var record : records) {
                var _ = producer.send(record); // the commit fails if one of them does
            }
            producer.sendOffsetsToTransaction(offsets, reader.groupMetadata());
            producer.commitTransaction();
        } catch (ProducerFencedException | InvalidProducerEpochException e) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "another redrive of " + topic + " has begun",
                    "what this one had committed is not sent again",
                    e);
        } catch (KafkaException e) {
            abort(e);
            throw e;
        }
    }

    /// Often fails for the same reason as the commit, which is what the user has to know. Then the next redrive
    /// ends the transaction.
    private void abort(KafkaException cause) {
        try {
            producer.abortTransaction();
        } catch (KafkaException e) {
            cause.addSuppressed(e);
        }
    }
}
