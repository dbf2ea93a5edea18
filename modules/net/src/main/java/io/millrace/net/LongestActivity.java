package io.millrace.net;

import org.jspecify.annotations.Nullable;

/// What takes longest in an iteration of an event loop: a task, or a part of it that has said what it is. Costs a
/// reading of the clock for each. Belongs to one loop.
final class LongestActivity {

    private @Nullable Object current;
    private long startNs;
    private @Nullable Object longest;
    private long longestNs;

    /// The loop does this from now on.
    void start(Object activity, long nowNs) {
        end(nowNs);
        current = activity;
    }

    /// The current activity ends.
    void end(long nowNs) {
        long durationNs = nowNs - startNs;
        if (current != null && durationNs > longestNs) {
            longestNs = durationNs;
            longest = current;
        }
        startNs = nowNs;
        current = null;
    }

    /// Forgets the iteration, so that an idle loop keeps no reference to a task.
    void clear() {
        longest = null;
        longestNs = 0;
    }

    /// In nanoseconds.
    long durationNs() {
        return longestNs;
    }

    /// The name of the longest activity: itself if it is a text, the purpose of a connection, or the simple name of a
    /// class. That of a lambda is the class that contains it.
    String name() {
        return switch (longest) {
            case null -> "nothing";
            case String name -> name;
            case SocketConnection connection -> "a connection of " + connection.listenerName();
            case Class<?> type -> simpleName(type);
            case Object task -> simpleName(task.getClass());
        };
    }

    private static String simpleName(Class<?> type) {
        var name = type.getName();
        int lambda = name.indexOf("$$");
        if (lambda > 0) name = name.substring(0, lambda);
        return name.substring(name.lastIndexOf('.') + 1).replace('$', '.');
    }
}
