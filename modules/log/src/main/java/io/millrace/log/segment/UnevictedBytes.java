package io.millrace.log.segment;

import io.millrace.disk.DiskFile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Which bytes of a segment have been in the page cache since this process appended or verified them. They are still
/// the same, so lookups need not verify them again.
///
/// The system only tells what is in the page cache now. Evicted bytes can come back unnoticed, with the readahead of
/// another read, and then be what a corrupt disk returned. So before a lookup reads from the disk, it forgets the known
/// bytes that are missing within the distance of readahead. Other processes may read the file too: therefore the
/// knowledge also expires.
///
/// The log's loop shares it with the file threads that run lookups. Appends need no lock, and no thread calls the
/// system while it has the lock.
public final class UnevictedBytes {

    /// Known bytes are verified again after this time at the latest. Appended bytes become known with the next lookup,
    /// if that comes within one to three times as long.
    static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    /// Up to this much is forgotten around an evicted page.
    static final int BLOCK_BYTES = 1 << 20;

    /// How far the system is assumed to read beyond what was requested. Linux reads up to twice the `read_ahead_kb` of
    /// the disk, which is usually between 128 KiB and 8 MiB.
    static final int MAX_READAHEAD_BYTES = 64 << 20;

    /// The system reads whole pages, of up to this size, so also bytes before those that were requested.
    private static final int MAX_PAGE_BYTES = 2 << 20;

    /// Ranges that touch are merged if their ages differ by less than this. They expire with the older one.
    private static final long MAX_AGE_DIFFERENCE_NS = INTERVAL_NS / 6;

    /// If there are more ranges, those at the lowest positions are forgotten.
    private static final int MAX_RANGES = 64;

    /// Bytes that a lookup has verified.
    ///
    /// @param invalidations [UnevictedBytes#invalidations] before the first byte was read to verify it
    public record Verified(int fromBytes, int toBytes, int invalidations, long atNs) {}

    /// @param atNs when the range, or its oldest part, became known
    private record Range(int fromBytes, int toBytes, long atNs) {

        boolean canMergeWith(Range other) {
            boolean touches = fromBytes <= other.toBytes && other.fromBytes <= toBytes;
            return touches && Math.abs(atNs - other.atNs) < MAX_AGE_DIFFERENCE_NS;
        }

        Range with(Range other) {
            long earliestNs = atNs - other.atNs < 0 ? atNs : other.atNs;
            return new Range(Math.min(fromBytes, other.fromBytes), Math.max(toBytes, other.toBytes), earliestNs);
        }

        /// The part between two positions, which may be empty.
        Range within(int from, int to) {
            return new Range(Math.max(fromBytes, from), Math.min(toBytes, to), atNs);
        }

        boolean isEmpty() {
            return fromBytes >= toBytes;
        }
    }

    /// Only used on the loop.
    private FreshBytes appended = new FreshBytes(INTERVAL_NS);

    /// Appended bytes before this position have been added to `ranges`. Only used on the loop.
    private int addedEndBytes;

    /// The known bytes, ordered by position. They may overlap. Guarded by this object's lock.
    private List<Range> ranges = new ArrayList<>();

    /// Guarded by this object's lock.
    private int invalidations;

    /// On the loop.
    ///
    /// @param positionBytes where the appended bytes begin
    void onAppend(int positionBytes, long nowNs) {
        appended.onAppend(positionBytes, nowNs);
    }

    /// Call this on the loop whenever a lookup is created.
    ///
    /// @param limitBytes where the written bytes of the segment end
    public synchronized void onLookup(int limitBytes, long nowNs) {
        expire(nowNs);
        var added = new Range(Math.max(addedEndBytes, appended.firstPositionBytes(nowNs)), limitBytes, nowNs);
        if (!added.isEmpty()) add(added);
        addedEndBytes = limitBytes;
    }

    /// Forgets what has been known for too long. Returns whether nothing is known any more.
    public synchronized boolean expire(long nowNs) {
        boolean hasChanged = ranges.removeIf(range -> nowNs - range.atNs() >= INTERVAL_NS);
        // an empty list would keep its array
        if (hasChanged && ranges.isEmpty()) ranges = new ArrayList<>();
        return ranges.isEmpty();
    }

