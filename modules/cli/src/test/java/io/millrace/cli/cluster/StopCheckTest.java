package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.junit.jupiter.api.Test;

class StopCheckTest {

    private static final List<Integer> THREE = List.of(1, 2, 3);
    private static final StopCheck ALONE = new StopCheck(1, Set.of());

    @Test
    void aReplicaIsNeededWhileTooFewOthersAreInSync() {
        assertFalse(ALONE.isNeededAsReplica(partition(1, 2, 3), 2));
        assertTrue(ALONE.isNeededAsReplica(partition(1, 2), 2));
        assertFalse(ALONE.isNeededAsReplica(partition(1, 2), 1));
    }

    @Test
    void aVoterIsNeededUnlessTheOthersAreAMajority() {
        assertFalse(ALONE.isNeededAsVoter(THREE, 0, Set.of()));
        assertTrue(ALONE.isNeededAsVoter(THREE, 0, Set.of(3)));
        assertFalse(ALONE.isNeededAsVoter(List.of(1, 2, 3, 4, 5), 0, Set.of(3)));
        assertTrue(ALONE.isNeededAsVoter(List.of(1), 2, Set.of()));
    }

    @Test
    void aNodeThatIsAboutToStopDoesNotCount() {
        var second = new StopCheck(1, Set.of(2));
        assertTrue(second.isNeededAsReplica(partition(1, 2, 3), 2));
        assertTrue(second.isNeededAsVoter(THREE, 0, Set.of()));
    }

    @Test
    void aNodeDoesNotWaitWhereThatProtectsNothing() {
        assertFalse(ALONE.isNeededAsReplica(partition(1).setLeaderId(-1), 2));
        assertFalse(ALONE.isNeededAsReplica(partition(1, 2, 3), 3));
        assertFalse(ALONE.isNeededAsReplica(partition(2), 2));
        assertFalse(ALONE.isNeededAsVoter(List.of(1), 0, Set.of()));
        assertFalse(ALONE.isNeededAsVoter(List.of(2, 3, 4), 0, Set.of(3, 4)));
    }

    private static MetadataResponsePartition partition(Integer... inSync) {
        return new MetadataResponsePartition()
                .setReplicaNodes(THREE)
                .setIsrNodes(List.of(inSync))
                .setLeaderId(inSync[0]);
    }
}
