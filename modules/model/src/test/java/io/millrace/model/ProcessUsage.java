package io.millrace.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The CPU time of some processes and their descendants, as last sampled. Only Linux tells which thread has started
/// a process; elsewhere none is found. Not thread-safe.
final class ProcessUsage {

    // The fields of /proc/PID/stat, counted from the name.
    private static final int USER_TIME = 12;
    private static final int SYSTEM_TIME = 13;
    private static final int TICK_MS = 10;

    private final Map<Path, Long> ticks = new HashMap<>();

    /// The directory of this thread in `/proc`.
    static Path currentThread() {
        var self = Path.of("/proc/thread-self");
        try {
            return self.toRealPath();
        } catch (IOException notLinux) {
            return self;
        }
    }

    /// The directories of the running processes that a thread has started.
    static List<Path> childrenOf(Path thread) {
        return Stream.of(read(thread.resolve("children")).split(" ", -1))
                .filter(pid -> !pid.isBlank())
                .map(pid -> Path.of("/proc", pid))
                .toList();
    }

    /// @param withDescendants finding them reads a file for each thread, so it is done only now and then
    void sample(Path process, boolean withDescendants) {
        var stat = read(process.resolve("stat"));
        if (stat.isEmpty()) return;
        var fields = stat.substring(stat.lastIndexOf(')')).split(" ", -1);
        ticks.put(process, Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[SYSTEM_TIME]));
        var threads = withDescendants ? process.resolve("task").toFile().listFiles() : null;
        if (threads == null) return;
        for (var thread : threads) childrenOf(thread.toPath()).forEach(child -> sample(child, true));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException endedOrNotLinux) {
            return "";
        }
    }

    long cpuMs() {
        return TICK_MS * ticks.values().stream().mapToLong(Long::longValue).sum();
    }

    int count() {
        return ticks.size();
    }
}
