package io.millrace.node.logging;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Writes log lines to standard error on a thread of its own. So nobody else waits while nobody reads them, for example
/// because a terminal is paused or the journal has stopped.
///
/// Lines are dropped and counted while too many wait. Those that must not be lost have as much space again, and are
/// accepted even above that: what causes them has to be refused while the writer [is behind][#isBehind]. Any thread.
final class StderrWriter {

    /// The limit for the lines that wait, in characters. Half of it is for lines that must not be lost.
    static final int MAX_CHARS = 4 << 20;

    private static final long FLUSH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private final Consumer<String> output;

    /// All fields are guarded by this object.
    private final Queue<String> lines = new ArrayDeque<>();

    /// The characters in `lines`, and in the line that is being written.
    private long waitingChars;

    private long dropped;

    private StderrWriter(Consumer<String> output) {
        this.output = output;
    }

    /// @param output writes one line, and may block
    static StderrWriter start(Consumer<String> output) {
        var writer = new StderrWriter(output);
        Thread.ofPlatform().name("log").daemon().start(writer::run);
        return writer;
    }

    /// Adds a line, or drops it if too many wait.
    ///
    /// @param isKept whether the line must not be dropped
    synchronized void write(String line, boolean isKept) {
        if (!isKept && waitingChars + line.length() > MAX_CHARS / 2) {
            dropped++;
            return;
        }
        addNotice();
        add(line);
    }

    private void add(String line) {
        lines.add(line);
        waitingChars += line.length();
        notifyAll();
    }

    /// Says where lines are missing.
    private void addNotice() {
        if (dropped == 0) return;
        long count = dropped;
        dropped = 0;
        add("%s WARN  StderrWriter: %d lines are missing here, because standard error was not read in time%n"
                .formatted(StderrLogProvider.linePrefix(), count));
    }

    /// Whether so many lines wait that nothing should be done of which a line must be kept.
    synchronized boolean isBehind() {
        return waitingChars > MAX_CHARS;
    }

    /// Waits until all lines are written, but not for long if nobody reads them.
    synchronized void flush() throws InterruptedException {
        long startNs = System.nanoTime();
        long leftNs = FLUSH_TIMEOUT_NS;
        while (waitingChars > 0 && leftNs > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            leftNs = FLUSH_TIMEOUT_NS - (System.nanoTime() - startNs);
        }
    }

    private void run() {
        try {
            while (true) {
                var line = take();
                output.accept(line);
                onWritten(line);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // nobody interrupts it; the process ends
        }
    }

    private synchronized String take() throws InterruptedException {
        while (true) {
            if (lines.isEmpty()) addNotice();
            var line = lines.poll();
            if (line != null) return line;
            wait();
        }
    }

    private synchronized void onWritten(String line) {
        waitingChars -= line.length();
        notifyAll();
    }
}
