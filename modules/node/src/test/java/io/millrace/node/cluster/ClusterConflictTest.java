package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Clock;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.PeerIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node of another cluster connects only after a new one has begun.
class ClusterConflictTest {

    private static final PeerIdentity OTHER = new PeerIdentity(2, "old", new HostPort("10.0.0.2", 9093));

    @TempDir
    Path dir;

    private final PeerAddresses peers = new PeerAddresses(1, "", _ -> {});
    private final ManualClock clock = new ManualClock();

    @Test
    void theOnlyNodeOfANewClusterStopsAndDoesNotStartAgain() throws Exception {
        var conflict = new ClusterConflict(dir, "new", peers, true, clock);
        conflict.refuseIfDetected();
        ClusterConflict.refuseIfUnresolved(dir);
        conflict.onOtherCluster(OTHER);
        var detected = new CompletableFuture<String>();
        conflict.whenDetected(detected::complete);
        var reason = detected.get(20, TimeUnit.SECONDS);
        assertTrue(reason.contains("start it with --data DIR"), reason);
        assertTrue(reason.contains("--join 10.0.0.2:9093 --token TOKEN"), reason);
        assertThrows(StartupException.class, conflict::refuseIfDetected);
        var refused = assertThrows(StartupException.class, () -> ClusterConflict.refuseIfUnresolved(dir));
        assertEquals(reason, refused.getMessage());
        ClusterConflict.resolve(dir);
        assertDoesNotThrow(() -> ClusterConflict.refuseIfUnresolved(dir));
    }

    @Test
    void aNodeThatAwaitsASecondNodeStopsAlsoAfterARestart() throws StartupException {
        var conflict = new ClusterConflict(dir, "new", peers, false, clock);
        assertTrue(conflict.awaitsSecondNode(ClusterImage.EMPTY));
        conflict.onOtherCluster(OTHER);
        assertThrows(StartupException.class, () -> conflict.awaitsSecondNode(ClusterImage.EMPTY));
    }

    /// Otherwise anybody who can reach the port could stop a cluster.
    @Test
    void anEstablishedClusterContinues() {
        assertFalse(new ClusterConflict(dir, "new", peers, false, clock).isNewAndAlone());
        var old = new ClusterConflict(dir, "new", peers, true, clock);
        clock.nowNs += Duration.ofMinutes(10).toNanos();
        assertFalse(old.isNewAndAlone());
        var withSecondNode = new ClusterConflict(dir, "new", peers, true, clock);
        assertTrue(withSecondNode.isNewAndAlone());
        withSecondNode.onAuthenticated(3, new HostPort("10.0.0.3", 9093));
        assertFalse(withSecondNode.isNewAndAlone());
    }

    @Test
    void aPairStopsOnlyAfterTheOlderClusterIsAuthenticated() {
        var conflict = new ClusterConflict(dir, Probation.clusterId(Uuid.ONE_UUID, 1), peers, false, clock);
        conflict.onAuthenticated(3, new HostPort("10.0.0.3", 9093));
        conflict.onOtherCluster(OTHER);
        assertFalse(conflict.isDetected());
        assertEquals(Optional.of(OTHER.clusterAddress()), conflict.takeVisitor());

        conflict.onAuthenticatedCluster(new PeerAnswer.Member(OTHER, List.of()));
        assertThrows(StartupException.class, () -> ClusterConflict.refuseIfUnresolved(dir));
    }

    @Test
    void onlyANewAndSmallerClusterGivesWay() {
        long nowMs = 1_800_000_000_000L;
        var earlier = Probation.clusterId(Uuid.ONE_UUID, nowMs - 2);
        var later = Probation.clusterId(Uuid.ONE_UUID, nowMs - 1);
        var confirmed = Uuid.randomUuid().toString();
        assertTrue(Probation.givesWay(later, 2, member(earlier, 3), nowMs));
        assertTrue(Probation.givesWay(later, 3, member(confirmed, 5), nowMs));
        assertFalse(Probation.givesWay(later, 3, member(earlier, 3), nowMs));
        assertFalse(Probation.givesWay(earlier, 2, member(later, 3), nowMs));
        assertFalse(Probation.givesWay(confirmed, 2, member(earlier, 3), nowMs));
        assertFalse(Probation.givesWay(later, 2, member(earlier, 3), nowMs + Probation.LENGTH.toMillis()));
    }

    private static PeerAnswer.Member member(String clusterId, int nodes) {
        var address = OTHER.clusterAddress();
        return new PeerAnswer.Member(new PeerIdentity(3, clusterId, address), Collections.nCopies(nodes, address));
    }

    private static final class ManualClock implements Clock {

        private long nowNs = -5;

        @Override
        public long monotonicNs() {
            return nowNs;
        }

        @Override
        public long wallMs() {
            return 0;
        }
    }
}
