package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Seeds of the cluster simulation with rare combinations of faults, which the few seeds of the other tests miss.
/// A change of the order of events gives a seed another meaning.
@Tag("full")
class ClusterRegressionTest {

    @Test
    void anEarlierSaltDoesNotHideTheWriteAheadLog() {
        assertDoesNotThrow(() -> Scenario.GROWTH.run(68, null));
    }

    @Test
    void anUncommittedMarkerOfAnExpiredProducerHoldsBackReaders() {
        assertDoesNotThrow(() -> Scenario.EXPIRY.run(42, null));
    }

    @Test
    void anIdentityWithTwoFlippedBitsIsRestored() {
        assertDoesNotThrow(() -> Scenario.SHARES.run(180, null));
    }

    @Test
    void aFormerLeaderDoesNotWinByItsUncommittedEpoch() {
        assertDoesNotThrow(() -> Scenario.REMOVALS.run(108, null));
    }

    @Test
    void aDeletedGroupMayAssignNothingInItsFirstGeneration() {
        assertDoesNotThrow(() -> Scenario.DAYS.run(10_000_331, null));
    }

    @Test
    void aPartitionDoesNotLoseASecondDiskBeforeItsFirstReplicaIsOpen() {
        assertDoesNotThrow(() -> Scenario.REMOVALS.run(10_000_212, null));
    }

    @Test
    void aNewPartitionOnALostDiskRecoversByAnUncleanElection() {
        assertDoesNotThrow(() -> Scenario.GROWTH.run(10_000_630, null));
    }

    @Test
    void aControllerThatIsStillStartingIsNotRemoved() {
        assertDoesNotThrow(() -> Scenario.REMOVALS.run(10_001_137, null));
    }

    @Test
    void aTruncationOnAFailedDiskIsCompletedAtTheNextStart() {
        assertDoesNotThrow(() -> Scenario.DISKS.run(10_001_250, null));
    }

    @Test
    void aDiskDoesNotFailWhileTheOnlyOtherCompleteReplicaIsLost() {
        assertDoesNotThrow(() -> Scenario.DISKS.run(10_001_280, null));
    }

    @Test
    void aLateCommitOfACrashedMemberMayHaveItsCurrentEpoch() {
        assertDoesNotThrow(() -> Scenario.GROWTH.run(10_001_538, null));
    }

    @Test
    void theNextLeaderMayCommitWhatAFollowerIsTruncating() {
        assertDoesNotThrow(() -> Scenario.SHARES.run(10_001_703, null));
    }

    @Test
    void aFollowerThatHasServedWithoutAQuorumReportsItsOwnHighWatermark() {
        assertDoesNotThrow(() -> Scenario.SHARES.run(10_001_921, null));
    }

    @Test
    void aLateShareFetchOfAnAbandonedConnectionDoesNotFailTheMember() {
        assertDoesNotThrow(() -> Scenario.SHARES.run(10_001_938, null));
    }

    @Test
    void aNewPartitionWhoseOnlyInSyncReplicaIsOnALostDiskGetsALeader() {
        assertDoesNotThrow(() -> Scenario.GROWTH.run(10_002_067, null));
    }

    @Test
    void aTopicThatIsCreatedAgainOnAFullDiskHasNoOldDurableOffset() {
        assertDoesNotThrow(() -> Scenario.DISKS.run(10_002_232, null));
    }

    @Test
    void aGroupResumesAfterADeletedMarker() {
        assertDoesNotThrow(() -> Scenario.DELAYS.run(74, null));
    }
}
