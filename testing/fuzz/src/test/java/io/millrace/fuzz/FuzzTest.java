package io.millrace.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class FuzzTest {

    private static final int SEEDED_RUNS = 3_000;
    private static final int TIMEOUT_MINUTES = 5;

    /// Keeps the input of a finding.
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /// Checks all seeds, and inputs near them.
    @Test
    @Tag("full")
    void aShortSeededRunFindsNothing() throws Exception {
        var output = fuzz(Targets.ALL, Fuzzer.Length.SHORT, "-seed=1", "-runs=" + SEEDED_RUNS);
        assertTrue(output.contains("Done " + SEEDED_RUNS + " runs"), output);
    }

    @ParameterizedTest
    @FieldSource("io.millrace.fuzz.Targets#NAMES")
    @Tag("nightly")
    void aMinuteWithANewSeedFindsNothing(String target) throws Exception {
        var output = fuzz(target, Fuzzer.Length.LONG, "-max_total_time=60");
        assertTrue(output.contains("Done "), output);
    }

    /// Returns what Jazzer prints, which includes its seed.
    private String fuzz(String target, Fuzzer.Length length, String... limits)
            throws IOException, InterruptedException {
        var log = folder.resolve("jazzer.log");
        var process = Fuzzer.process(
                        target,
                        folder,
                        length,
                        Stream.concat(Stream.of(limits), Stream.of("corpus")).toList())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertTrue(process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES), "Jazzer does not end; see " + log);
        } finally {
            process.destroyForcibly();
        }
        var output = Files.readString(log, ISO_8859_1);
        var finding = output.substring(Math.max(0, output.indexOf("== Java Exception")));
        assertEquals(List.of(), Fuzzer.findings(folder), finding);
        assertEquals(0, process.exitValue(), output);
        return output;
    }
}
