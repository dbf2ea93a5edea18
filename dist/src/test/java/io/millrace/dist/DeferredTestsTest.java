package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A build of all modules skips the tests in most of them. If no other module ran these tests, nobody would notice.
@Tag("checks")
class DeferredTestsTest {

    @Test
    void theTestsOfEveryModuleRunSomewhere() throws IOException {
        var runners = pomOf("testing/unit") + pomOf("testing/simulations");
        var modules = Pattern.compile("<module>(.*?([^/]+))</module>")
                .matcher(pomOf("."))
                .results()
                .toList();
        assertTrue(modules.size() > 30, "found only " + modules.size() + " modules");
        for (var module : modules) {
            var testJar = ">" + module.group(2) + "</artifactId><version>${project.version}</version><type>test-jar<";
            assertTrue(
                    runners.contains(testJar) || pomOf(module.group(1)).contains("<tests.deferred>false<"),
                    "add the test jar of " + module.group(1) + " to testing/unit/pom.xml");
        }
    }

    private static String pomOf(String module) throws IOException {
        return Files.readString(Path.of("..", module, "pom.xml"));
    }
}
