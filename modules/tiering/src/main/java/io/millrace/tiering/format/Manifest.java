package io.millrace.tiering.format;

import io.millrace.log.EpochEnd;
import io.millrace.log.EpochHistory;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.ObjectRef;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/// Lists the objects of a partition, without gap or overlap. Immutable, also in the store.
///
/// The first and the last page are inline, because retention and uploads change them. The pages in between are
/// written once, so a change costs the same however many objects there are.
///
/// @param pages  in order, at least one
/// @param epochs the latest leader epochs of the records, in order
public record Manifest(List<Page> pages, List<EpochHistory.Entry> epochs) {

    /// Earlier epochs are left out, so that they seem to end where the first listed epoch begins.
    public static final int MAX_EPOCHS = 1_024;

    public Manifest {
        pages = List.copyOf(pages);
        epochs = List.copyOf(epochs.subList(Math.max(0, epochs.size() - MAX_EPOCHS), epochs.size()));
        if (pages.isEmpty() || !(pages.getFirst() instanceof Page.Inline) || !(pages.getLast() instanceof Page.Inline))
            throw new IllegalArgumentException("a manifest must begin and end with an inline page");
    }

    /// A manifest whose leader epochs are unknown.
    public Manifest(List<Page> pages) {
        this(pages, List.of());
    }

    /// Where a leader epoch ends; empty unless a later epoch begins in these objects.
    public Optional<EpochEnd> endOfEpoch(int epoch) {
        var history = EpochHistory.of(epochs);
        return epoch < history.latest()
                ? Optional.of(history.endOffsetFor(epoch, lastObject().offsets().end()))
                : Optional.empty();
    }

    /// @throws IllegalArgumentException if the pages have a gap or an overlap
    public Totals totals() {
        return pages.stream().map(Page::totals).reduce(Totals::followedBy).orElseThrow();
    }

    /// What the metadata keeps of this manifest.
    ///
    /// @param done how far the objects are compacted
    public ManifestSummary summary(ObjectRef ref, int lastEpoch, ManifestSummary.Compaction done) {
        var totals = totals();
        var first = firstObject();
        var oldest = new ManifestSummary.Oldest(
                first.offsets().end(), first.recordBytes(), first.times().lastAppendMs());
        var compaction = new ManifestSummary.Compaction(
                done.end(), Math.min(done.dirtyBytes(), totals.bytes()), done.dirtySinceMs(), totals.purgeMs());
        return new ManifestSummary(
                ref, totals.offsets(), lastEpoch, totals.objectCount(), totals.bytes(), oldest, compaction);
    }

    /// The leader epoch of an offset; -1 if it is unknown.
    public int epochOf(long offset) {
        return EpochHistory.of(epochs).epochOf(offset);
    }

    public RemoteObject firstObject() {
        return ((Page.Inline) pages.getFirst()).objects().getFirst();
    }

    public RemoteObject lastObject() {
        return ((Page.Inline) pages.getLast()).objects().getLast();
    }

    /// The pages with offsets from `offset` on.
    public List<Page> pagesFrom(long offset) {
        return from(pages, offset, page -> page.totals().offsets().end());
    }

    /// The objects of a page with offsets from `offset` on.
    public static List<RemoteObject> objectsFrom(List<RemoteObject> objects, long offset) {
        return from(objects, offset, object -> object.offsets().end());
    }

    private static <T> List<T> from(List<T> items, long offset, ToLongFunction<T> endOffset) {
        int low = 0;
        int high = items.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (endOffset.applyAsLong(items.get(middle)) <= offset) low = middle + 1;
            else high = middle;
        }
        return items.subList(low, items.size());
    }
}
