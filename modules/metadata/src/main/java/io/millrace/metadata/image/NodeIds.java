package io.millrace.metadata.image;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/// An immutable list of a few node ids in one `long`. An image has such lists for every partition.
final class NodeIds extends AbstractList<Integer> implements RandomAccess {

    private static final int BITS = 16;
    private static final int MASK = (1 << BITS) - 1;

    /// Each id plus one, the first in the lowest bits.
    private final long packed;

    private NodeIds(long packed) {
        this.packed = packed;
    }

    /// An immutable copy; an ordinary list if the ids are too many or too large.
    static List<Integer> copyOf(List<Integer> ids) {
        if (ids instanceof NodeIds) return ids;
        if (ids.isEmpty() || ids.size() > Long.SIZE / BITS) return List.copyOf(ids);
        long packed = 0;
        for (int i = 0; i < ids.size(); i++) {
            int id = ids.get(i);
            if (id < 0 || id >= MASK) return List.copyOf(ids);
            packed |= (id + 1L) << (i * BITS);
        }
        return new NodeIds(packed);
    }

    @Override
    public Integer get(int index) {
        return lowest(packed >>> (Objects.checkIndex(index, size()) * BITS));
    }

    private static int lowest(long ids) {
        return (int) (ids & MASK) - 1;
    }

    @Override
    public int size() {
        return Long.SIZE / BITS - Long.numberOfLeadingZeros(packed) / BITS;
    }

    @Override
    public boolean contains(@Nullable Object element) {
        if (!(element instanceof Integer id)) return false;
        for (long rest = packed; rest != 0; rest >>>= BITS) if (lowest(rest) == id) return true;
        return false;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeIds ids ? packed == ids.packed : super.equals(other);
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (long rest = packed; rest != 0; rest >>>= BITS) hash = 31 * hash + lowest(rest);
        return hash;
    }
}
