package io.millrace.coordinator.group.streams;

import static io.millrace.coordinator.group.GroupStateMachineHost.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.config.StreamsGroupConfig;
import io.millrace.coordinator.group.GroupStateMachineHost;
import io.millrace.coordinator.group.TestClusterView;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsDeleted;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsFetched;
import io.millrace.coordinator.group.state.GroupResponse.PositionsFound;
import io.millrace.coordinator.group.state.GroupResponse.QueryRoute;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.StreamsGroupCommand.DescribeStreams;
import io.millrace.coordinator.group.state.StreamsGroupMember.QueryEndpoint;
import io.millrace.coordinator.group.state.StreamsGroupRecord;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.coordinator.topology.MemberTasks;
import io.millrace.coordinator.topology.StreamsStatus;
import io.millrace.coordinator.topology.StreamsTask;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.model.retention.GroupPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class StreamsGroupRulesTest extends StreamsGroupFixture {

    @Test
    void aTaskMovesWhenItsWarmupHasCaughtUpAndItsOwnerHasLetGo() {
        settle(a, b);
        failOver();
        b.offsets = Map.of(SECOND, 39_999L);
        settle(a, b);
        assertEquals(Set.of(FIRST, SECOND), a.owned.active());
        b.offsets = Map.of(SECOND, 40_000L);
        b.beat();
        a.beat();
        b.beat();
        assertEquals(new MemberTasks(Set.of(), Set.of(), Set.of(SECOND)), b.owned);
        assertEquals("Reconciling", state());
        settle(a, b);
        assertEquals(new MemberTasks(Set.of(SECOND), Set.of(), Set.of()), b.owned);
        assertEquals("Stable", state());
    }

    @Test
    void aWarmupWithoutReportsDoesNotLastForEver() {
        for (int i = 0; i < 5; i++) {
            assertEquals(Set.of(), b.owned.active());
            settle(a, b);
            host.advance(30_000);
        }
        assertEquals(Set.of(SECOND), b.owned.active());
    }

    @Test
    void noProcessHasATaskTwiceAndNoTaskRunsTwice() {
        configure("num.standby.replicas", "1");
        resize(6);
        var random = new SplittableRandom(1);
        var threads = new ArrayList<StreamThread>();
        for (int step = 0; step < 2_000; step++) {
            if (threads.size() < 5) {
                threads.add(new StreamThread("m" + step));
                threads.getLast().process = "p" + random.nextInt(3);
                threads.getLast().canWarmUp = random.nextBoolean();
            }
            var thread = threads.get(random.nextInt(threads.size()));
            if (step % 200 == 0) failOver();
            if (step % 50 == 25) assertCompactionChangesNothing();
            if (random.nextInt(15) > 0) thread.beat();
            else if (threads.remove(thread)) thread.send(-1);
            var seen = new HashSet<String>();
            for (var each : threads) {
                for (var task : each.owned.active()) assertTrue(seen.add("active " + task), "step " + step);
                for (var task : each.owned.all()) assertTrue(seen.add(each.process + " " + task), "step " + step);
            }
        }
    }

    @Test
    void anOldEpochCommitsOnlyWhatTheMemberStillRuns() {
        int old = a.beat().epoch();
        assertEquals(2, old);
        b.canWarmUp = false;
        settle(a, b);
        failOver();
        for (var producer : Arrays.asList(null, new ProducerIdAndEpoch(7, (short) 0))) {
            assertEquals(Errors.NONE, commit("a", old, 0, producer));
            assertEquals(Errors.STALE_MEMBER_EPOCH, commit("a", old, 1, producer));
            assertEquals(Errors.STALE_MEMBER_EPOCH, commit("b", old, 1, producer));
            assertEquals(Errors.UNKNOWN_MEMBER_ID, commit("c", old, 1, producer));
        }
        assertEquals(Errors.UNKNOWN_MEMBER_ID, commit("", -1, 0, null));
        assertEquals(
                Errors.STALE_MEMBER_EPOCH,
                code(host.call(token ->
                        new GroupCommand.FetchOffsets(token, GROUP, new GroupCommand.MemberEpoch("a", old), null))));
    }

    @Test
    void aLostResponseIsRepeatedAndAnAbandonedRequestRefused() {
        settle(a, b);
        a.send(-1);
        b.send(b.epoch);
        b.connection = 2;
        b.beat();
        assertEquals(Set.of(FIRST, SECOND), b.owned.active());
        assertNull(b.beat().tasks());
        assertEquals(Errors.FENCED_MEMBER_EPOCH, code(b.send(1)));
        b.connection = 1;
        assertEquals(Errors.COORDINATOR_NOT_AVAILABLE, code(b.send(b.epoch)));
    }

    @Test
    void membersThatDoNotRevokeOrFallSilentAreRemoved() {
        b.canWarmUp = false;
        a.beat();
        b.beat();
        a.send(a.epoch);
        failOver();
        host.advance(10_000);
        assertEquals(Errors.UNKNOWN_MEMBER_ID, code(a.send(a.epoch)));
        assertEquals("Assigning", state());
        host.advance(35_000);
        assertEquals("Empty", state());
    }

    @Test
    void aStaticMemberComesBackWithoutARebalance() {
        a.instance = "seat";
        b.instance = "seat";
        b.process = a.process;
        a.beat();
        assertEquals(Errors.UNRELEASED_INSTANCE_ID, code(b.send(0)));
        a.send(-2);
        assertEquals(a.epoch, b.beat().epoch());
        assertEquals(a.owned, b.owned);
        assertEquals(Errors.FENCED_INSTANCE_ID, code(a.send(a.epoch)));
    }

    @Test
    void aStaticMemberKeepsItsTasksIfItComesBackDuringAnOutdatedAssignment() {
        resize(2_000);
        a.instance = "seat";
        a.beat();
        host.runTasks();
        settle(a);
        b.beat();
        new StreamThread("c").beat();
        a.send(-2);
        var restarted = new StreamThread("d");
        restarted.instance = a.instance;
        restarted.process = a.process;
        for (int round = 0; round < 3; round++) {
            settle(restarted, b);
            assertEquals(2_000, restarted.owned.active().size(), "nobody else has the state");
            host.runTasks();
        }
        assertEquals(1, b.owned.warmup().size(), "b and c share the two warm-up tasks");
    }

    @Test
    void tasksFollowTopicsThatAreDeletedAndCreatedAgain() {
        a.beat();
        resize(0);
        assertEquals(List.of(StreamsStatus.Code.MISSING_SOURCE_TOPICS), a.statuses());
        assertEquals("NotReady", state());
        resize(2_000);
        settle(a);
        assertEquals(MemberTasks.NONE, a.owned, "so many are assigned in the background");
        host.runTasks();
        settle(a);
        assertEquals(2_000, a.owned.active().size());
        resize(1);
        settle(a);
        assertEquals(Set.of(FIRST), a.owned.active());
    }

    @Test
    void assignmentsWaitForTheInitialDelayAndTheInterval() {
        config = GroupCoordinatorConfig.defaults();
        failOver();
        assertEquals(List.of(StreamsStatus.Code.ASSIGNMENT_DELAYED), a.statuses());
        assertEquals(1, b.beat().epoch());
        host.advance(3_000);
        b.beat();
        assertEquals(Set.of(SECOND), b.owned.active());
        a.send(-1);
        assertEquals(List.of(StreamsStatus.Code.ASSIGNMENT_DELAYED), b.statuses());
        host.advance(1_000);
        assertEquals(List.of(), b.statuses());
    }

    @Test
    void onlyAnEmptyGroupChangesItsTopology() {
        a.beat();
        b.topology = topology(1, "log");
        assertEquals(Errors.INVALID_REQUEST, code(b.send(0)));
        a.send(-1);
        assertEquals(List.of(), b.statuses());
        var stale = new StreamThread("c");
        settle(stale, b);
        assertEquals(List.of(StreamsStatus.Code.STALE_TOPOLOGY), stale.statuses());
        assertEquals(MemberTasks.NONE, stale.owned);
    }

    @Test
    void aShutdownHoldsUntilTheGroupIsEmpty() {
        settle(a, b);
        a.wantsShutdown = true;
        a.send(-1);
        assertEquals(List.of(StreamsStatus.Code.SHUTDOWN_APPLICATION), b.statuses());
        b.send(-1);
        assertEquals(List.of(), new StreamThread("c").statuses());
    }

    @Test
    void routesAreSentWhenTheyChange() {
        a.beat();
        failOver();
        assertNull(a.beat().routes().members());
        b.beat();
        assertEquals(
                List.of(
                        new QueryRoute(new QueryEndpoint("a", 80), Map.of("in", List.of(0, 1)), Map.of()),
                        new QueryRoute(new QueryEndpoint("b", 80), Map.of(), Map.of("in", List.of(1)))),
                a.beat().routes().members());
    }

    @Test
    void anEmptyGroupChangesItsProtocolAndKeepsItsOffsets() {
        commit("", -1, 0, null);
        a.beat();
        var join = host.join(GroupStateMachineHost.memberRef(""), GroupStateMachineHost.options("range"));
        assertEquals(
                Errors.INCONSISTENT_GROUP_PROTOCOL,
                host.call(JoinRefused.class, join).code());
        a.send(-1);
        host.stableGroupOf(1);
        failOver();
        assertEquals(Errors.GROUP_ID_NOT_FOUND, code(b.send(0)));
        assertEquals(
                1,
                host.call(OffsetsFetched.class, token -> new GroupCommand.FetchOffsets(token, GROUP, null, null))
                        .partitions()
                        .size());
    }

    @Test
    void offsetsHoldRecordsAndAreKeptWhileThereAreMembers() {
        commit("a", a.beat().epoch(), 0, null);
        var input = new TopicPartitions("in", cluster.id("in"), List.of(0));
        var found = host.call(
                PositionsFound.class,
                token -> new GroupCommand.FindPositions(token, List.of(new GroupCommand.PositionQuery(input, null))));
        assertEquals(
                Map.of(0, new GroupPosition(GROUP, 5)),
                found.topics().getFirst().slowest());
        var deleted =
                host.call(OffsetsDeleted.class, token -> new GroupCommand.DeleteOffsets(token, GROUP, List.of(input)));
        assertEquals(
                Errors.GROUP_SUBSCRIBED_TO_TOPIC,
                deleted.partitions().getFirst().code());
        assertEquals(Errors.NON_EMPTY_GROUP, code(host.call(token -> new GroupCommand.Delete(token, GROUP))));
        host.advance(config.retention().offsetsMs());
        assertEquals("Empty", state());
        host.advance(config.retention().checkEveryMs());
        failOver();
        assertEquals(0, host.stateMachine.size());
    }

    @Test
    void membersAndTopologiesAreLimited() {
        configure("max.size", "1");
        a.beat();
        assertEquals(Errors.GROUP_MAX_SIZE_REACHED, code(b.send(0)));
        b.topology = topology(0, "x".repeat(40_000));
        assertEquals(Errors.STREAMS_INVALID_TOPOLOGY, code(b.send(0)));
        a.process = "x".repeat(40_000);
        assertEquals(RecordSizeLimits.NAMES_TOO_LONG, a.send(a.epoch));
    }

    @Test
    void aRouteNamesEachPartitionOnce() {
        a.topology = topology(0, "in", "in", "in");
        assertEquals(
                List.of(new QueryRoute(new QueryEndpoint("a", 80), Map.of("in", List.of(0, 1)), Map.of())),
                a.beat().routes().members());
    }

    @Test
    void reportedOffsetsLeaveRoomForNewMembers() {
        config = new GroupCoordinatorConfig(
                config.sessions(),
                new GroupCoordinatorConfig.Sizes(10, 10, 800, 10),
                config.retention(),
                config.consumers(),
                config.shareGroups(),
                config.streams(),
                config.commitTimeoutMs());
        failOver();
        b.process = "x".repeat(60);
        var offsets = new HashMap<StreamsTask, Long>();
        for (int partition = 0; partition < 110; partition++) {
            offsets.put(new StreamsTask("0", partition), 1L);
            a.offsets = Map.copyOf(offsets);
            a.beat();
            assertEquals(Errors.NONE, code(b.send(0)), "with " + offsets.size() + " offsets");
            b.send(-1);
        }
    }

    /// Fails over to a coordinator that reads only the last record of each key.
    private void assertCompactionChangesNothing() {
        failOver();
        var before = host.call(token -> new DescribeStreams(token, GROUP));
        var keys = new HashSet<List<Object>>();
        var kept = new ArrayList<GroupRecord>();
        for (var record : host.log.reversed()) {
            var member = switch (record) {
                case StreamsGroupRecord.ProfileSet set -> set.memberId();
                case StreamsGroupRecord.TargetTasksSet set -> set.memberId();
                case StreamsGroupRecord.HeldTasksSet set -> set.memberId();
                default -> "";
            };
            if (keys.add(List.of(record.getClass(), member))) kept.add(record);
        }
        host.log.clear();
        host.log.addAll(kept.reversed());
        failOver();
        assertEquals(before, host.call(token -> new DescribeStreams(token, GROUP)));
    }

    @Test
    void withoutOffloadingAMediumAssignmentIsComputedAtOnce() {
        configure("assignor.offload.enable", "false");
        resize(2_000);
        settle(a);
        assertEquals(2_000, a.owned.active().size());
    }

    @Test
    void aMemberLearnsThatItLacksTheTagsForStandbyTasks() {
        configure("rack.aware.assignment.tags", "zone");
        assertEquals(List.of(StreamsStatus.Code.MISSING_CLIENT_TAGS), a.statuses());
    }

    @Test
    void aGroupCanHaveItsOwnTagsAndOffloading() {
        var own = new StreamsGroupConfig(
                ConfigValues.of(Map.of()),
                Map.of("streams.assignor.offload.enable", "false", "streams.rack.aware.assignment.tags", "zone,host"));
        assertFalse(own.offloadsAssignor());
        assertEquals(List.of("zone", "host"), own.rackTags());
    }

    @Test
    void membersTakeNoMoreThanTheirBudgetCounts() {
        cluster = TestClusterView.NOTHING.with("in", 60).with("log", 60);
        host = new GroupStateMachineHost(config);
        host.submit(new GroupCommand.Loaded(cluster));
        var threads = new ArrayList<StreamThread>();
        for (int i = 0; i < 30; i++) threads.add(new StreamThread("thread-%029d".formatted(i)));
        for (int round = 0; round < 6; round++) {
            threads.forEach(StreamThread::beat);
            host.runTasks();
            host.advance(2_000);
        }
        assertEquals(
                60,
                threads.stream()
                        .mapToInt(thread -> thread.owned.active().size())
                        .sum());
        host.assertHeapIsCounted(cluster);
    }
}
