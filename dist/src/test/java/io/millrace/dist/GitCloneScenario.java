package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// The first commands of the README, and the page about tests, in a clone of the repository.
@Tag("nightly")
@Tag("git-clone")
@Isolated
class GitCloneScenario {

    @Test
    void nodeIsBuiltAndStarted() throws Exception {
        assertTrue(Files.exists(Path.of("../.git")), "this checkout is no git repository");
        InstallationScript.assertPossible();
        InstallationScript.run("sh/git-clone", Path.of(".."));
    }

    @Test
    void anApplicationIsTestedAsTheManualSays() throws Exception {
        InstallationScript.run("python/testing_page.py", Path.of(".."));
    }
}
