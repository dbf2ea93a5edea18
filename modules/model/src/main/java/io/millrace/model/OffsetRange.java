package io.millrace.model;

/// A half-open range of record offsets: `first` is inclusive, `end` exclusive.
///
/// Offsets count records, never bytes. An empty range (`first == end`) is legal: the next record gets the offset
/// `end`.
///
/// @param first the first offset in the range, never negative
/// @param end   one past the last offset, never before `first`
public record OffsetRange(long first, long end) {

    public static final OffsetRange EMPTY = new OffsetRange(0, 0);

    public OffsetRange {
        if (first < 0) throw new IllegalArgumentException("first is negative: " + first);
        if (end < first) throw new IllegalArgumentException("end " + end + " is before first " + first);
    }

    public long count() {
        return end - first;
    }

    public boolean contains(long offset) {
        return first <= offset && offset < end;
    }
}
