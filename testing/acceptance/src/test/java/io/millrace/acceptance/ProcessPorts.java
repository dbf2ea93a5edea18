package io.millrace.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/// Tells whether a process has the TCP socket with a local port, from Linux's `/proc`. Any thread may use it.
final class ProcessPorts implements IntPredicate {

    private static final int LOCAL_ADDRESS_COLUMN = 1;
    private static final int INODE_COLUMN = 9;

    private final Path process;
    private final Map<Integer, Boolean> known = new ConcurrentHashMap<>();

    ProcessPorts(long pid) {
        process = Path.of("/proc/" + pid);
    }

    @Override
    public boolean test(int port) {
        return known.computeIfAbsent(port, this::isOpen);
    }

    private boolean isOpen(int port) {
        try (var descriptors = Files.list(process.resolve("fd"))) {
            var files = descriptors.map(ProcessPorts::target).collect(Collectors.toSet());
            var sockets = new ArrayList<String>();
            for (var table : List.of(process.resolve("net/tcp"), process.resolve("net/tcp6")))
                if (Files.exists(table)) sockets.addAll(Files.readAllLines(table));
            var suffix = ":%04X".formatted(port);
            return sockets.stream()
                    .map(line -> line.strip().split(" +", -1))
                    .anyMatch(row -> row[LOCAL_ADDRESS_COLUMN].endsWith(suffix)
                            && files.contains("socket:[" + row[INODE_COLUMN] + "]"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException _) {
            return ""; // it was closed meanwhile
        }
    }
}
