package io.millrace.broker.group.api;

import static io.millrace.request.TestRequests.ORDERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.broker.group.InMemoryGroupCoordinator;
import io.millrace.broker.group.InMemoryStartOffsets;
import io.millrace.broker.group.PartitionEnds;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.request.ApiHandler;
import io.millrace.request.TestRequests;
import io.millrace.wire.SkippedEndField;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopicCollection;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The topic `orders` has two partitions. Their high watermarks are 100 and 101.
class ShareGroupOffsetsHandlersTest {

    private static final Uuid VIEW = new Uuid(1, 2);

    private final InMemoryGroupCoordinator shard = new InMemoryGroupCoordinator();
    private final InMemoryStartOffsets states = new InMemoryStartOffsets();
    private ClusterImage image = TestRequests.cluster();

    /// Whose offsets are altered.
    private String topic = "orders";

    @BeforeEach
    void load() {
        shard.load(image);
    }

    private <Q extends ApiMessage, R extends ApiMessage> R send(ApiHandler<Q, R> handler, int version, Q request) {
        return handler.handle(TestRequests.of(version, TestRequests.shard(image)), request)
                .value();
    }

    private static Promise<Map<PartitionId, PartitionEnds.End>> ends(List<PartitionId> partitions) {
        var ends = new HashMap<PartitionId, PartitionEnds.End>();
        for (var id : partitions) ends.put(id, new PartitionEnds.End(Errors.NONE, 100 + id.index()));
        return Promise.completed(ends);
    }

