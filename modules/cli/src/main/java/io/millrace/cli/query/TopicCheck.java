package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.client.RequestSender;
import io.millrace.client.topic.TopicMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;

/// Makes `produce` fail early if the topic does not exist.
///
/// A producer waits for the metadata of an unknown topic until its timeout, because the broker may be creating it.
/// So after a short wait this asks the cluster for the topic, and goes on waiting only if it exists or is on its
/// way.
public final class TopicCheck {

    private static final Duration METADATA_TIMEOUT = Duration.ofMillis(700);

    private TopicCheck() {}

    /// Waits until the producer has the metadata of `topic`, and returns its number of partitions.
    public static int awaitPartitionCount(
            Producer<byte[], byte[]> producer, String topic, Map<String, Object> properties) throws Exception {
        var partitions = new CompletableFuture<Integer>();
        Thread.ofVirtual().name("metadata").start(() -> {
            try {
                partitions.complete(producer.partitionsFor(topic).size());
            } catch (RuntimeException e) {
                partitions.completeExceptionally(e);
            }
        });
        try {
            return partitions.get(METADATA_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            requireTopic(topic, properties);
            return AdminCommand.await(partitions);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    private static void requireTopic(String topic, Map<String, Object> properties) throws Exception {
        var adminProperties = new HashMap<String, Object>();
        properties.forEach((name, value) -> {
            if (AdminClientConfig.configNames().contains(name)) adminProperties.put(name, value);
        });
        try (var admin = new ClusterAdmin(adminProperties)) {
            var kafka = ClusterAdmin.kafka(admin);
            if (!TopicQueries.describeExisting(kafka, List.of(topic)).isEmpty() || isBeingCreated(kafka, topic)) return;
            var names = TopicQueries.topicNames(kafka);
            // The broker may have created the topic since, for this producer.
            if (!names.contains(topic)) throw TopicQueries.notFoundForProduce(topic, names);
        }
    }

    /// That takes seconds while a link forwards.
    private static boolean isBeingCreated(RequestSender kafka, String topic) throws Exception {
        try {
            return TopicMetadata.find(kafka, topic, true).errorCode() == Errors.LEADER_NOT_AVAILABLE.code();
        } catch (IOException | UnsupportedVersionException _) {
            return false; // an old Kafka does not know this version of the request; the list of topics decides
        }
    }
}
