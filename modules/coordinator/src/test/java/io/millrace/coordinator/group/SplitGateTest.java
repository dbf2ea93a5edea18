package io.millrace.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.group.state.AssignmentProtocol;
import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.SplitCommand;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.activity.ChildFetches;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.OffsetLookups;
import io.millrace.model.activity.ParentReading;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Groups in a topic that grows from 2 to 4 partitions, and splits at offset 10.
class SplitGateTest {

    enum Protocol {
        EAGER,
        COOPERATIVE,
        CONSUMER,
        MIXED
    }

    private static final String TOPIC = "events";
    private static final String GROUP = GroupStateMachineHost.GROUP;
    private static final long SPLIT = 10;
    private static final long END = 30;
    private static final Set<Integer> PARENTS = Set.of(0, 1);
    private static final Set<Integer> ALL = Set.of(0, 1, 2, 3);

    private final List<ClassicConsumer> classics = new ArrayList<>();
    private final List<TestGroupConsumer> consumers = new ArrayList<>();
    private GroupStateMachineHost shard = new GroupStateMachineHost();
    private TestClusterView cluster = TestClusterView.NOTHING.with(TOPIC, 2);
    private @Nullable TestClusterView staleCluster;

    /// What the leaders answer.
    private long visibleEnd = SPLIT;

    private ParentReading reading = ParentReading.NONE;

    SplitGateTest() {
        shard.submit(new GroupCommand.Loaded(cluster));
        shard.advance(0);
    }

    @ParameterizedTest
    @EnumSource
    void eachChildWaitsForItsOwnParent(Protocol protocol) {
        start(protocol);
        commit(0, SPLIT);
        commit(1, SPLIT - 1);
        grow(2, 4);
        assertSettlesWith(PARENTS);
        seal(Split.State.SEALED);
        assertSettlesWith(Set.of(0, 1, 2));
        failOver();
        assertSettlesWith(Set.of(0, 1, 2));
        assertTrue(shard.stateMachine.waitsAtSplit(GROUP));
        commit(1, SPLIT);
        failOver();
        assertSettlesWith(ALL);
        assertFalse(shard.stateMachine.waitsAtSplit(GROUP));
    }

    @ParameterizedTest
    @EnumSource
    void aGrandchildWaitsForAllItsAncestors(Protocol protocol) {
        grow(2, 4);
        grow(4, 8);
        seal(Split.State.FINAL);
        start(protocol);
        commit(0, SPLIT);
        commit(3, SPLIT);
        assertSettlesWith(Set.of(0, 1, 2, 4));
    }

    @ParameterizedTest
    @EnumSource
    void invisibleRecordsHoldNoGroupButAResetDoes(Protocol protocol) {
        growEarlier();
        visibleEnd = 7;
        start(protocol);
        for (int parent : PARENTS) commit(parent, visibleEnd);
        assertSettlesWith(ALL);
        stop();
        commit(0, 0);
        start(protocol);
        assertSettlesWith(Set.of(0, 1, 3));
    }

    @ParameterizedTest
    @EnumSource
    void aSplitThatOpensAgainRevokesNothing(Protocol protocol) {
        growEarlier();
        for (int parent : PARENTS) commit(parent, SPLIT);
        start(protocol);
        assertSettlesWith(ALL);
        change(Split::reopened);
        failOver();
        classics.forEach(ClassicConsumer::rejoin);
        run(20_000);
        assertEquals(ALL, owned());
    }

    @Test
    void anOffsetCountsWhenItsTransactionIsCommitted() {
        growEarlier();
        start(Protocol.CONSUMER);
        commitInTransaction(0, SPLIT);
        assertSettlesWith(PARENTS);
        shard.endTransaction(1, true);
        assertSettlesWith(Set.of(0, 1, 2));
    }

    @ParameterizedTest
    @EnumSource(names = {"EAGER", "COOPERATIVE"})
    void aLeaderWithStaleMetadataLeavesNoChildUnassigned(Protocol protocol) {
        staleCluster = cluster;
        start(protocol);
        growEarlier();
        for (int parent : PARENTS) commit(parent, SPLIT);
        assertSettlesWith(ALL);
    }

    @Test
    void anAssignmentWaitsUntilTheCoordinatorKnowsOfTheGrowth() {
        cluster = cluster.with(TOPIC, openSplits(2, 4));
        start(Protocol.EAGER);
        assertEquals(Set.of(), owned());
        grow(2, 4);
        assertSettlesWith(PARENTS);
    }

