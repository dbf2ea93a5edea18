package io.millrace.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.group.consumer.ConsumerProtocolCodec;
import io.millrace.coordinator.group.state.AssignmentProtocol;
import io.millrace.coordinator.group.state.ClassicGroupMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.ConsumersDescribed;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.model.CpuTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Groups change their protocol while their members continue to consume.
class ProtocolMigrationRulesTest {

    private final GroupStateMachineHost shard = new GroupStateMachineHost();
    private final TestClusterView cluster = TestClusterView.NOTHING.with("orders", 6);

    @BeforeEach
    void load() {
        shard.submit(new GroupCommand.Loaded(cluster));
    }

    private void act(int rounds, ClassicConsumer... members) {
        for (int round = 0; round < rounds; round++) {
            for (var member : members) member.step(shard, cluster);
            shard.advance(10);
        }
    }

    private String stateOfConsumers() {
        var response = shard.call(token -> new GroupCommand.DescribeConsumers(token, GroupStateMachineHost.GROUP));
        return response instanceof ConsumersDescribed described ? described.state() : "none";
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void membersAreReplacedOneByOneAndBack(boolean isCooperative) {
        var old1 = new ClassicConsumer(isCooperative, null, "orders");
        var old2 = new ClassicConsumer(isCooperative, null, "orders");
        act(8, old1, old2);
        assertEquals(3, old1.owned.size());
        assertEquals(3, old2.owned.size());
        assertEquals("Stable", shard.state());

        var new1 = new TestGroupConsumer("new1", "orders");
        for (int i = 0; i < 8; i++) {
            assertEquals(Errors.NONE, new1.heartbeat(shard));
            act(2, old1, old2);
        }
        assertEquals("Stable", stateOfConsumers());
        assertEquals(2, new1.owned.count());
        assertEquals(2, old1.owned.size());
        assertEquals(2, old2.owned.size());
        assertEquals("Dead", shard.state());

        old1.leave(shard);
        for (int i = 0; i < 8; i++) {
            new1.heartbeat(shard);
            act(2, old2);
        }
        assertEquals(3, new1.owned.count());
        assertEquals(3, old2.owned.size());

        new1.leave(shard, ConsumerGroupMember.LEAVE_GROUP_EPOCH);
        act(12, old2);
        assertEquals("none", stateOfConsumers());
        assertEquals("Stable", shard.state());
        assertEquals(6, old2.owned.size());
        var next = shard.successor(GroupCoordinatorConfig.defaults());
        assertEquals("Stable", next.state());
    }

    @Test
    void aStaticMemberKeepsItsPartitionsWhenItChangesItsProtocol() {
        var old1 = new ClassicConsumer(true, "one", "orders");
        var old2 = new ClassicConsumer(true, "two", "orders");
        act(8, old1, old2);
        var before = old1.owned;
        var new1 = TestGroupConsumer.staticMember("one", "new1", "orders");
        assertEquals(Errors.NONE, new1.heartbeat(shard));
        assertEquals(
                before.stream().map(each -> each.partition()).toList(),
                List.copyOf(new1.owned.partitions(cluster.id("orders"))),
                "it keeps its partitions");

        var back = new ClassicConsumer(true, "one", "orders");
        act(12, back, old2);
        assertEquals("none", stateOfConsumers());
        assertEquals("Stable", shard.state());
        assertEquals(6, back.owned.size() + old2.owned.size());
    }

    /// A static member that changes its protocol needs no new assignment, but a member that waits for the next
    /// generation does.
    @Test
    void aMemberThatJoinsDuringTheUpgradeGetsPartitions() {
        var old1 = new ClassicConsumer(false, "one", "orders");
        act(6, old1);
        var old2 = new ClassicConsumer(false, "two", "orders");
        old2.step(shard, cluster);
        var new1 = TestGroupConsumer.staticMember("one", "new1", "orders");
        for (int i = 0; i < 8; i++) {
            assertEquals(Errors.NONE, new1.heartbeat(shard));
            act(2, old2);
        }
        assertEquals(3, new1.owned.count());
        assertEquals(3, old2.owned.size());
    }

    @Test
    void partitionsAddedBeforeTheUpgradeAreAssigned() {
        act(6, new ClassicConsumer(false, "one", "orders"));
        shard.submit(new GroupCommand.MetadataChanged(cluster.with("orders", 8), Set.of("orders")));
        var new1 = TestGroupConsumer.staticMember("one", "new1", "orders");
        for (int i = 0; i < 4; i++) assertEquals(Errors.NONE, new1.heartbeat(shard));
        assertEquals(8, new1.owned.count());
    }

    /// A classic group in which each member has two partitions.
    private static GroupRecord.GroupStored stored(int members) {
        var client = new GroupCommand.Client("app", "/10.0.0.1");
        var subscription =
                ClassicConsumer.bytes(ConsumerProtocol.serializeSubscription(new Subscription(List.of("orders"))));
        var stored = new ArrayList<GroupRecord.StoredMember>();
        for (int i = 0; i < members; i++) {
            stored.add(new GroupRecord.StoredMember(
                    "member " + i,
                    null,
                    client,
                    GroupStateMachineHost.REBALANCE_MS,
                    GroupStateMachineHost.SESSION_MS,
                    subscription,
                    ConsumerProtocolCodec.encodeAssignment(0, Map.of("orders", Set.of(2 * i, 2 * i + 1)))));
        }
        return new GroupRecord.GroupStored(
                GroupStateMachineHost.GROUP,
                ClassicGroupMetadata.CONSUMER_PROTOCOL_TYPE,
                1,
                "range",
                "member 0",
                -1,
                stored);
    }

    /// The event loop also serves other groups.
    @Test
    void upgradingALargeGroupTakesNoQuadraticTime() throws Exception {
        shard.stateMachine.apply(stored(4_999));
        shard.submit(new GroupCommand.Loaded(cluster.with("orders", 9_998)));
        var anna = new TestGroupConsumer("anna", "orders");
        CpuTime.assertAtMost(Duration.ofSeconds(3), () -> assertEquals(Errors.NONE, anna.heartbeat(shard)));
    }

    @Test
    void aClassicMemberThatMustRevokePartitionsIsAskedToRejoin() {
        var old = new ClassicConsumer(true, null, "orders");
        act(6, old);
        var anna = new TestGroupConsumer("anna", "orders");
        anna.heartbeat(shard);
        assertEquals(0, anna.owned.count());
        assertEquals(
                new Refused(Errors.REBALANCE_IN_PROGRESS),
                shard.call(GroupStateMachineHost.heartbeat(old.memberRef(), old.generation())));
        for (int i = 0; i < 4; i++) {
            shard.advance(9_000);
            shard.call(GroupStateMachineHost.heartbeat(old.memberRef(), old.generation()));
            anna.heartbeat(shard);
        }
        anna.heartbeat(shard);
        assertEquals(6, anna.owned.count(), "the other member sent heartbeats, but did not rejoin");
    }

    @Test
    void aClassicMemberThatRejoinsInTimeIsKept() {
        var old = new ClassicConsumer(false, null, "orders");
        act(6, old);
        var anna = new TestGroupConsumer("anna", "orders");
        for (int i = 0; i < 16; i++) {
            anna.heartbeat(shard);
            act(3, old);
            shard.advance(3_000);
        }
        assertEquals(3, anna.owned.count());
        assertEquals(3, old.owned.size());
        assertEquals(2, old.joins(), "once as the first member, and once when asked to rejoin");
    }

    /// The group is upgraded and downgraded while one member sends no requests: it keeps its partitions.
    @Test
    void aMemberKeepsItsPartitionsThroughUpgradeAndDowngrade() {
        var old = new ClassicConsumer(false, null, "orders");
        act(6, old);
        var anna = new TestGroupConsumer("anna", "orders");
        anna.heartbeat(shard);
        anna.leave(shard, ConsumerGroupMember.LEAVE_GROUP_EPOCH);
        assertEquals("none", stateOfConsumers());
        anna.heartbeat(shard);
        assertEquals(0, anna.owned.count(), "the other member owns all partitions");
        for (int i = 0; i < 8; i++) {
            act(2, old);
            anna.heartbeat(shard);
        }
        assertEquals(3, anna.owned.count());
        assertEquals(3, old.owned.size());
    }

    /// The coordinator fails over before the remaining members have formed a generation.
    @Test
    void theNextCoordinatorRebalancesADowngradedGroup() {
        var old = new ClassicConsumer(false, null, "orders");
        act(6, old);
        var anna = new TestGroupConsumer("anna", "orders");
        for (int i = 0; i < 8; i++) {
            anna.heartbeat(shard);
            act(2, old);
        }
        assertEquals(3, old.owned.size());
        anna.leave(shard, ConsumerGroupMember.LEAVE_GROUP_EPOCH);
        var next = shard.successor(GroupCoordinatorConfig.defaults());
        next.submit(new GroupCommand.Loaded(cluster));
        for (int i = 0; i < 8; i++) old.step(next, cluster);
        assertEquals(6, old.owned.size());
    }

    @Test
    void aGroupWithAnotherProtocolTypeIsNotUpgraded() {
        shard.stableGroupOf(2);
        var refused = shard.call(GroupResponse.Refused.class, new TestGroupConsumer("anna", "orders")::request);
        assertEquals(Errors.GROUP_ID_NOT_FOUND, refused.code());
        assertTrue(String.valueOf(refused.reason()).startsWith("Cannot upgrade classic group"), refused.reason());
        assertEquals("Stable", shard.state());
    }

    /// Only classic members remain to notice changes of topics.
    @Test
    void remainingClassicMembersRebalanceWhenTopicsChange() {
        var usual = GroupCoordinatorConfig.defaults();
        var consumers = usual.consumers();
        var onlyUp = new GroupCoordinatorConfig.Consumers(
                consumers.defaultTimes(),
                consumers.minTimes(),
                consumers.maxTimes(),
                consumers.maxMembers(),
                consumers.assignors(),
                GroupCoordinatorConfig.Migration.UPGRADE);
        var smallShard = new GroupStateMachineHost(
                new GroupCoordinatorConfig(usual.sessions(), usual.sizes(), usual.retention(), onlyUp));
        smallShard.submit(new GroupCommand.Loaded(cluster));
        var old = new ClassicConsumer(false, null, "orders");
        for (int i = 0; i < 6; i++) old.step(smallShard, cluster);
        var anna = new TestGroupConsumer("anna", "orders");
        anna.heartbeat(smallShard);
        anna.leave(smallShard, ConsumerGroupMember.LEAVE_GROUP_EPOCH);
        for (int i = 0; i < 12; i++) old.step(smallShard, cluster);
        assertEquals(6, old.owned.size());

        var grown = cluster.with("orders", 8);
        smallShard.submit(new GroupCommand.MetadataChanged(grown, Set.of("orders")));
        for (int i = 0; i < 6; i++) old.step(smallShard, grown);
        assertEquals(8, old.owned.size());
    }

    /// Each invalid byte takes three bytes when it is written again, and a string may have 32,767.
    @Test
    void stringsTooLongToStoreAreRefused() {
        var raw = java.nio.ByteBuffer.allocate(11_012).putShort((short) 0).putInt(1);
        raw.putShort((short) 11_000).put(new byte[11_000]).putInt(-1);
        java.util.Arrays.fill(raw.array(), 8, 11_008, (byte) 0xff);
        var protocol = new AssignmentProtocol("range", OpaqueBytes.of(raw.array()));
        var options = new GroupCommand.JoinOptions(
                GroupStateMachineHost.SESSION_MS, GroupStateMachineHost.REBALANCE_MS, "consumer", List.of(protocol));
        var anna = new TestGroupConsumer("anna", "orders");
        anna.heartbeat(shard);
        assertEquals(Errors.INCONSISTENT_GROUP_PROTOCOL, refusal(GroupStateMachineHost.memberRef("old"), options));
        assertEquals(
                Errors.INVALID_REQUEST,
                refusal(
                        GroupStateMachineHost.memberRef("\ufffd".repeat(11_000)),
                        GroupStateMachineHost.options("range")));

        anna.leave(shard, ConsumerGroupMember.LEAVE_GROUP_EPOCH);
        var old = shard.call(JoinRefused.class, shard.join(GroupStateMachineHost.memberRef(""), options))
                .memberId();
        long joined = shard.send(shard.join(GroupStateMachineHost.memberRef(old), options));
        shard.advance(0);
        shard.response(GroupResponse.Joined.class, joined);
        assertEquals(Errors.GROUP_ID_NOT_FOUND, anna.heartbeat(shard));
    }

    private Errors refusal(GroupCommand.MemberRef memberRef, GroupCommand.JoinOptions options) {
        return shard.call(JoinRefused.class, shard.join(memberRef, options)).code();
    }

    @Test
    void unreadableBytesAreNoSubscription() {
        var random = new java.util.Random(7);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = new byte[random.nextInt(40)];
            random.nextBytes(bytes);
            if (bytes.length > 5) java.util.Arrays.fill(bytes, 0, 5, (byte) 0);
            ConsumerProtocolCodec.parseSubscription(OpaqueBytes.of(bytes));
            ConsumerProtocolCodec.parseAssignment(OpaqueBytes.of(bytes));
        }
        assertEquals(Map.of(), ConsumerProtocolCodec.parseAssignment(OpaqueBytes.EMPTY));
    }
}
