package io.millrace.coordinator.group.classic;

import static io.millrace.coordinator.group.GroupStateMachineHost.bytes;
import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static io.millrace.coordinator.group.GroupStateMachineHost.options;
import static io.millrace.coordinator.group.GroupStateMachineHost.sync;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.group.GroupStateMachineHost;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse.Joined;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.Synced;
import io.millrace.coordinator.group.state.OpaqueBytes;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class SyncGroupRulesTest {

    private final GroupStateMachineHost shard = new GroupStateMachineHost();

    private List<String> formed(int count) {
        var ids = java.util.stream.IntStream.range(0, count)
                .mapToObj(_ -> shard.newMemberId())
                .toList();
        for (var id : ids) shard.send(shard.join(memberRef(id), options("range")));
        shard.advance(0);
        return ids;
    }

    @Test
    void followersWaitForTheLeadersAssignment() {
        var ids = formed(3);
        long second = shard.send(sync(memberRef(ids.get(1)), 1));
        assertTrue(shard.isWaiting(second));

        var leader = shard.call(
                Synced.class, sync(memberRef(ids.get(0)), 1, Map.of(ids.get(0), bytes("a"), ids.get(1), bytes("b"))));
        assertEquals(new Synced("consumer", "range", bytes("a")), leader);
        assertEquals(bytes("b"), shard.response(Synced.class, second).assignment());
        assertEquals("Stable", shard.state());
        assertEquals(
                OpaqueBytes.EMPTY,
                shard.call(Synced.class, sync(memberRef(ids.get(2)), 1)).assignment(),
                "forgotten by the leader");
    }

    @Test
    void theLeadersAssignmentIsDurable() {
        var ids = shard.stableGroupOf(2);
        var stored = assertInstanceOf(GroupRecord.GroupStored.class, shard.log.getLast());
        assertEquals(1, stored.generation());
        assertEquals("range", stored.protocol());
        assertEquals(ids.get(0), stored.leader());
        assertEquals(bytes(ids.get(1)), stored.members().get(1).assignment());
        assertEquals(bytes("says range"), stored.members().get(1).subscription());
    }

    @Test
    void onlyMembersOfThisGenerationMaySync() {
        var ids = formed(2);
        assertEquals(new Refused(Errors.UNKNOWN_MEMBER_ID), shard.call(sync(memberRef("nobody"), 1)));
        assertEquals(new Refused(Errors.ILLEGAL_GENERATION), shard.call(sync(memberRef(ids.get(1)), 0)));
        assertEquals(
                new Refused(Errors.INCONSISTENT_GROUP_PROTOCOL),
                shard.call(token -> new GroupCommand.Sync(
                        token, GroupStateMachineHost.GROUP, 1, memberRef(ids.get(1)), "connect", "range", Map.of())));
        assertEquals(
                new Refused(Errors.INCONSISTENT_GROUP_PROTOCOL),
                shard.call(token -> new GroupCommand.Sync(
                        token, GroupStateMachineHost.GROUP, 1, memberRef(ids.get(1)), "consumer", "sticky", Map.of())));
        assertEquals(
                new Refused(Errors.UNKNOWN_MEMBER_ID),
                shard.call(token -> new GroupCommand.Sync(token, "other", 1, memberRef("x"), null, null, Map.of())));
    }

    @Test
    void aRebalanceMakesWaitingFollowersRejoin() {
        var ids = formed(2);
        long waiting = shard.send(sync(memberRef(ids.get(1)), 1));
        shard.send(shard.join(memberRef(""), options("range"), false, false));
        assertEquals(new Refused(Errors.REBALANCE_IN_PROGRESS), shard.response(waiting));
        assertEquals(new Refused(Errors.REBALANCE_IN_PROGRESS), shard.call(sync(memberRef(ids.get(0)), 1)));
    }

    @Test
    void aMemberThatDoesNotSyncInTimeIsRemovedDespiteHeartbeats() {
        var ids = formed(2);
        shard.call(Synced.class, sync(memberRef(ids.get(0)), 1));
        for (int i = 0; i < 4; i++) {
            for (var id : ids) shard.call(GroupStateMachineHost.heartbeat(memberRef(id), 1));
            shard.advance(GroupStateMachineHost.REBALANCE_MS / 4);
        }
        assertEquals("PreparingRebalance", shard.state());
        assertEquals(
                new Refused(Errors.UNKNOWN_MEMBER_ID),
                shard.call(GroupStateMachineHost.heartbeat(memberRef(ids.get(1)), 1)));
    }

    @Test
    void aSecondSyncReplacesTheFirst() {
        var ids = formed(2);
        long lost = shard.send(sync(memberRef(ids.get(1)), 1));
        long again = shard.send(sync(memberRef(ids.get(1)), 1));
        assertEquals(new Refused(Errors.REBALANCE_IN_PROGRESS), shard.response(lost));
        assertTrue(shard.isWaiting(again));
    }

    @Test
    void anAssignmentTooLargeToStoreIsRefusedAndTheGroupRebalances() {
        var defaults = GroupCoordinatorConfig.defaults();
        var sizes = new GroupCoordinatorConfig.Sizes(10, 4_096, 1_000, 10, 400);
        var small =
                new GroupStateMachineHost(new GroupCoordinatorConfig(defaults.sessions(), sizes, defaults.retention()));
        var id = small.newMemberId();
        long token = small.send(small.join(memberRef(id), options("range")));
        small.advance(0);
        assertEquals(1, small.response(Joined.class, token).generation());
        var refused = small.call(Refused.class, sync(memberRef(id), 1, Map.of(id, OpaqueBytes.of(new byte[1_000]))));
        assertEquals(Errors.GROUP_MAX_SIZE_REACHED, refused.code());
        assertTrue(String.valueOf(refused.reason()).contains("the limit of 1000"), refused.reason());
        assertEquals("PreparingRebalance", small.state());
    }
}
