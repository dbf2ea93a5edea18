package io.millrace.node.logging;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/// Holds back the log lines of a start on a terminal. They are noise if the start is quick, and its progress report
/// if it is slow. Any thread.
final class HeldLines {

    /// At this limit, the oldest line is dropped.
    static final int MAX_LINES = 200;

    private enum State {
        HOLDING,
        RELEASED,
        DISCARDED
    }

    private final Consumer<String> output;

    /// Guarded by this object, like [#state]. All threads that log share both.
    private final Queue<String> lines = new ArrayDeque<>();

    private State state = State.HOLDING;

    HeldLines(Consumer<String> output) {
        this.output = output;
    }

    synchronized void add(String line) {
        switch (state) {
            case HOLDING -> {
                if (lines.size() == MAX_LINES) lines.remove();
                lines.add(line);
            }
            case RELEASED -> output.accept(line);
            case DISCARDED -> {}
        }
    }

    /// Writes the held lines, and from now on each line at once. Does nothing after [#discard].
    synchronized void release() {
        if (state != State.HOLDING) return;
        state = State.RELEASED;
        lines.forEach(output);
        lines.clear();
    }

    /// Drops the held lines, and all later lines.
    synchronized void discard() {
        state = State.DISCARDED;
        lines.clear();
    }
}
