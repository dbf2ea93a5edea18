package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks the error codes of the group APIs for unknown and fenced members, stale generations and invalid
/// requests.
@ExtendWith(SharedBroker.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("protocol")
class GroupErrorsScenario {

    private String topic = "";
    private RawGroup dynamicMember = new RawGroup("", "", "", 0);
    private RawGroup staticMember = dynamicMember;

    /// Creates a topic, a stable group with a dynamic member, and a stable group with a static member.
    @BeforeAll
    void formGroups(BrokerProcess broker) throws Exception {
        topic = TestTopics.create(broker, "grouped", 1);
        try (var rpc = RawConnection.connect(broker)) {
            dynamicMember = RawGroup.join(rpc, TestTopics.uniqueName("dynamic"), "");
            staticMember = RawGroup.join(rpc, TestTopics.uniqueName("static"), "static-1");
        }
    }

    @TestFactory
    Stream<DynamicTest> joinErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of(
                                "no group id",
                                Errors.INVALID_GROUP_ID,
                                rpc -> join(rpc, RawGroup.joinRequest("", "", RawGroup.PROTOCOL))),
                        ErrorCase.of(
                                "session too short",
                                Errors.INVALID_SESSION_TIMEOUT,
                                rpc -> join(rpc, newMemberRequest().setSessionTimeoutMs(1))),
                        ErrorCase.of(
                                "session too long",
                                Errors.INVALID_SESSION_TIMEOUT,
                                rpc -> join(rpc, newMemberRequest().setSessionTimeoutMs(Integer.MAX_VALUE))),
                        ErrorCase.of(
                                "no member id yet", Errors.MEMBER_ID_REQUIRED, rpc -> join(rpc, newMemberRequest())),
                        ErrorCase.of(
                                "unknown member",
                                Errors.UNKNOWN_MEMBER_ID,
                                rpc -> join(rpc, newMemberRequest().setMemberId("nobody"))),
                        ErrorCase.of(
                                "unknown member of an unknown group",
                                Errors.UNKNOWN_MEMBER_ID,
                                rpc -> join(
                                        rpc,
                                        RawGroup.joinRequest(
                                                TestTopics.uniqueName("new"), "nobody", RawGroup.PROTOCOL))),
                        ErrorCase.of(
                                "another protocol",
                                Errors.INCONSISTENT_GROUP_PROTOCOL,
                                rpc -> join(rpc, RawGroup.joinRequest(dynamicMember.groupId(), "", "another"))),
                        ErrorCase.of(
                                "another protocol type",
                                Errors.INCONSISTENT_GROUP_PROTOCOL,
                                rpc -> join(rpc, newMemberRequest().setProtocolType("connect"))),
                        ErrorCase.of(
                                "no protocols",
                                Errors.INCONSISTENT_GROUP_PROTOCOL,
                                rpc -> join(
                                        rpc,
                                        newMemberRequest().setProtocols(new JoinGroupRequestProtocolCollection()))),
                        ErrorCase.of(
                                "no protocol type",
                                Errors.INCONSISTENT_GROUP_PROTOCOL,
                                rpc -> join(rpc, newMemberRequest().setProtocolType(""))),
                        ErrorCase.of(
                                "another member with its instance id",
                                Errors.FENCED_INSTANCE_ID,
                                rpc -> join(
                                        rpc,
                                        RawGroup.joinRequest(staticMember.groupId(), "nobody", RawGroup.PROTOCOL)
                                                .setGroupInstanceId("static-1")))));
    }

    @TestFactory
    Stream<DynamicTest> heartbeatErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of("valid", Errors.NONE, rpc -> heartbeat(rpc, heartbeat(dynamicMember))),
                        ErrorCase.of(
                                "no group id",
                                Errors.INVALID_GROUP_ID,
                                rpc -> heartbeat(rpc, heartbeat(dynamicMember).setGroupId(""))),
                        ErrorCase.of(
                                "unknown group",
                                Errors.UNKNOWN_MEMBER_ID,
                                rpc -> heartbeat(rpc, heartbeat(dynamicMember).setGroupId("no-such-group"))),
                        ErrorCase.of(
                                "unknown member",
                                Errors.UNKNOWN_MEMBER_ID,
                                rpc -> heartbeat(rpc, heartbeat(dynamicMember).setMemberId("nobody"))),
                        ErrorCase.of(
                                "stale generation",
                                Errors.ILLEGAL_GENERATION,
                                rpc -> heartbeat(
                                        rpc,
                                        heartbeat(dynamicMember).setGenerationId(dynamicMember.generationId() - 1))),
                        ErrorCase.of(
                                "future generation",
                                Errors.ILLEGAL_GENERATION,
                                rpc -> heartbeat(
                                        rpc,
                                        heartbeat(dynamicMember).setGenerationId(dynamicMember.generationId() + 1))),
                        ErrorCase.of(
                                "another member with its instance id",
                                Errors.FENCED_INSTANCE_ID,
                                rpc -> heartbeat(
                                        rpc,
                                        heartbeat(staticMember)
                                                .setMemberId("nobody")
                                                .setGroupInstanceId("static-1"))),
                        ErrorCase.of(
                                "unknown instance id",
                                Errors.UNKNOWN_MEMBER_ID,
                                rpc -> heartbeat(rpc, heartbeat(staticMember).setGroupInstanceId("static-2")))));
    }

    @TestFactory
    Stream<DynamicTest> syncErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of("valid", Errors.NONE, rpc -> sync(rpc, sync(dynamicMember))),
                        ErrorCase.of(
                                "no group id",
                                Errors.INVALID_GROUP_ID,
                                rpc -> sync(rpc, sync(dynamicMember).setGroupId(""))),
                        ErrorCase.of(
                                "unknown group",
                                Errors.UNKNOWN_MEMBER_ID,
                                rpc -> sync(rpc, sync(dynamicMember).setGroupId("no-such-group"))),
                        ErrorCase.of(
                                "unknown member",
                                Errors.UNKNOWN_MEMBER_ID,
                                rpc -> sync(rpc, sync(dynamicMember).setMemberId("nobody"))),
                        ErrorCase.of(
                                "stale generation",
                                Errors.ILLEGAL_GENERATION,
                                rpc -> sync(rpc, sync(dynamicMember).setGenerationId(0))),
                        ErrorCase.of(
                                "another protocol",
                                Errors.INCONSISTENT_GROUP_PROTOCOL,
                                rpc -> sync(rpc, sync(dynamicMember).setProtocolName("another"))),
                        ErrorCase.of(
                                "another protocol type",
                                Errors.INCONSISTENT_GROUP_PROTOCOL,
                                rpc -> sync(rpc, sync(dynamicMember).setProtocolType("connect"))),
                        ErrorCase.of(
                                "another member with its instance id",
                                Errors.FENCED_INSTANCE_ID,
                                rpc -> sync(
                                        rpc,
                                        sync(staticMember).setMemberId("nobody").setGroupInstanceId("static-1")))));
    }

    @TestFactory
    Stream<DynamicTest> commitErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of("valid", Errors.NONE, rpc -> commit(rpc, commit(dynamicMember, 0, ""))),
                        ErrorCase.of(
                                "without a member",
                                Errors.NONE,
                                rpc -> commit(rpc, commitWithoutMember(TestTopics.uniqueName("simple")))),
                        ErrorCase.of(
                                "empty group id, as in old clients",
                                Errors.NONE,
                                rpc -> commit(rpc, commitWithoutMember(""))),
                        ErrorCase.of(
                                "without a member into a live group",
                                Errors.UNKNOWN_MEMBER_ID,
                                rpc -> commit(rpc, commitWithoutMember(dynamicMember.groupId()))),
                        ErrorCase.of(
                                "unknown group",
                                Errors.ILLEGAL_GENERATION,
                                rpc -> commit(rpc, commit(dynamicMember, 0, "").setGroupId("no-such-group"))),
                        ErrorCase.of(
                                "unknown member",
                                Errors.UNKNOWN_MEMBER_ID,
                                rpc -> commit(rpc, commit(dynamicMember, 0, "").setMemberId("nobody"))),
                        ErrorCase.of(
                                "stale generation",
                                Errors.ILLEGAL_GENERATION,
                                rpc -> commit(rpc, commit(dynamicMember, 0, "").setGenerationIdOrMemberEpoch(0))),
                        ErrorCase.of(
                                "another member with its instance id",
                                Errors.FENCED_INSTANCE_ID,
                                rpc -> commit(
                                        rpc,
                                        commit(staticMember, 0, "")
                                                .setMemberId("nobody")
                                                .setGroupInstanceId("static-1"))),
                        ErrorCase.of(
                                "unknown partition",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> commit(rpc, commit(dynamicMember, 3, ""))),
                        ErrorCase.of(
                                "too much metadata",
                                Errors.OFFSET_METADATA_TOO_LARGE,
                                rpc -> commit(rpc, commit(dynamicMember, 0, "x".repeat(5_000))))));
    }

    @TestFactory
    Stream<DynamicTest> groupRequestErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of(
                                "leave with an unknown member id",
                                Errors.UNKNOWN_MEMBER_ID,
                                rpc -> leave(rpc, dynamicMember.groupId(), "nobody")),
                        ErrorCase.of(
                                "leave an unknown group",
                                Errors.UNKNOWN_MEMBER_ID,
                                rpc -> leave(rpc, "no-such-group", "nobody")),
                        ErrorCase.of(
                                "leave without a group id", Errors.INVALID_GROUP_ID, rpc -> leave(rpc, "", "nobody")),
                        ErrorCase.of(
                                "describe an unknown group",
                                Errors.GROUP_ID_NOT_FOUND,
                                rpc -> describe(rpc, 6, "no-such-group")),
                        ErrorCase.of(
                                "describe an unknown group, version 5",
                                Errors.NONE,
                                rpc -> describe(rpc, 5, "no-such-group")),
                        ErrorCase.of(
                                "delete an unknown group",
                                Errors.GROUP_ID_NOT_FOUND,
                                rpc -> delete(rpc, "no-such-group")),
                        ErrorCase.of(
                                "delete a live group",
                                Errors.NON_EMPTY_GROUP,
                                rpc -> delete(rpc, dynamicMember.groupId())),
                        ErrorCase.of(
                                "delete offsets of an unknown group",
                                Errors.GROUP_ID_NOT_FOUND,
                                rpc -> deleteOffsets(rpc, "no-such-group")),
                        ErrorCase.of(
                                "the coordinator of a group",
                                Errors.NONE,
                                rpc -> findCoordinator(rpc, 0, "some-group")),
                        ErrorCase.of(
                                "the coordinator of an unknown key type",
                                Errors.INVALID_REQUEST,
                                rpc -> findCoordinator(rpc, 9, "some-group"))));
    }

    /// Up to version 5 of DescribeGroups, an unknown group has the state Dead instead of an error.
    @Test
    void anUnknownGroupIsDescribedAsDead(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var request = new DescribeGroupsRequestData().setGroups(List.of("no-such-group"));
            DescribeGroupsResponseData response = rpc.call(ApiKeys.DESCRIBE_GROUPS, 5, request);
            assertEquals("Dead", response.groups().getFirst().groupState());
        }
    }

    /// The offset of a partition without a commit is -1, whether the group exists or not.
    @Test
    void aMissingCommittedOffsetIsMinusOne(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            for (var group : List.of(staticMember.groupId(), "no-such-group")) {
                var topicRequest = new OffsetFetchRequestTopics().setName(topic).setPartitionIndexes(List.of(0));
                var request = new OffsetFetchRequestData()
                        .setGroups(List.of(
                                new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(topicRequest))));
                OffsetFetchResponseData response = rpc.call(ApiKeys.OFFSET_FETCH, 8, request);
                var found = response.groups().getFirst();
                assertEquals(Errors.NONE, Errors.forCode(found.errorCode()));
                var partition = found.topics().getFirst().partitions().getFirst();
                assertEquals(-1, partition.committedOffset());
                assertEquals(Errors.NONE, Errors.forCode(partition.errorCode()));
            }
        }
    }

    private JoinGroupRequestData newMemberRequest() {
        return RawGroup.joinRequest(dynamicMember.groupId(), "", RawGroup.PROTOCOL);
    }

    private static short join(RawConnection rpc, JoinGroupRequestData request) throws Exception {
        JoinGroupResponseData response = rpc.call(ApiKeys.JOIN_GROUP, 9, request);
        return response.errorCode();
    }

    private static HeartbeatRequestData heartbeat(RawGroup group) {
        return new HeartbeatRequestData()
                .setGroupId(group.groupId())
                .setMemberId(group.memberId())
                .setGenerationId(group.generationId());
    }

    private static short heartbeat(RawConnection rpc, HeartbeatRequestData request) throws Exception {
        HeartbeatResponseData response = rpc.call(ApiKeys.HEARTBEAT, 4, request);
        return response.errorCode();
    }

    private static SyncGroupRequestData sync(RawGroup group) {
        return new SyncGroupRequestData()
                .setGroupId(group.groupId())
                .setMemberId(group.memberId())
                .setGenerationId(group.generationId())
                .setProtocolType("consumer")
                .setProtocolName(RawGroup.PROTOCOL);
    }

    private static short sync(RawConnection rpc, SyncGroupRequestData request) throws Exception {
        SyncGroupResponseData response = rpc.call(ApiKeys.SYNC_GROUP, 5, request);
        return response.errorCode();
    }

    private OffsetCommitRequestData commit(RawGroup group, int partition, String metadata) {
        var offset = new OffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(1)
                .setCommittedMetadata(metadata);
        return new OffsetCommitRequestData()
                .setGroupId(group.groupId())
                .setMemberId(group.memberId())
                .setGenerationIdOrMemberEpoch(group.generationId())
                .setTopics(List.of(new OffsetCommitRequestTopic().setName(topic).setPartitions(List.of(offset))));
    }

    /// An offset commit without a member, as consumers with manual assignment send it.
    private OffsetCommitRequestData commitWithoutMember(String group) {
        return commit(new RawGroup(group, "", "", -1), 0, "");
    }

    private static short commit(RawConnection rpc, OffsetCommitRequestData request) throws Exception {
        OffsetCommitResponseData response = rpc.call(ApiKeys.OFFSET_COMMIT, 8, request);
        return response.topics().getFirst().partitions().getFirst().errorCode();
    }

    /// The error code of the response, or that of its only member.
    private static short leave(RawConnection rpc, String group, String member) throws Exception {
        var request = new LeaveGroupRequestData()
                .setGroupId(group)
                .setMembers(List.of(new MemberIdentity().setMemberId(member)));
        LeaveGroupResponseData response = rpc.call(ApiKeys.LEAVE_GROUP, 5, request);
        return response.errorCode() != 0
                ? response.errorCode()
                : response.members().getFirst().errorCode();
    }

    private static short describe(RawConnection rpc, int version, String group) throws Exception {
        var request = new DescribeGroupsRequestData().setGroups(List.of(group));
        DescribeGroupsResponseData response = rpc.call(ApiKeys.DESCRIBE_GROUPS, version, request);
        return response.groups().getFirst().errorCode();
    }

    private static short delete(RawConnection rpc, String group) throws Exception {
        var request = new DeleteGroupsRequestData().setGroupsNames(List.of(group));
        DeleteGroupsResponseData response = rpc.call(ApiKeys.DELETE_GROUPS, 2, request);
        return response.results().iterator().next().errorCode();
    }

    private short deleteOffsets(RawConnection rpc, String group) throws Exception {
        var topics = new OffsetDeleteRequestTopicCollection();
        topics.add(new OffsetDeleteRequestTopic()
                .setName(topic)
                .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(0))));
        var request = new OffsetDeleteRequestData().setGroupId(group).setTopics(topics);
        OffsetDeleteResponseData response = rpc.call(ApiKeys.OFFSET_DELETE, 0, request);
        return response.errorCode();
    }

    private static short findCoordinator(RawConnection rpc, int kind, String key) throws Exception {
        var request = new FindCoordinatorRequestData().setKeyType((byte) kind).setCoordinatorKeys(List.of(key));
        FindCoordinatorResponseData response = rpc.call(ApiKeys.FIND_COORDINATOR, 4, request);
        return response.coordinators().getFirst().errorCode();
    }
}
