package io.millrace.store.azure;

import com.azure.storage.blob.models.BlobItem;
import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.store.Listing;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;

/// Lists the blobs after a key, although the service continues a listing only at an opaque marker. Thread-safe.
///
/// It remembers at which marker each recent page began. A listing after a key begins again with the page that had
/// the key, so a long listing reads each page twice. The marker of the following page would save that, but it may
/// point at that page's first blob, and so skip blobs that were stored since.
final class BlobListings {

    /// Beyond it the oldest marker is forgotten, and a listing that needs it begins with an earlier page.
    private static final int MAX_MARKERS = 1_024;

    /// A listing fails if the service sends this many pages without getting to a later key.
    private static final int MAX_IDLE_PAGES = 10_000;

    private record Query(String folder, boolean isOfFolders) {}

    private record PageStart(Query query, String firstKey, String marker) {}

    private final ContainerClient client;
    private final String prefix;

    /// The oldest first. Guarded by this object: the threads of all requests share it.
    private final SequencedSet<PageStart> starts = new LinkedHashSet<>();

    /// @param prefix what the names of blobs have before their keys
    BlobListings(ContainerClient client, String prefix) {
        this.client = client;
        this.prefix = prefix;
    }

    /// See [ObjectStore#list].
    Result<Listing> objects(String folder, String after) {
        return list(new Query(folder, false), after);
    }

    /// See [ObjectStore#listFolders]. A hierarchical namespace keeps a directory when its last blob is deleted, so
    /// this lists folders without objects too.
    Result<Listing> folders(String folder, String after) {
        return list(new Query(folder, true), after);
    }

    /// A page may be empty although more follow.
    private Result<Listing> list(Query query, String after) {
        var marker = takeMarker(query, after);
        var lastKey = "";
        for (int idlePages = 0; idlePages < MAX_IDLE_PAGES; idlePages++) {
            var page = client.list(prefix + query.folder(), query.isOfFolders(), marker);
            var entries = entriesOf(query, page.getValue());
            if (!entries.isEmpty()) {
                var firstKey = entries.getFirst().key();
                if (firstKey.compareTo(lastKey) < 0) return outOfOrder(lastKey, firstKey);
                if (!firstKey.equals(lastKey)) idlePages = 0;
                if (!marker.isEmpty()) remember(new PageStart(query, firstKey, marker));
                lastKey = entries.getLast().key();
            }
            marker = Objects.requireNonNullElse(page.getContinuationToken(), "");
            var wanted = entries.stream()
                    .filter(entry -> entry.key().compareTo(after) > 0)
                    .toList();
            if (!wanted.isEmpty() || marker.isEmpty()) return Result.of(new Listing(wanted, !marker.isEmpty()));
        }
        return Result.failed(Failure.Kind.INVALID, "the listing does not end");
    }

    private List<Listing.Entry> entriesOf(Query query, List<BlobItem> items) {
        return items.stream()
                .filter(item -> query.isOfFolders() ? item.isPrefix() : !isDirectory(item))
                .map(item -> new Listing.Entry(
                        item.getName().substring(prefix.length()),
                        query.isOfFolders() ? 0 : item.getProperties().getContentLength()))
                .sorted(Comparator.comparing(Listing.Entry::key))
                .toList();
    }

    /// A hierarchical namespace lists its directories as blobs, and some tools mark a folder by a blob.
    private static boolean isDirectory(BlobItem item) {
        var metadata = item.getMetadata();
        return item.getName().endsWith("/") || (metadata != null && Boolean.parseBoolean(metadata.get("hdi_isfolder")));
    }

    /// A hierarchical namespace lists `a/b` before `a-b`. Nodes write no such pair of keys, but others may.
    private static Result<Listing> outOfOrder(String first, String second) {
        return Result.failed(
                Failure.Kind.REFUSED,
                "the store lists %s before %s: remove the objects that Millrace has not written"
                        .formatted(first, second));
    }

    /// The marker of the last known page that begins at or before `key`; empty for the first page. It is
    /// remembered again only if the service accepts it.
    private synchronized String takeMarker(Query query, String key) {
        var nearest = starts.stream()
                .filter(start -> start.query().equals(query) && start.firstKey().compareTo(key) <= 0)
                .max(Comparator.comparing(PageStart::firstKey));
        nearest.ifPresent(starts::remove);
        return nearest.map(PageStart::marker).orElse("");
    }

    private synchronized void remember(PageStart start) {
        starts.addLast(start);
        if (starts.size() > MAX_MARKERS) starts.removeFirst();
    }
}
