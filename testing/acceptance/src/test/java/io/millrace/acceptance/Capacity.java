package io.millrace.acceptance;

import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/// Shares a capacity among jobs of different weights. What is released goes to the first waiting jobs that fit.
///
/// Synchronized: each job has a thread of its own.
final class Capacity<T> {

    private final ToIntFunction<T> weights;
    private final Set<T> waiting;
    private final Set<T> running = new HashSet<>();
    private int free;

    /// @param order of the waiting jobs; no two are equal
    Capacity(int capacity, ToIntFunction<T> weights, Comparator<T> order) {
        this.free = capacity;
        this.weights = weights;
        this.waiting = new TreeSet<>(order);
    }

    /// Returns when the job may run.
    synchronized void acquire(T job) {
        waiting.add(job);
        admit();
        try {
            while (!running.contains(job)) wait();
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while " + job + " waited", e);
        }
    }

    synchronized void release(T job) {
        if (running.remove(job)) free += weights.applyAsInt(job);
        admit();
    }

    private void admit() {
        for (var job : waiting) {
            int weight = weights.applyAsInt(job);
            if (weight > free) continue;
            free -= weight;
            running.add(job);
        }
        if (waiting.removeAll(running)) notifyAll();
    }
}
