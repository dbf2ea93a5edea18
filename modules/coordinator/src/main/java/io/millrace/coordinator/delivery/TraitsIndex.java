package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// The unfinished records of a partition up to where the log was looked at, and which of them are
/// [ready][OrderedRecordsPage]. The records of a key are linked in their order.
///
/// A record becomes the first of its key only when the end of its predecessor is stored. Otherwise the next leader
/// could deliver the predecessor again, after the record.
final class TraitsIndex implements RecordObserver {
    /// By their base offset.
    private final TreeMap<Long, OrderedRecordsPage> pages = new TreeMap<>();

    private final LastOfKeys lastOfKeys = new LastOfKeys();

    /// The records that have ended since the changes were last taken.
    private final List<OffsetRange> ended = new ArrayList<>();

    /// The records whose end is being stored.
    private final List<OffsetRange> storing = new ArrayList<>();

    private long readyCount;
    private long pageBytes;

    private interface Action {
        void run(OrderedRecordsPage page, int index);
    }

    /// Adds a record that has not ended, after all others.
    void add(RecordTraits record, boolean isAvailable) {
        var page = pages.isEmpty() ? null : pages.lastEntry().getValue();
        if (page != null && page.hasRoomFor(record.offset())) {
            pageBytes -= page.sizeBytes();
        } else {
            page = new OrderedRecordsPage(record.offset());
            pages.put(record.offset(), page);
        }
        int index = page.add(record);
        pageBytes += page.sizeBytes();
        long previous =
                record.key() == RecordTraits.NO_KEY ? LastOfKeys.NONE : lastOfKeys.put(record.key(), record.offset());
        if (previous == LastOfKeys.NONE) set(page, index, OrderedRecordsPage.FIRST_OF_KEY, true);
        else link(previous, record.offset());
        if (isAvailable) set(page, index, OrderedRecordsPage.AVAILABLE, true);
    }

    private void link(long previous, long next) {
        var page = pageOf(previous);
        page.setNextOfKey(page.indexOf(previous), next);
    }

    private OrderedRecordsPage pageOf(long offset) {
        return Objects.requireNonNull(pages.floorEntry(offset)).getValue();
    }

    /// In the order of their offsets.
    Collection<OrderedRecordsPage> pages() {
        return pages.values();
    }

    /// The pages that may have records from `first` to `end`.
    Collection<OrderedRecordsPage> pages(long first, long end) {
        return pages.subMap(Objects.requireNonNullElse(pages.floorKey(first), first), end)
                .values();
    }

    long readyCount() {
        return readyCount;
    }

    /// About the heap that the index takes.
    long sizeBytes() {
        return pageBytes + lastOfKeys.sizeBytes();
    }

    @Override
    public void onAvailable(long first, long end) {
        forEach(first, end, (page, index) -> set(page, index, OrderedRecordsPage.AVAILABLE, true));
    }

    @Override
    public void onUnavailable(long first, long end) {
        forEach(first, end, (page, index) -> set(page, index, OrderedRecordsPage.AVAILABLE, false));
    }

    @Override
    public void onEnded(long first, long end) {
        var last = pages.lastEntry();
        if (last == null || last.getValue().offset(last.getValue().size() - 1) < first) return;
        forEach(first, end, (page, index) -> set(page, index, OrderedRecordsPage.ENDED, true));
        boolean continuesLast = !ended.isEmpty() && ended.getLast().end() == first;
        ended.add(new OffsetRange(continuesLast ? ended.removeLast().first() : first, end));
    }

    @Override
    public void onChangesTaken() {
        storing.addAll(ended);
        ended.clear();
    }

    @Override
    public void onChangesStored() {
        var shrunk = new LinkedHashSet<OrderedRecordsPage>();
        for (var range : storing) forEach(range.first(), range.end(), (page, index) -> settle(page, index, shrunk));
        storing.clear();
        for (var page : shrunk) {
            pageBytes -= page.sizeBytes();
            page.compact();
            if (page.size() == 0) pages.remove(page.baseOffset());
            else pageBytes += page.sizeBytes();
        }
    }

    /// Removes the record if it is the first of its key, and then all settled records that follow it directly.
    ///
    /// @param shrunk gets the pages from which records are removed
    private void settle(OrderedRecordsPage settledPage, int settledIndex, Set<OrderedRecordsPage> shrunk) {
        var page = settledPage;
        int index = settledIndex;
        set(page, index, OrderedRecordsPage.SETTLED, true);
        while (page.has(index, OrderedRecordsPage.FIRST_OF_KEY)
                && page.has(index, OrderedRecordsPage.SETTLED)
                && !page.has(index, OrderedRecordsPage.REMOVED)) {
            set(page, index, OrderedRecordsPage.REMOVED, true);
            shrunk.add(page);
            long next = page.nextOfKey(index);
            if (next == OrderedRecordsPage.NO_NEXT) {
                if (page.key(index) != RecordTraits.NO_KEY) lastOfKeys.remove(page.key(index));
                return;
            }
            page = pageOf(next);
            index = page.indexOf(next);
            set(page, index, OrderedRecordsPage.FIRST_OF_KEY, true);
        }
    }

    private void set(OrderedRecordsPage page, int index, int flag, boolean isSet) {
        readyCount += page.set(index, flag, isSet);
    }

    private void forEach(long first, long end, Action action) {
        for (var page : pages(first, end))
            for (int index = page.indexOf(first); index < page.size() && page.offset(index) < end; index++)
                action.run(page, index);
    }
}
