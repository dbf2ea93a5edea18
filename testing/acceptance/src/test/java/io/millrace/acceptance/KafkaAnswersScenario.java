package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks details of responses that the protocol leaves open, and that are as in Kafka all the same.
@Tag("full")
@Tag("protocol")
@ExtendWith(SharedBroker.class)
class KafkaAnswersScenario {

    @Test
    void theFirstAssignmentOfAGroupHasEpochTwo(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var consumers = newGroup(rpc);
            assertEquals(2, heartbeat(rpc, consumers, "a", 0, "absent").memberEpoch());

            var join = new ShareGroupHeartbeatRequestData()
                    .setGroupId(newGroup(rpc))
                    .setMemberId("a")
                    .setSubscribedTopicNames(List.of("absent"));
            ShareGroupHeartbeatResponseData joined = rpc.call(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, join);
            assertEquals(2, joined.memberEpoch());
        }
    }

    @Test
    void offsetFetchListsUnknownTopicIdsLast(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "fetched", 1);
        try (var rpc = RawConnection.connect(broker)) {
            var ids = List.of(Uuid.randomUuid(), metadata(rpc, topic).topicId());
            var topics = ids.stream()
                    .map(id -> new OffsetFetchRequestTopics().setTopicId(id).setPartitionIndexes(List.of(0)))
                    .toList();
            var request = new OffsetFetchRequestData();
            for (int i = 0; i < 2; i++)
                request.groups()
                        .add(new OffsetFetchRequestGroup()
                                .setGroupId(newGroup(rpc))
                                .setTopics(topics));

            OffsetFetchResponseData response = rpc.call(ApiKeys.OFFSET_FETCH, 10, request);

            assertEquals(2, response.groups().size());
            for (var group : response.groups()) {
                assertEquals(
                        ids.reversed(),
                        group.topics().stream()
                                .map(OffsetFetchResponseTopics::topicId)
                                .toList());
                var unknown = new OffsetFetchResponsePartitions()
                        .setCommittedOffset(-1)
                        .setErrorCode(Errors.UNKNOWN_TOPIC_ID.code());
                assertEquals(List.of(unknown), group.topics().getLast().partitions());
            }
        }
    }

    @Test
    void listGroupsFollowsTheStateOfAGroup(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "listed", 3);
        try (var rpc = RawConnection.connect(broker)) {
            var group = newGroup(rpc);
            TestTopics.setGroupConfig(broker, group, "consumer.assignment.interval.ms", "0");
            heartbeat(rpc, group, "a", 0, topic);
            assertEquals("consumer consumer Stable", listed(rpc, group));
            heartbeat(rpc, group, "b", 0, topic);
            assertEquals("consumer consumer Reconciling", listed(rpc, group));
            heartbeat(rpc, group, "b", -1, topic);
            assertEquals("consumer consumer Assigning", listed(rpc, group));
            heartbeat(rpc, group, "a", -1, topic);
            assertEquals("consumer consumer Empty", listed(rpc, group));
        }
    }

    @Test
    void listGroupsFollowsTheStateOfAClassicGroup(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var group = newGroup(rpc);
            JoinGroupResponseData joined =
                    rpc.call(ApiKeys.JOIN_GROUP, 3, RawGroup.joinRequest(group, "", RawGroup.PROTOCOL));
            assertEquals("classic consumer CompletingRebalance", listed(rpc, group));
            rpc.call(
                    ApiKeys.LEAVE_GROUP,
                    2,
                    new LeaveGroupRequestData().setGroupId(group).setMemberId(joined.memberId()));
            assertEquals("classic consumer Empty", listed(rpc, group));
        }
    }

    @Test
    void neitherAnUnknownNorTheActiveControllerIsUnregistered(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            MetadataResponseData cluster = rpc.call(ApiKeys.METADATA, 12, new MetadataRequestData());
            assertEquals(Errors.CONTROLLER_ID_NOT_REGISTERED, unregister(rpc, 99));
            assertEquals(Errors.INVALID_REQUEST, unregister(rpc, cluster.controllerId()));
        }
    }

    private static Errors unregister(RawConnection rpc, int id) throws IOException {
        UnregisterControllerResponseData response =
                rpc.call(ApiKeys.UNREGISTER_CONTROLLER, 0, new UnregisterControllerRequestData().setControllerId(id));
        return Errors.forCode(response.errorCode());
    }

    private static String listed(RawConnection rpc, String group) throws IOException {
        ListGroupsResponseData response = rpc.call(ApiKeys.LIST_GROUPS, 5, new ListGroupsRequestData());
        return response.groups().stream()
                .filter(listed -> listed.groupId().equals(group))
                .map(listed -> listed.groupType() + " " + listed.protocolType() + " " + listed.groupState())
                .collect(Collectors.joining());
    }

    private static MetadataResponseTopic metadata(RawConnection rpc, String topic) throws IOException {
        MetadataResponseData response = rpc.call(
                ApiKeys.METADATA,
                12,
                new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(topic))));
        return response.topics().find(topic);
    }

    private static String newGroup(RawConnection rpc) {
        var group = TestTopics.uniqueName("answers");
        RawGroup.awaitCoordinator(rpc, group);
        return group;
    }

    private static ConsumerGroupHeartbeatResponseData heartbeat(
            RawConnection rpc, String group, String member, int epoch, String topic) throws IOException {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setMemberEpoch(epoch)
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of(topic))
                .setTopicPartitions(List.of());
        ConsumerGroupHeartbeatResponseData response = rpc.call(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request);
        assertEquals(Errors.NONE, Errors.forCode(response.errorCode()));
        return response;
    }
}
