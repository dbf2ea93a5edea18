package io.millrace.replica;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Items in the order of their deadlines; an item has at most one deadline. Belongs to one thread.
final class Deadlines<T> {

    private record Deadline(long atMs, long number) {}

    private final TreeMap<Deadline, T> items =
            new TreeMap<>(Comparator.comparingLong(Deadline::atMs).thenComparingLong(Deadline::number));
    private final Map<T, Deadline> deadlines = new HashMap<>();
    private long nextNumber;

    void put(T item, long atMs) {
        remove(item);
        var deadline = new Deadline(atMs, nextNumber++);
        deadlines.put(item, deadline);
        items.put(deadline, item);
    }

    void remove(T item) {
        var deadline = deadlines.remove(item);
        if (deadline != null) items.remove(deadline);
    }

    /// Removes the items whose deadlines have come, and returns them.
    List<T> takeDue(long nowMs) {
        var due = List.copyOf(items.headMap(new Deadline(nowMs, nextNumber)).values());
        due.forEach(this::remove);
        return due;
    }
}
