package io.millrace.broker.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReplicaMove;
import io.millrace.replica.Shards;
import io.millrace.request.AuthorizedOperations;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.MemoryLog;
import io.millrace.request.TestRequests;
import io.millrace.request.ThreeNodeImage;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.ReplicaCounts;
import io.millrace.wire.TopicOverviewField;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The responses are those of Kafka 4.4.0 without quotas and access control.
class ConsoleQueriesTest {

    private static final byte EXACT = 0;
    private static final byte DEFAULT = 1;
    private static final byte ANY = 2;

    @Test
    void validQuotaFiltersMatchNothingAndInvalidOnesAreRefused() {
        assertEquals(Errors.NONE, quotas());
        assertEquals(Errors.NONE, quotas(entity("user", EXACT, "ada"), entity("client-id", DEFAULT, null)));
        assertEquals(Errors.NONE, quotas(entity("ip", ANY, null)));
        assertEquals(Errors.INVALID_REQUEST, quotas(entity("user", EXACT, null)));
        assertEquals(Errors.INVALID_REQUEST, quotas(entity("user", ANY, "ada")));
        assertEquals(Errors.INVALID_REQUEST, quotas(entity("user", (byte) 3, null)));
        assertEquals(Errors.INVALID_REQUEST, quotas(entity("", ANY, null)));
        assertEquals(Errors.INVALID_REQUEST, quotas(entity("user", ANY, null), entity("user", ANY, null)));
        assertEquals(Errors.INVALID_REQUEST, quotas(entity("user", ANY, null), entity("ip", ANY, null)));
        assertEquals(Errors.UNSUPPORTED_VERSION, quotas(entity("group", ANY, null)));
    }

    private static ComponentData entity(String type, byte matchType, @Nullable String name) {
        return new ComponentData().setEntityType(type).setMatchType(matchType).setMatch(name);
    }

    private static Errors quotas(ComponentData... filter) {
        var request = new DescribeClientQuotasRequestData().setComponents(List.of(filter));
        var response = TestRequests.send(new DescribeClientQuotasHandler(), 1, request);
        if (response.errorCode() == 0) assertEquals(List.of(), response.entries());
        else assertNull(response.entries());
        return Errors.forCode(response.errorCode());
    }

    @Test
    void thereAreNoReassignments() {
        var request = new ListPartitionReassignmentsRequestData().setTopics(null);
        var response = TestRequests.send(new ListPartitionReassignmentsHandler(), 0, request);
        assertEquals(0, response.errorCode());
        assertEquals(List.of(), response.topics());
    }

    @Test
    void reassignmentsInProgressAreListed() {
        var moving = new PartitionState(
                List.of(9, 7), List.of(7), List.of(), 7, 3, 3, new ReplicaMove(List.of(7), List.of(7)));
        var image = ThreeNodeImage.withOrders(new PartitionChanged(ThreeNodeImage.ORDERS, 1, moving));
        var ongoing = new OngoingPartitionReassignment()
                .setPartitionIndex(1)
                .setReplicas(List.of(9, 7))
                .setAddingReplicas(List.of(9))
                .setRemovingReplicas(List.of(7));
        assertEquals(List.of(ongoing), reassignments(image, null));
        assertEquals(List.of(ongoing), reassignments(image, List.of(0, 1)));
        assertEquals(List.of(), reassignments(image, List.of(0)));
    }

