package io.millrace.coordinator.group.share;

import static io.millrace.coordinator.group.GroupStateMachineHost.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.GroupStateMachineHost;
import io.millrace.coordinator.group.TestClusterView;
import io.millrace.coordinator.group.TestShareConsumer;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.ShareOffsetsDeleted;
import io.millrace.coordinator.group.state.GroupResponse.ShareStateFound;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.ShareGroupCommand;
import io.millrace.coordinator.group.state.ShareGroupCommand.AddShareState;
import io.millrace.coordinator.group.state.ShareGroupCommand.DeleteShareOffsets;
import io.millrace.coordinator.group.state.ShareGroupCommand.FindShareState;
import io.millrace.coordinator.group.state.StatePartitions;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The share coordinators answer `stateDeletionCode` of the host when its tasks run.
class ShareStateRulesTest {

    private GroupStateMachineHost shard = new GroupStateMachineHost();
    private TestClusterView cluster = TestClusterView.NOTHING.with("orders", 2).with("bills", 1);
    private final TestShareConsumer anna = new TestShareConsumer("anna", "orders", "bills");
    private final Uuid orders = cluster.id("orders");
    private final Uuid bills = cluster.id("bills");

    @BeforeEach
    void consume() {
        shard.submit(new GroupCommand.Loaded(cluster));
        anna.heartbeat(shard);
        shard.runTasks();
    }

    private Set<Uuid> topicsWithState() {
        return shard.call(ShareStateFound.class, token -> new FindShareState(token, GROUP))
                .partitions()
                .topics()
                .keySet();
    }

    private long deleteGroup() {
        return shard.send(token -> new GroupCommand.Delete(token, GROUP));
    }

    @Test
    void aGroupIsDeletedAfterItsState() {
        anna.leave(shard);
        long token = deleteGroup();
        assertTrue(shard.isWaiting(token));
        assertEquals(Errors.COORDINATOR_LOAD_IN_PROGRESS, anna.heartbeat(shard), "its state would be deleted");
        shard.runTasks();
        assertEquals(new Done(), shard.response(token));
        assertEquals(new Refused(Errors.GROUP_ID_NOT_FOUND), shard.response(deleteGroup()));
        assertEquals(Errors.NONE, anna.heartbeat(shard), "a new group");
    }

    @Test
    void aFailedDeletionIsReportedAndRepeated() {
        anna.leave(shard);
        shard.stateDeletionCode = Errors.COORDINATOR_NOT_AVAILABLE;
        long token = deleteGroup();
        shard.runTasks();
        assertEquals(new Refused(Errors.COORDINATOR_NOT_AVAILABLE), shard.response(token));
        assertEquals(Errors.COORDINATOR_LOAD_IN_PROGRESS, anna.heartbeat(shard));
        shard.stateDeletionCode = Errors.NONE;
        shard.advance(10_000);
        shard.runTasks();
        assertEquals(Set.of(), topicsWithState());
        assertEquals(Errors.NONE, anna.heartbeat(shard));
    }

    @Test
    void theNextCoordinatorFinishesADeletion() {
        anna.leave(shard);
        deleteGroup();
        shard = shard.successor(GroupCoordinatorConfig.defaults());
        assertEquals(Set.of(orders, bills), topicsWithState());
        shard.submit(new GroupCommand.Loaded(cluster));
        shard.advance(0);
        assertEquals(1, shard.tasks.size());
        shard.runTasks();
        assertEquals(Set.of(), topicsWithState());
        assertEquals(new Done(), shard.response(deleteGroup()));
    }

    /// Otherwise the state would be created after its deletion, and remain.
    @Test
    void nothingIsDeletedWhileStateIsCreated() {
        var grown = cluster.with("orders", 3);
        shard.submit(new GroupCommand.MetadataChanged(grown, Set.of("orders")));
        anna.leave(shard);
        var refused = new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertEquals(refused, shard.response(deleteGroup()));
        assertEquals(refused, shard.call(token -> new DeleteShareOffsets(token, GROUP, Set.of(orders))));
        shard.runTasks();
        assertEquals(new Done(), shard.response(deleteGroupWithTasks()));
    }

    @Test
    void theStateOfADeletedTopicIsDeleted() {
        shard.submit(new GroupCommand.TopicDeleted("bills", bills));
        cluster = cluster.with("bills", 0);
        shard.submit(new GroupCommand.MetadataChanged(cluster, Set.of("bills")));
        assertEquals(Errors.NONE, new TestShareConsumer("bela", "orders").heartbeat(shard), "others can go on");
        assertEquals(new PartitionSet(Map.of(bills, Set.of(0))), partitionsToDelete());
        shard.runTasks();
        assertEquals(Set.of(orders), topicsWithState());
        shard.submit(new GroupCommand.TopicDeleted("other", new Uuid(7, 7)));
        assertTrue(shard.tasks.isEmpty());
    }

