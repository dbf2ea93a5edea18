package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ClusterCommand.SetVoters;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ReplicaCommand;
import io.millrace.metadata.command.ReplicaCommand.DisputedEpoch;
import io.millrace.metadata.command.ReplicaCommand.ElectByLogs;
import io.millrace.metadata.command.ReplicaCommand.RequestComparison;
import io.millrace.metadata.command.codec.ControllerCommandCodec;
import io.millrace.metadata.history.EpochGaps;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Verification;
import io.millrace.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Three nodes have stopped one after the other, so nodes 2 and 3 are the eligible leaders.
class ReplicaComparisonTest {

    private static final PartitionId ORDERS = new PartitionId(TestController.id("orders"), 0);
    private static final LogPosition OLD = new LogPosition(0, 300, 0, 300, true);
    private static final LogPosition COMPLETE = new LogPosition(0, 600, 0, 600, true);

    private final TestController cluster = TestController.createWithNodes(1, 2, 3);

    @BeforeEach
    void stopAll() {
        cluster.create("orders", 3, 2, 1);
        List.of(1, 2, 3).forEach(cluster::fence);
    }

    @Test
    void aNodeThatHasNotRestartedLeadsAtOnce() {
        restart(3);
        assertFalse(state().hasLeader());
        cluster.activate(2);
        assertEquals(2, state().leader());
    }

    @Test
    void theBetterOfTwoEligibleLogsLeadsWithoutWaiting() {
        restart(2, 3);
        compare(Map.of(2, COMPLETE, 3, OLD), false);
        assertEquals(2, state().leader());
        assertEquals(List.of(), state().eligibleLeaders());

        assertEquals(Verification.NONE, state().verification());
    }

    @Test
    void aLaterEpochCountsMoreThanALongerLog() {
        restart(2, 3);
        compare(Map.of(2, new LogPosition(0, 400, 1, 300, true), 3, new LogPosition(0, 900, 0, 300, true)), false);
        assertEquals(2, state().leader());
        assertEquals(List.of(3), state().eligibleLeaders(), "it is not known to lack anything");
        assertEquals(Errors.INVALID_REQUEST, cluster.changeIsr("orders", 3).code(), "nor to have everything");
    }

    /// Node 1 has led in epoch 1 without committing anything. Its successor may have committed more of epoch 0.
    @ParameterizedTest
    @CsvSource({"599, 3", "600, 1"})
    void aFormerLeaderIsElectedOnlyIfItContinuesTheEligibleLog(long endOfFirstEpoch, int leader) {
        restart(1, 2, 3);
        var former = new LogPosition(0, 900, 1, 300, true, 900, Map.of(0, endOfFirstEpoch));
        compare(Map.of(1, former, 2, COMPLETE, 3, COMPLETE), false);
        assertEquals(leader, state().leader());
    }

    @Test
    void aLogThatHasMissedADeletionLoses() {
        restart(2, 3);
        compare(Map.of(2, new LogPosition(600, 600, -1, 600, true), 3, COMPLETE), false);
        assertEquals(2, state().leader());
    }

    @Test
    void aSingleEligibleLogLeadsOnlyAfterTheWaitingTime() {
        restart(1, 3);
        compare(Map.of(1, OLD, 3, COMPLETE), false);
        assertFalse(state().hasLeader());
        compare(Map.of(1, OLD, 3, COMPLETE), true);
        assertEquals(3, state().leader());
    }

    @Test
    void nobodyWaitsForAReplicaWhoseDiskIsGone() {
        restart(1, 2, 3);
        var logs = Map.of(1, OLD, 2, LogPosition.UNAVAILABLE, 3, COMPLETE);
        compare(logs, false);
        assertFalse(state().hasLeader(), "the log of an eligible leader may open soon");
        execute(new ReplicaCommand.ReportLostReplicas(2, cluster.incarnation(2), List.of(ORDERS)));
        compare(logs, false);
        assertEquals(3, state().leader());
    }

    @Test
    void aReplicaOnAFailedDiskStaysEligibleUntilTheLogsAreCompared() {
        restart(1, 2, 3);
        var reset = new ReplicaCommand.ResetCorruptReplicas(2, List.of(ORDERS));
        var logs = Map.of(1, OLD, 2, LogPosition.UNAVAILABLE, 3, OLD);
        execute(reset);
        compare(logs, false);
        assertFalse(state().hasLeader(), "node 3 may have an older disk");
        compare(logs, true);
        execute(reset);
        assertEquals(3, state().leader());
        assertEquals(List.of(), state().eligibleLeaders());
    }

    @Test
    void aLogThatLacksCommittedRecordsNeverLeads() {
        restart(1, 3);
        for (int round = 0; round < 2; round++) compare(Map.of(1, COMPLETE, 3, OLD), true);
        assertFalse(state().hasLeader());
        assertEquals(List.of(2), state().eligibleLeaders());
    }

    @Test
    void anotherReplicaLeadsIfAllEligibleLogsLackCommittedRecords() {
        restart(1, 2, 3);
        compare(Map.of(1, COMPLETE, 2, OLD, 3, OLD), false);
        assertEquals(1, state().leader());
    }

