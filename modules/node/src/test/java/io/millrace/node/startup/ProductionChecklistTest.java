package io.millrace.node.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProductionChecklistTest {

    private static final long GIB = 1L << 30;

    private final Path proc;
    private final Path data;

    ProductionChecklistTest(@TempDir Path folder) throws IOException {
        proc = folder.resolve("proc");
        data = Files.createDirectory(folder.resolve("my data")).toRealPath();
        write("self/mounts", "/dev/vda / ext4 rw 0 0");
        write("swaps", "Filename\n/swapfile");
        write("sys/vm/swappiness", "1");
        write("sys/net/core/somaxconn", "4096");
    }

    @Test
    void aPreparedMachineHasNoProblems() {
        assertEquals(List.of(), problems(20_000, 4 * GIB));
    }

    @Test
    void lowLimitsAreReported() throws IOException {
        assertOnly("LimitNOFILE", problems(4_096, GIB));
        assertOnly("5120 of 8192 MiB", problems(20_000, 5 * GIB));
        write("sys/net/core/somaxconn", "128");
        assertOnly("net.core.somaxconn is 128", problems(20_000, GIB));
    }

    @Test
    void swappinessMattersOnlyWithSwap() throws IOException {
        write("sys/vm/swappiness", "60");
        assertOnly("vm.swappiness is 60", problems(20_000, GIB));
        write("swaps", "Filename");
        assertEquals(List.of(), problems(20_000, GIB));
    }

    @ParameterizedTest
    @CsvSource({"tmpfs rw, a reboot", "overlay rw, a volume", "nfs4 rw, untested", "'ext4 rw,nobarrier', power failure"
    })
    void theInnermostMountCounts(String mount, String expected) throws IOException {
        write(
                "self/mounts",
                "x %s %s 0 0\n/dev/vda / ext4 rw 0 0".formatted(data.toString().replace(" ", "\\040"), mount));
        assertOnly(expected, problems(20_000, GIB));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tmpfs rw", "ramfs rw", "overlay rw", "ext4 rw,nobarrier", "btrfs rw,nobarrier"})
    void aNodeForANetworkRefusesADirectoryThatCannotBeDurable(String mount) throws Exception {
        write("self/mounts", "x / %s 0 0".formatted(mount));
        var refusal = assertThrows(StartupException.class, () -> start("0.0.0.0", false));
        assertTrue(String.valueOf(refusal.getMessage()).contains("volatile.data.ok=true"), refusal::toString);
        start("0.0.0.0", true);
        start("127.0.0.1", false);
    }

    @Test
    void anUntestedOrUnknownFileSystemIsNotRefused() throws Exception {
        write("self/mounts", "x / zfs rw 0 0");
        start("0.0.0.0", false);
        Files.delete(proc.resolve("self/mounts"));
        start("0.0.0.0", false);
    }

    private void start(String host, boolean isVolatileOk) throws StartupException {
        var config = NodeConfig.of(Map.of(
                "listeners",
                "PLAINTEXT://" + host + ":9092",
                "advertised.listeners",
                "PLAINTEXT://127.0.0.1:9092",
                "insecure.ok",
                "true",
                "log.dirs",
                data.resolve("not/created/yet").toString(),
                "volatile.data.ok",
                Boolean.toString(isVolatileOk)));
        ProductionChecklist.requireDurableData(config, proc);
    }

    @Test
    void whatCannotBeReadIsUnknown() throws IOException {
        Files.delete(proc.resolve("self/mounts"));
        write("sys/vm/swappiness", "");
        assertOnly(
                "unknown, so check by hand: the limit of open files, the file system of " + data + ", swap",
                problems(0, GIB));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theFilesOfLinuxAreUnderstood() {
        var problems =
                new ProductionChecklist(Path.of("/proc"), 20_000, GIB, 8 * GIB).problems(List.of(Path.of("/dev/shm")));
        assertTrue(problems.getFirst().contains("is on tmpfs"), problems::toString);
    }

    private List<String> problems(long openFiles, long heapBytes) {
        return new ProductionChecklist(proc, openFiles, heapBytes, 8 * GIB).problems(List.of(data));
    }

    private static void assertOnly(String expected, List<String> problems) {
        assertTrue(problems.size() == 1 && problems.getFirst().contains(expected), problems::toString);
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(proc.resolve(name).resolve("..").normalize());
        Files.writeString(proc.resolve(name), text + "\n");
    }
}
