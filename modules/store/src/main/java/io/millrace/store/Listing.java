package io.millrace.store;

import io.millrace.model.Failure;
import io.millrace.model.Task;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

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

    /// Passes each page of a listing to `step`.
    ///
    /// @param list lists the page after a key
    public static Task<Boolean> forEachPage(Function<String, Task<Listing>> list, Function<Listing, Task<?>> step) {
        var after = new ArrayDeque<>(List.of(""));
        return Task.whileTrue(() -> !after.isEmpty(), () -> {
            var key = after.remove();
            return list.apply(key).then(page -> {
                if (page.hasMore() && page.lastKey().compareTo(key) <= 0)
                    return Task.failed(Failure.Kind.INVALID, "a listing does not advance");
                if (page.hasMore()) after.add(page.lastKey());
                return step.apply(page);
            });
        });
    }

    static Task<List<Entry>> all(Function<String, Task<Listing>> list) {
        var entries = new ArrayList<Entry>();
        return forEachPage(list, page -> Task.of(entries.addAll(page.entries())))
                .map(_ -> entries);
    }
}
