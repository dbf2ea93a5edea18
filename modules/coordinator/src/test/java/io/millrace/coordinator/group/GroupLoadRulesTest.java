package io.millrace.coordinator.group;

import static io.millrace.coordinator.group.GroupStateMachineHost.bytes;
import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Described;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.Synced;
import org.junit.jupiter.api.Test;

class GroupLoadRulesTest {

    private final GroupStateMachineHost shard = new GroupStateMachineHost();

    @Test
    void theNextCoordinatorRestoresTheGroup() {
        var ids = shard.stableGroupOf(2);
        var next = shard.successor(GroupCoordinatorConfig.defaults());
        next.submit(new GroupCommand.Loaded(ClusterView.EMPTY));
        assertEquals(
                shard.call(Described.class, GroupStateMachineHost.describe()),
                next.call(Described.class, GroupStateMachineHost.describe()));
        assertEquals(new Done(), next.call(GroupStateMachineHost.heartbeat(memberRef(ids.get(1)), 1)));
        assertEquals(
                bytes(ids.get(1)),
                next.call(Synced.class, GroupStateMachineHost.sync(memberRef(ids.get(1)), 1))
                        .assignment());
    }

    @Test
    void aMemberHasItsWholeSessionTimeoutToFindTheNextCoordinator() {
        var ids = shard.stableGroupOf(2);
        var next = shard.successor(GroupCoordinatorConfig.defaults());
        next.submit(new GroupCommand.Loaded(ClusterView.EMPTY));
        next.advance(GroupStateMachineHost.SESSION_MS - 1);
        assertEquals(new Done(), next.call(GroupStateMachineHost.heartbeat(memberRef(ids.getFirst()), 1)));
        next.advance(1);
        assertEquals("PreparingRebalance", next.state());
    }

    @Test
    void aGroupAboveALoweredLimitRebalancesWithoutTheLastMembers() {
        var ids = shard.stableGroupOf(3);
        var defaults = GroupCoordinatorConfig.defaults();
        var sizes = new GroupCoordinatorConfig.Sizes(2, 4_096, 1_000_000, 10);
        var next = shard.successor(new GroupCoordinatorConfig(defaults.sessions(), sizes, defaults.retention()));
        next.submit(new GroupCommand.Loaded(ClusterView.EMPTY));
        assertEquals("PreparingRebalance", next.state());
        next.send(next.join(memberRef(ids.get(0)), GroupStateMachineHost.options("range")));
        next.send(next.join(memberRef(ids.get(1)), GroupStateMachineHost.options("range")));
        var last = next.call(
                GroupResponse.JoinRefused.class,
                next.join(memberRef(ids.get(2)), GroupStateMachineHost.options("range")));
        assertEquals(org.apache.kafka.common.protocol.Errors.GROUP_MAX_SIZE_REACHED, last.code());
        assertEquals("CompletingRebalance", next.state());
    }

    @Test
    void ephemeralStateIsLost() {
        shard.newMemberId();
        var next = shard.successor(GroupCoordinatorConfig.defaults());
        assertEquals("Empty", next.state(), "the group itself was stored");
        assertEquals(
                0,
                next.call(Described.class, GroupStateMachineHost.describe())
                        .members()
                        .size());
    }
}
