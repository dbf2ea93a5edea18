package io.millrace.dist;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class FirstStartScenario {

    @Test
    void theLauncherBuildsABareCheckout() throws Exception {
        InstallationScript.run("sh/first-start", Path.of(".."));
    }
}
