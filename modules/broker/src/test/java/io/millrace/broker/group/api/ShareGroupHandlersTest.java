package io.millrace.broker.group.api;

import static io.millrace.request.TestRequests.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.broker.group.InMemoryGroupCoordinator;
import io.millrace.broker.group.InMemoryStartOffsets;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.request.TestRequests;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShareGroupHandlersTest {

    private final InMemoryGroupCoordinator shard = new InMemoryGroupCoordinator();
    private final ShareGroupHeartbeatHandler heartbeat = new ShareGroupHeartbeatHandler(shard);

    @BeforeEach
    void load() {
        shard.load(TestRequests.cluster());
    }

    private static ShareGroupHeartbeatRequestData joining() {
        return new ShareGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setMemberEpoch(0)
                .setRackId("north")
                .setSubscribedTopicNames(List.of("orders"));
    }

    @Test
    void aMemberJoinsStaysAndLeaves() {
        var joined = send(heartbeat, 1, joining());
        assertEquals(Errors.NONE.code(), joined.errorCode());
        assertEquals("m", joined.memberId());
        assertEquals(5_000, joined.heartbeatIntervalMs());
        var topic = joined.assignment().topicPartitions().getFirst();
        assertEquals(TestRequests.ORDERS, topic.topicId());
        assertEquals(List.of(0, 1), topic.partitions());
        var beat = new ShareGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setMemberEpoch(joined.memberEpoch());
        assertNull(send(heartbeat, 1, beat).assignment());
        assertEquals(-1, send(heartbeat, 1, beat.setMemberEpoch(-1)).memberEpoch());
        var unknown = send(heartbeat, 1, beat.setMemberEpoch(1));
        assertEquals(Errors.UNKNOWN_MEMBER_ID.code(), unknown.errorCode());
        assertEquals("group 'g' has no member 'm'", unknown.errorMessage());
    }

    @Test
    void aMemberConsumesAViewWhenTheClusterIsUpgraded() {
        var image = TestRequests.cluster().after(List.of(level(ClusterLevel.CONFIRMED_PARTITIONS), view()), 2);
        shard.load(image);
        var request = joining().setSubscribedTopicNames(List.of("orders.eu"));
        var refused = heartbeat
                .handle(TestRequests.of(1, TestRequests.shard(image)), request)
                .value();
        assertEquals(Errors.INVALID_REQUEST.code(), refused.errorCode());
        var upgraded = image.after(List.of(level(ClusterLevel.SHARED_VIEWS)), 3);
        shard.onMetadataUpdate(image, upgraded);
        var context = TestRequests.of(1, TestRequests.shard(upgraded));
        var joined = heartbeat.handle(context, request).value();
        var topic = joined.assignment().topicPartitions().getFirst();
        assertEquals(new Uuid(1, 2), topic.topicId());
        assertEquals(List.of(0, 1), topic.partitions());
        var described = new ShareGroupDescribeHandler(shard, new InMemoryStartOffsets().workers(shard))
                .handle(context, new ShareGroupDescribeRequestData().setGroupIds(List.of("g")))
                .value();
        var member = described.groups().getFirst().members().getFirst();
        assertEquals(
                "orders.eu", member.assignment().topicPartitions().getFirst().topicName());
    }

    /// The member has subscribed before the view existed, so it was not refused.
    @Test
    void aNewViewIsNotAssignedBeforeTheClusterIsUpgraded() {
        var image = TestRequests.cluster().after(List.of(level(ClusterLevel.CONFIRMED_PARTITIONS)), 2);
        shard.onMetadataUpdate(TestRequests.cluster(), image);
        var joined = send(heartbeat, 1, joining().setSubscribedTopicNames(List.of("orders.eu")));
        var beat = joining().setSubscribedTopicNames(null).setMemberEpoch(joined.memberEpoch());
        var withView = image.after(List.of(view()), 3);
        shard.onMetadataUpdate(image, withView);
        var waiting = send(heartbeat, 1, beat);
        assertEquals(Errors.NONE.code(), waiting.errorCode());
        assertNull(waiting.assignment());

        shard.onMetadataUpdate(withView, withView.after(List.of(level(ClusterLevel.SHARED_VIEWS)), 4));
        var assigned = send(heartbeat, 1, beat.setMemberEpoch(waiting.memberEpoch()));
        assertEquals(
                List.of(0, 1),
                assigned.assignment().topicPartitions().getFirst().partitions());
    }

    private static MetadataRecord view() {
        var filter = assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse("region = 'EU'"))
                .filter();
        return new ViewCreated(new TopicView("orders.eu", new Uuid(1, 2), TestRequests.ORDERS, filter));
    }

    private static MetadataRecord level(ClusterLevel level) {
        return new FeatureLevelSet(ClusterLevel.FEATURE, level.number());
    }

    @Test
    void groupsAreDescribedAndListed() {
        send(heartbeat, 1, joining());
        var request = new ShareGroupDescribeRequestData()
                .setGroupIds(List.of("g", "nobody", ""))
                .setIncludeAuthorizedOperations(true);
        var groups = send(new ShareGroupDescribeHandler(shard, new InMemoryStartOffsets().workers(shard)), 1, request)
                .groups();
        var group = groups.getFirst();
        assertEquals("Stable", group.groupState());
        assertEquals("simple", group.assignorName());
        assertEquals(2, group.groupEpoch());
        assertNotEquals(Integer.MIN_VALUE, group.authorizedOperations());
        var member = group.members().getFirst();
        assertEquals("north", member.rackId());
        assertEquals("/127.0.0.1", member.clientHost());
        assertEquals(List.of("orders"), member.subscribedTopicNames());
        assertEquals("orders", member.assignment().topicPartitions().getFirst().topicName());
        assertEquals(Errors.GROUP_ID_NOT_FOUND.code(), groups.get(1).errorCode());
        assertEquals("Group nobody not found.", groups.get(1).errorMessage());
        assertEquals(Errors.INVALID_GROUP_ID.code(), groups.get(2).errorCode());

        var shares = new ListGroupsRequestData().setTypesFilter(List.of("Share"));
        var listed = send(new ListGroupsHandler(shard), 5, shares).groups().getFirst();
        assertEquals("share", listed.groupType());
        assertEquals("share", listed.protocolType());
    }
}
