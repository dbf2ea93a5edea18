package io.millrace.coordinator.assign;

import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An immutable set of the indexes of partitions, in ascending order and in four bytes each. Every member of a
/// group has several such sets.
final class PartitionIndexes extends AbstractSet<Integer> {

    private final int[] indexes;

    private PartitionIndexes(int[] indexes) {
        this.indexes = indexes;
    }

    static Set<Integer> copyOf(Set<Integer> partitions) {
        if (partitions instanceof PartitionIndexes) return partitions;
        var indexes = new int[partitions.size()];
        int next = 0;
        for (int index : partitions) indexes[next++] = index;
        Arrays.sort(indexes);
        return new PartitionIndexes(indexes);
    }

    @Override
    public boolean contains(@Nullable Object element) {
        return element instanceof Integer index && Arrays.binarySearch(indexes, index) >= 0;
    }

    @Override
    public Iterator<Integer> iterator() {
        return Arrays.stream(indexes).iterator();
    }

    @Override
    public int size() {
        return indexes.length;
    }
}
