package io.millrace.log.segment;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Function;

/// A row for each segment of a log, as a checkpoint has them. Immutable.
///
/// Only the last segments of a log change, and the first are deleted. So the next table of a long log shares most
/// rows with this table, and a roll costs about the square root of the number of segments: the table is a range of
/// the rows of an earlier table, its *base*, followed by *recent* rows. [SegmentTableFile] stores it in the same way.
public final class SegmentTable<R extends SegmentTable.Row> extends AbstractList<R> implements RandomAccess {

    /// What a checkpoint says about one segment.
    public interface Row {

        long baseOffset();

        /// The fields, separated by spaces.
        String format();
    }

    /// The table of a log with up to so many segments has no recent rows.
    public static final int MAX_UNSPLIT_SEGMENTS = 64;

    private final List<R> base;
    private final int first;
    private final int end;
    private final List<R> recent;

    /// So many rows of the base cannot change while the log has the same `version`.
    private final int finalRows;

    private final long version;

    private SegmentTable(List<R> base, int first, int end, List<R> recent, int finalRows, long version) {
        this.base = base;
        this.first = first;
        this.end = end;
        this.recent = recent;
        this.finalRows = finalRows;
        this.version = version;
    }

    /// A table that later tables share nothing with.
    public static <R extends Row> SegmentTable<R> of(List<R> rows) {
        return new SegmentTable<>(rows, 0, rows.size(), List.of(), 0, 0);
    }

    /// The table of the log as it is now.
    ///
    /// @param newVersion changes whenever the row of a segment does that ends before the end of the log
    public SegmentTable<R> next(List<Segment> segments, long newVersion, Function<Segment, R> rowOf) {
        if (newVersion == version && segments.size() > MAX_UNSPLIT_SEGMENTS) {
            int deleted = first;
            while (deleted < finalRows
                    && base.get(deleted).baseOffset() < segments.getFirst().baseOffset()) deleted++;
            int shared = finalRows - deleted;
            if (shared > deleted && segments.size() - shared <= 2 * Math.sqrt(segments.size())) {
                var changed = segments.subList(shared, segments.size()).stream()
                        .map(rowOf)
                        .toList();
                return new SegmentTable<>(base, deleted, finalRows, changed, finalRows, version);
            }
        }
        int newFinalRows = segments.size() - 1;
        long endOffset = segments.getLast().endOffset();
        while (newFinalRows > 0 && segments.get(newFinalRows - 1).endOffset() == endOffset) newFinalRows--;
        var rows = segments.stream().map(rowOf).toList();
        return new SegmentTable<>(rows, 0, rows.size(), List.of(), newFinalRows, newVersion);
    }

    /// Whether it differs from its base.
    public boolean isSplit() {
        return !recent.isEmpty();
    }

    /// Like `equals`, but does not compare the rows that both tables share.
    public boolean hasSameRows(SegmentTable<R> other) {
        boolean sharesRows = sharesBaseWith(other) && first == other.first && end == other.end;
        return size() == other.size() && (sharesRows ? recent.equals(other.recent) : equals(other));
    }

    // comparing the rows would take as long as writing them
    @SuppressWarnings("ReferenceEquality")
    boolean sharesBaseWith(SegmentTable<R> other) {
        return base == other.base;
    }

    List<R> base() {
        return base;
    }

    /// The index of the first row of the base that belongs to this table.
    int firstBaseRow() {
        return first;
    }

    /// One past the last such row.
    int endBaseRow() {
        return end;
    }

    List<R> recent() {
        return recent;
    }

    @Override
    public R get(int index) {
        return index < end - first ? base.get(first + index) : recent.get(index - (end - first));
    }

    @Override
    public int size() {
        return end - first + recent.size();
    }
}
