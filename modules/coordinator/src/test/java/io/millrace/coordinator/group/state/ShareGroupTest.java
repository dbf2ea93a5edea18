package io.millrace.coordinator.group.state;

import static io.millrace.coordinator.group.GroupStateMachineHost.GROUP;
import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.GroupStateMachineHost;
import io.millrace.coordinator.group.TestClusterView;
import io.millrace.coordinator.group.TestGroupConsumer;
import io.millrace.coordinator.group.TestShareConsumer;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.HeartbeatAccepted;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Listed;
import io.millrace.coordinator.group.state.GroupResponse.ListedGroup;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.ShareGroupDescribed;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareGroupHeartbeat;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupStatePartitionMetadata;
import io.millrace.model.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Examples of share groups, whose members share partitions.
@Tag("seeds")
class ShareGroupTest {

    private static final GroupCommand.Client CLIENT = new GroupCommand.Client("app", "/10.0.0.1");

    private GroupStateMachineHost shard = new GroupStateMachineHost();
    private TestClusterView cluster = TestClusterView.NOTHING.with("orders", 3);

    private final TestShareConsumer anna = new TestShareConsumer("anna", "orders");
    private final TestShareConsumer bela = new TestShareConsumer("bela", "orders");

    @BeforeEach
    void load() {
        shard.submit(new GroupCommand.Loaded(cluster));
    }

    private void change(TestClusterView now, String... topics) {
        cluster = now;
        shard.submit(new GroupCommand.MetadataChanged(now, Set.of(topics)));
    }

    private ShareGroupDescribed group() {
        return shard.call(ShareGroupDescribed.class, token -> new ShareGroupCommand.DescribeShareGroup(token, GROUP));
    }

    private static ShareGroupHeartbeat heartbeat(
            long token, String group, String memberId, int epoch, @Nullable Set<String> topics) {
        return new ShareGroupHeartbeat(token, group, memberId, epoch, CLIENT, null, topics);
    }

    @Test
    void membersGetTheirNewPartitionsAtOnce() {
        assertEquals(Errors.NONE, anna.heartbeat(shard));
        assertEquals(2, anna.epoch);
        assertEquals(3, anna.assigned.count());
        bela.heartbeat(shard);
        assertEquals(3, bela.epoch);
        assertFalse(bela.assigned.isEmpty(), "nothing has to be revoked first");
        anna.heartbeat(shard);
        assertEquals(3, anna.epoch);
        assertEquals(anna.assigned, bela.assigned);
        assertEquals(3, bela.assigned.count());
        assertNull(shard.call(HeartbeatAccepted.class, anna::request).assignment(), "it has not changed since");
    }

    @Test
    void severalMembersShareAPartition() {
        change(cluster.with("orders", 1), "orders");
        anna.heartbeat(shard);
        bela.heartbeat(shard);
        anna.heartbeat(shard);
        assertEquals(anna.assigned, bela.assigned);
        assertEquals(1, anna.assigned.count());
    }

