package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.millrace.metadata.image.ClusterLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Provides the distributions of earlier releases, which `testing/build-release` builds once and keeps.
final class Releases {

    /// The commit of the latest release, 0.6, whose programs must work with this build.
    static final String PREVIOUS = "48a47e9d8";

    /// The feature level of [#PREVIOUS].
    static final ClusterLevel PREVIOUS_LEVEL = ClusterLevel.PAUSED_FETCHES;

    /// Creating start-up caches for a release takes longer than they save in a few starts.
    static final Map<String, String> ENVIRONMENT = Map.of("MILLRACE_AOT", "off");

    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(15);
    private static final int EXIT_NO_HISTORY = 3;

    private Releases() {}

    /// The unpacked distribution of a commit. Skips the test if the checkout lacks the history to build it from.
    static Path distribution(String commit) {
        var command = List.of("../build-release", commit);
        var environment = Map.of("JAVA_HOME", System.getProperty("java.home"));
        try (var build = ChildProcess.start("the build of " + commit, Path.of("."), command, environment)) {
            int exitCode = build.awaitExit(BUILD_TIMEOUT);
            assumeFalse(exitCode == EXIT_NO_HISTORY, build::transcript);
            assertEquals(0, exitCode, build::transcript);
            return Path.of(build.lines().getLast());
        }
    }
}