    @ParameterizedTest
    @ValueSource(ints = {3_000, 5_500})
    void aClassicGroupThatHasCaughtUpRebalancesOnceAndHearsOfItAtOnce(int sealedAfterMs) {
        start(Protocol.EAGER);
        commit(0, 0);
        var leader = classics.getFirst();
        int generation = leader.generation();
        grow(2, 4);
        leader.rejoin();
        run(1_000);
        assertEquals(generation, leader.generation());
        assertEquals(PARENTS, owned());
        shard.advance(sealedAfterMs - 1_000);
        long heartbeat = shard.send(GroupStateMachineHost.heartbeat(leader.memberRef(), generation));
        for (int parent : PARENTS) commit(parent, SPLIT);
        seal(Split.State.SEALED);
        assertTrue(shard.isWaiting(heartbeat));
        shard.advance(300);
        assertEquals(new GroupResponse.Refused(Errors.REBALANCE_IN_PROGRESS), shard.response(heartbeat));
        assertSettlesWith(ALL);
        assertEquals(generation + 1, leader.generation());
    }

    @Test
    void aMemberThatWaitsSendsHeartbeatsMoreOften() {
        start(Protocol.CONSUMER);
        commit(0, 0);
        growEarlier();
        run(2_000);
        var intervalsMs = consumers.stream()
                .map(member -> shard.call(GroupResponse.HeartbeatAccepted.class, member::request)
                        .heartbeatIntervalMs());
        assertEquals(Optional.of(200), intervalsMs.min(Integer::compare));
    }

