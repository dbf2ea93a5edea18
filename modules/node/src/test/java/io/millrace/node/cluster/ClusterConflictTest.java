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
import io.millrace.quorum.PeerAddresses;
import io.millrace.rpc.PeerIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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
        var conflict = new ClusterConflict(dir, peers, true, clock);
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
        var conflict = new ClusterConflict(dir, peers, false, clock);
        assertTrue(conflict.awaitsSecondNode(ClusterImage.EMPTY));
        conflict.onOtherCluster(OTHER);
        assertThrows(StartupException.class, () -> conflict.awaitsSecondNode(ClusterImage.EMPTY));
    }

    /// Otherwise anybody who can reach the port could stop a cluster.
    @Test
    void anEstablishedClusterContinues() {
        assertFalse(new ClusterConflict(dir, peers, false, clock).isNewAndAlone());
        var old = new ClusterConflict(dir, peers, true, clock);
        clock.nowNs += Duration.ofMinutes(10).toNanos();
        assertFalse(old.isNewAndAlone());
        var withSecondNode = new ClusterConflict(dir, peers, true, clock);
        assertTrue(withSecondNode.isNewAndAlone());
        withSecondNode.onAuthenticated(3, new HostPort("10.0.0.3", 9093));
        assertFalse(withSecondNode.isNewAndAlone());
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
