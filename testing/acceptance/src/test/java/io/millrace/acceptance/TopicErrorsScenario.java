package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopicCollection;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignmentCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfigCollection;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequestCollection;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks the error codes for invalid, unknown and existing topics when they are created, changed, described or
/// deleted.
@Tag("full")
@Tag("protocol")
@ExtendWith(SharedBroker.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TopicErrorsScenario {

    private String topic = "";

    @BeforeAll
    void createTopic(BrokerProcess broker) {
        topic = TestTopics.create(broker, "existing.topic.name", 2);
    }

    @TestFactory
    Stream<DynamicTest> createErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of("exists already", Errors.TOPIC_ALREADY_EXISTS, rpc -> create(rpc, topic, 1, 1)),
                        ErrorCase.of("no name", Errors.INVALID_TOPIC_EXCEPTION, rpc -> create(rpc, "", 1, 1)),
                        ErrorCase.of("a dot", Errors.INVALID_TOPIC_EXCEPTION, rpc -> create(rpc, ".", 1, 1)),
                        ErrorCase.of("two dots", Errors.INVALID_TOPIC_EXCEPTION, rpc -> create(rpc, "..", 1, 1)),
                        ErrorCase.of("a blank", Errors.INVALID_TOPIC_EXCEPTION, rpc -> create(rpc, "a b", 1, 1)),
                        ErrorCase.of("a slash", Errors.INVALID_TOPIC_EXCEPTION, rpc -> create(rpc, "a/b", 1, 1)),
                        ErrorCase.of("an umlaut", Errors.INVALID_TOPIC_EXCEPTION, rpc -> create(rpc, "\u00e4", 1, 1)),
                        ErrorCase.of(
                                "250 letters",
                                Errors.INVALID_TOPIC_EXCEPTION,
                                rpc -> create(rpc, "x".repeat(250), 1, 1)),
                        ErrorCase.of("249 letters", Errors.NONE, rpc -> create(rpc, "x".repeat(249), 1, 1)),
                        ErrorCase.of(
                                "the same with _ for .",
                                Errors.INVALID_TOPIC_EXCEPTION,
                                rpc -> create(rpc, topic.replace('.', '_'), 1, 1)),
                        ErrorCase.of("no partitions", Errors.INVALID_PARTITIONS, rpc -> create(rpc, "none", 0, 1)),
                        ErrorCase.of("-2 partitions", Errors.INVALID_PARTITIONS, rpc -> create(rpc, "none", -2, 1)),
                        ErrorCase.of(
                                "no replicas", Errors.INVALID_REPLICATION_FACTOR, rpc -> create(rpc, "none", 1, 0)),
                        ErrorCase.of(
                                "more replicas than nodes",
                                Errors.INVALID_REPLICATION_FACTOR,
                                rpc -> create(rpc, "none", 1, 2)),
                        ErrorCase.of(
                                "unknown setting",
                                Errors.INVALID_CONFIG,
                                rpc -> create(rpc, "none", "no.such.setting", "1")),
                        ErrorCase.of(
                                "bad value", Errors.INVALID_CONFIG, rpc -> create(rpc, "none", "retention.ms", "x")),
                        ErrorCase.of(
                                "value out of range",
                                Errors.INVALID_CONFIG,
                                rpc -> create(rpc, "none", "segment.bytes", "3")),
                        ErrorCase.of(
                                "unknown value",
                                Errors.INVALID_CONFIG,
                                rpc -> create(rpc, "none", "cleanup.policy", "forget")),
                        ErrorCase.of(
                                "setting without value",
                                Errors.INVALID_CONFIG,
                                rpc -> create(rpc, "none", "retention.ms", null)),
                        ErrorCase.of(
                                "unknown node",
                                Errors.INVALID_REPLICA_ASSIGNMENT,
                                rpc -> createAssigned(rpc, -1, 0, 4711)),
                        ErrorCase.of(
                                "node twice",
                                Errors.INVALID_REPLICA_ASSIGNMENT,
                                rpc -> createAssigned(rpc, -1, 0, 1, 1)),
                        ErrorCase.of(
                                "first partition missing",
                                Errors.INVALID_REPLICA_ASSIGNMENT,
                                rpc -> createAssigned(rpc, -1, 1, node(broker))),
                        ErrorCase.of(
                                "assignments and a number of partitions",
                                Errors.INVALID_REQUEST,
                                rpc -> createAssigned(rpc, 1, 0, node(broker)))));
    }

    /// If a request contains a name twice, no topic is created.
    @Test
    void aTopicTwiceInARequestIsRefused(BrokerProcess broker) throws Exception {
        var name = TestTopics.uniqueName("twice");
        var topics = new CreatableTopicCollection();
        topics.mustAdd(topic(name, 1, 1));
        topics.mustAdd(topic(name, 1, 1));
        try (var rpc = RawConnection.connect(broker)) {
            CreateTopicsResponseData response = rpc.call(
                    ApiKeys.CREATE_TOPICS,
                    7,
                    new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(30_000));
            assertEquals(
                    List.of(Errors.INVALID_REQUEST),
                    response.topics().stream()
                            .map(one -> Errors.forCode(one.errorCode()))
                            .distinct()
                            .toList());
            assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION.code(), metadata(rpc, name));
        }
    }

    @TestFactory
    Stream<DynamicTest> deleteAndAlterErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of(
                                "delete an unknown one",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> delete(rpc, new DeleteTopicState().setName("no-such-topic"))),
                        ErrorCase.of(
                                "delete an unknown id",
                                Errors.UNKNOWN_TOPIC_ID,
                                rpc -> delete(
                                        rpc,
                                        new DeleteTopicState().setName(null).setTopicId(Uuid.randomUuid()))),
                        ErrorCase.of(
                                "delete by name and id",
                                Errors.INVALID_REQUEST,
                                rpc -> delete(
                                        rpc,
                                        new DeleteTopicState().setName(topic).setTopicId(Uuid.randomUuid()))),
                        ErrorCase.of(
                                "grow an unknown one",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> grow(rpc, "no-such-topic", 3)),
                        ErrorCase.of("grow to what it has", Errors.INVALID_PARTITIONS, rpc -> grow(rpc, topic, 2)),
                        ErrorCase.of("shrink", Errors.INVALID_PARTITIONS, rpc -> grow(rpc, topic, 1)),
                        ErrorCase.of("grow to nothing", Errors.INVALID_PARTITIONS, rpc -> grow(rpc, topic, 0)),
                        ErrorCase.of(
                                "trim an unknown one",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> trim(rpc, "no-such-topic", 0, 0)),
                        ErrorCase.of(
                                "trim an unknown partition",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> trim(rpc, topic, 5, 0)),
                        ErrorCase.of("trim past the end", Errors.OFFSET_OUT_OF_RANGE, rpc -> trim(rpc, topic, 0, 1)),
                        ErrorCase.of("trim at -2", Errors.OFFSET_OUT_OF_RANGE, rpc -> trim(rpc, topic, 0, -2)),
                        ErrorCase.of("trim nothing", Errors.NONE, rpc -> trim(rpc, topic, 0, 0))));
    }

    @TestFactory
    Stream<DynamicTest> describeErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of("metadata", Errors.NONE, rpc -> metadata(rpc, topic)),
                        ErrorCase.of(
                                "metadata of an unknown one",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> metadata(rpc, "no-such-topic")),
                        ErrorCase.of(
                                "metadata of a bad name", Errors.INVALID_TOPIC_EXCEPTION, rpc -> metadata(rpc, "a b")),
                        ErrorCase.of(
                                "metadata of an unknown id",
                                Errors.UNKNOWN_TOPIC_ID,
                                TopicErrorsScenario::metadataById),
                        ErrorCase.of(
                                "partitions of an unknown one",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> partitions(rpc, "no-such-topic")),
                        ErrorCase.of(
                                "partitions of a bad name",
                                Errors.INVALID_TOPIC_EXCEPTION,
                                rpc -> partitions(rpc, "a b")),
                        ErrorCase.of(
                                "producers of an unknown one",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> producers(rpc, "no-such-topic", 0)),
                        ErrorCase.of(
                                "producers of an unknown partition",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> producers(rpc, topic, 8)),
                        ErrorCase.of(
                                "producers of a bad name",
                                Errors.INVALID_TOPIC_EXCEPTION,
                                rpc -> producers(rpc, "a b", 0))));
    }

    private static CreatableTopic topic(String name, int partitions, int replicas) {
        return new CreatableTopic().setName(name).setNumPartitions(partitions).setReplicationFactor((short) replicas);
    }

    private static short create(RawConnection rpc, String name, int partitions, int replicas) throws Exception {
        return create(rpc, topic(name, partitions, replicas));
    }

    private static short create(RawConnection rpc, String name, String setting, @Nullable String value)
            throws Exception {
        var settings = new CreatableTopicConfigCollection();
        settings.add(new CreatableTopicConfig().setName(setting).setValue(value));
        return create(rpc, topic(name, 1, 1).setConfigs(settings));
    }

    /// Creates a topic with a manual replica assignment.
    private static short createAssigned(RawConnection rpc, int partitions, int index, Integer... nodes)
            throws Exception {
        var places = new CreatableReplicaAssignmentCollection();
        places.add(new CreatableReplicaAssignment().setPartitionIndex(index).setBrokerIds(List.of(nodes)));
        return create(rpc, topic("none", partitions, -1).setAssignments(places));
    }

    private static short create(RawConnection rpc, CreatableTopic topic) throws Exception {
        var topics = new CreatableTopicCollection();
        topics.add(topic);
        var request = new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(30_000);
        CreateTopicsResponseData response = rpc.call(ApiKeys.CREATE_TOPICS, 7, request);
        return response.topics().iterator().next().errorCode();
    }

    private static int node(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            MetadataResponseData response =
                    rpc.call(ApiKeys.METADATA, 12, new MetadataRequestData().setTopics(List.of()));
            return response.controllerId();
        }
    }

    private static short delete(RawConnection rpc, DeleteTopicState topic) throws Exception {
        var request = new DeleteTopicsRequestData().setTopics(List.of(topic)).setTimeoutMs(30_000);
        DeleteTopicsResponseData response = rpc.call(ApiKeys.DELETE_TOPICS, 6, request);
        return response.responses().iterator().next().errorCode();
    }

    private static short grow(RawConnection rpc, String name, int count) throws Exception {
        var topics = new CreatePartitionsTopicCollection();
        topics.add(new CreatePartitionsTopic().setName(name).setCount(count).setAssignments(null));
        var request = new CreatePartitionsRequestData().setTopics(topics).setTimeoutMs(30_000);
        CreatePartitionsResponseData response = rpc.call(ApiKeys.CREATE_PARTITIONS, 3, request);
        return response.results().getFirst().errorCode();
    }

    private static short trim(RawConnection rpc, String name, int partition, long offset) throws Exception {
        var partitionRequest =
                new DeleteRecordsPartition().setPartitionIndex(partition).setOffset(offset);
        var topic = new DeleteRecordsTopic().setName(name).setPartitions(List.of(partitionRequest));
        var request = new DeleteRecordsRequestData().setTopics(List.of(topic)).setTimeoutMs(30_000);
        DeleteRecordsResponseData response = rpc.call(ApiKeys.DELETE_RECORDS, 2, request);
        return response.topics()
                .iterator()
                .next()
                .partitions()
                .iterator()
                .next()
                .errorCode();
    }

    private static short metadata(RawConnection rpc, String name) throws Exception {
        return metadata(rpc, new MetadataRequestTopic().setName(name));
    }

    private static short metadataById(RawConnection rpc) throws Exception {
        return metadata(rpc, new MetadataRequestTopic().setName(null).setTopicId(Uuid.randomUuid()));
    }

    private static short metadata(RawConnection rpc, MetadataRequestTopic topic) throws Exception {
        var request = new MetadataRequestData().setTopics(List.of(topic)).setAllowAutoTopicCreation(false);
        MetadataResponseData response = rpc.call(ApiKeys.METADATA, 12, request);
        return response.topics().iterator().next().errorCode();
    }

    private static short partitions(RawConnection rpc, String name) throws Exception {
        var topic = new DescribeTopicPartitionsRequestData.TopicRequest().setName(name);
        var request = new DescribeTopicPartitionsRequestData().setTopics(List.of(topic));
        DescribeTopicPartitionsResponseData response = rpc.call(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, request);
        return response.topics().iterator().next().errorCode();
    }

    private static short producers(RawConnection rpc, String name, int partition) throws Exception {
        var topics = new TopicRequestCollection();
        topics.add(new TopicRequest().setName(name).setPartitionIndexes(List.of(partition)));
        var request = new DescribeProducersRequestData().setTopics(topics);
        DescribeProducersResponseData response = rpc.call(ApiKeys.DESCRIBE_PRODUCERS, 0, request);
        return response.topics().getFirst().partitions().getFirst().errorCode();
    }
}
