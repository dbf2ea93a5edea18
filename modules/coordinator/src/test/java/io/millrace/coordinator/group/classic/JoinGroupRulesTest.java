package io.millrace.coordinator.group.classic;

import static io.millrace.coordinator.group.GroupStateMachineHost.bytes;
import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static io.millrace.coordinator.group.GroupStateMachineHost.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.group.GroupStateMachineHost;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.JoinOptions;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Joined;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class JoinGroupRulesTest {

    private final GroupStateMachineHost shard = new GroupStateMachineHost();

    @Test
    void aNewMemberFirstGetsAnIdAndLeadsWhenItReturns() {
        var refused = shard.call(JoinRefused.class, shard.join(memberRef(""), options("range")));
        assertEquals(Errors.MEMBER_ID_REQUIRED, refused.code());
        assertEquals("app-00000000-0000-0007-0000-000000000001", refused.memberId());
        assertEquals("Empty", shard.state());

        long token = shard.send(shard.join(memberRef(refused.memberId()), options("range")));
        assertTrue(shard.isWaiting(token));
        shard.advance(0);

        var joined = shard.response(Joined.class, token);
        assertEquals(1, joined.generation());
        assertEquals(refused.memberId(), joined.leader());
        assertEquals("range", joined.protocol());
        assertEquals(1, joined.members().size());
        assertEquals(bytes("says range"), joined.members().getFirst().metadata());
        assertEquals("CompletingRebalance", shard.state());
    }

    @Test
    void anOldClientJoinsWithoutReturning() {
        long token = shard.send(shard.join(memberRef(""), options("range"), false, false));
        shard.advance(0);
        assertEquals(1, shard.response(Joined.class, token).generation());
    }

    @Test
    void membersThatJoinAnEmptyGroupTogetherShareAGenerationAndOnlyTheLeaderGetsTheMemberList() {
        var anna = shard.newMemberId();
        var bela = shard.newMemberId();
        long first = shard.send(shard.join(memberRef(anna), options("range")));
        long second = shard.send(shard.join(memberRef(bela), options("range")));
        shard.advance(0);

        assertEquals(2, shard.response(Joined.class, first).members().size());
        assertEquals(List.of(), shard.response(Joined.class, second).members());
        assertEquals(anna, shard.response(Joined.class, second).leader());
    }

    @Test
    void theInitialDelayIsExtendedWhileMembersKeepJoining() {
        var sessions = new GroupCoordinatorConfig.Sessions(6_000, 60_000, 3_000, 300_000);
        var defaults = GroupCoordinatorConfig.defaults();
        var patient =
                new GroupStateMachineHost(new GroupCoordinatorConfig(sessions, defaults.sizes(), defaults.retention()));
        long first = patient.send(patient.join(memberRef(patient.newMemberId()), options("range")));
        patient.advance(2_000);
        long second = patient.send(patient.join(memberRef(patient.newMemberId()), options("range")));
        patient.advance(2_000);
        assertTrue(patient.isWaiting(first));

        patient.advance(2_000);
        assertEquals(2, patient.response(Joined.class, first).members().size());
        assertFalse(patient.isWaiting(second));
    }

    @Test
    void membersVoteForAProtocolThatAllOfThemSupport() {
        var ids = List.of(shard.newMemberId(), shard.newMemberId(), shard.newMemberId());
        long first = shard.send(shard.join(memberRef(ids.get(0)), options("range", "sticky", "roundrobin")));
        shard.send(shard.join(memberRef(ids.get(1)), options("roundrobin", "sticky")));
        shard.send(shard.join(memberRef(ids.get(2)), options("roundrobin", "sticky", "range")));
        shard.advance(0);
        assertEquals("roundrobin", shard.response(Joined.class, first).protocol());
    }

    @Test
    void aMemberWithoutACommonProtocolIsRefused() {
        shard.stableGroupOf(2);
        var refused = shard.call(JoinRefused.class, shard.join(memberRef(""), options("sticky")));
        assertEquals(Errors.INCONSISTENT_GROUP_PROTOCOL, refused.code());

        var connect = new JoinOptions(
                GroupStateMachineHost.SESSION_MS,
                GroupStateMachineHost.REBALANCE_MS,
                "connect",
                options("range").protocols());
        var other = shard.call(JoinRefused.class, shard.join(memberRef(""), connect));
        assertEquals(Errors.INCONSISTENT_GROUP_PROTOCOL, other.code());

        var nothing = shard.call(JoinRefused.class, shard.join(memberRef(""), options()));
        assertEquals(Errors.INCONSISTENT_GROUP_PROTOCOL, nothing.code());
    }

    @Test
    void aNewMemberCausesARebalanceAndWaitsForTheOthers() {
        var ids = shard.stableGroupOf(2);
        var cyril = shard.newMemberId();
        long third = shard.send(shard.join(memberRef(cyril), options("range")));
        assertEquals("PreparingRebalance", shard.state());
        long first = shard.send(shard.join(memberRef(ids.get(0)), options("range")));
        assertTrue(shard.isWaiting(third));
        shard.send(shard.join(memberRef(ids.get(1)), options("range")));

        assertEquals(2, shard.response(Joined.class, third).generation());
        assertEquals(3, shard.response(Joined.class, first).members().size());
    }

    @Test
    void aPendingMemberIsWaitedForUntilItsSessionTimesOut() {
        var ids = shard.stableGroupOf(1);
        shard.newMemberId();
        long again = shard.send(shard.join(memberRef(ids.getFirst()), options("range")));
        assertTrue(shard.isWaiting(again));
        shard.advance(GroupStateMachineHost.SESSION_MS);
        assertEquals(2, shard.response(Joined.class, again).generation());
    }

    @Test
    void aMemberThatDoesNotRejoinInTimeIsRemoved() {
        var ids = shard.stableGroupOf(3);
        long first = shard.send(shard.join(memberRef(ids.get(0)), options("range")));
        for (int i = 0; i < 4; i++) {
            shard.advance(GroupStateMachineHost.REBALANCE_MS / 4);
            shard.call(GroupStateMachineHost.heartbeat(memberRef(ids.get(1)), 1));
            shard.call(GroupStateMachineHost.heartbeat(memberRef(ids.get(2)), 1));
        }
        var joined = shard.response(Joined.class, first);
        assertEquals(1, joined.members().size());
        var late = shard.call(JoinRefused.class, shard.join(memberRef(ids.get(1)), options("range")));
        assertEquals(Errors.UNKNOWN_MEMBER_ID, late.code());
    }

    @Test
    void ifTheLeaderDoesNotRejoinTheFirstMemberThatDoesLeads() {
        var ids = shard.stableGroupOf(3);
        shard.call(GroupStateMachineHost.leave(memberRef(ids.get(2))));
        long second = shard.send(shard.join(memberRef(ids.get(1)), options("range")));
        shard.advance(GroupStateMachineHost.REBALANCE_MS);
        assertEquals(ids.get(1), shard.response(Joined.class, second).leader());
    }

    @Test
    void onlyTheLeaderCausesARebalanceByRejoiningUnchanged() {
        var ids = shard.stableGroupOf(2);
        var follower = shard.call(Joined.class, shard.join(memberRef(ids.get(1)), options("range", "roundrobin")));
        assertEquals(1, follower.generation());
        assertEquals("Stable", shard.state());

        shard.send(shard.join(memberRef(ids.get(0)), options("range", "roundrobin")));
        assertEquals("PreparingRebalance", shard.state());
    }

    @Test
    void aMemberWithNewMetadataCausesARebalance() {
        var ids = shard.stableGroupOf(2);
        shard.send(shard.join(memberRef(ids.get(1)), options("range")));
        assertEquals("PreparingRebalance", shard.state());
    }

    @Test
    void aSecondJoinReplacesTheFirst() {
        var ids = shard.stableGroupOf(2);
        long lost = shard.send(shard.join(memberRef(ids.get(0)), options("range")));
        long again = shard.send(shard.join(memberRef(ids.get(0)), options("range")));
        assertEquals(
                Errors.REBALANCE_IN_PROGRESS,
                shard.response(JoinRefused.class, lost).code());
        assertTrue(shard.isWaiting(again));
    }

    @Test
    void unknownMembersInvalidSessionTimeoutsAndEmptyGroupIdsAreRefused() {
        var unknown = shard.call(JoinRefused.class, shard.join(memberRef("nobody"), options("range")));
        assertEquals(Errors.UNKNOWN_MEMBER_ID, unknown.code());
        assertEquals("nobody", unknown.memberId());

        for (int sessionMs : List.of(5_999, 1_800_001)) {
            var bad = new JoinOptions(sessionMs, 1, "consumer", options("range").protocols());
            assertEquals(
                    Errors.INVALID_SESSION_TIMEOUT,
                    shard.call(JoinRefused.class, shard.join(memberRef(""), bad))
                            .code());
        }
        var nameless = shard.call(
                JoinRefused.class,
                token -> new GroupCommand.Join(
                        token,
                        "",
                        memberRef(""),
                        new GroupCommand.Client("", ""),
                        options("range"),
                        new GroupCommand.JoinDetails(org.apache.kafka.common.Uuid.ONE_UUID, true, true, "")));
        assertEquals(Errors.INVALID_GROUP_ID, nameless.code());
        assertEquals(0, shard.stateMachine.size());
    }

    @Test
    void stringsTooLongToStoreAreRefused() {
        var huge = "\u20ac".repeat(20_000);
        var longName = shard.call(JoinRefused.class, shard.join(memberRef("", huge), options("range")));
        assertEquals(Errors.INVALID_REQUEST, longName.code());
        var longProtocol = shard.call(JoinRefused.class, shard.join(memberRef(""), options("range", huge)));
        assertEquals(Errors.INVALID_REQUEST, longProtocol.code());
        var longGroup = shard.call(
                GroupResponse.Refused.class,
                token -> new GroupCommand.CommitOffsets(
                        token, huge, -1, memberRef(""), List.of(), Errors.ILLEGAL_GENERATION, -1));
        assertEquals(Errors.INVALID_GROUP_ID, longGroup.code());
    }

    @Test
    void aFullGroupAcceptsNoNewMembers() {
        var defaults = GroupCoordinatorConfig.defaults();
        var sizes = new GroupCoordinatorConfig.Sizes(2, 4_096, 1_000_000, 1);
        var small =
                new GroupStateMachineHost(new GroupCoordinatorConfig(defaults.sessions(), sizes, defaults.retention()));
        var ids = small.stableGroupOf(2);
        var third = small.call(JoinRefused.class, small.join(memberRef(""), options("range")));
        assertEquals(Errors.GROUP_MAX_SIZE_REACHED, third.code());
        assertEquals("", third.memberId());
        assertEquals("Stable", small.state());

        small.send(small.join(memberRef(ids.get(0)), options("range")));
        assertEquals("PreparingRebalance", small.state(), "existing members may rejoin");
    }

    @Test
    void aFullShardAcceptsNoNewGroups() {
        var defaults = GroupCoordinatorConfig.defaults();
        var sizes = new GroupCoordinatorConfig.Sizes(2, 4_096, 1_000_000, 1);
        var small =
                new GroupStateMachineHost(new GroupCoordinatorConfig(defaults.sessions(), sizes, defaults.retention()));
        small.newMemberId();
        var refused = small.call(
                GroupResponse.Refused.class,
                token -> new GroupCommand.CommitOffsets(
                        token, "another", -1, memberRef(""), List.of(), Errors.ILLEGAL_GENERATION, -1));
        assertEquals(Errors.POLICY_VIOLATION, refused.code());
    }
}
