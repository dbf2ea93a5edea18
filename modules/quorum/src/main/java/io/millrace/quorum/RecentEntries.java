package io.millrace.quorum;

import io.millrace.metadata.image.MetadataRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Keeps the latest applied entries of the metadata log for the nodes that fetch them, up to a maximum number of
/// records.
///
/// Invariant: contains every applied entry with an index above `baseIndex`, up to `end`.
final class RecentEntries {

    private static final int MAX_RECORDS = 20_000;

    /// @param index in the log
    record Entry(long index, List<MetadataRecord> records) {}

    /// The records between an earlier image and the one at `index`.
    record Since(long index, List<MetadataRecord> records) {}

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long baseIndex;
    private long end;
    private int records;

    /// Appends an applied entry.
    void add(Entry entry) {
        entries.add(entry);
        end = entry.index();
        records += entry.records().size();
        while (records > MAX_RECORDS) {
            var oldest = entries.remove();
            records -= oldest.records().size();
            baseIndex = oldest.index();
        }
    }

    /// There are no further applied entries up to `index`.
    void advance(long index) {
        end = Math.max(end, index);
    }

    /// Starts over, after a whole image has replaced the previous one.
    void reset(long index) {
        entries.clear();
        records = 0;
        baseIndex = index;
        end = index;
    }

    /// The index up to which all applied entries are known.
    long end() {
        return end;
    }

    /// The records after the image at `index`; empty when they are not available any more.
    Optional<Since> after(long index) {
        if (index < baseIndex || index > end) return Optional.empty();
        var since = new ArrayList<MetadataRecord>();
        for (var entry : entries) if (entry.index() > index) since.addAll(entry.records());
        return Optional.of(new Since(end, since));
    }
}
