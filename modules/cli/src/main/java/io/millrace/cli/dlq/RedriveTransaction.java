package io.millrace.cli.dlq;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.deadletter.Redrive;
import io.millrace.client.deadletter.RedriveProgress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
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

    private static final int MAX_RECORDS = 500;
    private static final long MAX_BYTES = 8 << 20;

    private final Producer<byte[], byte[]> producer;
    private final DeadLetterReader reader;
    private final String topic;
    private final List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    private long sizeBytes;

    RedriveTransaction(Producer<byte[], byte[]> producer, DeadLetterReader reader, String topic) {
        this.producer = producer;
        this.reader = reader;
        this.topic = topic;
    }

    /// Adds a record, and commits if the transaction is large enough.
    void add(Redrive.SourceRecord record) throws CommandException {
        records.add(ClientRecords.toProducerRecord(record));
        sizeBytes += sizeOf(record.key()) + sizeOf(record.value());
        if (records.size() >= MAX_RECORDS || sizeBytes >= MAX_BYTES) commit();
    }

    private static long sizeOf(@Nullable ByteBuffer bytes) {
        return bytes == null ? 0 : bytes.remaining();
    }

    /// Sends everything that was added, and stores the progress.
    void commit() throws CommandException {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (var change : reader.states().takeChanges().entrySet())
            offsets.put(new TopicPartition(topic, change.getKey()), offset(change.getKey(), change.getValue()));
        if (offsets.isEmpty()) return;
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
        records.clear();
        sizeBytes = 0;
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

    private static OffsetAndMetadata offset(int partition, RedriveProgress progress) throws CommandException {
        var metadata = progress.metadata();
        if (metadata.length() > RedriveProgress.MAX_METADATA_LENGTH)
            throw new CommandException(
                    ExitCode.FAILED,
                    "too many single records of partition %d were left out to remember them".formatted(partition),
                    "redrive or purge its oldest records first, those from offset " + progress.offset());
        return new OffsetAndMetadata(progress.offset(), metadata);
    }
}