    @Test
    void membersLeaveOrTimeOut() {
        var cleo = new TestShareConsumer("cleo", "orders");
        for (var member : List.of(anna, bela, cleo)) member.heartbeat(shard);
        assertEquals(Errors.NONE, bela.leave(shard));
        assertEquals(Errors.UNKNOWN_MEMBER_ID, bela.leave(shard));
        shard.advance(30_000);
        anna.heartbeat(shard);
        shard.advance(15_000);
        anna.heartbeat(shard);
        assertEquals(3, anna.assigned.count());
        assertEquals(Errors.UNKNOWN_MEMBER_ID, cleo.heartbeat(shard));
        anna.leave(shard);
        assertEquals("Empty", group().state());
        assertEquals(
                Map.of(),
                shard.timers.entrySet().stream()
                        .filter(timer -> timer.getKey().startsWith("session"))
                        .collect(java.util.stream.Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    @Test
    void aLostResponseIsRepeatedAndOtherEpochsAreFenced() {
        anna.heartbeat(shard);
        bela.heartbeat(shard);
        anna.heartbeatWithLostResponse(shard);
        assertEquals(2, anna.epoch);
        assertEquals(Errors.NONE, anna.heartbeat(shard));
        assertEquals(3, anna.epoch);
        for (int epoch : List.of(4, 1_000)) {
            anna.epoch = epoch;
            assertEquals(Errors.FENCED_MEMBER_EPOCH, anna.heartbeat(shard), "epoch " + epoch);
        }
        assertEquals(Errors.NONE, anna.heartbeat(shard), "it joins again");
    }

    @Test
    void aGroupFollowsItsTopicsAndSubscriptions() {
        anna.subscribe("orders", "bills");
        anna.heartbeat(shard);
        assertEquals(3, anna.assigned.count());
        shard.runTasks();
        change(cluster.with("bills", 2), "bills");
        shard.runTasks();
        anna.heartbeat(shard);
        assertEquals(5, anna.assigned.count());
        change(cluster.with("orders", 4), "orders");
        anna.heartbeat(shard);
        shard.runTasks();
        anna.heartbeat(shard);
        assertEquals(6, anna.assigned.count());
        anna.subscribe("bills");
        anna.heartbeat(shard);
        assertEquals(Set.of(cluster.id("bills")), anna.assigned.byTopic().keySet());
        change(cluster.with("bills", 0), "bills");
        anna.heartbeat(shard);
        assertEquals(0, anna.assigned.count());
        assertEquals("Stable", group().state());
    }

    @Test
    void aGroupMayHaveItsOwnTimes() {
        change(cluster.with(new ClusterView.Times(50_000, 7_000, 1_000)));
        assertEquals(7_000, shard.call(HeartbeatAccepted.class, anna::request).heartbeatIntervalMs());
        anna.heartbeat(shard);
        bela.heartbeat(shard);
        assertEquals(0, bela.assigned.count(), "the minimum time between two assignments is not over");
        shard.advance(1_000);
        bela.heartbeat(shard);
        assertFalse(bela.assigned.isEmpty());
        shard.advance(49_999);
        assertEquals("Stable", group().state());
        shard.advance(1);
        assertEquals("Empty", group().state());
    }

    @Test
    void invalidRequestsAreRefusedWithAReason() {
        var topics = Set.of("orders");
        assertRefused(Errors.INVALID_REQUEST, "GroupId is empty", token -> heartbeat(token, " ", "m", 0, topics));
        assertRefused(Errors.INVALID_REQUEST, "MemberId is empty", token -> heartbeat(token, GROUP, "", 0, topics));
        assertRefused(Errors.INVALID_REQUEST, "MemberEpoch is -2", token -> heartbeat(token, GROUP, "m", -2, topics));
        var noTopics = "SubscribedTopicNames is missing in a request to join";
        assertRefused(Errors.INVALID_REQUEST, noTopics, token -> heartbeat(token, GROUP, "m", 0, null));
        assertRefused(Errors.INVALID_REQUEST, noTopics, token -> heartbeat(token, GROUP, "m", 0, Set.of()));
        assertRefused(
                Errors.INVALID_REQUEST,
                "the names in the request are too long to be stored",
                token -> heartbeat(token, GROUP, "m".repeat(40_000), 0, topics));
        assertRefused(
                Errors.GROUP_ID_NOT_FOUND, "Group orders not found.", token -> heartbeat(token, GROUP, "m", 1, topics));
    }

    private void assertRefused(Errors code, String reason, LongFunction<GroupCommand> command) {
        assertEquals(new Refused(code, reason), shard.call(command));
    }

    @Test
    void aGroupHasAMaximumSize() {
        for (int i = 0; i < 200; i++)
            assertEquals(Errors.NONE, new TestShareConsumer("m" + i, "orders").heartbeat(shard));
        assertEquals(Errors.GROUP_MAX_SIZE_REACHED, anna.heartbeat(shard));
        var known = new TestShareConsumer("m7", "orders");
        assertEquals(Errors.NONE, known.heartbeat(shard));
    }

    /// Requests of another protocol get the errors that Kafka gives them.
    @Test
    void otherProtocolsDoNotMixWithAShareGroup() {
        anna.heartbeat(shard);
        var join = shard.call(JoinRefused.class, shard.join(memberRef(""), GroupStateMachineHost.options("range")));
        assertEquals(Errors.INCONSISTENT_GROUP_PROTOCOL, join.code());
        assertEquals(Errors.GROUP_ID_NOT_FOUND, new TestGroupConsumer("cleo", "orders").heartbeat(shard));
        assertEquals(
                new Refused(Errors.UNKNOWN_MEMBER_ID),
                shard.call(GroupStateMachineHost.heartbeat(memberRef("anna"), 1)));
        anna.leave(shard);
        var offset = new GroupCommand.OffsetToCommit("orders", Uuid.ZERO_UUID, 0, 5, -1, null);
        assertEquals(
                new Refused(Errors.GROUP_ID_NOT_FOUND),
                shard.call(token -> new CommitOffsets(
                        token, GROUP, -1, memberRef(""), List.of(offset), Errors.ILLEGAL_GENERATION, -1)));
        assertEquals(
                new Refused(Errors.GROUP_ID_NOT_FOUND),
                shard.call(token -> new GroupCommand.DeleteOffsets(token, GROUP, List.of())));
    }

    @Test
    void aShareGroupCannotReplaceAnotherGroup() {
        shard.stableGroupOf(1);
        assertRefused(Errors.GROUP_ID_NOT_FOUND, "Group orders is not a share group.", anna::request);
        assertRefused(
                Errors.GROUP_ID_NOT_FOUND,
                "Group orders is not a share group.",
                token -> new ShareGroupCommand.DescribeShareGroup(token, GROUP));
    }

    @Test
    void groupsAreListedAndDeletedOnceTheyAreEmpty() {
        anna.heartbeat(shard);
        shard.runTasks();
        assertEquals(List.of(new ListedGroup(GROUP, "share", "Stable", "share")), list("share"));
        assertEquals(List.of(), list("consumer"));
        assertEquals(new Refused(Errors.NON_EMPTY_GROUP), shard.call(token -> new GroupCommand.Delete(token, GROUP)));
        anna.leave(shard);
        shard.advance(60L * 24 * 60 * 60 * 1000);
        assertEquals("Empty", group().state(), "it does not expire");
        long deletion = shard.send(token -> new GroupCommand.Delete(token, GROUP));
        shard.runTasks();
        shard.response(Done.class, deletion);
        assertEquals(List.of(), list("share"));
        shard = shard.successor(GroupCoordinatorConfig.defaults());
        assertEquals(List.of(), list("share"));
    }

    private List<ListedGroup> list(String type) {
        return shard.call(Listed.class, token -> new GroupCommand.ListAll(token, Set.of(), Set.of(type)))
                .groups();
    }

    @Test
    void theGroupKnowsForWhichPartitionsItHasState() {
        anna.heartbeat(shard);
        var orders = new StatePartitions.Topic("orders", Set.of(0, 1, 2), false);
        assertEquals(Map.of(cluster.id("orders"), orders), lastStatePartitions().topics());
        int records = shard.log.size();
        anna.heartbeat(shard);
        assertEquals(records, shard.log.size());
        change(cluster.with("bills", 1), "bills");
        anna.subscribe("bills");
        anna.heartbeat(shard);
        assertEquals(
                Set.of(cluster.id("orders"), cluster.id("bills")),
                lastStatePartitions().topics().keySet());
    }

    /// What is written before the first fetch is not lost for a group that begins with new records.
    @Test
    void aGroupGetsStateInPartitionsThatAreEmptyWhenItBegins() {
        anna.heartbeat(shard);
        var orders = new PartitionSet(Map.of(cluster.id("orders"), Set.of(0, 1, 2)));
        assertEquals(List.of(new GroupTask.CreateShareState(GROUP, orders, true)), List.copyOf(shard.tasks));
        shard.runTasks();
        bela.heartbeat(shard);
        assertTrue(shard.tasks.isEmpty(), "the group has begun already");
    }

    @Test
    void anotherSubscriptionDoesNotWaitForTheStateOfTheFirst() {
        change(cluster.with("bills", 1), "bills");
        anna.heartbeat(shard);
        bela.subscribe("bills");
        bela.heartbeat(shard);
        var orders = new PartitionSet(Map.of(cluster.id("orders"), Set.of(0, 1, 2)));
        var bills = new PartitionSet(Map.of(cluster.id("bills"), Set.of(0)));
        assertEquals(
                List.of(
                        new GroupTask.CreateShareState(GROUP, orders, true),
                        new GroupTask.CreateShareState(GROUP, bills, true)),
                List.copyOf(shard.tasks));
        anna.leave(shard);
        bela.leave(shard);
        shard.submit(new ShareGroupCommand.ShareStateCreated(GROUP, orders));
        assertEquals(
                new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS),
                shard.call(token -> new GroupCommand.Delete(token, GROUP)),
                "the state of the other topic would remain");
    }

    @Test
    void aTopicThatIsCreatedAfterTheSubscriptionIsReadFromItsFirstRecord() {
        anna.subscribe("orders", "bills");
        anna.heartbeat(shard);
        shard.runTasks();
        change(cluster.with("bills", 2), "bills");
        var bills = new PartitionSet(Map.of(cluster.id("bills"), Set.of(0, 1)));
        assertEquals(List.of(new GroupTask.CreateShareState(GROUP, bills, false)), List.copyOf(shard.tasks));
        bela.subscribe("bills");
        bela.heartbeat(shard);
        assertEquals(0, bela.assigned.count(), "the topic is not assigned before it has state");
        shard.runTasks();
        bela.heartbeat(shard);
        assertEquals(bills, bela.assigned);
    }

    /// It shows records that its source had before.
    @Test
    void aViewThatIsCreatedAfterTheSubscriptionIsReadAsTheGroupIsConfigured() {
        anna.subscribe("orders", "orders.eu");
        anna.heartbeat(shard);
        shard.runTasks();
        for (int i = 0; i < 2; i++) {
            change(cluster.with("orders.eu", 0).withView("orders.eu", 2), "orders.eu");
            var view = new PartitionSet(Map.of(cluster.id("orders.eu"), Set.of(0, 1)));
            assertEquals(List.of(new GroupTask.CreateShareState(GROUP, view, true)), List.copyOf(shard.tasks));
            shard.runTasks();
            anna.heartbeat(shard);
            assertEquals(Set.of(0, 1), anna.assigned.partitions(cluster.id("orders.eu")));
        }
    }

    /// A member leaves while the assignment is computed. The partitions that it would have got are not newer.
    @Test
    void allPartitionsOfALargeTopicBeginAlike() {
        change(cluster.with("orders", 1_000), "orders");
        anna.heartbeat(shard);
        bela.heartbeat(shard);
        shard.runTasks();
        anna.heartbeat(shard);
        bela.heartbeat(shard);
        var assignment = shard.tasks.element();
        bela.leave(shard);
        shard.runTasks();
        assertTrue(assignment instanceof GroupTask.ComputeAssignment, assignment.toString());
        for (int i = 0; i < 3; i++) {
            anna.heartbeat(shard);
            assertTrue(shard.tasks.stream().noneMatch(GroupTask.CreateShareState.class::isInstance));
            shard.runTasks();
        }
        assertEquals(1_000, anna.assigned.count());
    }

    /// Otherwise a group that begins with new records would skip those that are there already.
    @Test
    void anAddedPartitionIsAssignedWhenItHasState() {
        anna.heartbeat(shard);
        shard.runTasks();
        change(cluster.with("orders", 4), "orders");
        for (int i = 0; i < 2; i++) anna.heartbeat(shard);
        assertEquals(Set.of(0, 1, 2), anna.assigned.partitions(cluster.id("orders")));
        var added = new PartitionSet(Map.of(cluster.id("orders"), Set.of(3)));
        assertEquals(List.of(new GroupTask.CreateShareState(GROUP, added, false)), List.copyOf(shard.tasks));
        shard = shard.successor(GroupCoordinatorConfig.defaults()); // the task is lost
        load();
        anna.heartbeat(shard);
        shard.submit(new ShareGroupCommand.ShareStateCreated(GROUP, PartitionSet.EMPTY)); // it has failed
        shard.tasks.clear();
        anna.heartbeat(shard);
        assertEquals(3, anna.assigned.count());
        shard.runTasks();
        anna.heartbeat(shard);
        assertEquals(4, anna.assigned.count());
        assertEquals(
                Set.of(0, 1, 2, 3),
                lastStatePartitions().partitions(Set.of(cluster.id("orders"))).partitions(cluster.id("orders")));
    }

    private StatePartitions lastStatePartitions() {
        StatePartitions last = null;
        for (var record : shard.log)
            if (record instanceof ShareGroupStatePartitionMetadata(var _, var partitions)) last = partitions;
        if (last == null) throw new AssertionError("no record");
        return last;
    }

    /// Larger groups get their partitions from a background task.
    @Test
    void aLargeAssignmentIsComputedInTheBackground() {
        change(cluster.with("orders", 1_000), "orders");
        anna.heartbeat(shard);
        assertTrue(anna.epoch > 0, "in epoch 0 it would join again");
        assertEquals(0, anna.assigned.count());
        shard.runTasks();
        anna.heartbeat(shard);
        assertEquals(1_000, anna.assigned.count());
    }

    /// Members, topics and coordinators change at random. When everybody has sent two more heartbeats, each partition
    /// has a member, and each member has a partition.
    @Test
    void noPartitionAndNoMemberIsForgotten() {
        long seed = Long.getLong("seed", Seeds.any());
        for (int run = 0; run < Seeds.count(100); run++) {
            var random = new Random(seed + run);
            shard = new GroupStateMachineHost();
            cluster = TestClusterView.NOTHING.with("orders", 3);
            load();
            var members = new ArrayList<TestShareConsumer>();
            for (int step = 0; step < 60; step++) {
                switch (random.nextInt(8)) {
                    case 0, 1 -> members.add(new TestShareConsumer("m" + step, "orders"));
                    case 2 -> {
                        if (!members.isEmpty())
                            members.remove(random.nextInt(members.size())).leave(shard);
                    }
                    case 3 -> {
                        if (!members.isEmpty()) members.remove(random.nextInt(members.size())); // it crashes
                    }
                    case 4 -> change(cluster.with("orders", 1 + random.nextInt(9)), "orders");
                    case 5 -> {
                        shard = shard.successor(GroupCoordinatorConfig.defaults());
                        load();
                    }
                    default -> members.forEach(member -> member.heartbeat(shard));
                }
                shard.advance(random.nextInt(4_000));
                members.forEach(member -> member.heartbeat(shard));
            }
            for (int i = 0; i < 20; i++) {
                members.forEach(member -> member.heartbeat(shard));
                shard.runTasks();
                shard.advance(3_000);
            }
            var read = new TreeSet<Integer>();
            for (var member : members) {
                assertFalse(member.assigned.isEmpty(), "seed " + (seed + run));
                read.addAll(member.assigned.partitions(cluster.id("orders")));
            }
            var orders = cluster.topic("orders");
            int partitions = orders == null ? 0 : orders.spec().partitionCount();
            assertEquals(members.isEmpty() ? 0 : partitions, read.size(), "seed " + (seed + run));
        }
    }
}
