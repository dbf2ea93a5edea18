package io.millrace.broker.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.broker.admin.DescribeTopicPartitionsHandler;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.Promise;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.request.AccessDecisions;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.TestRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// A client sees only what it may describe: here `orders` and group `billing`, and neither `bills` nor
/// `__consumer_offsets`.
class HiddenTopicsTest {

    private static final ClusterImage IMAGE = TestRequests.cluster()
            .after(
                    List.of(
                            new TopicCreated(Uuid.ONE_UUID, "bills"),
                            new PartitionCreated(Uuid.ONE_UUID, 0, PartitionState.ofReplicas(List.of(7))),
                            acl(1, ResourceType.TOPIC, "orders"),
                            acl(2, ResourceType.GROUP, "billing"),
                            acl(3, ResourceType.TRANSACTIONAL_ID, "payments")),
                    2);

    private static AclAdded acl(int id, ResourceType type, String name) {
        return new AclAdded(
                new Uuid(9, id),
                new Acl(
                        ResourcePattern.of(type, name),
                        Acl.ANYONE,
                        Acl.ANY_HOST,
                        type == ResourceType.TRANSACTIONAL_ID ? Operation.DESCRIBE : Operation.READ,
                        Permission.ALLOW));
    }

    private static RequestContext context(int version) {
        return context(version, IMAGE);
    }

    private static RequestContext context(int version, ClusterImage image) {
        var context = TestRequests.of(version, TestRequests.shard(image));
        context.limitAccess(new AccessDecisions(AccessPolicy.enforcing(new AccessRules(Set.of(), false)), () -> image));
        return context;
    }

    @Test
    void allTopicsAreThoseThatTheClientMayDescribe() {
        for (int version : new int[] {0, 1, 13}) {
            ApiHandler<MetadataRequestData, MetadataResponseData> handler = (context, _) -> {
                var response = new MetadataResponseData();
                for (var topic : context.image().topics())
                    response.topics().add(new MetadataResponseTopic().setName(topic.name()));
                return Promise.completed(response);
            };
            var request = new MetadataRequestData().setTopics(version == 0 ? new ArrayList<>() : null);
            var response =
                    MetadataChecks.metadata(context(version), request, handler).value();
            assertEquals(
                    List.of("orders"),
                    response.topics().stream().map(MetadataResponseTopic::name).toList());
        }
    }

    private static DescribeTopicPartitionsResponseData describe(DescribeTopicPartitionsRequestData request) {
        return MetadataChecks.describeTopicPartitions(context(0), request, new DescribeTopicPartitionsHandler(100))
                .value();
    }

    /// A page that ends between two topics names the next one.
    @Test
    void theCursorNamesNoHiddenTopic() {
        var request = new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(2);
        var response = describe(request);
        assertNull(response.nextCursor());
        assertEquals(
                List.of("orders"),
                response.topics().stream().map(topic -> topic.name()).toList());
        var afterwards = request.setTopics(new ArrayList<>())
                .setCursor(new Cursor().setTopicName("p").setPartitionIndex(0));
        assertEquals(0, describe(afterwards).topics().size());
    }

    @Test
    void groupsAreListedIfTheClientMayDescribeThem() {
        ApiHandler<ListGroupsRequestData, ListGroupsResponseData> handler =
                (_, _) -> Promise.completed(new ListGroupsResponseData()
                        .setGroups(List.of(
                                new ListedGroup().setGroupId("billing"), new ListedGroup().setGroupId("shipping"))));
        var response = GroupChecks.LIST_GROUPS
                .handle(context(5), new ListGroupsRequestData(), handler)
                .value();
        assertEquals(
                List.of("billing"),
                response.groups().stream().map(ListedGroup::groupId).toList());
    }

