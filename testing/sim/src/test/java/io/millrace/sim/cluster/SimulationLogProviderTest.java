package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.disk.DiskFullException;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.SimulationContext;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class SimulationLogProviderTest {

    private static final Logger LOG = LoggerFactory.getLogger(SimulationLogProviderTest.class);

    private static void inSimulation(Runnable test) {
        ScopedValue.where(SimulationLogProvider.SIMULATION, new SimulationContext(new SplittableRandom(1), null))
                .run(test);
    }

    @Test
    void loggedUnexpectedExceptionsAreViolations() {
        inSimulation(() -> {
            assertThrows(
                    InvariantViolation.class,
                    () -> LOG.error("loop {} could not follow", 1, new IllegalStateException()));
            assertThrows(InvariantViolation.class, () -> LOG.error("a sound disk failed", new IOException()));
            assertThrows(InvariantViolation.class, () -> LOG.warn("passed over", new IllegalArgumentException()));
        });
    }

    @Test
    void loggedConsequencesOfFaultsAreAllowed() {
        var full = new IOException("nothing was written", new DiskFullException("no space is left"));
        inSimulation(() -> assertDoesNotThrow(() -> {
            LOG.error("a log cannot be opened", full);
            LOG.warn("a file is made anew", new IOException("its end is missing"));
            LOG.error("records are missing from offset {} on", 7);
        }));
    }

    @Test
    void outsideASimulationNothingIsChecked() {
        assertDoesNotThrow(() -> LOG.error("broken on purpose", new IllegalStateException()));
    }
}
