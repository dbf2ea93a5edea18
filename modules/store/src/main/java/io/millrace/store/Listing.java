package io.millrace.store;

import java.util.List;

/// A page of the keys in an object store.
///
/// @param entries in the order of their keys; not empty if `hasMore`
/// @param hasMore whether more keys may follow, however few this page has
public record Listing(List<Entry> entries, boolean hasMore) {

    /// An object, or a folder.
    public record Entry(String key, long sizeBytes) {}

    public Listing {
        entries = List.copyOf(entries);
        if (hasMore && entries.isEmpty()) throw new IllegalArgumentException("an empty page cannot be continued");
    }

    /// The key after which the next page begins.
    public String lastKey() {
        return entries.getLast().key();
    }
}
