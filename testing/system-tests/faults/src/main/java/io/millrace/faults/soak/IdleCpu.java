package io.millrace.faults.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// The CPU time that a process takes while its clients write nothing, from the statistics of Linux's scheduler.
final class IdleCpu {

    private static final int WINDOWS = 4;

    private IdleCpu() {}

    /// Milliseconds per second in the quietest of four seconds. The other seconds include work that traffic has
    /// left.
    static double measure(long pid) throws Exception {
        double lowest = Double.MAX_VALUE;
        for (int i = 0; i < WINDOWS; i++) {
            long startNs = System.nanoTime();
            var before = threadTimesNs(pid);
            Thread.sleep(Duration.ofSeconds(1));
            long elapsedNs = System.nanoTime() - startNs;
            long usedNs = threadTimesNs(pid).entrySet().stream()
                    .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
                    .sum();
            lowest = Math.min(lowest, 1e3 * usedNs / elapsedNs);
        }
        return lowest;
    }

    /// Without the compilers, whose work in the first months would hide growth.
    private static Map<Path, Long> threadTimesNs(long pid) throws IOException {
        var times = new HashMap<Path, Long>();
        try (var threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            for (var thread : threads) {
                try {
                    if (Files.readString(thread.resolve("comm")).contains("Compiler")) continue;
                    times.put(
                            thread,
                            Long.parseLong(Files.readString(thread.resolve("schedstat"))
                                    .split(" ", -1)[0]));
                } catch (IOException e) {
                    if (Files.exists(thread)) throw e; // else the thread has ended
                }
            }
        }
        return times;
    }
}