    @ParameterizedTest
    @CsvSource({"custom, 1", "stream, 2"})
    void anAssignmentKeepsItsVersionAndUserDataAndThatOfStreamsItsPartitions(String assignor, int kept) {
        commit(0, 0);
        var subscription =
                ConsumerProtocol.serializeSubscription(new ConsumerPartitionAssignor.Subscription(List.of(TOPIC)));
        var options = new GroupCommand.JoinOptions(
                10_000,
                10_000,
                "consumer",
                List.of(new AssignmentProtocol(assignor, ClassicConsumer.bytes(subscription))));
        long join = shard.send(shard.join(GroupStateMachineHost.memberRef("", "static"), options));
        shard.advance(0);
        var joined = shard.response(GroupResponse.Joined.class, join);
        growEarlier();
        var partitions = List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 2));
        var sync = GroupStateMachineHost.sync(
                GroupStateMachineHost.memberRef(joined.memberId()),
                joined.generation(),
                Map.of(joined.memberId(), assignment(partitions)));
        assertEquals(
                assignment(partitions.subList(0, kept)),
                shard.call(GroupResponse.Synced.class, sync).assignment());
    }

    private static OpaqueBytes assignment(List<TopicPartition> partitions) {
        var assignment = new ConsumerPartitionAssignor.Assignment(partitions, ByteBuffer.wrap(new byte[] {1, 2}));
        return ClassicConsumer.bytes(ConsumerProtocol.serializeAssignment(assignment, (short) 1));
    }

    @Test
    void aGroupWithoutACommitStartsTheChildrenAtTheirFirstRecords() {
        start(Protocol.EAGER);
        growEarlier();
        assertSettlesWith(PARENTS);
        stop();
        failOver();
        assertEquals(List.of(-1L, -1L, 0L, 0L), fetch(ALL));
    }

    @Test
    void soDoesAGroupWhoseFirstCommitFollowsItsWait() {
        visibleEnd = 0;
        start(Protocol.EAGER);
        growEarlier();
        assertSettlesWith(ALL);
        commit(0, 1);
        run(200);
        stop();
        failOver();
        assertEquals(List.of(1L, -1L, 0L, 0L), fetch(ALL));
    }

    @Test
    void aGroupThatNeverCommitsDoesNotReadTheChildrenAgainAfterARebalance() {
        assertOnlyTheFirstAssignmentBeginsTheChildrenAtZero();
    }

    private void assertOnlyTheFirstAssignmentBeginsTheChildrenAtZero() {
        visibleEnd = 0;
        start(Protocol.EAGER);
        growEarlier();
        assertSettlesWith(ALL);
        assertEquals(List.of(-1L, -1L, 0L, 0L), fetch(ALL));
        start(Protocol.EAGER);
        assertEquals(List.of(-1L, -1L, -1L, -1L), fetch(ALL));
    }

    @Test
    void norDoesAGroupThatCommitsOnlyInAnotherTopic() {
        cluster = cluster.with("other", 1);
        shard.submit(new GroupCommand.MetadataChanged(cluster, Set.of("other")));
        var offset = new CommittedOffset(1, -1, "", shard.nowMs(), -1, cluster.id("other"));
        shard.stateMachine.apply(new GroupRecord.OffsetCommitted(GROUP, "other", 0, offset));
        assertOnlyTheFirstAssignmentBeginsTheChildrenAtZero();
    }

    @ParameterizedTest
    @EnumSource
    void aGroupThatIsResetIntoAChildAndItsParentWaits(Protocol protocol) {
        growEarlier();
        reset(SPLIT - 2, SPLIT + 1, SPLIT + 1, SPLIT + 1);
        failOver();
        start(protocol);
        assertSettlesWith(Set.of(0, 1, 3));
        commit(0, SPLIT);
        assertSettlesWith(ALL);
    }

    @ParameterizedTest
    @EnumSource
    void aReleasedChildIsReportedAsHeldUpUntilItIsAssigned(Protocol protocol) {
        growEarlier();
        reset(SPLIT - 2, SPLIT - 2, 1, 1);
        start(protocol);
        assertSettlesWith(PARENTS);
        for (int parent : PARENTS) commit(parent, SPLIT);
        shard.advance(2_000);
        assertTrue(shard.stateMachine.waitsAtSplit(GROUP));

        assertSettlesWith(ALL);
        assertFalse(shard.stateMachine.waitsAtSplit(GROUP));
    }

    @ParameterizedTest
    @EnumSource
    void aGroupDoesNotWaitAgainForAChildThatItHasBegunAfterATimeout(Protocol protocol) {
        growEarlier();
        for (int partition : ALL) commit(partition, PARENTS.contains(partition) ? SPLIT - 2 : SPLIT + 1);
        start(protocol);
        assertSettlesWith(ALL);
    }

    @ParameterizedTest
    @EnumSource
    void aNewGroupIsNotAssignedTheChildrenWhileABrokerWouldNotPauseThem(Protocol protocol) {
        cluster = cluster.withOlderBroker();
        beginWith(protocol, OffsetLookups.NONE);
        assertEquals(PARENTS, owned());
        for (int parent : PARENTS) commit(parent, SPLIT);
        assertSettlesWith(ALL);
    }

    @Test
    void aFailoverGivesALaterGroupNoOffsets() {
        growEarlier();
        shard.advance(1_000);
        commit(0, END);
        failOver();
        assertEquals(List.of(END, -1L, -1L, -1L), fetch(ALL));
    }

    @Test
    void aStoppedGroupWhoseCoordinatorHasMissedTheGrowthStartsTheChildrenAtTheirFirstRecords() {
        commit(0, SPLIT);
        cluster = cluster.with(TOPIC, openSplits(2, 4));
        failOver();
        assertEquals(List.of(SPLIT, -1L, 0L, 0L), fetch(ALL));
    }

    @ParameterizedTest
    @EnumSource
    void aNewGroupThatBeginsAtTheEndGetsAllPartitionsAtOnceAndNoOffsets(Protocol protocol) {
        beginWith(protocol, new OffsetLookups(END, 900, 60_000));
        assertEquals(ALL, owned());
        assertSettlesWith(ALL);
        commit(0, END + 1);
        run(1_000);
        assertEquals(List.of(END + 1, -1L, -1L, -1L), fetch(ALL));
    }

    @Test
    void aGroupThatLooksUpTheEndButReadsTheParentWaits() {
        beginWith(Protocol.EAGER, new OffsetLookups(END, 900, ClientReport.NEVER));
        reading = new ParentReading(reading.lookups(), 800, 0);
        run(600_000);
        assertEquals(PARENTS, readable());
    }

    /// @param committed -1 for a group that never commits
    @ParameterizedTest
    @CsvSource({"EAGER, -1, 45", "CONSUMER, -1, 45", "EAGER, 9, 45", "COOPERATIVE, 4, 300"})
    void aWaitThatNoCommitEndsTimesOutWithoutARebalanceOrAnOffset(Protocol protocol, long committed, int seconds) {
        beginWith(protocol, OffsetLookups.NONE);
        if (committed >= 0) for (int parent : PARENTS) commit(parent, committed);
        var joins = classics.stream().map(ClassicConsumer::joins).toList();
        run(seconds * 1_000L - 2_000);
        assertEquals(PARENTS, readable());
        run(8_000);
        assertEquals(ALL, readable());
        assertEquals(joins, classics.stream().map(ClassicConsumer::joins).toList());
        assertEquals(List.of(committed, committed, -1L, -1L), fetch(ALL));
    }

    @Test
    void aChildIsNoLongerReportedAsHeldUpOnceItsFetchesPass() {
        beginWith(Protocol.CONSUMER, OffsetLookups.NONE);
        assertSettlesWith(PARENTS);
        for (int parent : PARENTS) commit(parent, SPLIT);

        assertEquals(ALL, readable());
        assertFalse(shard.stateMachine.waitsAtSplit(GROUP));
    }

    @Test
    void aMemberThatIsBusyWithItsFirstRecordsKeepsItsOrder() {
        beginWith(Protocol.CONSUMER, OffsetLookups.NONE);
        reading = new ParentReading(OffsetLookups.NONE, ClientReport.NEVER, 30_000);
        run(600_000);
        assertEquals(PARENTS, readable());
    }

    @Test
    void aWaitLastsForAsLongAsTheParentsAreNeitherFetchedNorCommitted() {
        beginWith(Protocol.CONSUMER, OffsetLookups.NONE);
        reading = new ParentReading(OffsetLookups.NONE, ClientReport.NEVER, 30_000);
        run(3_700_000);
        assertEquals(PARENTS, readable());
        reading = new ParentReading(OffsetLookups.NONE, ClientReport.NEVER, 0);
        run(40_000);
        assertEquals(PARENTS, readable(), "the time begins when it fetches again");
        run(10_000);
        assertEquals(ALL, readable());
    }

    /// @param committed -1 for a group that never commits
    @ParameterizedTest
    @CsvSource({"-1, 1, true", "9, 1, true", "4, 1, true", "-1, 2, false"})
    void aJobThatHasLeftAtASplitGetsTheChildrenInItsNextRun(long committed, int members, boolean isReleased) {
        growEarlier();
        if (committed >= 0) for (int parent : PARENTS) commit(parent, committed);
        reading = new ParentReading(OffsetLookups.NONE, ClientReport.NEVER, 0);
        assertEquals(PARENTS, runJob(members));
        for (int i = 0; i < 2; i++) assertEquals(isReleased ? ALL : PARENTS, runJob(members));
    }

    @Test
    void aGroupThatIsRestartedAmidItsBacklogKeepsItsWait() {
        growEarlier();
        for (int parent : PARENTS) commit(parent, 2);
        reading = new ParentReading(OffsetLookups.NONE, ClientReport.NEVER, 0);
        assertEquals(PARENTS, runJob(1));
        for (int parent : PARENTS) commit(parent, 4);

        assertEquals(PARENTS, runJob(1));
    }

    @Test
    void aJobThatStopsItsParentsBeforeTheSplitGetsTheChildrenInTheEnd() {
        growEarlier();
        classics.add(new ClassicConsumer(false, null, TOPIC));
        run(2_000);
        reading = new ParentReading(OffsetLookups.NONE, 600_000, ClientReport.NEVER);
        for (int second = 0; second < 310; second++) {
            var readable = readable();
            if (second < 290) assertEquals(PARENTS, readable);
            run(1_000);
        }
        assertEquals(ALL, readable());
    }

    @Test
    void aJobThatHasLeftBeforeTheSplitWaitsAgain() {
        growEarlier();
        reading = new ParentReading(OffsetLookups.NONE, 0, ClientReport.NEVER);
        assertEquals(PARENTS, runJob(1));
        reading = new ParentReading(OffsetLookups.NONE, ClientReport.NEVER, 0);
        assertEquals(PARENTS, runJob(1));
    }

    /// The partitions that a job gets before it exits.
    private Set<Integer> runJob(int members) {
        for (int i = 0; i < members; i++) classics.add(new ClassicConsumer(false, null, TOPIC));
        run(2_000);
        fetch(ALL);
        readable();
        run(3_000);
        var readable = readable();
        stop();
        return readable;
    }

    @Test
    void aMemberKeepsItsOrderIfItPausesTheParentForMinutesWhileTheChildrenAreFetched() {
        beginWith(Protocol.EAGER, OffsetLookups.NONE);
        reading = new ParentReading(OffsetLookups.NONE, 600_000, ClientReport.NEVER);
        for (int second = 0; second < 240; second++) {
            run(1_000);
            assertEquals(PARENTS, readable());
        }
    }

    @Test
    void theBacklogOfAnotherPartitionPutsOffTheTimeoutButNewRecordsDoNot() {
        beginWith(Protocol.CONSUMER, OffsetLookups.NONE);
        for (long offset = SPLIT; offset < END; offset += 5) {
            commit(0, offset);
            run(200_000);
        }
        assertEquals(Set.of(0, 1, 2), readable());
        for (long offset = END; offset < END + 6; offset++) {
            commit(0, offset);
            run(10_000);
        }
        assertEquals(ALL, readable());
    }

    @ParameterizedTest
    @CsvSource({"900, 900", "600000, 900000"})
    void aLookupOfTheEndThatMayBeOfAnotherClientReleasesNothing(long endAgeMs, long otherAgeMs) {
        beginWith(Protocol.EAGER, new OffsetLookups(END, endAgeMs, otherAgeMs));
        assertSettlesWith(PARENTS);

        for (int parent : PARENTS) commit(parent, END);
        assertSettlesWith(ALL);
        assertEquals(List.of(END, END, -1L, -1L), fetch(ALL), "the client decides");
    }

    @Test
    void aMemberThatHasBeenAtTheEndOfAnIdleParentNeedsNoCommit() {
        start(Protocol.CONSUMER);
        reading = new ParentReading(new OffsetLookups(SPLIT, 600_000, ClientReport.NEVER), ClientReport.NEVER, 0);
        growEarlier();
        assertSettlesWith(ALL);
        assertEquals(List.of(-1L, -1L, 0L, 0L), fetch(ALL));
    }

    @Test
    void manyStoppedGroupsGetTheirOffsetsInSteps() {
        var offset = new CommittedOffset(SPLIT, -1, "", shard.nowMs(), -1, cluster.id(TOPIC));
        for (int i = 0; i < 50; i++)
            shard.stateMachine.apply(new GroupRecord.OffsetCommitted("g" + i, TOPIC, 0, offset));
        grow(2, 102);
        assertTrue(shard.log.size() < 5_000);
        shard.advance(1_000);
        assertEquals(5_000, shard.log.size());
    }

    private void beginWith(Protocol protocol, OffsetLookups seen) {
        growEarlier();
        start(protocol);
        fetch(ALL);
        reading = new ParentReading(seen, ClientReport.NEVER, 0);
    }

    private void start(Protocol protocol) {
        for (int i = 0; i < 2; i++) {
            if (protocol == Protocol.CONSUMER || (protocol == Protocol.MIXED && i == 0))
                consumers.add(new TestGroupConsumer("m" + i, TOPIC));
            else classics.add(new ClassicConsumer(protocol == Protocol.COOPERATIVE, null, TOPIC));
        }
        run(2_000);
    }

    private void stop() {
        classics.forEach(member -> member.leave(shard));
        consumers.forEach(member -> member.leave(shard, ConsumerGroupMember.LEAVE_GROUP_EPOCH));
        classics.clear();
        consumers.clear();
    }

    private void failOver() {
        shard = shard.successor(GroupCoordinatorConfig.defaults());
        shard.submit(new GroupCommand.Loaded(cluster));
        shard.advance(0);
        classics.forEach(ClassicConsumer::lostConnection);
    }

    private void assertSettlesWith(Set<Integer> expected) {
        readable(); // the members fetch
        run(12_000);
        var joins = classics.stream().map(ClassicConsumer::joins).toList();
        run(8_000);
        assertEquals(expected, readable());
        assertEquals(joins, classics.stream().map(ClassicConsumer::joins).toList());
    }

    /// The partitions that are assigned, and whose fetches are not paused.
    private Set<Integer> readable() {
        var readable = owned();
        var offsets = readable.stream().collect(Collectors.toMap(partition -> partition, _ -> SPLIT));
        var fetches = new ChildFetches(cluster.id(TOPIC), "app", offsets, Set.of());
        shard.call(GroupResponse.CandidatesFound.class, token -> new GroupCommand.FindCandidates(token, fetches))
                .candidates()
                .forEach(candidate -> readable.removeAll(candidate.awaited()));
        return readable;
    }

    private Set<Integer> owned() {
        var owned = new TreeSet<Integer>();
        classics.forEach(member -> member.owned.forEach(partition -> assertTrue(owned.add(partition.partition()))));
        consumers.forEach(member -> owned.addAll(member.owned.partitions(cluster.id(TOPIC))));
        return owned;
    }

    private void run(long durationMs) {
        for (long ms = 0; ms < durationMs; ms += 200) {
            consumers.forEach(member -> member.heartbeat(shard));
            classics.forEach(member -> member.step(shard, staleCluster == null ? cluster : staleCluster));
            shard.advance(200);
            while (shard.tasks.poll() instanceof GroupTask.SplitQuery query) shard.submit(answer(query));
        }
    }

    private SplitCommand answer(GroupTask.SplitQuery query) {
        return switch (query) {
            case GroupTask.ScanParent(var _, var id, var split, long offset) ->
                new SplitCommand.ParentScanned(
                        GROUP,
                        new PartitionId(id, split.parent()),
                        new OffsetRange(offset, offset < visibleEnd ? offset : SPLIT));
            case GroupTask.ProbeReaders probe ->
                new SplitCommand.ReadersProbed(
                        GROUP,
                        probe.parents().stream()
                                .map(parent -> new SplitCommand.ProbedParent(
                                        parent.topicId(), parent.split(), reading, parent.position() == visibleEnd - 1))
                                .toList(),
                        probe.partitions().stream().collect(Collectors.toMap(id -> id, _ -> END)));
        };
    }

    private static List<Split> openSplits(int from, int to) {
        return IntStream.range(0, from)
                .mapToObj(parent -> Split.open(parent, from, to, 0))
                .toList();
    }

    private void growEarlier() {
        grow(2, 4);
        seal(Split.State.SEALED);
    }

    private void grow(int from, int to) {
        cluster = cluster.with(TOPIC, openSplits(from, to));
        shard.submit(new GroupCommand.MetadataChanged(cluster, Set.of(TOPIC), Map.of(TOPIC, from)));
    }

    private void seal(Split.State state) {
        change(split -> split.with(state, SPLIT));
    }

    private void change(UnaryOperator<Split> change) {
        var splits = Objects.requireNonNull(cluster.topic(TOPIC)).splits().all();
        cluster = cluster.with(TOPIC, splits.stream().map(change).toList());
        shard.submit(new GroupCommand.MetadataChanged(cluster, Set.of()));
    }

    private void commit(int partition, long offset) {
        commitInTransaction(partition, offset);
        shard.endTransaction(1, true);
    }

    /// Such a commit need not name a member.
    private void commitInTransaction(int partition, long offset) {
        commitWithoutMember(List.of(toCommit(partition, offset)), new ProducerIdAndEpoch(1, (short) 0));
    }

    /// @param offsets by partition
    private void reset(long... offsets) {
        commitWithoutMember(
                IntStream.range(0, offsets.length)
                        .mapToObj(partition -> toCommit(partition, offsets[partition]))
                        .toList(),
                null);
    }

    private GroupCommand.OffsetToCommit toCommit(int partition, long offset) {
        return new GroupCommand.OffsetToCommit(TOPIC, cluster.id(TOPIC), partition, offset, -1, "");
    }

    /// @param producer null for an administrator
    private void commitWithoutMember(List<GroupCommand.OffsetToCommit> offsets, @Nullable ProducerIdAndEpoch producer) {
        shard.call(
                GroupResponse.Committed.class,
                token -> new GroupCommand.CommitOffsets(
                        token,
                        GROUP,
                        -1,
                        GroupStateMachineHost.memberRef(""),
                        offsets,
                        Errors.GROUP_ID_NOT_FOUND,
                        -1,
                        producer,
                        producer == null));
    }

    private List<Long> fetch(Set<Integer> partitions) {
        var topics = List.of(new TopicPartitions(TOPIC, cluster.id(TOPIC), List.copyOf(new TreeSet<>(partitions))));
        return shard
                .call(
                        GroupResponse.OffsetsFetched.class,
                        token -> new GroupCommand.FetchOffsets(token, GROUP, null, topics))
                .partitions()
                .stream()
                .map(found -> found.offset() == null ? -1 : found.offset().offset())
                .toList();
    }
}