    @Test
    void aShorterLogLeadsIfItHasRecordsThatTheOnlyEligibleLogHasLost() {
        cluster.set(ConfigResource.topic("orders"), "min.insync.replicas", "1");
        cluster.activate(3);
        cluster.fence(3);
        restart(1, 3);
        compare(Map.of(1, OLD, 3, new LogPosition(0, 601, 0, 601, false, 300)), true);
        assertEquals(3, state().leader(), "node 1 has none of them");

        restart(2, 3);
        compare(Map.of(1, OLD, 2, COMPLETE, 3, new LogPosition(0, 601, -1, 601, false, 0)), false);
        assertEquals(2, state().leader());
    }

    @Test
    void lostOffsetsAreKeptForAnAbsentEligibleReplica() {
        restart(1, 3);
        compare(Map.of(1, new LogPosition(0, 400, 1, 400, true), 3, new LogPosition(0, 600, 0, 600, false, 300)), true);
        assertEquals(3, state().leader());
    }

    @Test
    void aReplicaThatReturnsLateReplacesTheLeader() {
        restart(1, 3);
        compare(Map.of(1, OLD, 3, OLD), true);
        cluster.changeIsr("orders", 1, 3);
        assertEquals(List.of(2), state().verification().uncompared());
        restart(2);
        var request = new RequestComparison(List.of(new DisputedEpoch(ORDERS, state().leaderEpoch())));
        execute(request);
        compare(Map.of(1, OLD, 2, new LogPosition(0, 600, 0, 300, true), 3, OLD), false);
        execute(request);
        assertEquals(2, state().leader());
    }

    @Test
    void anUncleanElectionChoosesTheLongestLogAndIsFinal() {
        cluster.set(ConfigResource.topic("orders"), "min.insync.replicas", "1");
        cluster.activate(3);
        cluster.fence(3);
        restart(1, 2);
        assertFalse(ReplicaComparison.isNeeded(cluster.image(), ORDERS, false));
        assertTrue(ReplicaComparison.isNeeded(cluster.image(), ORDERS, true));
        var longer = new LogPosition(0, 400, 0, 400, true);
        var comparison = new ReplicaComparison(cluster.image(), ORDERS, Map.of(1, longer, 2, OLD));
        assertEquals(Optional.empty(), comparison.decide(true, false));
        execute(new ElectByLogs(List.of(comparison.decide(true, true).orElseThrow())));
        assertEquals(1, state().leader());

        restart(1, 3);
        compare(Map.of(1, longer, 2, OLD, 3, COMPLETE), false);
        assertEquals(1, state().leader(), "the records of node 3 were given up");

        restart(1);
        compare(Map.of(1, longer, 2, OLD, 3, new LogPosition(0, 600, 31_000_000, 600, true)), false);
        assertEquals(1, state().leader(), "so were those of a replaced quorum that has skipped epochs");
    }

    @Test
    void aResultIsVoidAfterItsLeaderHasStopped() {
        restart(2, 3);
        var result = new ReplicaComparison(cluster.image(), ORDERS, Map.of(2, COMPLETE, 3, OLD)).decide(false, false);
        cluster.fence(2);
        var before = state();
        execute(new ElectByLogs(List.of(result.orElseThrow())));
        assertEquals(before, state());
    }

    @Test
    void nothingChangesBelowTheFeatureLevel() {
        cluster.apply(List.of(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.STREAMS_GROUPS.number())));
        restart(1);
        assertFalse(ReplicaComparison.isNeeded(cluster.image(), ORDERS, true));
        restart(3, 2);
        assertEquals(3, state().leader());
        assertEquals(Verification.NONE, state().verification());
    }

    @Test
    void withoutForksTheOnlyVoterSkipsTheEpochsThatAnAbsentReplicaMayKnow() {
        cluster.apply(List.of(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LARGE_CLUSTERS.number())));
        cluster.execute(new SetVoters(List.of(3)));
        restart(3);

        compare(Map.of(3, OLD), true);

        assertEquals(3, state().leader());
        assertTrue(state().leaderEpoch() > EpochGaps.PARTIAL_START);
    }

    @Test
    void aPartitionSkipsPastAnEpochThatTheQuorumHasLost() {
        cluster.activate(2);

        execute(new RequestComparison(List.of(new DisputedEpoch(ORDERS, 500))));

        assertEquals(2, state().leader());
        assertTrue(state().leaderEpoch() > 500);
    }

    private void restart(int... nodes) {
        for (int node : nodes)
            cluster.start(node, new Uuid(node, cluster.image().index()));
    }

    private void compare(Map<Integer, LogPosition> logs, boolean hasWaited) {
        new ReplicaComparison(cluster.image(), ORDERS, logs)
                .decide(false, hasWaited)
                .ifPresent(result -> execute(new ElectByLogs(List.of(result))));
    }

    /// Command and records pass through their codecs.
    private void execute(ControllerCommand command) {
        var sent = ControllerCommandCodec.decode(ByteBuffer.wrap(ControllerCommandCodec.encode(command)));
        var records = MetadataRecordCodec.encode(cluster.decide(sent).records());
        cluster.apply(MetadataRecordCodec.decode(ByteBuffer.wrap(records)));
    }

    private PartitionState state() {
        return cluster.state("orders");
    }
}
