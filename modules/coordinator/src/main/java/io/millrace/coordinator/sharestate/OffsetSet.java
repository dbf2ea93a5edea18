package io.millrace.coordinator.sharestate;

import io.millrace.model.OffsetRange;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An immutable set of offsets. A range of any length takes a few bytes, and scattered offsets one bit each.
///
/// Offsets are divided into pages of [#PAGE_OFFSETS]. A page is a bitmap, unless it is empty or full; full pages
/// that follow each other are joined. So equal sets have equal parts.
public final class OffsetSet {
    public static final OffsetSet EMPTY = new OffsetSet(List.of());

    private static final int PAGE_OFFSETS = 4_096;
    private static final int PAGE_BYTES = PAGE_OFFSETS / Byte.SIZE;

    /// In [#toBytes], instead of the number of ranges in a page.
    private static final short FULL_PAGES = -1;

    private static final short BITMAP = -2;

    /// Full pages, or one page with some of its offsets.
    ///
    /// @param bits never changed; null for full pages
    private record Part(long first, long end, @Nullable BitSet bits, long count) {
        static Part full(long first, long end) {
            return new Part(first, end, null, end - first);
        }

        static Part page(long first, BitSet bits) {
            int count = bits.cardinality();
            return new Part(first, first + PAGE_OFFSETS, count == PAGE_OFFSETS ? null : bits, count);
        }

        boolean isFull() {
            return bits == null;
        }

        /// The position of an offset in the page, within the limits of the page.
        int indexOf(long offset) {
            return Math.clamp(offset - first, 0, PAGE_OFFSETS);
        }
    }

    private final List<Part> parts;

    private OffsetSet(List<Part> parts) {
        this.parts = parts;
    }

    /// With the offsets from `first` to `end`, too.
    public OffsetSet with(long first, long end) {
        var all = new ArrayList<>(parts);
        add(all, first, end);
        return new OffsetSet(all);
    }

    /// The union.
    public OffsetSet with(OffsetSet other) {
        if (other.isEmpty() || isEmpty()) return isEmpty() ? other : this;
        var all = new ArrayList<>(parts);
        for (var part : other.parts) add(all, part);
        return new OffsetSet(all);
    }

    /// Without the offsets before `start`.
    public OffsetSet from(long start) {
        if (nextPresent(0) >= start) return this;
        var rest = new ArrayList<>(parts.subList(indexOf(parts, start), parts.size()));
        if (rest.isEmpty() || rest.getFirst().first() >= start) return new OffsetSet(rest);
        var divided = rest.removeFirst();
        if (divided.bits() == null) {
            add(rest, start, divided.end());
        } else {
            var bits = (BitSet) divided.bits().clone();
            bits.clear(0, divided.indexOf(start));
            add(rest, Part.page(divided.first(), bits));
        }
        return new OffsetSet(rest);
    }

    /// Without the offsets from `end` on.
    OffsetSet before(long end) {
        int index = indexOf(parts, end);
        if (index == parts.size()) return this;
        var rest = new ArrayList<>(parts.subList(0, index));
        var divided = parts.get(index);
        if (divided.bits() == null) add(rest, divided.first(), end);
        else add(rest, Part.page(divided.first(), divided.bits().get(0, divided.indexOf(end))));
        return new OffsetSet(rest);
    }

    private static void add(List<Part> parts, long first, long end) {
        for (long offset = first; offset < end; ) {
            long page = pageOf(offset);
            if (offset == page && end - offset >= PAGE_OFFSETS) {
                offset = pageOf(end);
                add(parts, Part.full(page, offset));
            } else {
                var bits = new BitSet();
                bits.set((int) (offset - page), (int) Math.min(PAGE_OFFSETS, end - page));
                add(parts, Part.page(page, bits));
                offset = page + PAGE_OFFSETS;
            }
        }
    }

    private static void add(List<Part> parts, Part added) {
        if (added.count() == 0) return;
        int index = indexOf(parts, added.first());
        var known = index < parts.size() && parts.get(index).first() < added.end() ? parts.get(index) : null;
        if (added.bits() == null) {
            addFull(parts, added);
        } else if (known == null) {
            parts.add(index, added);
        } else if (known.bits() != null) {
            var bits = (BitSet) known.bits().clone();
            bits.or(added.bits());
            var union = Part.page(known.first(), bits);
            if (union.isFull()) addFull(parts, union);
            else parts.set(index, union);
        }
    }

    /// Replaces the parts that `added` overlaps, and the full pages that it touches.
    private static void addFull(List<Part> parts, Part added) {
        int from = indexOf(parts, added.first());
        int to = from;
        while (to < parts.size() && parts.get(to).first() < added.end()) to++;
        if (from > 0 && parts.get(from - 1).isFull() && parts.get(from - 1).end() == added.first()) from--;
        if (to < parts.size() && parts.get(to).isFull() && parts.get(to).first() == added.end()) to++;
        var replaced = parts.subList(from, to);
        var joined = replaced.isEmpty()
                ? added
                : Part.full(
                        Math.min(added.first(), replaced.getFirst().first()),
                        Math.max(added.end(), replaced.getLast().end()));
        replaced.clear();
        parts.add(from, joined);
    }

    private static long pageOf(long offset) {
        return offset - offset % PAGE_OFFSETS;
    }

