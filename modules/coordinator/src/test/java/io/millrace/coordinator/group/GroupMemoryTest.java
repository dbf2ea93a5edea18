package io.millrace.coordinator.group;

import static io.millrace.coordinator.group.GroupStateMachineHost.GROUP;
import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static io.millrace.coordinator.group.GroupStateMachineHost.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.ExpireOffsets;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupCommand.TopicDeleted;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Committed;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.ShareGroupCommand.AddShareState;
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
        var successor = new GroupStateMachine(GroupCoordinatorConfig.defaults(), 250_000);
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
}
