package io.millrace.wire;

import java.util.Collection;
import java.util.function.IntFunction;

/// Sizes the lists of Kafka's messages that are hash tables.
public final class KeyedLists {

    private KeyedLists() {}

    /// The capacity for a list that will have so many elements. With the exact size, the last element would make
    /// the table grow. That takes at least quadratic time for numbered names and for consecutive partitions.
    public static int capacityFor(int elements) {
        return 2 * elements;
    }

    /// A list of these elements.
    ///
    /// @param withCapacity the constructor of the list
    public static <E, L extends Collection<E>> L of(Collection<E> elements, IntFunction<L> withCapacity) {
        var list = withCapacity.apply(capacityFor(elements.size()));
        list.addAll(elements);
        return list;
    }
}
