package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.millrace.model.Seeds;
import io.millrace.sim.InvariantViolation;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Crash recovery of a log directory.
class CrashScenarioTest {

    @Test
    @Tag("seeds")
    void durableRecordsSurvive() {
        Scenario.CRASHES.runSeeds(10_000);
    }

    /// Crashes the same run at its first disk change, then at its second, and so on to the last.
    @Tag("seeds")
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "4, 10", "5, 10", "8, 10"})
    void aCrashAtAnyDiskChangeIsRecovered(long seed, int powerFailuresInTen) {
        var settings = new CrashScenarioConfig(2, 2, 80, powerFailuresInTen, true, 0, false);
        for (long last = 1; ; last += Seeds.step()) {
            var scenario = new CrashScenario(new SplittableRandom(seed), settings, last, null);
            try {
                scenario.run();
            } catch (InvariantViolation e) {
                fail("seed %d, a crash at change %d: %s".formatted(seed, last, e.getMessage()), e);
            }
            if (!scenario.hasCrashed()) {
                assertTrue(last > 100, "only " + last + " changes");
                return;
            }
        }
    }
}
