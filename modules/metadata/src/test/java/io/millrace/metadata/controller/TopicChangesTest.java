package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.TestController.id;
import static io.millrace.metadata.controller.TestController.topic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse.DeletedTopic;
import io.millrace.metadata.command.ControllerResponse.GrownTopic;
import io.millrace.metadata.command.ControllerResponse.PartitionsCreated;
import io.millrace.metadata.command.ControllerResponse.TopicsDeleted;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Deletes topics and adds partitions to them.
class TopicChangesTest {

    private final TestController cluster = TestController.withNodes(1, 2);

    TopicChangesTest() {
        cluster.execute(new CreateTopics(
                List.of(topic("orders", 2, 1), topic("bills", 1, 2), topic(TopicNameRules.CONSUMER_OFFSETS, 16, 1)),
                new CreationDefaults(4, -1),
                0,
                false));
    }

    @Test
    void topicsAreDeletedByNameAndById() {
        var response = delete(new TopicRef.ByName("orders"), new TopicRef.ById(id("bills")));
        assertEquals(
                List.of(
                        new DeletedTopic("orders", id("orders"), Errors.NONE, null),
                        new DeletedTopic("bills", id("bills"), Errors.NONE, null)),
                response);
        assertTrue(cluster.image().topic("orders").isEmpty());
        assertTrue(cluster.image().topic("bills").isEmpty());
    }

    @Test
    void unknownTopicsAreReported() {
        var nobody = new Uuid(8, 8);
        assertEquals(
                List.of(
                        new DeletedTopic(
                                "nothing",
                                Uuid.ZERO_UUID,
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                "This server does not host this topic-partition."),
                        new DeletedTopic(
                                null, nobody, Errors.UNKNOWN_TOPIC_ID, "This server does not host this topic ID."),
                        new DeletedTopic(
                                null,
                                Uuid.ZERO_UUID,
                                Errors.INVALID_REQUEST,
                                "Neither topic name nor id were specified.")),
                delete(new TopicRef.ByName("nothing"), new TopicRef.ById(nobody), new TopicRef.ById(Uuid.ZERO_UUID)));
    }

    @Test
    void aTopicIsNotDeletedTwiceInOneCommand() {
        var response = delete(
                new TopicRef.ByName("orders"),
                new TopicRef.ByName("orders"),
                new TopicRef.ByName("bills"),
                new TopicRef.ById(id("bills")));
        assertEquals(
                List.of(
                        new DeletedTopic("bills", id("bills"), Errors.NONE, null),
                        new DeletedTopic(
                                "bills",
                                id("bills"),
                                Errors.INVALID_REQUEST,
                                "The provided topic name maps to an ID that was already supplied."),
                        new DeletedTopic("orders", Uuid.ZERO_UUID, Errors.INVALID_REQUEST, "Duplicate topic name.")),
                response);
        assertTrue(cluster.image().topic("orders").isPresent());
    }

    @Test
    void partitionsAreAdded() {
        assertEquals(new GrownTopic("orders", Errors.NONE, null), grow(new NewPartitions("orders", 5, null)));
        var topic = cluster.image().topic("orders").orElseThrow();
        assertEquals(5, topic.partitions().size());
        assertEquals(1, topic.partitions().get(4).replicas().size());
    }

    @Test
    void aClientCanAssignNewPartitions() {
        assertEquals(
                Errors.NONE,
                grow(new NewPartitions("bills", 2, List.of(List.of(2, 1)))).code());
        assertEquals(
                new PartitionState(List.of(2, 1), List.of(2, 1), List.of(), 2, 0, 0),
                cluster.image().topic("bills").orElseThrow().partitions().get(1));
    }

    @Test
    void invalidPartitionCountsAreRejectedAsByKafka() {
        assertRefused(
                Errors.INVALID_PARTITIONS, "Topic already has 2 partition(s).", new NewPartitions("orders", 2, null));
        assertRefused(
                Errors.INVALID_PARTITIONS,
                "The topic orders currently has 2 partition(s); 1 would not be an increase.",
                new NewPartitions("orders", 1, null));
        assertRefused(
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                "This server does not host this topic-partition.",
                new NewPartitions("nothing", 1, null));
        assertRefused(
                Errors.INVALID_REPLICA_ASSIGNMENT,
                "Attempted to add 2 additional partition(s), but only 1 assignment(s) were specified.",
                new NewPartitions("orders", 4, List.of(List.of(1))));
        assertRefused(
                Errors.INVALID_REPLICA_ASSIGNMENT,
                "The manual partition assignment includes a partition with 2 replica(s), but this is not consistent"
                        + " with previous partitions, which have 1 replica(s).",
                new NewPartitions("orders", 3, List.of(List.of(1, 2))));
        assertRefused(
                Errors.POLICY_VIOLATION,
                "Excessively large number of additional partitions per request.",
                new NewPartitions("orders", 10_003, null));
        assertRefused(
                Errors.INVALID_REQUEST,
                "The number of partitions of the internal topic __consumer_offsets is fixed.",
                new NewPartitions(TopicNameRules.CONSUMER_OFFSETS, 32, null));
    }

    @Test
    void validateOnlyChangesNothing() {
        var decided = cluster.decide(new CreatePartitions(List.of(new NewPartitions("orders", 5, null)), 0, true));
        assertEquals(List.of(), decided.records());
        assertEquals(
                Errors.NONE,
                ((PartitionsCreated) decided.response()).topics().get(0).code());
    }

    private List<DeletedTopic> delete(TopicRef... topics) {
        return ((TopicsDeleted) cluster.execute(new DeleteTopics(List.of(topics)))).topics();
    }

    private GrownTopic grow(NewPartitions topic) {
        var response = cluster.execute(new CreatePartitions(List.of(topic), 0, false));
        return ((PartitionsCreated) response).topics().get(0);
    }

    private void assertRefused(Errors code, String message, NewPartitions requested) {
        assertEquals(new GrownTopic(requested.topic(), code, message), grow(requested));
    }
}
