package io.millrace.coordinator.group.offset;

import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.coordinator.group.GroupStateMachineHost;
import io.millrace.coordinator.group.TestClusterView;
import io.millrace.coordinator.group.TestShareConsumer;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.FindPositions;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.coordinator.group.state.GroupResponse.Committed;
import io.millrace.coordinator.group.state.GroupResponse.FoundPositions;
import io.millrace.coordinator.group.state.GroupResponse.PositionsFound;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.model.retention.GroupPosition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupPositionRulesTest {

    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final FoundPositions NO_GROUP = new FoundPositions(Map.of(), Map.of());

    private final GroupStateMachineHost shard = new GroupStateMachineHost();

    private void commit(String group, int partition, long offset) {
        commit(group, partition, offset, null);
    }

    private void commit(String group, int partition, long offset, @Nullable ProducerIdAndEpoch producer) {
        var committed = new OffsetToCommit("orders", ORDERS, partition, offset, -1, null);
        shard.call(
                Committed.class,
                token -> new CommitOffsets(
                        token, group, -1, memberRef(""), List.of(committed), Errors.GROUP_ID_NOT_FOUND, -1, producer));
    }

    /// @param group null for all groups
    private FoundPositions find(Uuid topicId, @Nullable String group) {
        var query = new PositionQuery(new TopicPartitions("orders", topicId, List.of(0, 1)), group);
        return shard.call(PositionsFound.class, token -> new FindPositions(token, List.of(query)))
                .topics()
                .getFirst();
    }

    private static FoundPositions slowest(GroupPosition first, GroupPosition second) {
        return new FoundPositions(Map.of(0, first, 1, second), Map.of());
    }

    @Test
    void theSlowestOfAllGroupsIsFoundInEachPartition() {
        assertEquals(NO_GROUP, find(ORDERS, null));
        commit("billing", 0, 5);
        commit("billing", 1, 9);
        commit("audit", 0, 7);
        commit("audit", 1, 8);
        assertEquals(slowest(new GroupPosition("billing", 5), new GroupPosition("audit", 8)), find(ORDERS, null));
        assertEquals(slowest(new GroupPosition("audit", 7), new GroupPosition("audit", 8)), find(ORDERS, "audit"));
        assertEquals(NO_GROUP, find(ORDERS, "shipping"));
    }

    @Test
    void aGroupWithoutAnOffsetInAPartitionHasConsumedNothingThere() {
        commit("billing", 0, 5);
        commit("audit", 0, 7);
        commit("audit", 1, 8);
        assertEquals(slowest(new GroupPosition("billing", 5), new GroupPosition("billing", -1)), find(ORDERS, null));
    }

    @Test
    void anOffsetOfAnOpenTransactionDoesNotCount() {
        var producer = new ProducerIdAndEpoch(1, (short) 0);
        commit("billing", 0, 5, producer);
        assertEquals(NO_GROUP, find(ORDERS, "billing"));
        shard.endTransaction(1, true);
        commit("billing", 0, 9, producer);
        assertEquals(slowest(new GroupPosition("billing", 5), new GroupPosition("billing", -1)), find(ORDERS, null));
    }

    @Test
    void offsetsOfADeletedTopicWithTheSameNameDoNotCount() {
        commit("billing", 0, 5);
        assertEquals(NO_GROUP, find(new Uuid(2, 2), null));
        assertEquals(NO_GROUP, find(new Uuid(2, 2), "billing"));
    }

    @Test
    void aShareGroupIsFoundWhereItHasState() {
        var cluster = TestClusterView.NOTHING.with("orders", 1);
        shard.submit(new GroupCommand.Loaded(cluster));
        new TestShareConsumer("anna", "orders").heartbeat(shard);
        var group = GroupStateMachineHost.GROUP;
        var expected = new FoundPositions(Map.of(1, new GroupPosition(group, -1)), Map.of(group, Set.of(0)));
        assertEquals(expected, find(cluster.id("orders"), null));
        assertEquals(expected, find(cluster.id("orders"), group));
        assertEquals(NO_GROUP, find(ORDERS, null));
    }
}
