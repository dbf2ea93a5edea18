package io.millrace.coordinator.group;

import static io.millrace.coordinator.group.GroupStateMachineHost.REBALANCE_MS;
import static io.millrace.coordinator.group.GroupStateMachineHost.SESSION_MS;
import static io.millrace.coordinator.group.GroupStateMachineHost.heartbeat;
import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static io.millrace.coordinator.group.GroupStateMachineHost.sync;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.group.state.AssignmentProtocol;
import io.millrace.coordinator.group.state.GroupCommand.JoinOptions;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Joined;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.Synced;
import io.millrace.coordinator.group.state.OpaqueBytes;
import java.util.HashMap;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class LargeGroupsTest {

    private static final GroupCoordinatorConfig DEFAULTS = GroupCoordinatorConfig.defaults();

    private static JoinOptions subscription(int bytes) {
        var protocol = new AssignmentProtocol("range", OpaqueBytes.of(new byte[bytes]));
        return new JoinOptions(SESSION_MS, REBALANCE_MS, "consumer", List.of(protocol));
    }

    /// The responses to members that join together.
    private static List<GroupResponse> join(GroupStateMachineHost host, int members, int bytes) {
        var options = subscription(bytes);
        var tokens = IntStream.range(0, members)
                .mapToObj(_ -> host.send(host.join(memberRef(""), options, false, false)))
                .toList();
        host.advance(0);
        return tokens.stream().map(host::response).toList();
    }

    private static GroupResponse assign(GroupStateMachineHost host, Joined leader, int bytesEach) {
        var assignment = OpaqueBytes.of(new byte[bytesEach]);
        var assignments = new HashMap<String, OpaqueBytes>();
        for (var member : leader.members()) assignments.put(member.memberId(), assignment);
        return host.call(sync(memberRef(leader.memberId()), leader.generation(), assignments));
    }

    @Test
    void sixHundredMembersOfFourHundredTopicsOutliveTheirCoordinator() {
        var host = new GroupStateMachineHost();
        var leader = assertInstanceOf(Joined.class, join(host, 600, 400 * 48).getFirst());
        assertEquals(600, leader.members().size());
        assertInstanceOf(Synced.class, assign(host, leader, 2_000));

        var successor = host.successor(DEFAULTS);
        assertEquals("Stable", successor.state());
        successor.call(GroupResponse.Done.class, heartbeat(memberRef(leader.memberId()), leader.generation()));
    }

    @Test
    void membersBeyondTheLimitLearnItWhenTheyJoinAndTheOthersFormTheGroup() {
        var sizes = new GroupCoordinatorConfig.Sizes(5_000, 4_096, 1 << 20, 10, 1 << 20);
        var host =
                new GroupStateMachineHost(new GroupCoordinatorConfig(DEFAULTS.sessions(), sizes, DEFAULTS.retention()));
        var responses = join(host, 20, 1 << 16);

        var refused = assertInstanceOf(JoinRefused.class, responses.get(16));
        assertEquals(Errors.GROUP_MAX_SIZE_REACHED, refused.code());
        assertTrue(String.valueOf(refused.reason()).contains("the limit of 1.0 MiB"), refused.reason());
        var leader = assertInstanceOf(Joined.class, responses.getFirst());
        assertEquals(16, leader.members().size());
        assertInstanceOf(Synced.class, assign(host, leader, 1 << 16));
    }

    @Test
    void aConsumerSubscribesToTenThousandTopics() {
        var host = new GroupStateMachineHost();
        var topics = IntStream.range(0, 10_000).mapToObj("warehouse.public.customer_order_history_%05d"::formatted);
        assertEquals(Errors.NONE, new TestGroupConsumer("anna", topics.toArray(String[]::new)).heartbeat(host));
    }

    @Test
    void aLargerSubscriptionGetsAnErrorThatEndsTheConsumer() {
        var topics = IntStream.range(0, 30_000).mapToObj("warehouse.public.customer_order_history_%05d"::formatted);
        var consumer = new TestGroupConsumer("anna", topics.toArray(String[]::new));
        assertEquals(Errors.GROUP_MAX_SIZE_REACHED, consumer.heartbeat(new GroupStateMachineHost()));
    }

    @Test
    void knownMembersCannotGrowFarBeyondTheBudget() {
        var host = new GroupStateMachineHost(DEFAULTS, 6 << 20);
        var leader = assertInstanceOf(Joined.class, join(host, 2, 100).getFirst());

        var assigned = assertInstanceOf(Refused.class, assign(host, leader, 2 << 20));
        assertEquals(Errors.POLICY_VIOLATION, assigned.code());
        var rejoined = host.call(Refused.class, host.join(memberRef(leader.memberId()), subscription(4 << 20)));
        assertEquals(Errors.POLICY_VIOLATION, rejoined.code());
        assertInstanceOf(Synced.class, assign(host, leader, 1 << 20));
    }
}
