package io.millrace.tiering.access;

import io.millrace.model.Promise;
import io.millrace.model.Task;
import java.util.ArrayDeque;
import java.util.function.Supplier;

/// Limits how much work runs at a time on one event loop. Work that does not fit waits its turn; the callers limit
/// how much of it there is.
public final class Permits {

    private record Waiter(long weight, Promise<Boolean> turn) {}

    private final long capacity;
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private long used;
    private boolean isAdmitting;

    public Permits(long capacity) {
        this.capacity = capacity;
    }

    /// Starts `work` as soon as it fits. Work that is larger than the capacity runs alone.
    public <T> Task<T> run(long weight, Supplier<Task<? extends T>> work) {
        var waiter = new Waiter(Math.min(weight, capacity), new Promise<>());
        var result = waiter.turn().<T>then(_ -> work.get()).andFinally(() -> {
            used -= waiter.weight();
            admit();
        });
        waiters.add(waiter);
        admit();
        return result;
    }

    /// Whether work of this weight would start at once.
    public boolean hasRoomFor(long weight) {
        return waiters.isEmpty() && used + Math.min(weight, capacity) <= capacity;
    }

    private void admit() {
        if (isAdmitting) return;
        isAdmitting = true;
        try {
            while (!waiters.isEmpty() && used + waiters.element().weight() <= capacity) {
                var next = waiters.remove();
                used += next.weight();
                next.turn().complete(true);
            }
        } finally {
            isAdmitting = false;
        }
    }
}
