package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.DerivedDefaults.HostResources;
import io.millrace.config.LayeredServerConfig;
import io.millrace.rpc.ClusterKey;
import io.millrace.sim.host.Host;
import io.millrace.sim.host.SimulationContext;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// A voter whose disk was full must resume by itself: it is still in the voter set, so the controller does not add
/// it again.
class FullVoterTest {

    private static final int TIMEOUT_MS = 60_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulationContext simulation = new SimulationContext(random.split(), null);
    private final Host host = new Host(simulation, 1, random.split());
    private final ClusterNode member = new ClusterNode(
            host,
            host,
            new NodeSettings(
                    ClusterKey.random(new SecureRandom()),
                    LayeredServerConfig.of(Map.of(), new HostResources(1, 1 << 28, 1000, false, 1)),
                    1),
            random.split());

    @Test
    void itResumesWhenThereIsDiskSpace() {
        member.start();
        until(this::hasQuorum);
        host.limitFreeSpace(0);
        until(() -> !hasQuorum());
        host.removeSpaceLimit();
        until(this::hasQuorum);
    }

    /// Whether the quorum, which is only this node, can commit.
    private boolean hasQuorum() {
        var life = member.runningProcess();
        return life != null
                && life.isReady()
                && life.quorum()
                        .peers()
                        .hadQuorumContactWithin(
                                Duration.ofSeconds(1), life.image().index());
    }

    private void until(BooleanSupplier condition) {
        long endMs = simulation.eventQueue().elapsedMs() + TIMEOUT_MS;
        while (!condition.getAsBoolean()) {
            assertTrue(
                    simulation.eventQueue().elapsedMs() < endMs, "the condition is not met after a simulated minute");
            simulation.eventQueue().step();
        }
    }
}
