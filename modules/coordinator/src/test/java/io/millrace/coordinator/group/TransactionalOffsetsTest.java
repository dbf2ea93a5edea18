package io.millrace.coordinator.group;

import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.DeleteOffsets;
import io.millrace.coordinator.group.state.GroupCommand.FetchOffsets;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupCommand.TopicDeleted;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Committed;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.FetchedOffset;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsFetched;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Offsets committed in transactions. Anna and Bela are producers.
class TransactionalOffsetsTest {

    private static final Uuid PAYMENTS = new Uuid(1, 1);
    private static final MemberRef NOBODY = memberRef("");
    private static final long ANNA = 1;
    private static final long BELA = 2;
    private static final long DAY_MS = 24L * 60 * 60 * 1000;

    private GroupStateMachineHost shard = new GroupStateMachineHost();

    private GroupResponse commit(
            @Nullable ProducerIdAndEpoch producer, MemberRef memberRef, int generation, Errors unknownIs, long offset) {
        var position = new OffsetToCommit("payments", PAYMENTS, 0, offset, 3, null);
        return shard.call(token -> new CommitOffsets(
                token, GroupStateMachineHost.GROUP, generation, memberRef, List.of(position), unknownIs, -1, producer));
    }

    private GroupResponse commitWith(long producer, MemberRef memberRef, int generation) {
        return commit(new ProducerIdAndEpoch(producer, (short) 0), memberRef, generation, Errors.GROUP_ID_NOT_FOUND, 5);
    }

    private void commitWith(long producer, long offset) {
        var by = new ProducerIdAndEpoch(producer, (short) 0);
        assertInstanceOf(Committed.class, commit(by, NOBODY, -1, Errors.GROUP_ID_NOT_FOUND, offset));
    }

    private void commit(long offset) {
        assertInstanceOf(Committed.class, commit(null, NOBODY, -1, Errors.GROUP_ID_NOT_FOUND, offset));
    }

    private FetchedOffset fetchOffset() {
        var topic = new TopicPartitions("payments", PAYMENTS, List.of(0));
        return shard.call(
                        OffsetsFetched.class,
                        token -> new FetchOffsets(token, GroupStateMachineHost.GROUP, null, List.of(topic)))
                .partitions()
                .getFirst();
    }

    private @Nullable Long position() {
        var offset = fetchOffset().offset();
        return offset == null ? null : offset.offset();
    }

    @Test
    void anOffsetTakesEffectWhenItsTransactionIsCommitted() {
        commit(1);
        commitWith(ANNA, 5);
        assertEquals(1, position());
        assertTrue(fetchOffset().isPending());
        shard.endTransaction(BELA, true);
        assertTrue(fetchOffset().isPending(), "Bela's commit does not end Anna's transaction");
        shard.endTransaction(ANNA, true);
        assertEquals(5, position());
        assertFalse(fetchOffset().isPending());
    }

    @Test
    void anOffsetIsDiscardedWhenItsTransactionIsAborted() {
        commit(1);
        commitWith(ANNA, 5);
        shard.endTransaction(ANNA, false);
        assertEquals(1, position());
        assertFalse(fetchOffset().isPending());
        shard.endTransaction(ANNA, true);
        assertEquals(1, position(), "the next transaction does not contain it");
    }

    @Test
    void theLastOffsetInTheLogWins() {
        commitWith(ANNA, 5);
        commit(7);
        assertTrue(fetchOffset().isPending());
        shard.endTransaction(ANNA, true);
        assertEquals(7, position());

        commitWith(ANNA, 8);
        commitWith(BELA, 9);
        shard.endTransaction(BELA, true);
        shard.endTransaction(ANNA, true);
        assertEquals(9, position());

        commitWith(ANNA, 10);
        commitWith(BELA, 11);
        commitWith(ANNA, 12);
        shard.endTransaction(BELA, true);
        shard.endTransaction(ANNA, true);
        assertEquals(12, position());
    }

    @Test
    void aMemberThatWasReplacedCannotCommitThroughItsProducer() {
        var ids = shard.stableGroupOf(2);
        var member = memberRef(ids.getFirst());
        assertEquals(new Refused(Errors.ILLEGAL_GENERATION), commitWith(ANNA, member, 0));
        assertEquals(new Refused(Errors.ILLEGAL_GENERATION), commitWith(ANNA, member, -1));
        assertEquals(new Refused(Errors.UNKNOWN_MEMBER_ID), commitWith(ANNA, memberRef("zombie"), 1));
        assertEquals(new Refused(Errors.UNKNOWN_MEMBER_ID), commitWith(ANNA, memberRef("", "static"), 1));
        assertFalse(fetchOffset().isPending());
        assertInstanceOf(Committed.class, commitWith(ANNA, member, 1));

        shard.send(shard.join(member, GroupStateMachineHost.options("range")));
        shard.send(shard.join(memberRef(ids.getLast()), GroupStateMachineHost.options("range")));
        assertEquals("CompletingRebalance", shard.state());
        assertEquals(new Refused(Errors.ILLEGAL_GENERATION), commitWith(BELA, member, 1));
        assertInstanceOf(Committed.class, commitWith(BELA, member, 2), "a producer need not wait for the assignment");
    }

