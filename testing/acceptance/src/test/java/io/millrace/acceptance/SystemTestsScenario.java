package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the scripts in `testing/system-tests`. They measure how long clients wait, so nothing else runs meanwhile. A
/// script that cannot run on this machine fails.
@Tag("nightly")
@Isolated
@Timeout(30 * 60)
@MillraceOnly("the scripts start Millrace")
class SystemTestsScenario {

    private static final Path SCRIPTS =
            Path.of("../system-tests").toAbsolutePath().normalize();
    private static final Duration TIMEOUT = Duration.ofMinutes(29);

    @Test
    @Tag("power-cut")
    void acknowledgedRecordsSurvivePowerCuts() {
        run("power-cut", "--cycles", "10");
    }

    @Test
    @Tag("full-disk")
    void aFullDiskStopsOnlyProducers() {
        run("full-disk");
    }

    @Test
    @Tag("broken-disk")
    void aBrokenDiskAcknowledgesNothing() {
        run("broken-disk");
    }

    @Test
    @Tag("wrong-clock")
    void aWrongClockDeletesNothing() {
        run("wrong-clock");
    }

    @Test
    @Tag("resize")
    void nodesJoinAndLeaveUnderLoad() {
        run("resize");
    }

    @Test
    @Tag("busy-cluster")
    void aBusyClusterBalancesItself() {
        run("busy-cluster");
    }

    @Test
    @Tag("cluster-faults")
    void noFaultOfAClusterLosesARecord() {
        run("cluster-faults", "--rounds", "5");
    }

    /// It begins with release 0.4 instead of the previous release, so that the feature level rises under its traffic.
    @Test
    @Tag("soak")
    void nothingLeaksUnderTrafficAndFaults() {
        var old = Releases.distribution("5f0c0e3");
        run("soak", "--minutes", "16", "--old", old.toString());
    }

    @Test
    @Tag("zones")
    void sevenNodesSurviveTheLossOfEachRack() {
        run("zones");
    }

    @Test
    @Tag("year")
    void aNodeThatHasRunForAYearIsAsGoodAsNew() {
        run("year");
    }

    /// Releases 0.1 to 0.3, and the previous release. [RollingUpgradeScenario] upgrades the releases in between.
    @ParameterizedTest
    @Tag("rolling-upgrade")
    @ValueSource(strings = {"9677a8e", "1c087a8", "a18a764", Releases.PREVIOUS})
    void aClusterOfAReleaseIsUpgraded(String release) {
        run("rolling-upgrade", Releases.distribution(release).toString(), "--once");
    }

    private static void run(String... words) {
        var command = new ArrayList<>(List.of(words));
        command.set(0, SCRIPTS.resolve(words[0]).toString());
        var environment = Map.of("JAVA_HOME", System.getProperty("java.home"));
        try (var script = ChildProcess.start(String.join(" ", words), SCRIPTS, command, environment)) {
            assertEquals(0, script.awaitExit(TIMEOUT), script::transcript);
        }
    }
}
