package io.millrace.log;

import io.millrace.disk.DiskFile;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Which bytes of a segment have been in the page cache since this process appended or verified them. They are still
/// the same, so lookups need not verify them again.
///
/// The system only tells what is in the page cache now. Evicted bytes can come back unnoticed, with the readahead of
/// another read, and then be what a corrupt disk returned. So before a lookup reads from the disk, it has the known
/// bytes forgotten that are missing and within its reach. Other processes may read the file too:
/// therefore the knowledge also ends after some minutes.
///
/// Belongs to the log's loop, which shares it with the file threads that use a [Snapshot]. Appends need no lock, and
/// no thread calls the system while it has the lock.
final class UnevictedBytes {

    /// Verified bytes are verified again after this time, appended ones after one to four times as long.
    static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    /// Up to this much is forgotten around an evicted page.
    static final int BLOCK_BYTES = 1 << 20;

    /// How far the system is assumed to read beyond what was requested. Linux reads up to twice the `read_ahead_kb` of
    /// the disk, which is usually between 128 KiB and 8 MiB.
    static final int MAX_READAHEAD_BYTES = 64 << 20;

    /// If more ranges are known that do not touch, the oldest are forgotten.
    private static final int MAX_RANGES = 64;

    /// Bytes that a lookup has verified.
    ///
    /// @param misses [Snapshot#misses] before the first byte was read to verify it
    record Verified(int fromBytes, int toBytes, int misses, long atNs) {}

    /// @param atNs when the range, or its oldest part, became known
    private record Range(int fromBytes, int toBytes, long atNs) {

        boolean contains(int from, int to) {
            return fromBytes <= from && to <= toBytes;
        }

        boolean touches(Range other) {
            return fromBytes <= other.toBytes && other.fromBytes <= toBytes;
        }

        Range with(Range other) {
            return new Range(
                    Math.min(fromBytes, other.fromBytes),
                    Math.max(toBytes, other.toBytes),
                    atNs - other.atNs < 0 ? atNs : other.atNs);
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

    // Guarded by this object's lock:

    /// In the order in which they became known. No two of them touch.
    private List<Range> ranges = new ArrayList<>();

    /// Appended bytes before this position are known only if they are in `ranges`, because some were evicted.
    private int minAppendedBytes;

    /// How often lookups have found bytes missing. What others were verifying meanwhile does not count: it may have
    /// come from the disk again since.
    private int misses;

    /// How often everything was forgotten.
    private int generation;

    /// @param positionBytes where the appended bytes begin
    void onAppend(int positionBytes, long nowNs) {
        appended.onAppend(positionBytes, nowNs);
    }

    /// Adds what a lookup has verified.
    synchronized void onVerified(@Nullable Verified verified) {
        if (verified == null || verified.misses() != misses) return;
        add(new Range(verified.fromBytes(), verified.toBytes(), verified.atNs()));
        limitRanges();
    }

    private void add(Range range) {
        var merged = range;
        for (var all = ranges.iterator(); all.hasNext(); ) {
            var other = all.next();
            if (!other.touches(merged)) continue;
            merged = merged.with(other);
            all.remove();
        }
        ranges.add(merged);
    }

    private void remove(Range removed) {
        var remaining = new ArrayList<Range>(ranges.size() + 1);
        for (var range : ranges) {
            remaining.add(range.within(0, removed.fromBytes()));
            remaining.add(range.within(removed.toBytes(), Integer.MAX_VALUE));
        }
        remaining.removeIf(Range::isEmpty);
        ranges = remaining;
        limitRanges();
    }

    private void limitRanges() {
        while (ranges.size() > MAX_RANGES) ranges.removeFirst();
    }

    /// Makes lookups verify everything again.
    synchronized void clear() {
        appended = new FreshBytes(INTERVAL_NS);
        ranges.clear();
        minAppendedBytes = 0;
        misses++;
        generation++;
    }

    /// For a lookup on another thread.
    synchronized Snapshot snapshot(long nowNs) {
        ranges.removeIf(range -> nowNs - range.atNs() >= INTERVAL_NS);
        return new Snapshot(appended.firstPositionBytes(nowNs), generation, nowNs);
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
            boolean continues = !evicted.isEmpty() && evicted.getLast().touches(range);
            evicted.add(continues ? evicted.removeLast().with(range) : range);
        }
    }

    /// What a lookup knows: the bytes that were appended when it was created, and the current ranges.
    final class Snapshot {

        private final int firstAppendedBytes;
        private final int createdGeneration;
        private final long createdNs;

        private Snapshot(int firstAppendedBytes, int createdGeneration, long createdNs) {
            this.firstAppendedBytes = firstAppendedBytes;
            this.createdGeneration = createdGeneration;
            this.createdNs = createdNs;
        }

        /// Whether a range is in the page cache. If not, that counts as a miss.
        boolean isInPageCache(DiskFile file, int fromBytes, int toBytes) {
            if (file.isInPageCache(fromBytes, (long) toBytes - fromBytes)) return true;
            synchronized (UnevictedBytes.this) {
                misses++;
            }
            return false;
        }

        /// Whether a range that [is in the page cache][#isInPageCache] has been there since it was appended or
        /// verified.
        boolean contains(int fromBytes, int toBytes) {
            synchronized (UnevictedBytes.this) {
                if (generation != createdGeneration) return false;
                int end = Math.min(toBytes, appendedFrom());
                return fromBytes >= end || ranges.stream().anyMatch(range -> range.contains(fromBytes, end));
            }
        }

        /// Forgets the known bytes that are not in the page cache. Call this before reading anywhere in the segment.
        ///
        /// @param limitBytes where the segment ends
        void forgetEvicted(DiskFile file, int limitBytes) {
            forgetEvicted(file, 0, limitBytes, limitBytes);
        }

        /// The same before reading one range: only for the bytes that may come from the disk with it.
        void forgetEvicted(DiskFile file, int fromBytes, int toBytes, int limitBytes) {
            int reachBytes = (int) Math.min(Integer.MAX_VALUE, (long) toBytes + MAX_READAHEAD_BYTES);
            var known = new ArrayList<Range>();
            synchronized (UnevictedBytes.this) {
                known.addAll(ranges);
                known.add(new Range(appendedFrom(), limitBytes, createdNs));
            }
            var evicted = new ArrayList<Range>();
            for (var range : known) findEvicted(file, range.within(fromBytes, reachBytes), evicted);
            if (!evicted.isEmpty()) forget(evicted, limitBytes);
        }

        /// Forgets a range, wherever it is now.
        ///
        /// @param limitBytes where the segment ends
        void forget(int fromBytes, int toBytes, int limitBytes) {
            forget(List.of(new Range(fromBytes, toBytes, createdNs)), limitBytes);
        }

        private void forget(List<Range> doubtful, int limitBytes) {
            synchronized (UnevictedBytes.this) {
                misses++;
                var appendedRange = new Range(appendedFrom(), limitBytes, createdNs);
                if (!appendedRange.isEmpty()) add(appendedRange);
                minAppendedBytes = Math.max(minAppendedBytes, limitBytes);
                doubtful.forEach(UnevictedBytes.this::remove);
            }
        }

        /// From where on all bytes are known because they were appended. Needs the lock.
        private int appendedFrom() {
            return generation == createdGeneration ? Math.max(firstAppendedBytes, minAppendedBytes) : Integer.MAX_VALUE;
        }

        /// For [Verified].
        int misses() {
            synchronized (UnevictedBytes.this) {
                return misses;
            }
        }
    }
}
