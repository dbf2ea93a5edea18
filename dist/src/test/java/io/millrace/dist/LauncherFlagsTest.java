package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The launcher on a later JDK, which has dropped some of its flags.
class LauncherFlagsTest {

    private static final String KEPT = "-XX:-UsePerfData";

    private final Sandbox sandbox;
    private final Path home;

    LauncherFlagsTest(@TempDir Path folder) throws IOException {
        sandbox = new Sandbox(folder);
        home = sandbox.distribution();
        sandbox.jdk("later", "29");
        sandbox.set("FAKE_REFUSES", "--sun-misc-unsafe-memory-access=allow -XX:+UseSerialGC -Xlog:cds*=off -XX:+Typo");
        sandbox.set("FAKE_IGNORES", "-XX:+UseCompactObjectHeaders");
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "version", "sim"})
    void theJdkIsAskedOnceWhichFlagsToLeaveOut(String command) throws Exception {
        assertStarts(command);
        Files.delete(sandbox.path("home/probes"));
        assertStarts(command);
        assertFalse(Files.exists(sandbox.path("home/probes")));
    }

    @Test
    void aDamagedAnswerIsNotBelieved() throws Exception {
        assertStarts("start");
        Path answer;
        try (var files = Files.list(sandbox.path("home/.cache/millrace"))) {
            answer = files.findFirst().orElseThrow();
        }
        var intact = Files.readString(answer);
        for (var damaged : List.of("", "\n", "\0".repeat(intact.length()), intact.replace("unsafe", "unsafd"))) {
            Files.writeString(answer, damaged);
            assertStarts("start");
        }
        Files.delete(answer);
        Files.createDirectory(answer);
        assertStarts("start");
    }

    @Test
    void anotherBuildOfTheSameVersionIsAskedAgain() throws Exception {
        assertStarts("start");
        sandbox.write("jdks/later/lib/server/libjvm.so", "another build");
        sandbox.set("FAKE_REFUSES", "-XX:+ExitOnOutOfMemoryError");
        assertStarts("start");
    }

    /// Nobody knows yet which machine code a later JDK stores.
    @Test
    void aCacheOfALaterJdkServesOneKindOfProcessor() throws Exception {
        sandbox.machine(home, 2, 2);
        sandbox.write("root/proc/cpuinfo", "flags : sse2 avx2");
        sandbox.set("MILLRACE_AOT", "on");
        sandbox.set("MILLRACE_AOT_AFTER", "20");
        sandbox.run(home, "prepare");
        assertTrue(usesCache());
        sandbox.write("root/proc/cpuinfo", "flags : sse2");
        assertFalse(usesCache());
    }

    @Test
    void jdk25IsNotAsked() throws Exception {
        sandbox.jdk("current", "25.0.3");
        sandbox.set("FAKE_REFUSES", "");
        assertEquals(0, sandbox.run(home, "start").exit());
        assertFalse(Files.exists(sandbox.path("home/probes")));
    }

    @Test
    void aMistypedFlagOfTheUserIsReported() throws Exception {
        sandbox.set("MILLRACE_JVM_OPTS", "-XX:+Typo");
        assertEquals(
                "Unrecognized option: -XX:+Typo", sandbox.run(home, "start").sentence());
    }

    @Test
    void aJvmThatCannotStartAtAllLosesNoFlags() throws Exception {
        sandbox.set("FAKE_EXIT", "1");
        assertEquals(1, sandbox.run(home, "start").exit());
        sandbox.set("FAKE_EXIT", "0");
        assertStarts("start");
    }

    @Test
    void theAnswerNeedNotBeSaved() throws Exception {
        sandbox.set("XDG_CACHE_HOME", "/dev/null");
        assertStarts("version");
    }

    @Test
    void startUpCachesAreTrainedAndUsed() throws Exception {
        sandbox.set("MILLRACE_AOT", "on");
        assertEquals("", sandbox.run(home, "prepare").err());
        assertTrue(usesCache());
    }

    private boolean usesCache() throws Exception {
        return assertStarts("start").out().stream().anyMatch(flag -> flag.startsWith("-XX:AOTCache="));
    }

    private Sandbox.Outcome assertStarts(String command) throws Exception {
        var outcome = sandbox.run(home, command);
        assertEquals("", outcome.err());
        assertTrue(outcome.out().contains(KEPT), outcome.toString());
        return outcome;
    }
}
