package io.millrace.metadata.controller;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/// Finds duplicate items in a command. As in Kafka, a duplicate item gets a single error in the response.
final class DuplicateItems {

    private DuplicateItems() {}

    /// The items that occur more than once, in the order of their first repetition.
    static <T> Set<T> find(Collection<T> items) {
        var seen = new HashSet<T>();
        var duplicates = new LinkedHashSet<T>();
        for (var item : items) {
            if (!seen.add(item)) duplicates.add(item);
        }
        return duplicates;
    }
}
