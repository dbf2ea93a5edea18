package io.millrace.node.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReplicaMove;
import io.millrace.model.LogDirStatus;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class StartupProgressTest {

    private static final Uuid ORDERS = new Uuid(7, 7);
    private static final List<Integer> REPLICAS = List.of(1, 2, 3);
    private static final PartitionState LAGGING = new PartitionState(REPLICAS, List.of(1, 2), List.of(), 1, 0, 0);

    private final StartupProgress progress = new StartupProgress();
    private PartitionState partition = LAGGING;

    @Test
    void aNodeIsReadyBeforeItHasCaughtUp() {
        assertFalse(progress.caughtUp().isReady());
        start();
        assertTrue(progress.ready().isReady());
        assertEquals(List.of("replicas out of sync: 1"), progress.caughtUp().waiting());
    }

    @Test
    void aNodeThatIsCutOffIsNotReadyButStaysCaughtUp() {
        start();
        partition = PartitionState.ofReplicas(REPLICAS);
        progress.setPeerCheck(() -> true);
        assertEquals(List.of("peers"), progress.ready().waiting());
        assertTrue(progress.caughtUp().isReady());
    }

    @Test
    void fallingBehindLaterDoesNotCount() {
        start();
        partition = PartitionState.ofReplicas(REPLICAS);
        assertTrue(progress.caughtUp().isReady());
        partition = LAGGING;
        assertTrue(progress.caughtUp().isReady());
    }

    @Test
    void anOfflinePartitionDoesNotCount() {
        start();
        partition = new PartitionState(REPLICAS, List.of(), List.of(1), PartitionState.NO_LEADER, 0, 0);
        assertTrue(progress.caughtUp().isReady());
    }

    @Test
    void aReplicaThatIsBeingAddedDoesNotCount() {
        start();
        var move = new ReplicaMove(List.of(1, 2), List.of());
        partition = new PartitionState(REPLICAS, List.of(1, 2), List.of(), 1, 0, 0, move);
        assertTrue(progress.caughtUp().isReady());
    }

    @Test
    void aFullDiskServesReadersButAFailedDiskDoesNot() {
        start();
        progress.setLogDir(() -> new LogDirStatus(LogDirStatus.State.FULL, "full"));
        assertTrue(progress.caughtUp().isReady());
        progress.setLogDir(() -> new LogDirStatus(LogDirStatus.State.FAILED, "failed"));
        assertFalse(progress.caughtUp().isReady());
    }

    private void start() {
        progress.setMetadata(3, this::image);
        progress.complete();
    }

    private ClusterImage image() {
        return ClusterImage.EMPTY.after(
                List.of(new TopicCreated(ORDERS, "orders"), new PartitionCreated(ORDERS, 0, partition)), 1);
    }
}
