package io.millrace.coordinator.group.state;

import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.coordinator.group.GroupStateMachineHost;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.DeleteOffsets;
import io.millrace.coordinator.group.state.GroupCommand.FetchOffsets;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupResponse.Committed;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.FetchedOffset;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsDeleted;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsFetched;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupOffsetsTest {

    private static final Uuid PAYMENTS = new Uuid(1, 1);
    private static final long DAY_MS = 24L * 60 * 60 * 1000;

    private final GroupStateMachineHost shard = new GroupStateMachineHost();

    @Test
    void committedOffsetsCanBeFetched() {
        var ids = shard.stableGroupOf(1);
        var committed = shard.call(Committed.class, commit(memberRef(ids.getFirst()), 1, at(0, 42), at(1, 7)));
        assertEquals(
                List.of(Errors.NONE, Errors.NONE),
                committed.partitions().stream()
                        .map(GroupResponse.PartitionCode::code)
                        .toList());
        assertEquals(42, committedPosition(0).offset());
        assertEquals(shard.nowMs(), committedPosition(1).commitTimeMs());
        assertNull(position(2));

        shard.call(commit(memberRef(ids.getFirst()), 1, at(0, 43)));
        assertEquals(43, committedPosition(0).offset());
        assertEquals(
                2,
                shard.call(OffsetsFetched.class, GroupOffsetsTest::fetchAll)
                        .partitions()
                        .size());
    }

    @Test
    void onlyMembersOfThisGenerationMayCommit() {
        var ids = shard.stableGroupOf(2);
        var anna = memberRef(ids.getFirst());
        assertEquals(new Refused(Errors.ILLEGAL_GENERATION), shard.call(commit(anna, 0, at(0, 1))));
        assertEquals(new Refused(Errors.UNKNOWN_MEMBER_ID), shard.call(commit(memberRef("nobody"), 1, at(0, 1))));
        assertEquals(new Refused(Errors.UNKNOWN_MEMBER_ID), shard.call(commit(memberRef(""), -1, at(0, 1))));
        assertEquals(new Refused(Errors.ILLEGAL_GENERATION), shard.call(commit(anna, -1, at(0, 1))));
        assertNull(position(0));
    }

    @Test
    void membersMayCommitDuringARebalanceButNotBeforeTheirNextAssignment() {
        var ids = shard.stableGroupOf(2);
        var anna = memberRef(ids.getFirst());
        shard.send(shard.join(anna, GroupStateMachineHost.options("range")));
        assertEquals("PreparingRebalance", shard.state());
        shard.call(Committed.class, commit(memberRef(ids.get(1)), 1, at(0, 1)));
        shard.send(shard.join(memberRef(ids.get(1)), GroupStateMachineHost.options("range")));
        assertEquals("CompletingRebalance", shard.state());
        assertEquals(new Refused(Errors.REBALANCE_IN_PROGRESS), shard.call(commit(anna, 2, at(0, 2))));
        assertEquals(new Refused(Errors.ILLEGAL_GENERATION), shard.call(commit(anna, 1, at(0, 2))));
    }

    @Test
    void aCommitExtendsTheSession() {
        var ids = shard.stableGroupOf(1);
        for (int i = 0; i < 5; i++) {
            shard.advance(GroupStateMachineHost.SESSION_MS - 1);
            shard.call(Committed.class, commit(memberRef(ids.getFirst()), 1, at(0, i)));
        }
        assertEquals("Stable", shard.state());
    }

    @Test
    void aClientWithoutMembershipMayCommitWhileTheGroupIsEmpty() {
        shard.call(Committed.class, commit(memberRef(""), -1, at(0, 5)));
        assertEquals("Empty", shard.state());
        assertEquals(
                "",
                shard.call(GroupResponse.Described.class, GroupStateMachineHost.describe())
                        .protocolType());
        assertEquals(new Refused(Errors.UNKNOWN_MEMBER_ID), shard.call(commit(memberRef("x"), 3, at(0, 5))));
    }

    @Test
    void aGenerationOfAnUnknownGroupGetsTheErrorThatTheCallerChose() {
        assertEquals(new Refused(Errors.GROUP_ID_NOT_FOUND), shard.call(commit(memberRef("x"), 3, at(0, 5))));
    }

    @Test
    void offsetMetadataMustFitIntoItsRecordWhateverTheLimit() {
        var usual = GroupCoordinatorConfig.defaults();
        var sizes = new GroupCoordinatorConfig.Sizes(10, 100_000, 1_000_000, 10);
        var generous =
                new GroupStateMachineHost(new GroupCoordinatorConfig(usual.sessions(), sizes, usual.retention()));
        var fits = new OffsetToCommit("payments", PAYMENTS, 0, 5, -1, "x".repeat(32_767));
        var grown = new OffsetToCommit("payments", PAYMENTS, 1, 5, -1, "\ufffd".repeat(11_000));
        var committed = generous.call(Committed.class, commit(memberRef(""), -1, fits, grown));
        assertEquals(
                List.of(Errors.NONE, Errors.OFFSET_METADATA_TOO_LARGE),
                committed.partitions().stream()
                        .map(GroupResponse.PartitionCode::code)
                        .toList());
    }

    @Test
    void tooLongOffsetMetadataIsRefusedPerPartition() {
        var note = "x".repeat(4_097);
        var long1 = new OffsetToCommit("payments", PAYMENTS, 0, 5, -1, note);
        var committed = shard.call(Committed.class, commit(memberRef(""), -1, long1, at(1, 6)));
        assertEquals(
                List.of(Errors.OFFSET_METADATA_TOO_LARGE, Errors.NONE),
                committed.partitions().stream()
                        .map(GroupResponse.PartitionCode::code)
                        .toList());
        assertNull(position(0));
        assertNotNull(position(1));
    }

    @Test
    void aRecreatedTopicHasNoOffsets() {
        shard.call(commit(memberRef(""), -1, at(0, 5)));
        var renewed = new TopicPartitions("payments", new Uuid(9, 9), List.of(0));
        var fetched = shard.call(
                OffsetsFetched.class,
                token -> new FetchOffsets(token, GroupStateMachineHost.GROUP, null, List.of(renewed)));
        assertNull(fetched.partitions().getFirst().offset());

        shard.submit(new GroupCommand.TopicDeleted("payments", new Uuid(9, 9)));
        assertNotNull(position(0), "another topic of that name was deleted");
        shard.submit(new GroupCommand.TopicDeleted("payments", PAYMENTS));
        assertNull(position(0));
    }

    @Test
    void offsetsOfSubscribedTopicsAreNotDeleted() {
        var ids = shard.stableGroupOf(1);
        shard.call(commit(memberRef(ids.getFirst()), 1, at(0, 5)));
        var refused = shard.call(OffsetsDeleted.class, deleteOffsets());
        assertEquals(
                Errors.GROUP_SUBSCRIBED_TO_TOPIC,
                refused.partitions().getFirst().code(),
                "what cannot be read is taken to be read");
        shard.call(GroupStateMachineHost.leave(memberRef(ids.getFirst())));
        assertEquals(
                Errors.NONE,
                shard.call(OffsetsDeleted.class, deleteOffsets())
                        .partitions()
                        .getFirst()
                        .code());
        assertNull(position(0));
    }

    @Test
    void onlyEmptyGroupsCanBeDeleted() {
        var ids = shard.stableGroupOf(1);
        LongFunction<GroupCommand> delete = token -> new GroupCommand.Delete(token, GroupStateMachineHost.GROUP);
        assertEquals(new Refused(Errors.NON_EMPTY_GROUP), shard.call(delete));
        shard.call(commit(memberRef(ids.getFirst()), 1, at(0, 5)));
        shard.call(GroupStateMachineHost.leave(memberRef(ids.getFirst())));
        assertEquals(new Done(), shard.call(delete));
        assertEquals(new Refused(Errors.GROUP_ID_NOT_FOUND), shard.call(delete));
        assertEquals(new Refused(Errors.GROUP_ID_NOT_FOUND), shard.call(deleteOffsets()));
        assertNull(position(0));
        assertEquals(0, shard.stateMachine.size());
        assertEquals(
                0,
                shard.successor(GroupCoordinatorConfig.defaults()).stateMachine.size());
    }

    @Test
    void offsetsExpireThirtyDaysAfterTheGroupBecameEmpty() {
        var ids = shard.stableGroupOf(1);
        shard.submit(new GroupCommand.Loaded(ClusterView.EMPTY));
        shard.call(commit(memberRef(ids.getFirst()), 1, at(0, 5)));
        live(memberRef(ids.getFirst()), 31 * DAY_MS);
        assertNotNull(position(0), "the group has members");
        shard.call(GroupStateMachineHost.leave(memberRef(ids.getFirst())));
        shard.advance(30 * DAY_MS - 1);
        assertNotNull(position(0));
        shard.advance(600_000);
        assertNull(position(0));
        assertEquals(0, shard.stateMachine.size(), "nothing is left of the group");
    }

    @Test
    void offsetsWithoutMembersExpireThirtyDaysAfterTheirCommit() {
        shard.submit(new GroupCommand.Loaded(ClusterView.EMPTY));
        shard.call(commit(memberRef(""), -1, at(0, 5)));
        shard.advance(20 * DAY_MS);
        shard.call(commit(memberRef(""), -1, at(1, 6)));
        shard.advance(10 * DAY_MS + 600_000);
        assertNull(position(0));
        assertNotNull(position(1));
        shard.advance(20 * DAY_MS);
        assertNull(position(1));
    }

    @Test
    void anOldClientMaySetTheRetention() {
        shard.submit(new GroupCommand.Loaded(ClusterView.EMPTY));
        shard.call(token -> new CommitOffsets(
                token,
                GroupStateMachineHost.GROUP,
                -1,
                memberRef(""),
                List.of(at(0, 5)),
                Errors.ILLEGAL_GENERATION,
                DAY_MS));
        shard.advance(DAY_MS - 1);
        assertNotNull(position(0));
        shard.advance(600_001);
        assertNull(position(0));
    }

    @Test
    void offsetsOfUnsubscribedTopicsOfAStableGroupExpire() {
        byte[] reads = {0, 1, 0, 0, 0, 1, 0, 5, 'o', 't', 'h', 'e', 'r', -1, -1, -1, -1};
        var options = new GroupCommand.JoinOptions(
                GroupStateMachineHost.SESSION_MS,
                GroupStateMachineHost.REBALANCE_MS,
                "consumer",
                List.of(new AssignmentProtocol("range", OpaqueBytes.of(reads))));
        shard.submit(new GroupCommand.Loaded(ClusterView.EMPTY));
        long token = shard.send(shard.join(memberRef(""), options, false, false));
        shard.advance(0);
        var id = shard.response(GroupResponse.Joined.class, token).memberId();
        shard.call(GroupStateMachineHost.sync(memberRef(id), 1));
        var other = new OffsetToCommit("other", Uuid.ZERO_UUID, 0, 8, -1, null);
        shard.call(Committed.class, commit(memberRef(id), 1, at(0, 5), other));
        assertEquals(
                Errors.NONE,
                shard.call(OffsetsDeleted.class, deleteOffsets())
                        .partitions()
                        .getFirst()
                        .code(),
                "payments is not read");
        shard.call(Committed.class, commit(memberRef(id), 1, at(0, 5)));
        live(memberRef(id), 30 * DAY_MS + 600_000);
        assertNull(position(0));
        assertEquals(
                1,
                shard.call(OffsetsFetched.class, GroupOffsetsTest::fetchAll)
                        .partitions()
                        .size(),
                "the other topic is read");
    }

    private void live(GroupCommand.MemberRef memberRef, long ms) {
        for (long lived = 0; lived < ms; lived += GroupStateMachineHost.SESSION_MS - 1) {
            shard.advance(GroupStateMachineHost.SESSION_MS - 1);
            shard.call(Done.class, GroupStateMachineHost.heartbeat(memberRef, 1));
        }
    }

    private static OffsetToCommit at(int partition, long offset) {
        return new OffsetToCommit("payments", PAYMENTS, partition, offset, 3, null);
    }

    private static LongFunction<GroupCommand> commit(
            GroupCommand.MemberRef memberRef, int generation, OffsetToCommit... positions) {
        return token -> new CommitOffsets(
                token,
                GroupStateMachineHost.GROUP,
                generation,
                memberRef,
                List.of(positions),
                Errors.GROUP_ID_NOT_FOUND,
                -1);
    }

    private static GroupCommand fetchAll(long token) {
        return new FetchOffsets(token, GroupStateMachineHost.GROUP, null, null);
    }

    private static LongFunction<GroupCommand> deleteOffsets() {
        var topic = new TopicPartitions("payments", PAYMENTS, Collections.singletonList(0));
        return token -> new DeleteOffsets(token, GroupStateMachineHost.GROUP, List.of(topic));
    }

    private CommittedOffset committedPosition(int partition) {
        return Objects.requireNonNull(position(partition));
    }

    private @Nullable CommittedOffset position(int partition) {
        var topic = new TopicPartitions("payments", PAYMENTS, List.of(partition));
        var fetched = shard.call(
                OffsetsFetched.class,
                token -> new FetchOffsets(token, GroupStateMachineHost.GROUP, null, List.of(topic)));
        assertEquals(1, fetched.partitions().size());
        FetchedOffset position = fetched.partitions().getFirst();
        assertEquals(partition, position.partition());
        return position.offset();
    }
}