    @Test
    void transactionsAreListedIfTheClientMayDescribeThem() {
        ApiHandler<ListTransactionsRequestData, ListTransactionsResponseData> handler =
                (_, _) -> Promise.completed(new ListTransactionsResponseData()
                        .setTransactionStates(List.of(
                                new TransactionState().setTransactionalId("payments"),
                                new TransactionState().setTransactionalId("salaries"))));
        var response = TransactionChecks.LIST_TRANSACTIONS
                .handle(context(1), new ListTransactionsRequestData(), handler)
                .value();
        assertEquals(
                List.of("payments"),
                response.transactionStates().stream()
                        .map(TransactionState::transactionalId)
                        .toList());
    }

    /// The right to create a topic does not include this.
    @Test
    void theSettingsOfANewTopicAreHidden() {
        ApiHandler<CreateTopicsRequestData, CreateTopicsResponseData> handler = (_, _) -> {
            var response = new CreateTopicsResponseData();
            response.topics()
                    .add(new CreatableTopicResult()
                            .setName("orders")
                            .setNumPartitions(3)
                            .setConfigs(List.of(new CreatableTopicConfigs().setName("retention.ms"))));
            return Promise.completed(response);
        };
        var created = TopicChangeChecks.CREATE_TOPICS
                .handle(context(7), new CreateTopicsRequestData(), handler)
                .value()
                .topics()
                .find("orders");
        assertEquals(List.of(), created.configs());
        assertEquals(-1, created.numPartitions());
        assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED.code(), created.topicConfigErrorCode());
    }

    @Test
    void offsetsOfOtherTopicsAreRefused() {
        ApiHandler<OffsetFetchRequestData, OffsetFetchResponseData> handler = (_, request) -> {
            var response = new OffsetFetchResponseData().setGroups(new ArrayList<>());
            for (var group : request.groups())
                response.groups()
                        .add(new OffsetFetchResponseGroup()
                                .setGroupId(group.groupId())
                                .setTopics(group.topics().stream()
                                        .map(topic -> new OffsetFetchResponseTopics().setName(topic.name()))
                                        .toList()));
            return Promise.completed(response);
        };
        var groups = new ArrayList<OffsetFetchRequestGroup>();
        for (var name : List.of("billing", "shipping"))
            groups.add(new OffsetFetchRequestGroup()
                    .setGroupId(name)
                    .setTopics(new ArrayList<>(List.of(topic("orders"), topic("bills")))));
        var response = new OffsetFetchCheck()
                .handle(context(9), new OffsetFetchRequestData().setGroups(groups), handler)
                .value();
        var codes = new TreeMap<String, Errors>();
        for (var group : response.groups()) {
            codes.put(group.groupId(), Errors.forCode(group.errorCode()));
            for (var topic : group.topics())
                for (var partition : topic.partitions()) codes.put(topic.name(), Errors.forCode(partition.errorCode()));
        }
        assertEquals(
                Map.of(
                        "billing", Errors.NONE,
                        "shipping", Errors.GROUP_AUTHORIZATION_FAILED,
                        "bills", Errors.TOPIC_AUTHORIZATION_FAILED),
                codes);
    }

    /// Each response is filtered, whichever request of the same group it belongs to.
    @Test
    void allOffsetsOfAGroupAreThoseOfVisibleTopicsAlsoIfItIsRequestedTwice() {
        ApiHandler<OffsetFetchRequestData, OffsetFetchResponseData> handler = (_, request) -> {
            var response = new OffsetFetchResponseData().setGroups(new ArrayList<>());
            for (var group : request.groups()) {
                var names = group.topics() == null ? List.of("orders", "bills") : List.<String>of();
                response.groups()
                        .add(new OffsetFetchResponseGroup()
                                .setGroupId(group.groupId())
                                .setTopics(names.stream()
                                        .map(topic -> new OffsetFetchResponseTopics().setName(topic))
                                        .toList()));
            }
            return Promise.completed(response);
        };
        var request = new OffsetFetchRequestData()
                .setGroups(new ArrayList<>(List.of(
                        new OffsetFetchRequestGroup().setGroupId("billing").setTopics(null),
                        new OffsetFetchRequestGroup().setGroupId("billing").setTopics(new ArrayList<>()))));
        var response =
                new OffsetFetchCheck().handle(context(9), request, handler).value();
        assertEquals(
                List.of("orders"),
                response.groups().stream()
                        .flatMap(group -> group.topics().stream())
                        .map(OffsetFetchResponseTopics::name)
                        .toList());
    }

    /// A regular expression may match any topic. The Java client fails if it gets one that it may not describe.
    @Test
    void aMemberGetsNoPartitionsOfHiddenTopics() {
        ApiHandler<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData> handler =
                (_, _) -> Promise.completed(new ConsumerGroupHeartbeatResponseData()
                        .setAssignment(new Assignment()
                                .setTopicPartitions(List.of(
                                        new TopicPartitions().setTopicId(Uuid.ONE_UUID),
                                        new TopicPartitions().setTopicId(TestRequests.ORDERS)))));
        var request =
                new ConsumerGroupHeartbeatRequestData().setGroupId("billing").setSubscribedTopicRegex(".*");
        var response = GroupChecks.CONSUMER_GROUP_HEARTBEAT
                .handle(context(1), request, handler)
                .value();
        assertEquals(
                List.of(TestRequests.ORDERS),
                response.assignment().topicPartitions().stream()
                        .map(TopicPartitions::topicId)
                        .toList());
    }

    private static OffsetFetchRequestTopics topic(String name) {
        return new OffsetFetchRequestTopics().setName(name).setPartitionIndexes(List.of(0));
    }

    /// An administrator can grant the right with the command in the message.
    @Test
    void aRefusalNamesTheMissingRightButNoHiddenTopic() {
        ApiHandler<DeleteTopicsRequestData, DeleteTopicsResponseData> handler =
                (_, _) -> Promise.completed(new DeleteTopicsResponseData());
        var request = new DeleteTopicsRequestData()
                .setTopics(new ArrayList<>(List.of(
                        new DeleteTopicState().setName(null).setTopicId(TestRequests.ORDERS),
                        new DeleteTopicState().setName(null).setTopicId(Uuid.ONE_UUID),
                        new DeleteTopicState().setName("anything"))));
        var messages = TopicChangeChecks.DELETE_TOPICS.handle(context(6), request, handler).value().responses().stream()
                .map(topic -> topic.name() + ": " + topic.errorMessage())
                .toList();
        assertEquals(
                List.of(
                        "orders: " + missing("orders"),
                        "null: Topic authorization failed.",
                        "anything: " + missing("anything")),
                messages);
    }

    /// A right to another topic would end the separation of tenants.
    @Test
    void aTenantThatForgetsItsPrefixIsToldSo() {
        var rights = new ArrayList<MetadataRecord>();
        for (var type : List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID))
            rights.add(new AclAdded(
                    new Uuid(8, type.code()),
                    new Acl(
                            ResourcePattern.startingWith(type, "acme."),
                            "User:ANONYMOUS",
                            Acl.ANY_HOST,
                            Operation.ALL,
                            Permission.ALLOW)));
        var request = new CreateTopicsRequestData();
        request.topics().add(new CreatableTopic().setName("clicks"));
        ApiHandler<CreateTopicsRequestData, CreateTopicsResponseData> handler =
                (_, _) -> Promise.completed(new CreateTopicsResponseData());
        var response = TopicChangeChecks.CREATE_TOPICS
                .handle(context(7, IMAGE.after(rights, 3)), request, handler)
                .value();
        assertEquals(
                List.of("User:ANONYMOUS may create topics that begin with acme., such as acme.clicks"),
                response.topics().stream().map(topic -> topic.errorMessage()).toList());
    }

    private static String missing(String topic) {
        return "User:ANONYMOUS needs permission to delete topic %s; an administrator grants it with: ".formatted(topic)
                + "millrace acl allow ANONYMOUS delete topic " + topic;
    }
}
