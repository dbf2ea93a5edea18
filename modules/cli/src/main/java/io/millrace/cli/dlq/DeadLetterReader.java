package io.millrace.cli.dlq;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ConnectionOptions;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.deadletter.DeadLetter;
import io.millrace.client.deadletter.DeadLetterStates;
import io.millrace.client.deadletter.RedriveProgress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Reads a dead-letter topic from the beginning of each partition to its current end, and knows which dead letters
/// were sent back.
final class DeadLetterReader implements AutoCloseable {

    /// Called for each dead letter, in order for each partition. Returns whether to go on.
    @FunctionalInterface
    interface Visitor {
        boolean visit(DeadLetter letter) throws Exception;
    }

    private final Consumer<byte[], byte[]> consumer;
    private final String topic;
    private final Set<TopicPartition> partitions;
    private final Duration timeout;
    private DeadLetterStates states = new DeadLetterStates(Map.of());

    private DeadLetterReader(
            Consumer<byte[], byte[]> consumer, String topic, Set<TopicPartition> partitions, Duration timeout) {
        this.consumer = consumer;
        this.topic = topic;
        this.partitions = partitions;
        this.timeout = timeout;
    }

    /// Opens a topic.
    ///
    /// @throws CommandException if it does not exist
    static DeadLetterReader open(CliCommand command, ConnectionOptions options, Admin admin, String topic)
            throws Exception {
        command.prepareCodecs();
        var partitions = TopicQueries.partitions(describe(admin, topic), Set.of());
        var properties = options.properties(command.context());
        properties.put("group.id", RedriveProgress.groupOf(topic));
        properties.put("enable.auto.commit", "false");
        properties.put("auto.offset.reset", "earliest");
        properties.put("isolation.level", "read_committed");
        properties.put("allow.auto.create.topics", "false");
        var consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        return new DeadLetterReader(consumer, topic, partitions, options.timeout());
    }

    private static TopicDescription describe(Admin admin, String topic) throws Exception {
        var found = TopicQueries.describeExisting(admin, List.of(topic));
        if (!found.isEmpty()) return found.getFirst();
        throw TopicQueries.notFound(
                topic,
                TopicQueries.topicNames(admin),
                "that of a share group is created with its first dead letter; list them with: millrace dlq list");
    }

    /// For a redrive, which has read the progress itself.
    void setStates(DeadLetterStates states) {
        this.states = states;
    }

    /// Reads which dead letters were sent back until now.
    void readProgress(Admin admin) throws Exception {
        states = new DeadLetterStates(RedriveOffsets.read(admin, topic));
    }

    /// The same for commands that can do without it.
    ///
    /// @return whether the user may know it
    boolean tryReadProgress(Admin admin) throws Exception {
        try {
            readProgress(admin);
            return true;
        } catch (GroupAuthorizationException _) {
            return false;
        }
    }

    DeadLetterStates states() {
        return states;
    }

    void read(Visitor visitor) throws Exception {
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        var ends = consumer.endOffsets(partitions);
        long lastRecordNs = System.nanoTime();
        while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.getOrDefault(each, 0L))) {
            var records = consumer.poll(Duration.ofMillis(500));
            if (!records.isEmpty()) lastRecordNs = System.nanoTime();
            else if (System.nanoTime() - lastRecordNs > timeout.toNanos())
                throw new TimeoutException("no record within " + timeout.toSeconds()
                        + " s; with an object store, see millrace storage status");
            for (var partition : records.partitions()) {
                for (var record : records.records(partition)) {
                    if (record.offset() >= ends.getOrDefault(partition, 0L)) break;
                    if (!visitor.visit(states.next(record.partition(), ClientRecords.toLogRecord(record)))) return;
                }
            }
        }
    }

    @Override
    public void close() {
        consumer.close();
    }
}
