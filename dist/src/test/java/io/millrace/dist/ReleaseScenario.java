package io.millrace.dist;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// What a release promises: anybody gets the same files, and the archive runs on other processors.
@Tag("nightly")
@Tag("release")
@Isolated
class ReleaseScenario {

    @Test
    void twoBuildsOfACommitAreIdenticalAndRun() throws Exception {
        InstallationScript.assertPossible();
        InstallationScript.run("sh/release", Path.of(".."));
    }

    @Test
    void theArchiveRunsOnArm64() throws Exception {
        InstallationScript.assertPossible();
        InstallationScript.run("sh/arm64", Path.of(System.getProperty("dist.tarball", "")));
    }
}