    /// In all topics (null), or among these partitions of `orders`.
    private static List<OngoingPartitionReassignment> reassignments(
            ClusterImage image, @Nullable List<Integer> partitions) {
        var request = new ListPartitionReassignmentsRequestData()
                .setTopics(
                        partitions == null
                                ? null
                                : List.of(new ListPartitionReassignmentsTopics()
                                        .setName("orders")
                                        .setPartitionIndexes(partitions)));
        var context = TestRequests.of(0, TestRequests.shard(image));
        return TestRequests.encoded(new ListPartitionReassignmentsHandler().handle(context, request), 0)
                .topics()
                .stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    @Test
    void configResourcesAreListedByType() {
        assertEquals(
                List.of("32 kitchen", "16 latency", "8 7", "8 8", "4 7", "4 8", "2 orders"), resources(1, List.of()));
        assertEquals(List.of("4 7", "4 8", "2 orders"), resources(1, List.of((byte) 2, (byte) 4, (byte) 2)));
        assertEquals(List.of("16 latency"), resources(0, List.of()));
        assertEquals(List.of("UNSUPPORTED_VERSION"), resources(1, List.of((byte) 2, (byte) 3)));
    }

    /// Type and name of each resource, or the error.
    private static List<String> resources(int version, List<Byte> types) {
        var image = ThreeNodeImage.withOrders(
                new ConfigSet(ConfigResource.group("kitchen"), "consumer.session.timeout.ms", "50000"),
                new ConfigSet(
                        new ConfigResource(ConfigResource.Kind.CLIENT_METRICS, "latency"), "interval.ms", "50000"),
                new ConfigSet(ConfigResource.topic("orders"), "retention.ms", "1"));
        var context = TestRequests.of(version, TestRequests.shard(image));
        var request = new ListConfigResourcesRequestData().setResourceTypes(types);
        var response = TestRequests.encoded(new ListConfigResourcesHandler().handle(context, request), version);
        if (response.errorCode() != 0)
            return List.of(Errors.forCode(response.errorCode()).name());
        return response.configResources().stream()
                .map(resource -> (version == 0 ? 16 : resource.resourceType()) + " " + resource.resourceName())
                .toList();
    }

    /// As in Kafka, topics that do not exist have them too, unless they are requested by id.
    @Test
    void metadataHasTheAuthorizedOperationsOnRequest() throws IOException {
        int none = AuthorizedOperations.NOT_REQUESTED;
        int all = 3576;
        assertEquals(List.of(none, none, none), topicOperations(new MetadataRequestData()));
        assertEquals(
                List.of(all, all, none),
                topicOperations(new MetadataRequestData().setIncludeTopicAuthorizedOperations(true)));

        var request = new MetadataRequestData().setTopics(List.of()).setIncludeClusterAuthorizedOperations(true);
        assertEquals(8096, TestRequests.send(metadata(), 10, request).clusterAuthorizedOperations());
    }

    @Test
    void anOverviewCountsAllPartitionsButShowsOnlyTheFirstAndTheUnhealthy() throws IOException {
        var id = new Uuid(5, 5);
        var healthy = PartitionState.ofReplicas(List.of(7, 8));
        var image = ThreeNodeImage.with(
                new TopicCreated(id, "wide"),
                new PartitionCreated(id, 0, healthy),
                new PartitionCreated(id, 1, healthy),
                new PartitionCreated(id, 2, new PartitionState(List.of(7, 8), List.of(8), List.of(), 8, 1, 1)),
                new PartitionCreated(id, 3, new PartitionState(List.of(9), List.of(9), List.of(), -1, 1, 1)));
        var context = TestRequests.of(12, TestRequests.shard(image));

        var overview = TestRequests.encoded(
                metadata().handle(context, PrivateTag.REPLICA_COUNTS.add(TopicOverviewField.request())), 12);
        var whole = TestRequests.encoded(metadata().handle(context, new MetadataRequestData().setTopics(null)), 12);

        assertEquals(
                List.of(0, 2, 3),
                overview.topics().find("wide").partitions().stream()
                        .map(each -> each.partitionIndex())
                        .toList());
        for (var response : List.of(overview, whole)) {
            var counts = ReplicaCounts.of(response);
            assertEquals(4, TopicOverviewField.partitionCount(response.topics().find("wide")));
            assertEquals(
                    List.of(2L, 3L, 0L, 1L),
                    List.of(counts.leads(7), counts.holds(7), counts.leads(9), counts.holds(9)));
        }
    }

    private static List<Integer> topicOperations(MetadataRequestData request) throws IOException {
        var topics = List.of(
                new MetadataRequestTopic().setName("orders"),
                new MetadataRequestTopic().setName("unknown"),
                new MetadataRequestTopic().setName(null).setTopicId(Uuid.ONE_UUID));
        return TestRequests.send(metadata(), 12, request.setTopics(topics).setAllowAutoTopicCreation(false))
                .topics()
                .stream()
                .map(topic -> topic.topicAuthorizedOperations())
                .toList();
    }

    private static MetadataHandler metadata() throws IOException {
        var shards = new Shards(List.of(TestRequests.shard(TestRequests.cluster())));
        return new MetadataHandler(
                new AutoTopicCreator(MemoryLog.quorum(), shards, TestRequests.configs(Map.of()), Uuid::randomUuid));
    }

    @Test
    void theAuthorizedOperationsAreThoseOfKafka() {
        var cluster = TestRequests.send(
                new DescribeClusterHandler(),
                2,
                new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true));
        assertEquals(8096, cluster.clusterAuthorizedOperations());
        var topics = TestRequests.send(
                new DescribeTopicPartitionsHandler(100),
                0,
                new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(100));
        assertEquals(3576, topics.topics().find("orders").topicAuthorizedOperations());
        var context = TestRequests.of(0, TestRequests.shard(TestRequests.cluster()));
        assertEquals(3400, AuthorizedOperations.ofGroup(context, "billing"));
    }
}