    private Map<Integer, DescribeShareGroupOffsetsResponsePartition> describe(
            @Nullable List<DescribeShareGroupOffsetsRequestTopic> topics) {
        var handler =
                new DescribeShareGroupOffsetsHandler(shard, states, (_, partitions) -> ends(List.copyOf(partitions)));
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId("g")
                        .setTopics(topics)));
        var partitions = new TreeMap<Integer, DescribeShareGroupOffsetsResponsePartition>();
        for (int version = 0; version <= 1; version++) {
            var group = send(handler, version, request).groups().getFirst();
            assertEquals(Errors.NONE.code(), group.errorCode());
            for (var topic : group.topics())
                for (var partition : topic.partitions()) partitions.put(partition.partitionIndex(), partition);
        }
        return partitions;
    }

    private short alter(int partition, long offset) {
        return alter(partition, offset, 0);
    }

    private short alter(int partition, long offset, long skippedEnd) {
        var topics = new AlterShareGroupOffsetsRequestTopicCollection();
        topics.add(new AlterShareGroupOffsetsRequestTopic()
                .setTopicName(topic)
                .setPartitions(List.of(SkippedEndField.with(skippedEnd, new AlterShareGroupOffsetsRequestPartition())
                        .setPartitionIndex(partition)
                        .setStartOffset(offset))));
        var request = new AlterShareGroupOffsetsRequestData().setGroupId("g").setTopics(topics);
        var response = send(new AlterShareGroupOffsetsHandler(states.workers(shard), states), 0, request);
        if (response.errorCode() != Errors.NONE.code()) return response.errorCode();
        return response.responses().iterator().next().partitions().getFirst().errorCode();
    }

    private short delete(String topic) {
        var request = new DeleteShareGroupOffsetsRequestData()
                .setGroupId("g")
                .setTopics(List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic)));
        var response = send(new DeleteShareGroupOffsetsHandler(states.workers(shard)), 0, request);
        return response.errorCode() == Errors.NONE.code()
                ? response.responses().getFirst().errorCode()
                : response.errorCode();
    }

    @Test
    void offsetsAreSetDescribedWithTheirLagAndDeleted() {
        assertEquals(Errors.NONE.code(), alter(1, 40));
        assertEquals(Map.of(new SharePartition("g", ORDERS, 1), 40L), states.starts);
        var found = describe(null);
        var other = found.get(0);
        if (other == null) throw new AssertionError(found);
        assertEquals(-1, other.startOffset(), "the group has not begun there");
        var described = found.get(1);
        if (described == null) throw new AssertionError(found);
        assertEquals(40, described.startOffset());
        assertEquals(6, described.leaderEpoch());
        assertEquals(101 - 40 - 3, described.lag());
        assertEquals(Errors.NONE.code(), delete("orders"));
        assertEquals(Map.of(), describe(null));
        assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION.code(), delete("orders"));
        assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION.code(), delete("nope"));
    }

    @Test
    void whatAGroupHasSkippedIsSetAndDescribed() {
        assertEquals(Errors.NONE.code(), alter(0, 40));
        assertEquals(Errors.NONE.code(), alter(1, 40, 30));
        assertEquals(
                List.of(0L, 30L),
                describe(null).values().stream().map(SkippedEndField::read).toList());
    }

    /// Its offsets are its own, and those of the source stay.
    @Test
    void aViewHasOffsetsLikeATopic() {
        var filter = assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse("region = 'EU'"))
                .filter();
        var view = new ViewCreated(new TopicView("orders.eu", VIEW, ORDERS, filter));
        image = image.after(List.of(view), 2);
        shard.load(image);
        topic = "orders.eu";
        assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION.code(), alter(1, 40), "before the cluster is upgraded");
        image = image.after(List.of(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.SHARED_VIEWS.number())), 3);
        assertEquals(Errors.NONE.code(), alter(1, 40));
        assertEquals(Map.of(new SharePartition("g", VIEW, 1), 40L), states.starts);
        var described = describe(null).get(1);
        if (described == null) throw new AssertionError("the view is missing");
        assertEquals(40, described.startOffset());
        assertEquals(101 - 40 - 3, described.lag());
        assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION.code(), delete("orders"));
        assertEquals(Errors.NONE.code(), delete("orders.eu"));
    }

    /// As in Kafka, what cannot be read is missing, not an error.
    @Test
    void partitionsWithoutStateHaveNoOffset() {
        alter(1, 40);
        states.refusal = Errors.COORDINATOR_NOT_AVAILABLE;
        var topics = List.of(
                new DescribeShareGroupOffsetsRequestTopic()
                        .setTopicName("orders")
                        .setPartitions(List.of(0, 1)),
                new DescribeShareGroupOffsetsRequestTopic().setTopicName("nope").setPartitions(List.of(7)));
        var found = describe(topics);
        assertEquals(List.of(0, 1, 7), List.copyOf(found.keySet()));
        for (var partition : found.values()) {
            assertEquals(-1, partition.startOffset());
            assertEquals(-1, partition.lag());
            assertNull(partition.errorMessage());
        }
    }

    @Test
    void offsetsAreOnlyChangedWithoutMembers() {
        var heartbeat = new ShareGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setSubscribedTopicNames(List.of("orders"));
        send(new ShareGroupHeartbeatHandler(shard), 1, heartbeat);
        assertEquals(Errors.NON_EMPTY_GROUP.code(), alter(0, 1));
        assertEquals(Errors.NON_EMPTY_GROUP.code(), delete("orders"));
    }

    @Test
    void offsetsStayWhileItIsUnknownWhetherWorkersHoldRecords() {
        alter(1, 40);
        states.refusal = Errors.COORDINATOR_NOT_AVAILABLE;
        assertEquals(Errors.COORDINATOR_NOT_AVAILABLE.code(), delete("orders"));
    }

    @Test
    void wrongRequestsAreRefused() {
        assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION.code(), alter(2, 1));
        assertEquals(Errors.GROUP_ID_NOT_FOUND.code(), delete("orders"));
        states.refusal = Errors.COORDINATOR_NOT_AVAILABLE;
        assertEquals(Errors.COORDINATOR_NOT_AVAILABLE.code(), alter(0, 1));
    }
}
