package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A seed gives the same run in every JVM. Two runs in one JVM do not prove that: the identity hashes of objects
/// and enums, and the order of `Set.of`, differ only between JVMs.
@Tag("full")
class OtherProcessTest {

    private static final List<String> SEEDS = List.of("1", "2");

    /// The main method of the other JVM: runs the seeds, and prints their hashes.
    static void main(String... seeds) {
        for (var seed : seeds) System.out.println(hashOf(seed));
    }

    private static String hashOf(String seed) {
        var simulation = new ClusterSimulation(Long.parseLong(seed), null);
        simulation.run();
        return "day %s is %x".formatted(seed, simulation.hash());
    }

    @Test
    void aSeedGivesTheSameRunInAnotherJvm() throws IOException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx700m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                OtherProcessTest.class.getName()));
        command.addAll(SEEDS);
        var process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var expected = SEEDS.stream().map(OtherProcessTest::hashOf).toList();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(expected, output.lines().toList());
    }
}
