package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The heap and the garbage collector that `bin/millrace` gives a node.
class LauncherMachineTest {

    private final Sandbox sandbox;
    private final Path home;

    LauncherMachineTest(@TempDir Path folder) throws IOException {
        sandbox = new Sandbox(folder);
        home = sandbox.distribution();
        sandbox.jdk("jdk", "25.0.3");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1  | 1   | ''            | -Xmx256m -XX:+UseSerialGC
            2  | 4   | ''            | -Xmx512m -XX:+UseSerialGC
            2  | 24  | ''            | -Xmx3072m -XX:+UseG1GC -XX:MaxNewSize=32m
            32 | 256 | ''            | -Xmx16384m -XX:+UseG1GC
            64 | 4   | ''            | -Xmx1024m -XX:+UseG1GC
            2  | 4   | -Xmx2g        | -Xmx512m -XX:+UseG1GC -XX:MaxNewSize=32m -Xmx2g
            2  | 24  | -Xmx268435456 | -Xmx3072m -XX:+UseSerialGC -Xmx268435456
            2  | 24  | -Xmn1g        | -Xmx3072m -XX:+UseG1GC
            2  | 24  | -XX:+UseZGC   | -Xmx3072m -XX:+UseZGC
            """)
    void theyFollowTheMachineAndTheUsersOptions(int cores, int gib, String options, String expected) throws Exception {
        sandbox.machine(home, cores, gib);
        sandbox.set("MILLRACE_JVM_OPTS", options);
        assertEquals(expected, memoryOptions());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0::/pod/node           | pod/cpu.max              | 950000 100000 | 320
            0::/pod/node           | pod/cpu.max              | max 100000    | 512
            3:cpu,cpuacct:/pod/one | cpu/pod/cpu.cfs_quota_us | 50000         | 256
            3:cpu,cpuacct:/pod/one | cpu/pod/cpu.cfs_quota_us | -1            | 512
            """)
    void aCpuQuotaCountsAsFewerCores(String cgroup, String file, String quota, int mib) throws Exception {
        sandbox.machine(home, 32, 2);
        sandbox.write("root/proc/self/cgroup", cgroup);
        sandbox.write("root/sys/fs/cgroup/cpu/pod/cpu.cfs_period_us", "100000");
        sandbox.write("root/sys/fs/cgroup/" + file, quota);
        assertEquals("-Xmx" + mib + "m -XX:+UseSerialGC", memoryOptions());
    }

    @Test
    void aCollectorInTheVariablesOfTheJvmReplacesOurs() throws Exception {
        sandbox.machine(home, 2, 24);
        sandbox.set("JAVA_TOOL_OPTIONS", "-XX:+UseSerialGC");
        assertEquals("-Xmx3072m", memoryOptions());
    }

    private String memoryOptions() throws IOException, InterruptedException {
        var outcome = sandbox.run(home, "start");
        assertEquals("", outcome.err());
        return outcome.out().stream()
                .filter(word -> word.matches("-Xmx.*|.*GC|.*NewSize.*"))
                .collect(Collectors.joining(" "));
    }
}
