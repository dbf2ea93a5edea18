package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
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
    private static final Duration TIMEOUT = Duration.ofMinutes(25);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "power-cut --cycles 10",
                "full-disk",
                "broken-disk",
                "wrong-clock",
                "resize",
                "busy-cluster",
                "soak --minutes 16",
                "cluster-faults --rounds 5"
            })
    void theScriptPasses(String command) {
        run(List.of(command.split(" ", -1)));
    }

    /// [RollingUpgradeScenario] upgrades the previous release.
    @ParameterizedTest
    @ValueSource(strings = {"9677a8e", "1c087a8", "a18a764"})
    void aClusterOfAReleaseIsUpgraded(String release) {
        run(List.of("rolling-upgrade", Releases.distribution(release).toString(), "--once"));
    }

    private static void run(List<String> words) {
        var command = new ArrayList<>(words);
        command.set(0, SCRIPTS.resolve(words.getFirst()).toString());
        var environment = Map.of("JAVA_HOME", System.getProperty("java.home"));
        try (var script = ChildProcess.start(String.join(" ", words), SCRIPTS, command, environment)) {
            assertEquals(0, script.awaitExit(TIMEOUT), script::transcript);
        }
    }
}
