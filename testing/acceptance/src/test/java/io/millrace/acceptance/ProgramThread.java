package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs a client program in a thread, behind the interface of a process. That saves the seconds of CPU time in which
/// a new JVM loads and compiles the client. A thread cannot be killed: [#destroy] interrupts it.
final class ProgramThread extends Process {

    /// The main method of a program; returns the exit code.
    @FunctionalInterface
    interface Program {
        int run(String[] arguments, InputStream in, PrintStream out);
    }

    private final Pipe stdin = openPipe();
    private final Pipe stdout = openPipe();
    private final Pipe stderr = openPipe();
    private final Thread thread;

    /// Read only after the end of the thread.
    private int exitCode = 1;

    ProgramThread(Program program, List<String> arguments) {
        thread = Thread.ofPlatform().daemon().start(() -> run(program, arguments.toArray(String[]::new)));
    }

    private void run(Program program, String[] arguments) {
        try (var in = Channels.newInputStream(stdin.source());
                var _ = stdin.sink();
                var out = new PrintStream(Channels.newOutputStream(stdout.sink()), true, UTF_8);
                var err = new PrintStream(Channels.newOutputStream(stderr.sink()), true, UTF_8)) {
            try {
                exitCode = program.run(arguments, in, out);
            } catch (RuntimeException e) {
                e.printStackTrace(err);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Pipe openPipe() {
        try {
            return Pipe.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public OutputStream getOutputStream() {
        return Channels.newOutputStream(stdin.sink());
    }

    @Override
    public InputStream getInputStream() {
        return Channels.newInputStream(stdout.source());
    }

    @Override
    public InputStream getErrorStream() {
        return Channels.newInputStream(stderr.source());
    }

    @Override
    public boolean isAlive() {
        return thread.isAlive();
    }

    @Override
    public int waitFor() throws InterruptedException {
        thread.join();
        return exitCode;
    }

    @Override
    public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
        return thread.join(Duration.of(timeout, unit.toChronoUnit()));
    }

    @Override
    public int exitValue() {
        if (isAlive()) throw new IllegalThreadStateException("the program is still running");
        return exitCode;
    }

    @Override
    public void destroy() {
        thread.interrupt();
    }
}
