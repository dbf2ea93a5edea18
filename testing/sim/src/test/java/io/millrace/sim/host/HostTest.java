package io.millrace.sim.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class HostTest {

    private static SimulationContext simulation(boolean hasReliablePower) {
        for (long seed = 1; ; seed++) {
            var simulation = new SimulationContext(new SplittableRandom(seed), null);
            if (simulation.hasReliablePower() == hasReliablePower) return simulation;
        }
    }

    private static String runAfterPowerFailure(boolean hasReliablePower) {
        var host = new Host(simulation(hasReliablePower), 1, new SplittableRandom(1));
        host.startProcess(1);
        host.kill();
        host.losePower();
        return host.disk().bootId();
    }

    @Test
    void powerFailsEvenWithoutARunningProcess() {
        assertEquals("run 2", runAfterPowerFailure(false));
    }

    @Test
    void powerDoesNotFailInRunsWithReliablePower() {
        assertEquals("run 1", runAfterPowerFailure(true));
    }
}
