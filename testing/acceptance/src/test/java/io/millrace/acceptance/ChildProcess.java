package io.millrace.acceptance;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// A process that a test started: reads its output line by line, writes to its input, and ends it. It is killed
/// when this JVM exits.
final class ChildProcess implements AutoCloseable {

    private final String name;
    private final Process process;
    private final Lines stdout;
    private final Lines stderr;

    ChildProcess(String name, Process process) {
        this.name = name;
        this.process = process;
        this.stdout = new Lines(process.getInputStream());
        this.stderr = new Lines(process.getErrorStream());
    }

    static ChildProcess start(String name, Path directory, List<String> command) {
        return start(name, directory, command, Map.of());
    }

    /// @param directory   the working directory
    /// @param environment variables to add to those of this JVM
    static ChildProcess start(String name, Path directory, List<String> command, Map<String, String> environment) {
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().putAll(environment);
        try {
            var process = builder.start();
            ExitCleanup.register(process.toHandle());
            return new ChildProcess(name, process);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name + ": " + String.join(" ", command), e);
        }
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /// Writes a line to its standard input.
    void writeLine(String line) {
        try {
            var in = process.getOutputStream();
            in.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            in.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(transcript(), e);
        }
    }

    /// Closes its standard input.
    void closeInput() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(transcript(), e);
        }
    }

    /// The lines of its standard output so far.
    List<String> lines() {
        return stdout.snapshot();
    }

    /// The lines of its standard error so far.
    List<String> errorLines() {
        return stderr.snapshot();
    }

    /// The lines of its standard output that start with `word` and a blank, without that prefix.
    List<String> lines(String word) {
        var prefix = word + " ";
        return lines().stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    /// Waits until the output so far satisfies `wanted`. Fails if the process ends before that.
    void awaitLines(String what, Predicate<List<String>> wanted) {
        try {
            Await.until(name + ": " + what, () -> {
                boolean hasEnded = !isAlive();
                if (hasEnded) awaitExit(Await.DEFAULT_TIMEOUT);
                if (wanted.test(lines())) return true;
                if (hasEnded) throw new AssertionError("ended before " + what);
                return false;
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + transcript(), e);
        }
    }

    void awaitLine(String word) {
        awaitLines(
                "a line '" + word + "'",
                lines -> lines.stream().anyMatch(line -> line.equals(word) || line.startsWith(word + " ")));
    }

    /// Waits for its end and returns the exit code. Its whole output has been read then.
    int awaitExit(Duration atMost) {
        try {
            if (!process.waitFor(atMost.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError("the process did not end within " + atMost + "\n" + transcript());
            }
            stdout.awaitEnd();
            stderr.awaitEnd();
            return process.exitValue();
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while waiting for " + name, e);
        }
    }

    /// Waits for its end, and fails if the exit code is not 0.
    ChildProcess awaitSuccess() {
        int code = awaitExit(Await.DEFAULT_TIMEOUT);
        if (code != 0) throw new AssertionError("exit code " + code + "\n" + transcript());
        return this;
    }

    /// Sends SIGTERM.
    void terminate() {
        process.destroy();
    }

    /// Sends SIGKILL and waits for the end of the process.
    void kill9() {
        if (process instanceof ProgramThread) throw new IllegalStateException("use JavaClient.startProcess");
        process.destroyForcibly();
        awaitExit(Await.DEFAULT_TIMEOUT);
    }

    @Override
    public void close() {
        if (!isAlive()) return;
        process.destroyForcibly();
        awaitExit(Await.DEFAULT_TIMEOUT);
    }

    /// Its name and its last lines of output, for failure messages.
    String transcript() {
        return name + "\n--- stdout\n" + tail(lines()) + "\n--- stderr\n" + tail(errorLines());
    }

    private static String tail(List<String> lines) {
        return String.join("\n", lines.subList(Math.max(0, lines.size() - 60), lines.size()));
    }

    /// Reads one output stream to its end in a thread of its own.
    private static final class Lines {

        private final List<String> lines = new ArrayList<>();
        private final Thread reader;

        Lines(InputStream stream) {
            reader = Thread.ofVirtual().start(() -> read(stream));
        }

        private void read(InputStream stream) {
            try (var text = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
                for (String line = text.readLine(); line != null; line = text.readLine()) {
                    synchronized (lines) {
                        lines.add(line);
                    }
                }
            } catch (IOException e) {
                synchronized (lines) {
                    lines.add("(reading ended: " + e.getMessage() + ")");
                }
            }
        }

        List<String> snapshot() {
            synchronized (lines) {
                return List.copyOf(lines);
            }
        }

        void awaitEnd() throws InterruptedException {
            // A grandchild may keep the stream open after the end of its parent.
            var _ = reader.join(Duration.ofSeconds(2));
        }
    }
}
