package io.millrace.coordinator.group.classic;

import static io.millrace.coordinator.group.GroupStateMachineHost.heartbeat;
import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static io.millrace.coordinator.group.GroupStateMachineHost.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.group.GroupStateMachineHost;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Joined;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class HeartbeatRulesTest {

    private final GroupStateMachineHost shard = new GroupStateMachineHost();

    @Test
    void aHeartbeatWritesNothingAndExtendsTheSession() {
        var ids = shard.stableGroupOf(1);
        int records = shard.log.size();
        var decision = shard.stateMachine.decide(
                heartbeat(memberRef(ids.getFirst()), 1).apply(99), shard.nowMs());
        assertEquals(List.of(), decision.records());
        for (int i = 0; i < 10; i++) {
            shard.advance(GroupStateMachineHost.SESSION_MS - 1);
            assertEquals(new Done(), shard.call(heartbeat(memberRef(ids.getFirst()), 1)));
        }
        assertEquals(records, shard.log.size());
    }

    @Test
    void aSessionTimeoutRemovesTheMemberAndCausesARebalance() {
        var ids = shard.stableGroupOf(2);
        shard.advance(GroupStateMachineHost.SESSION_MS / 2);
        shard.call(heartbeat(memberRef(ids.get(0)), 1));
        shard.advance(GroupStateMachineHost.SESSION_MS / 2);
        assertEquals(new Refused(Errors.REBALANCE_IN_PROGRESS), shard.call(heartbeat(memberRef(ids.get(0)), 1)));
        assertEquals(new Refused(Errors.UNKNOWN_MEMBER_ID), shard.call(heartbeat(memberRef(ids.get(1)), 1)));
    }

    @Test
    void whenAllSessionsTimeOutTheGroupIsDurablyEmptyInANewGeneration() {
        shard.stableGroupOf(2);
        shard.advance(GroupStateMachineHost.SESSION_MS);
        assertEquals("Empty", shard.state());
        var stored = (GroupRecord.GroupStored) shard.log.getLast();
        assertEquals(2, stored.generation());
        assertEquals(List.of(), stored.members());
        assertEquals("consumer", stored.protocolType());
    }

    @Test
    void aMemberWithAPendingRequestNeedsNoHeartbeats() {
        var ids = shard.stableGroupOf(2);
        long first = shard.send(shard.join(memberRef(ids.get(0)), options("range")));
        shard.advance(GroupStateMachineHost.SESSION_MS / 2);
        shard.call(heartbeat(memberRef(ids.get(1)), 1));
        shard.advance(GroupStateMachineHost.SESSION_MS / 2);
        assertTrue(shard.isWaiting(first));
        shard.advance(GroupStateMachineHost.SESSION_MS);
        assertEquals(ids.get(0), shard.response(Joined.class, first).memberId());
    }

    @Test
    void aNewMemberWithoutAResponseIsRemovedAfterATimeout() {
        var sessions = new GroupCoordinatorConfig.Sessions(6_000, 1_800_000, 0, 20_000);
        var defaults = GroupCoordinatorConfig.defaults();
        var shard =
                new GroupStateMachineHost(new GroupCoordinatorConfig(sessions, defaults.sizes(), defaults.retention()));
        var ids = shard.stableGroupOf(1);
        long fresh = shard.send(shard.join(memberRef(""), options("range"), false, false));
        for (int i = 0; i < 4; i++) {
            shard.advance(5_000);
            shard.call(heartbeat(memberRef(ids.getFirst()), 1));
        }
        assertEquals(
                Errors.UNKNOWN_MEMBER_ID,
                shard.response(JoinRefused.class, fresh).code());
    }

    @Test
    void invalidHeartbeatsGetTheMatchingError() {
        var ids = shard.stableGroupOf(1);
        assertEquals(new Refused(Errors.ILLEGAL_GENERATION), shard.call(heartbeat(memberRef(ids.getFirst()), 2)));
        assertEquals(new Refused(Errors.UNKNOWN_MEMBER_ID), shard.call(heartbeat(memberRef("nobody"), 1)));
        assertEquals(
                new Refused(Errors.UNKNOWN_MEMBER_ID),
                shard.call(token -> new GroupCommand.Heartbeat(token, "other", 1, memberRef("x"))));
        assertEquals(
                new Refused(Errors.INVALID_GROUP_ID),
                shard.call(token -> new GroupCommand.Heartbeat(token, "", 1, memberRef("x"))));
    }

    @Test
    void aMemberThatLeavesIsRemovedAtOnce() {
        var ids = shard.stableGroupOf(2);
        var left = shard.call(
                GroupResponse.Left.class, GroupStateMachineHost.leave(memberRef(ids.get(1)), memberRef("nobody")));
        assertEquals(
                List.of(Errors.NONE, Errors.UNKNOWN_MEMBER_ID),
                left.members().stream().map(GroupResponse.LeftMember::code).toList());
        assertEquals("PreparingRebalance", shard.state());
        shard.call(GroupStateMachineHost.leave(memberRef(ids.get(0))));
        assertEquals("Empty", shard.state());
    }

    @Test
    void aPendingMemberThatLeavesIsNotWaitedFor() {
        var ids = shard.stableGroupOf(1);
        var unused = shard.newMemberId();
        long again = shard.send(shard.join(memberRef(ids.getFirst()), options("range")));
        assertTrue(shard.isWaiting(again));
        shard.call(GroupStateMachineHost.leave(memberRef(unused)));
        assertEquals(2, shard.response(Joined.class, again).generation());
    }

    @Test
    void leavingAnUnknownGroupIsRefused() {
        var left = shard.call(GroupResponse.Left.class, GroupStateMachineHost.leave(memberRef("x", "y")));
        assertEquals(List.of(new GroupResponse.LeftMember("x", "y", Errors.UNKNOWN_MEMBER_ID)), left.members());
        assertEquals(
                new Refused(Errors.INVALID_GROUP_ID),
                shard.call(token -> new GroupCommand.Leave(token, "", List.of(memberRef("x")))));
    }
}
