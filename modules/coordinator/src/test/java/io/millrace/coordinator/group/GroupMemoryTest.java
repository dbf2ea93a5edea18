package io.millrace.coordinator.group;

import static io.millrace.coordinator.group.GroupStateMachineHost.GROUP;
import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static io.millrace.coordinator.group.GroupStateMachineHost.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.ExpireOffsets;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupCommand.TopicDeleted;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Committed;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.ShareGroupCommand.AddShareState;
import io.millrace.model.metrics.MemoryAccount;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class GroupMemoryTest {

    private static final Uuid TOPIC_ID = new Uuid(1, 1);

    private final GroupStateMachineHost shard = new GroupStateMachineHost(GroupCoordinatorConfig.defaults(), 500_000);
    private final GroupMemory memory = shard.stateMachine.memory();

    private GroupResponse commit(String group, String topic, String metadata) {
        var offsets = IntStream.range(0, 48)
                .mapToObj(partition -> new OffsetToCommit(topic, TOPIC_ID, partition, 1_000, 0, metadata))
                .toList();
        return shard.call(
                token -> new CommitOffsets(token, group, -1, memberRef(""), offsets, Errors.GROUP_ID_NOT_FOUND, -1));
    }

    private static void repeatUntilRefused(IntFunction<GroupResponse> request) {
        var refusal = IntStream.range(0, 1_000)
                .mapToObj(request)
                .filter(Refused.class::isInstance)
                .findFirst()
                .orElse(null);
        assertEquals(
                Errors.POLICY_VIOLATION,
                assertInstanceOf(Refused.class, refusal).code());
    }

    @Test
    void atTheLimitExistingGroupsGoOn() {
        commit(GROUP, "t", "");
        repeatUntilRefused(i -> commit("g" + i, "t", ""));
        assertEquals(100, memory.groupsPercent());
        assertInstanceOf(Committed.class, commit(GROUP, "another", ""));

        repeatUntilRefused(i -> commit("g0", "t" + i, ""));
        assertInstanceOf(Refused.class, commit(GROUP, "t", "x".repeat(1_000)));
        assertInstanceOf(Committed.class, commit(GROUP, "t", ""));
        shard.stableGroupOf(3);
        assertEquals("Stable", shard.state());
    }

    @Test
    void newMembersAreRefusedUntilOthersHaveGone() {
        var known = memberRef(shard.stableGroupOf(1).getFirst());
        repeatUntilRefused(_ -> shard.call(shard.join(memberRef(""), options("range"))));
        assertTrue(shard.isWaiting(shard.send(shard.join(known, options("range")))), "it takes part in the rebalance");

        shard.advance(600_000);
        assertEquals(0, memory.membersPercent());
    }

    @Test
    void aSuccessorWithASmallerHeapKeepsAllGroups() {
        repeatUntilRefused(i -> commit("g" + i, "t", ""));
        var successor = new GroupStateMachine(GroupCoordinatorConfig.defaults(), 250_000, MemoryAccount.UNLIMITED);
        shard.log.forEach(successor::apply);
        assertEquals(shard.stateMachine.size(), successor.size());
        assertTrue(successor.memory().groupsPercent() >= 200);
    }

    @Test
    void theOffsetsOfADeletedTopicGoInStepsAndFreeTheirMemory() {
        shard.submit(new ExpireOffsets(null, 0));
        repeatUntilRefused(i -> commit("g" + i, "t", ""));
        int offsets = shard.log.size();

        shard.submit(new TopicDeleted("t", TOPIC_ID));
        assertTrue(shard.log.size() < 2 * offsets);
        shard.advance(1_000);
        assertEquals(2 * offsets, shard.log.size());
        shard.advance(600_000);
        assertEquals(0, memory.groupsPercent());
    }

    @Test
    void settingItsOffsetsCreatesNoShareGroupAtTheLimit() {
        repeatUntilRefused(i -> commit("g" + i, "t", ""));
        repeatUntilRefused(i -> shard.call(token -> new AddShareState(token, "queue-" + i, PartitionSet.EMPTY, false)));
    }

    @Test
    void groupsWithOffsetsTakeNoMoreThanTheirBudgetCounts() {
        var host = new GroupStateMachineHost();
        for (int round = 0; round < 3; round++) {
            for (int group = 0; group < 200; group++) {
                var id = "group-" + group;
                var offsets = IntStream.range(0, 1 + group % 48)
                        .mapToObj(index -> new OffsetToCommit(
                                "t", TOPIC_ID, index, 1L << index, 3, index == 7 ? "host-" + id : ""))
                        .toList();
                host.call(
                        Committed.class,
                        token -> new CommitOffsets(
                                token, id, -1, memberRef(""), offsets, Errors.GROUP_ID_NOT_FOUND, -1));
            }
            host.advance(5_000);
        }
        host.assertHeapIsCounted(TestClusterView.NOTHING);
    }

    @Test
    void shareGroupsTakeNoMoreThanTheirBudgetCounts() {
        var cluster = TestClusterView.NOTHING.with("t", 1);
        var host = loaded(cluster);
        var partitions = new PartitionSet(Map.of(cluster.id("t"), Set.of(0)));
        for (int i = 0; i < 200; i++) {
            var id = "queue-" + i;
            host.call(GroupResponse.Done.class, token -> new AddShareState(token, id, partitions, false));
        }
        host.assertHeapIsCounted(cluster);
    }

    private static GroupStateMachineHost loaded(TestClusterView cluster) {
        var host = new GroupStateMachineHost();
        host.submit(new GroupCommand.Loaded(cluster));
        return host;
    }

    @Test
    void classicMembersTakeNoMoreThanTheirBudgetCounts() {
        var host = new GroupStateMachineHost();
        host.stableGroupOf(50);
        host.assertHeapIsCounted(TestClusterView.NOTHING);
    }

    @Test
    void consumersTakeNoMoreThanTheirBudgetCounts() {
        var cluster = TestClusterView.NOTHING.with("t", 100);
        var host = loaded(cluster);
        var members = IntStream.range(0, 50)
                .mapToObj(i -> new TestGroupConsumer(new Uuid(7, i).toString(), "t"))
                .toList();
        for (int round = 0; round < 5; round++) {
            for (var member : members) assertEquals(Errors.NONE, member.heartbeat(host));
            host.runTasks();
            host.advance(2_000);
        }
        assertNotEquals(PartitionSet.EMPTY, members.getLast().owned);
        host.assertHeapIsCounted(cluster);
    }

    @Test
    void shareConsumersTakeNoMoreThanTheirBudgetCounts() {
        var cluster = TestClusterView.NOTHING.with("t", 10);
        var host = loaded(cluster);
        var members = IntStream.range(0, 50)
                .mapToObj(i -> new TestShareConsumer(new Uuid(7, i).toString(), "t"))
                .toList();
        for (int round = 0; round < 5; round++) {
            for (var member : members) assertEquals(Errors.NONE, member.heartbeat(host));
            host.runTasks();
            host.advance(2_000);
        }
        assertNotEquals(PartitionSet.EMPTY, members.getLast().assigned);
        host.assertHeapIsCounted(cluster);
    }

    @Test
    void whileOtherStateFillsTheHeapOnlyExistingGroupsGoOn() {
        var heap = new MemoryAccount(500_000);
        var others = new AtomicLong();
        heap.track(others::get);
        var host = new GroupStateMachineHost(GroupCoordinatorConfig.defaults(), 500_000, heap);
        var offsets = List.of(new OffsetToCommit("t", TOPIC_ID, 0, 1, 0, ""));
        IntFunction<GroupResponse> commit = i -> host.call(
                token -> new CommitOffsets(token, "g" + i, -1, memberRef(""), offsets, Errors.GROUP_ID_NOT_FOUND, -1));
        others.set(450_000);
        assertInstanceOf(Committed.class, commit.apply(0), "a few groups are exempt");
        repeatUntilRefused(commit);
        assertTrue(host.stateMachine.size() < 20);
        assertInstanceOf(Committed.class, commit.apply(0));
        others.set(0);
        assertInstanceOf(Committed.class, commit.apply(1_000));
    }
}