    /// The first part that ends after `offset`.
    private static int indexOf(List<Part> parts, long offset) {
        int low = 0;
        int high = parts.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (parts.get(middle).end() > offset) high = middle;
            else low = middle + 1;
        }
        return low;
    }

    /// The first offset from `offset` on that is in the set; `Long.MAX_VALUE` if there is none.
    public long nextPresent(long offset) {
        for (int index = indexOf(parts, offset); index < parts.size(); index++) {
            var part = parts.get(index);
            if (part.bits() == null) return Math.max(offset, part.first());
            int bit = part.bits().nextSetBit(part.indexOf(offset));
            if (bit >= 0) return part.first() + bit;
        }
        return Long.MAX_VALUE;
    }

    /// The first offset from `offset` on that is not in the set.
    public long nextAbsent(long offset) {
        long next = offset;
        for (int index = indexOf(parts, offset); index < parts.size(); index++) {
            var part = parts.get(index);
            if (part.first() > next) break;
            next = part.bits() == null ? part.end() : part.first() + part.bits().nextClearBit(part.indexOf(next));
            if (next < part.end()) break;
        }
        return next;
    }

    /// How many of the offsets from `first` to `end` are in the set.
    public long count(long first, long end) {
        long count = 0;
        for (int index = indexOf(parts, first); first < end && index < parts.size(); index++) {
            var part = parts.get(index);
            if (part.first() >= end) break;
            if (first <= part.first() && part.end() <= end) count += part.count();
            else if (part.bits() == null) count += Math.min(end, part.end()) - Math.max(first, part.first());
            else
                count += part.bits().get(part.indexOf(first), part.indexOf(end)).cardinality();
        }
        return count;
    }

    public boolean isEmpty() {
        return parts.isEmpty();
    }

    /// One past the last offset; 0 if the set is empty.
    public long end() {
        if (isEmpty()) return 0;
        var last = parts.getLast();
        return last.bits() == null ? last.end() : last.first() + last.bits().length();
    }

    /// The offsets from `first` to `end` that are not in the set, in order.
    public List<OffsetRange> absent(long first, long end) {
        var ranges = new ArrayList<OffsetRange>();
        for (long next = nextAbsent(first);
                next < end;
                next = nextAbsent(ranges.getLast().end()))
            ranges.add(new OffsetRange(next, Math.min(end, nextPresent(next))));
        return ranges;
    }

    /// The consecutive offsets, in order.
    public List<OffsetRange> ranges() {
        var ranges = new ArrayList<OffsetRange>();
        for (long first = nextPresent(0); first < Long.MAX_VALUE; ) {
            long end = nextAbsent(first);
            ranges.add(new OffsetRange(first, end));
            first = nextPresent(end);
        }
        return ranges;
    }

    /// The most bytes that [#toBytes] returns, and about the heap that the set takes.
    public int maxBytes() {
        return parts.size() * (Long.BYTES + Short.BYTES + PAGE_BYTES);
    }

    /// Each part begins with its first offset as i64, and an i16. After -1 follows the end of full pages as i64,
    /// after -2 a bitmap of 512 bytes with the lowest bit first. Otherwise so many ranges follow, each as two i16
    /// that count from the beginning of the page.
    public byte[] toBytes() {
        var out = ByteBuffer.allocate(maxBytes());
        for (var part : parts) {
            out.putLong(part.first());
            if (part.bits() == null) out.putShort(FULL_PAGES).putLong(part.end());
            else writePage(part.bits(), out);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private static void writePage(BitSet bits, ByteBuffer out) {
        int start = out.position();
        out.putShort((short) 0);
        for (int first = bits.nextSetBit(0), ranges = 1; first >= 0; ranges++) {
            if (ranges * 2 * Short.BYTES > PAGE_BYTES) {
                out.position(start).putShort(BITMAP).put(Arrays.copyOf(bits.toByteArray(), PAGE_BYTES));
                return;
            }
            int end = bits.nextClearBit(first);
            out.putShort(start, (short) ranges).putShort((short) first).putShort((short) end);
            first = bits.nextSetBit(end);
        }
    }

    /// Reads the rest of `in`, which [#toBytes] has written.
    ///
    /// @throws IllegalArgumentException if the bytes are malformed
    public static OffsetSet fromBytes(ByteBuffer in) {
        var parts = new ArrayList<Part>();
        try {
            for (long end = 0; in.hasRemaining(); ) {
                var part = readPart(in);
                if (part.first() < end
                        || part.first() >= part.end()
                        || part.first() != pageOf(part.first())
                        || part.end() != pageOf(part.end()))
                    throw new IllegalArgumentException("a set of offsets has invalid pages at " + part.first());
                add(parts, part);
                end = part.end();
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("a set of offsets is malformed", e);
        }
        return new OffsetSet(parts);
    }

    private static Part readPart(ByteBuffer in) {
        long first = in.getLong();
        short ranges = in.getShort();
        if (ranges == FULL_PAGES) return Part.full(first, in.getLong());
        if (ranges == BITMAP) {
            var bitmap = new byte[PAGE_BYTES];
            in.get(bitmap);
            return Part.page(first, BitSet.valueOf(bitmap));
        }
        var bits = new BitSet();
        for (int i = 0; i < ranges; i++) bits.set(in.getShort(), Objects.checkIndex(in.getShort(), PAGE_OFFSETS + 1));
        return Part.page(first, bits);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OffsetSet set && set.parts.equals(parts);
    }

    @Override
    public int hashCode() {
        return parts.hashCode();
    }

    @Override
    public String toString() {
        return ranges().toString();
    }
}
