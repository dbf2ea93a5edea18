package io.millrace.model.delay;

import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Keeps the first records of a page from records that come in any order, in bounded memory.
public final class PageCollector {
    private final DelayedQuery.Page page;
    private final TreeMap<DelayedPosition, DelayedRecord> records = new TreeMap<>();
    private long sizeBytes;
    /// Records are missing from this position on, so the page ends before it; null while none is missing.
    private @Nullable DelayedPosition end;

    public PageCollector(DelayedQuery.Page page) {
        this.page = page;
    }

    /// Adding a record again does no harm.
    public void add(DelayedRecord record) {
        var position = record.position();
        if (position.compareTo(page.after()) <= 0 || (end != null && position.compareTo(end) >= 0)) return;
        if (records.putIfAbsent(position, record) == null) sizeBytes += record.sizeBytes();
        while (records.size() > page.max() || (records.size() > 1 && sizeBytes > DelayedQuery.Page.MAX_BYTES))
            endBefore(records.lastKey());
    }

    /// Adds the same page of a part of the records.
    public void addAll(DelayedAnswer.Listed part) {
        part.records().forEach(this::add);
        part.next()
                .ifPresent(last -> endBefore(new DelayedPosition(last.dueMs(), last.partition(), last.arrival() + 1)));
    }

    private void endBefore(DelayedPosition position) {
        if (end != null && end.compareTo(position) <= 0) return;
        end = position;
        var dropped = records.tailMap(position);
        for (var record : dropped.values()) sizeBytes -= record.sizeBytes();
        dropped.clear();
    }

    /// Whether records that are due between these times, inclusively, could change the result.
    public boolean takes(long earliestMs, long latestMs) {
        return latestMs >= page.after().dueMs() && (end == null || earliestMs <= end.dueMs());
    }

    public DelayedAnswer.Listed result() {
        return new DelayedAnswer.Listed(List.copyOf(records.values()), end != null);
    }
}
