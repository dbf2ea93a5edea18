package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.Discarded;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The [Discarded] entries that are not committed yet. Until they are, nothing may be deleted from the log: the
/// next leader needs it to know that these records are not delivered.
final class Discards {

    /// By the first of their records.
    private final TreeMap<Long, Discarded> uncommitted = new TreeMap<>();

    private final List<Discarded> unwritten = new ArrayList<>();

    void add(Discarded entry) {
        uncommitted.put(entry.records().first(), entry);
        unwritten.add(entry);
    }

    void onCommitted(Discarded entry) {
        uncommitted.remove(entry.records().first());
    }

    /// Everything that earlier leaders have committed is known.
    void onReplayed() {
        unwritten.clear();
        unwritten.addAll(uncommitted.values());
    }

    /// The entries to write to the log, once each.
    List<Discarded> take() {
        if (unwritten.isEmpty()) return List.of();
        var taken = List.copyOf(unwritten);
        unwritten.clear();
        return taken;
    }

    boolean isEmpty() {
        return uncommitted.isEmpty();
    }
}