    @Test
    void thePreviousInstanceOfAStaticMemberIsFenced() {
        long first =
                shard.send(shard.join(memberRef("", "east"), GroupStateMachineHost.options("range"), false, false));
        shard.advance(0);
        var former = shard.response(GroupResponse.Joined.class, first).memberId();
        shard.call(GroupStateMachineHost.sync(memberRef(former, "east"), 1));
        shard.send(shard.join(memberRef("", "east"), GroupStateMachineHost.options("range"), false, false));
        assertEquals(new Refused(Errors.FENCED_INSTANCE_ID), commitWith(ANNA, memberRef(former, "east"), 1));
    }

    @Test
    void producersWithoutMemberMetadataMayAlwaysCommit() {
        shard.stableGroupOf(1);
        assertInstanceOf(Committed.class, commitWith(ANNA, NOBODY, -1));
        assertEquals(
                new Refused(Errors.UNKNOWN_MEMBER_ID),
                commit(null, NOBODY, -1, Errors.GROUP_ID_NOT_FOUND, 5),
                "outside of a transaction only an empty group lets them");
    }

    @Test
    void aTransactionalCommitDoesNotExtendTheSession() {
        var ids = shard.stableGroupOf(1);
        shard.advance(GroupStateMachineHost.SESSION_MS - 1);
        assertInstanceOf(Committed.class, commitWith(ANNA, memberRef(ids.getFirst()), 1));
        shard.advance(1);
        assertEquals("Empty", shard.state());
    }

    @Test
    void anOldEpochGetsAnErrorThatTheClientVersionKnows() {
        var cluster = TestClusterView.NOTHING.with("payments", 1);
        shard.submit(new GroupCommand.Loaded(cluster));
        var member = new TestGroupConsumer("member", "payments");
        member.heartbeat(shard);
        shard.runTasks();
        member.heartbeat(shard);
        var by = new ProducerIdAndEpoch(ANNA, (short) 0);
        int next = member.epoch + 1;
        assertEquals(
                new Refused(Errors.STALE_MEMBER_EPOCH),
                commit(by, member.memberRef(), next, Errors.GROUP_ID_NOT_FOUND, 5));
        assertEquals(
                new Refused(Errors.ILLEGAL_GENERATION),
                commit(by, member.memberRef(), next, Errors.ILLEGAL_GENERATION, 5));
        assertEquals(
                new Refused(Errors.UNKNOWN_MEMBER_ID),
                commit(by, memberRef("zombie"), 1, Errors.ILLEGAL_GENERATION, 5));
        assertInstanceOf(
                Committed.class,
                commit(by, member.memberRef(), member.epoch, Errors.ILLEGAL_GENERATION, 5),
                "in any version");
    }

    @Test
    void offsetsThatAnOpenTransactionMayChangeDoNotExpire() {
        shard.submit(new GroupCommand.Loaded(ClusterView.EMPTY));
        commit(1);
        commitWith(ANNA, 5);
        shard.advance(40 * DAY_MS);
        assertEquals(1, position());
        shard.endTransaction(ANNA, false);
        shard.advance(600_000);
        assertNull(position());
        assertEquals(0, shard.stateMachine.size());

        commitWith(ANNA, 5);
        shard.advance(40 * DAY_MS);
        assertEquals(1, shard.stateMachine.size(), "the group has nothing else");
        shard.endTransaction(ANNA, false);
        shard.advance(600_000);
        assertEquals(0, shard.stateMachine.size());
    }

    @Test
    void deletedOffsetsAreNotRestoredByATransaction() {
        commitWith(ANNA, 5);
        var topic = new TopicPartitions("payments", PAYMENTS, List.of(0));
        shard.call(
                GroupResponse.OffsetsDeleted.class,
                token -> new DeleteOffsets(token, GroupStateMachineHost.GROUP, List.of(topic)));
        assertFalse(fetchOffset().isPending());
        shard.endTransaction(ANNA, true);
        assertNull(position());

        commitWith(ANNA, 5);
        shard.submit(new TopicDeleted("payments", new Uuid(9, 9)));
        assertTrue(fetchOffset().isPending(), "another topic of that name was deleted");
        shard.submit(new TopicDeleted("payments", PAYMENTS));
        shard.endTransaction(ANNA, true);
        assertNull(position());

        commitWith(ANNA, 5);
        assertEquals(new Done(), shard.call(token -> new GroupCommand.Delete(token, GroupStateMachineHost.GROUP)));
        assertEquals(0, shard.stateMachine.size());
        shard.endTransaction(ANNA, true);
        assertNull(position());
        assertEquals(
                0,
                shard.successor(GroupCoordinatorConfig.defaults()).stateMachine.size());
    }

    @Test
    void offsetsInOpenTransactionsAreLimited() {
        var most = IntStream.range(0, GroupStateMachine.MAX_PENDING_OFFSETS)
                .mapToObj(partition -> new OffsetToCommit("payments", PAYMENTS, partition, 5, -1, null))
                .toList();
        var by = new ProducerIdAndEpoch(ANNA, (short) 0);
        assertInstanceOf(
                Committed.class,
                shard.call(token -> new CommitOffsets(
                        token, GroupStateMachineHost.GROUP, -1, NOBODY, most, Errors.GROUP_ID_NOT_FOUND, -1, by)));
        assertEquals(new Refused(Errors.COORDINATOR_NOT_AVAILABLE), commitWith(BELA, NOBODY, -1));
        commit(6);
        shard.endTransaction(ANNA, true);
        assertInstanceOf(Committed.class, commitWith(BELA, NOBODY, -1));
    }
}
