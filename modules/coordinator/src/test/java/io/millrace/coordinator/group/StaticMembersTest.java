package io.millrace.coordinator.group;

import static io.millrace.coordinator.group.GroupStateMachineHost.bytes;
import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static io.millrace.coordinator.group.GroupStateMachineHost.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.group.state.AssignmentProtocol;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Joined;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.Synced;
import io.millrace.coordinator.group.state.OpaqueBytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StaticMembersTest {

    private final GroupStateMachineHost shard = new GroupStateMachineHost();
    private String east = "";
    private String west = "";

    /// A stable group with two static members; east is the leader.
    @BeforeEach
    void twoStaticMembers() {
        long first = shard.send(shard.join(memberRef("", "east"), options("range")));
        long second = shard.send(shard.join(memberRef("", "west"), options("range")));
        shard.advance(0);
        east = shard.response(Joined.class, first).memberId();
        west = shard.response(Joined.class, second).memberId();
        var assignments = Map.of(east, bytes("sunrise"), west, bytes("sunset"));
        shard.send(GroupStateMachineHost.sync(memberRef(west, "west"), 1));
        shard.call(Synced.class, GroupStateMachineHost.sync(memberRef(east, "east"), 1, assignments));
    }

    @Test
    void aRestartWithOtherTopicsCausesARebalanceAndNoOtherRestartDoes() {
        var host = new GroupStateMachineHost();
        long first = host.send(host.join(memberRef("", "east"), subscription(1, "orders", "refunds")));
        host.advance(0);
        var id = host.response(Joined.class, first).memberId();
        host.call(Synced.class, GroupStateMachineHost.sync(memberRef(id, "east"), 1));

        for (var coordinator : List.of(host.successor(GroupCoordinatorConfig.defaults()), host)) {
            var same = coordinator.join(memberRef("", "east"), subscription(2, "refunds", "orders"));
            assertEquals(1, coordinator.call(Joined.class, same).generation());
            var more = coordinator.join(memberRef("", "east"), subscription(2, "refunds", "orders", "returns"));
            assertEquals(2, coordinator.call(Joined.class, more).generation());
        }
    }

    private static GroupCommand.JoinOptions subscription(int userData, String... topics) {
        var bytes = ByteBuffer.allocate(100).putShort((short) 0).putInt(topics.length);
        for (var topic : topics) bytes.putShort((short) topic.length()).put(topic.getBytes(StandardCharsets.UTF_8));
        var metadata =
                OpaqueBytes.of(bytes.putInt(Integer.BYTES).putInt(userData).array());
        var protocols = List.of(new AssignmentProtocol("range", metadata), new AssignmentProtocol("other", metadata));
        return new GroupCommand.JoinOptions(10_000, 30_000, "consumer", protocols);
    }

    @Test
    void aRestartedFollowerCausesNoRebalance() {
        int before = shard.log.size();
        var back = shard.call(Joined.class, shard.join(memberRef("", "west"), options("range")));
        assertNotEquals(west, back.memberId());
        assertTrue(back.memberId().startsWith("west-"));
        assertEquals(1, back.generation());
        assertEquals(east, back.leader());
        assertEquals("Stable", shard.state());
        assertEquals(before + 1, shard.log.size(), "the new id is durable");

        assertEquals(
                bytes("sunset"),
                shard.call(Synced.class, GroupStateMachineHost.sync(memberRef(back.memberId(), "west"), 1))
                        .assignment());
    }

    @Test
    void aRestartedLeaderMustSkipTheAssignment() {
        var back = shard.call(Joined.class, shard.join(memberRef("", "east"), options("range")));
        assertEquals(back.memberId(), back.leader());
        assertTrue(back.skipAssignment());
        assertEquals(2, back.members().size());
    }

    @Test
    void aRestartedLeaderWithAnOldClientDoesNotSeeItselfAsLeader() {
        var back = shard.call(Joined.class, shard.join(memberRef("", "east"), options("range"), true, false));
        assertEquals(east, back.leader());
        assertNotEquals(east, back.memberId());
        assertEquals(List.of(), back.members());
    }

    @Test
    void thePreviousInstanceIsFenced() {
        long waiting = shard.send(shard.join(memberRef(east, "east"), options("range")));
        assertTrue(shard.isWaiting(waiting), "the leader caused a rebalance");
        shard.send(shard.join(memberRef("", "east"), options("range")));

        var fenced = shard.response(JoinRefused.class, waiting);
        assertEquals(Errors.FENCED_INSTANCE_ID, fenced.code());
        assertEquals(east, fenced.memberId());
        assertEquals(
                new Refused(Errors.FENCED_INSTANCE_ID),
                shard.call(GroupStateMachineHost.heartbeat(memberRef(east, "east"), 1)));
        assertEquals(
                new Refused(Errors.UNKNOWN_MEMBER_ID),
                shard.call(GroupStateMachineHost.heartbeat(memberRef(east, "north"), 1)));
        assertEquals(
                Errors.FENCED_INSTANCE_ID,
                shard.call(JoinRefused.class, shard.join(memberRef(west, "east"), options("range")))
                        .code());
    }

    @Test
    void aRestartThatChangesTheProtocolCausesARebalance() {
        shard.send(shard.join(memberRef("", "west"), options("roundrobin", "range")));
        assertEquals("Stable", shard.state(), "the vote stays with range");
        var both = options("roundrobin", "range");
        shard.send(shard.join(memberRef("", "east"), both));
        assertEquals("PreparingRebalance", shard.state());
    }

    @Test
    void aRestartWhileTheLeaderAssignsCausesARebalance() {
        long first = shard.send(shard.join(memberRef(east, "east"), options("range")));
        shard.send(shard.join(memberRef(west, "west"), options("range")));
        assertEquals(2, shard.response(Joined.class, first).generation());
        assertEquals("CompletingRebalance", shard.state());
        shard.send(shard.join(memberRef("", "west"), options("range")));
        assertEquals("PreparingRebalance", shard.state());
    }

    @Test
    void aStaticMemberIsRemovedByItsSessionTimeoutButNotByARebalance() {
        long first = shard.send(shard.join(memberRef(east, "east"), options("range")));
        for (int i = 0; i < 4; i++) {
            shard.call(GroupStateMachineHost.heartbeat(memberRef(west, "west"), 1));
            shard.advance(GroupStateMachineHost.REBALANCE_MS / 4);
        }
        var joined = shard.response(Joined.class, first);
        assertEquals(2, joined.members().size(), "west is still expected");

        shard.advance(GroupStateMachineHost.SESSION_MS - 1);
        shard.call(GroupStateMachineHost.heartbeat(memberRef(east, "east"), 2));
        shard.advance(1);
        assertEquals("PreparingRebalance", shard.state());
    }

    @Test
    void aGroupWaitsForSessionTimeoutsIfNoStaticMemberRejoins() {
        shard.send(shard.join(memberRef("", "south"), options("range")));
        var south = shard.call(GroupResponse.Described.class, GroupStateMachineHost.describe()).members().stream()
                .filter(member -> "south".equals(member.instanceId()))
                .findFirst()
                .orElseThrow();
        shard.call(GroupStateMachineHost.leave(memberRef(south.memberId(), "south")));
        assertEquals("PreparingRebalance", shard.state());
        shard.advance(GroupStateMachineHost.REBALANCE_MS + GroupStateMachineHost.SESSION_MS);
        assertEquals("Empty", shard.state());
    }

    @Test
    void anAdministratorRemovesAMemberByItsInstanceAlone() {
        var left = shard.call(
                GroupResponse.Left.class,
                GroupStateMachineHost.leave(memberRef("", "west"), memberRef("", "north"), memberRef("", "west")));
        assertEquals(
                List.of(Errors.NONE, Errors.UNKNOWN_MEMBER_ID, Errors.UNKNOWN_MEMBER_ID),
                left.members().stream().map(GroupResponse.LeftMember::code).toList());
        assertEquals("PreparingRebalance", shard.state());
    }
}
