package io.millrace.faults;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Runs short shell commands.
public final class Shell {

    private Shell() {}

    /// Runs the command, and returns its output.
    ///
    /// @throws IOException when its exit code is not 0
    public static String run(List<String> command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int code = process.waitFor();
        if (code != 0)
            throw new IOException(String.join(" ", command) + " failed with exit code " + code + ": " + output.strip());
        return output;
    }

    public static String run(String... command) throws IOException, InterruptedException {
        return run(List.of(command));
    }

    /// Kills the processes that this JVM has started when it exits.
    public static void killChildrenAtExit() {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    }
}
