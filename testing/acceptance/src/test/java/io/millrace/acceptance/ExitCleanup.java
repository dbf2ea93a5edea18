package io.millrace.acceptance;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Kills processes and deletes temporary directories that the tests left behind, when this JVM exits.
final class ExitCleanup {

    private static final Set<ProcessHandle> PROCESSES = ConcurrentHashMap.newKeySet();
    private static final Set<Path> FOLDERS = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(ExitCleanup::cleanUp));
    }

    private ExitCleanup() {}

    static void register(ProcessHandle process) {
        PROCESSES.add(process);
    }

    static void register(Path directory) {
        FOLDERS.add(directory);
    }

    static void unregister(Path directory) {
        FOLDERS.remove(directory);
    }

    private static void cleanUp() {
        // Waiting goes by the process id, which another process may have by now.
        PROCESSES.removeIf(process -> !process.isAlive());
        PROCESSES.forEach(ProcessHandle::destroyForcibly);
        for (var process : PROCESSES) {
            process.onExit().join();
        }
        FOLDERS.forEach(TempDirectories::delete);
    }
}
