package io.millrace.replica.host;

import io.millrace.model.Clock;
import io.millrace.net.Loop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// The timers of a state machine on one event loop, by key.
///
/// Most timers are reset long before they expire: every heartbeat extends a session timeout. So setting a timer to
/// a later time only stores the new deadline; when the loop's timer fires too early, it is scheduled again for the
/// rest.
final class TimerTable<C> {

    private final Loop loop;
    private final Clock clock;
    private final BiConsumer<String, C> onExpired;
    private final Map<String, Entry<C>> entries = new HashMap<>();

    private static final class Entry<C> {
        private C command;
        private long deadlineNs;

        /// When `timer` fires: at the deadline or before.
        private long scheduledNs;

        private Loop.Timer timer = () -> {};

        private Entry(C command) {
            this.command = command;
        }
    }

    /// @param onExpired receives the key and the command of each expired timer, after its removal
    TimerTable(Loop loop, Clock clock, BiConsumer<String, C> onExpired) {
        this.loop = loop;
        this.clock = clock;
        this.onExpired = onExpired;
    }

    void set(String key, long delayMs, C command) {
        long nowNs = clock.monotonicNs();
        long deadlineNs = nowNs + TimeUnit.MILLISECONDS.toNanos(Math.max(delayMs, 0));
        var entry = entries.get(key);
        if (entry == null) {
            entry = new Entry<>(command);
            entries.put(key, entry);
            entry.deadlineNs = deadlineNs;
            schedule(key, entry, nowNs);
            return;
        }
        entry.command = command;
        entry.deadlineNs = deadlineNs;
        if (entry.scheduledNs - deadlineNs <= 0) return;
        entry.timer.cancel();
        schedule(key, entry, nowNs);
    }

    void cancel(String key) {
        var entry = entries.remove(key);
        if (entry != null) entry.timer.cancel();
    }

    void clear() {
        entries.values().forEach(entry -> entry.timer.cancel());
        entries.clear();
    }

    int size() {
        return entries.size();
    }

    private void schedule(String key, Entry<C> entry, long nowNs) {
        entry.scheduledNs = entry.deadlineNs;
        entry.timer = loop.schedule(entry.deadlineNs - nowNs, () -> onLoopTimer(key, entry));
    }

    private void onLoopTimer(String key, Entry<C> entry) {
        long nowNs = clock.monotonicNs();
        if (entry.deadlineNs - nowNs > 0) {
            schedule(key, entry, nowNs);
            return;
        }
        entries.remove(key);
        onExpired.accept(key, entry.command);
    }
}