    private PartitionSet partitionsToDelete() {
        return ((GroupTask.DeleteShareState) shard.tasks.element()).partitions();
    }

    @Test
    void offsetsAreDeletedOncePerTopicAndOnlyInAnEmptyGroup() {
        assertEquals(new Refused(Errors.NON_EMPTY_GROUP), deleteOffsets(orders));
        anna.leave(shard);
        assertEquals(new ShareOffsetsDeleted(Map.of(orders, Errors.NONE)), deleteOffsets(orders));
        assertEquals(Set.of(bills), topicsWithState());
        assertEquals(new ShareOffsetsDeleted(Map.of()), deleteOffsets(orders));
        assertEquals(Errors.NONE, anna.heartbeat(shard));
        assertEquals(Set.of(orders, bills), topicsWithState());
    }

    private GroupResponse deleteOffsets(Uuid... topicIds) {
        long token = shard.send(sent -> new DeleteShareOffsets(sent, GROUP, Set.of(topicIds)));
        shard.runTasks();
        return shard.response(token);
    }

    /// An administrator sets the offsets before the first member joins.
    @Test
    void aGroupCanGetStateWithoutMembers() {
        var partitions = new PartitionSet(Map.of(orders, Set.of(1)));
        assertEquals(
                new Refused(Errors.NON_EMPTY_GROUP), shard.call(token -> new AddShareState(token, GROUP, partitions)));
        anna.leave(shard);
        deleteGroup();
        assertEquals(
                new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS),
                shard.call(token -> new AddShareState(token, GROUP, partitions)));
        shard.runTasks();
        assertEquals(new Done(), shard.call(token -> new AddShareState(token, GROUP, partitions)));
        assertEquals(Set.of(orders), topicsWithState());
        shard = shard.successor(GroupCoordinatorConfig.defaults());
        assertEquals(Set.of(orders), topicsWithState());
        assertFalse(shard.response(deleteGroupWithTasks()) instanceof Refused);
    }

    /// The other partitions are not newer than the subscription, so the group's settings say where it begins there.
    @Test
    void offsetsMayBeSetForSomePartitions() {
        anna.leave(shard);
        deleteGroupWithTasks();
        var partitions = new PartitionSet(Map.of(orders, Set.of(1)));
        assertEquals(new Done(), shard.call(token -> new AddShareState(token, GROUP, partitions)));
        anna.heartbeat(shard);
        assertEquals(3, anna.assigned.count());
    }

    /// Its name could not be stored.
    @Test
    void aTopicThatTheCoordinatorDoesNotKnowYetHasToWait() {
        anna.leave(shard);
        var grown = cluster.with("new", 1);
        var partitions = new PartitionSet(Map.of(grown.id("new"), Set.of(0)));
        assertEquals(
                new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS),
                shard.call(token -> new AddShareState(token, GROUP, partitions)));
        shard.submit(new GroupCommand.MetadataChanged(grown, Set.of("new")));
        assertEquals(new Done(), shard.call(token -> new AddShareState(token, GROUP, partitions)));
        shard.submit(new GroupCommand.MetadataChanged(grown.with("new", 0), Set.of("new")));
        shard.submit(new GroupCommand.TopicDeleted("new", grown.id("new")));
        shard.runTasks();
        shard.submit(new ShareGroupCommand.ShareStateCreated(GROUP, partitions));
        assertEquals(Set.of(orders, bills), topicsWithState());
    }

    private long deleteGroupWithTasks() {
        long token = deleteGroup();
        shard.runTasks();
        return token;
    }

    @Test
    void onlyShareGroupsHaveThisState() {
        var other = new GroupStateMachineHost();
        other.stableGroupOf(1);
        var refused = new Refused(Errors.GROUP_ID_NOT_FOUND, "Group orders is not a share group.");
        assertEquals(refused, other.call(token -> new AddShareState(token, GROUP, PartitionSet.EMPTY)));
        assertEquals(refused, other.call(token -> new DeleteShareOffsets(token, GROUP, Set.of())));
        assertEquals(new ShareStateFound(StatePartitions.NONE), other.call(token -> new FindShareState(token, GROUP)));
    }
}
