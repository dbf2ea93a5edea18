package io.millrace.cli.records;

import io.millrace.cli.command.ClusterAdmin;
import io.millrace.client.topic.TopicKeys;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.wire.Partitioner;
import java.nio.ByteBuffer;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/// Places the keys of `produce` by the partitioner that their topic declares. It asks at the first key.
final class DeclaredPartitioner {

    private final Producer<byte[], byte[]> producer;
    private final Callable<? extends Admin> connect;
    private @Nullable Partitioner partitioner;

    DeclaredPartitioner(Producer<byte[], byte[]> producer, Callable<? extends Admin> connect) {
        this.producer = producer;
        this.connect = connect;
    }

    /// The record with its partition, unless the producer is to choose that.
    ProducerRecord<byte[], byte[]> place(ProducerRecord<byte[], byte[]> record) throws Exception {
        if (record.key() == null || record.partition() != null) return record;
        if (partitioner == null) partitioner = ask(record.topic());
        if (partitioner == Partitioner.MURMUR2) return record;
        // the producer notices when the topic grows
        int partitions = producer.partitionsFor(record.topic()).size();
        int partition = partitioner.partitionOf(ByteBuffer.wrap(record.key()), partitions);
        return new ProducerRecord<>(
                record.topic(), partition, record.timestamp(), record.key(), record.value(), record.headers());
    }

    private Partitioner ask(String topic) throws Exception {
        try (var admin = connect.call()) {
            return TopicKeys.of(TopicMetadata.find(ClusterAdmin.kafka(admin), topic, false))
                    .partitioner();
        } catch (UnsupportedVersionException _) {
            return Partitioner.MURMUR2; // an old Kafka
        }
    }
}
