package io.millrace.replica;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Listeners that are notified once, when there is more to read.
final class OneShotListeners {

    private final Set<Runnable> listeners = new LinkedHashSet<>();

    void add(Runnable listener) {
        listeners.add(listener);
    }

    void remove(Runnable listener) {
        listeners.remove(listener);
    }

    int size() {
        return listeners.size();
    }

    /// Removes all listeners, then runs them.
    void notifyListeners() {
        if (listeners.isEmpty()) return;
        var notified = List.copyOf(listeners);
        listeners.clear();
        notified.forEach(Runnable::run);
    }
}