    /// Adds what a lookup has verified, unless anything was invalidated meanwhile: it may have come from the disk
    /// again.
    public synchronized void onVerified(@Nullable Verified verified) {
        if (verified != null && verified.invalidations() == invalidations)
            add(new Range(verified.fromBytes(), verified.toBytes(), verified.atNs()));
    }

    /// How often bytes were missing in the page cache, or were forgotten before they expired.
    public synchronized int invalidations() {
        return invalidations;
    }

    /// Makes lookups verify everything again. On the loop.
    public synchronized void clear() {
        appended = new FreshBytes(INTERVAL_NS);
        addedEndBytes = 0;
        ranges = new ArrayList<>();
        invalidations++;
    }

    /// Whether a range that is in the page cache has been there since it was appended or verified.
    public synchronized boolean contains(int fromBytes, int toBytes) {
        int knownEnd = fromBytes;
        for (var range : ranges) if (range.fromBytes() <= knownEnd) knownEnd = Math.max(knownEnd, range.toBytes());
        return knownEnd >= toBytes;
    }

    /// Whether any byte from this position on is known.
    public synchronized boolean containsAnyFrom(int fromBytes) {
        return ranges.stream().anyMatch(range -> range.toBytes() > fromBytes);
    }

    /// Makes lookups verify a range again.
    public synchronized void forget(int fromBytes, int toBytes) {
        var remaining = new ArrayList<Range>();
        for (var range : ranges) {
            remaining.add(range.within(0, fromBytes));
            remaining.add(range.within(toBytes, Integer.MAX_VALUE));
        }
        remaining.removeIf(Range::isEmpty);
        ranges = new ArrayList<>(remaining);
        sortAndLimit();
        invalidations++;
    }

    /// Forgets the known bytes that are not in the page cache. Call this before reading anywhere in the segment.
    public void forgetEvicted(DiskFile file) {
        forgetEvicted(file, 0, Integer.MAX_VALUE);
    }

    /// The same before reading one range: only for the bytes that may come from the disk with it.
    public void forgetEvicted(DiskFile file, int fromBytes, int toBytes) {
        int endBytes = (int) Math.min(Integer.MAX_VALUE, (long) toBytes + MAX_READAHEAD_BYTES);
        var evicted = new ArrayList<Range>();
        for (var range : knownRanges()) findEvicted(file, range.within(fromBytes - MAX_PAGE_BYTES, endBytes), evicted);
        for (var range : evicted) forget(range.fromBytes(), range.toBytes());
    }

    private synchronized List<Range> knownRanges() {
        return List.copyOf(ranges);
    }

    /// Adds the blocks of a range that are not completely in the page cache, in their order, by bisection.
    private static void findEvicted(DiskFile file, Range range, List<Range> evicted) {
        int length = range.toBytes() - range.fromBytes();
        if (range.isEmpty() || file.isInPageCache(range.fromBytes(), length)) return;
        if (length > BLOCK_BYTES) {
            int middle = range.fromBytes() + length / 2;
            findEvicted(file, range.within(0, middle), evicted);
            findEvicted(file, range.within(middle, Integer.MAX_VALUE), evicted);
        } else {
            boolean continues = !evicted.isEmpty() && evicted.getLast().canMergeWith(range);
            evicted.add(continues ? evicted.removeLast().with(range) : range);
        }
    }

    private void add(Range range) {
        var merged = range;
        for (var all = ranges.iterator(); all.hasNext(); ) {
            var other = all.next();
            if (!other.canMergeWith(merged)) continue;
            merged = merged.with(other);
            all.remove();
        }
        ranges.add(merged);
        sortAndLimit();
    }

    private void sortAndLimit() {
        ranges.sort(Comparator.comparingInt(Range::fromBytes));
        while (ranges.size() > MAX_RANGES) ranges.removeFirst();
    }
}
