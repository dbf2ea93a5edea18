package io.millrace.replica.waiting;

import io.millrace.model.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;

/// Requests that wait until a partition reaches an offset, ordered by that offset.
///
/// Offsets of new appends grow, so they are added at the end; a duplicate batch waits for the offset of its
/// original and is inserted in order.
public final class OffsetWaiters<T> {

    private record Waiter<T>(long end, T result, long deadlineNs, Promise<T> promise) {}

    /// A queue keeps the array of its largest size, so it is replaced when it has had more waiters and is empty.
    private static final int KEPT_WAITERS = 32;

    private ArrayDeque<Waiter<T>> waiters = new ArrayDeque<>(0);
    private boolean hasGrown;
    private long reached;

    public OffsetWaiters(long reached) {
        this.reached = reached;
    }

    /// Completes with `result` once the offset has reached `end`, at once if it has already; see [#expire] for
    /// `deadlineNs`.
    public Promise<T> whenReached(long end, T result, long deadlineNs) {
        if (end <= reached) return Promise.completed(result);
        var waiter = new Waiter<>(end, result, deadlineNs, new Promise<T>());
        if (waiters.isEmpty() || waiters.peekLast().end() <= end) {
            waiters.addLast(waiter);
        } else {
            insert(waiter);
        }
        hasGrown |= waiters.size() > KEPT_WAITERS;
        return waiter.promise();
    }

    public boolean isEmpty() {
        return waiters.isEmpty();
    }

    /// The partition has reached `offset`: completes the promises up to there. A lower offset than before is
    /// allowed, and affects only new requests.
    public void advanceTo(long offset) {
        reached = offset;
        while (!waiters.isEmpty() && waiters.peekFirst().end() <= offset) {
            var first = waiters.pollFirst();
            first.promise().complete(first.result());
        }
        if (hasGrown && waiters.isEmpty()) {
            waiters = new ArrayDeque<>(0);
            hasGrown = false;
        }
    }

    /// Completes all promises with `refusal`.
    public void refuseAll(T refusal) {
        var refused = new ArrayList<>(waiters);
        waiters.clear();
        refused.forEach(waiter -> waiter.promise().complete(refusal));
    }

    /// Completes the promises whose deadline has passed with `refusal`.
    public void expire(long nowNs, T refusal) {
        if (waiters.isEmpty()) return;
        var expired = waiters.stream()
                .filter(waiter -> waiter.deadlineNs() - nowNs <= 0)
                .toList();
        if (expired.isEmpty()) return;
        waiters.removeAll(new HashSet<>(expired));
        expired.forEach(waiter -> waiter.promise().complete(refusal));
    }

    private void insert(Waiter<T> waiter) {
        var later = new ArrayDeque<Waiter<T>>();
        while (!waiters.isEmpty() && waiters.peekLast().end() > waiter.end()) later.addFirst(waiters.pollLast());
        waiters.addLast(waiter);
        waiters.addAll(later);
    }
}
