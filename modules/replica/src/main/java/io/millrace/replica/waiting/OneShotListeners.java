package io.millrace.replica.waiting;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Listeners that are notified once, when there is more to read.
public final class OneShotListeners {

    /// Null without listeners, because a set keeps the table of its largest size.
    private @Nullable Set<Runnable> listeners;

    public void add(Runnable listener) {
        if (listeners == null) listeners = LinkedHashSet.newLinkedHashSet(2);
        listeners.add(listener);
    }

    public void remove(Runnable listener) {
        if (listeners != null && listeners.remove(listener) && listeners.isEmpty()) listeners = null;
    }

    int size() {
        return listeners == null ? 0 : listeners.size();
    }

    /// Removes all listeners, then runs them.
    public void notifyListeners() {
        var notified = listeners;
        listeners = null;
        if (notified != null) notified.forEach(Runnable::run);
    }
}
