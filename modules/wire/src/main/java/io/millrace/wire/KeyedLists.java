package io.millrace.wire;

import java.util.Collection;
import java.util.function.IntFunction;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection.Element;

/// Sizes the lists of Kafka's messages that are hash tables.
public final class KeyedLists {

    private KeyedLists() {}

    /// The capacity for a list that will have so many elements. With the exact size, the last element would make
    /// the table grow. That takes at least quadratic time for numbered names and for consecutive partitions.
    public static int capacityFor(int elements) {
        return 2 * elements;
    }

    /// A list of these elements. Of those with the same key it has the first: repeated keys take quadratic time.
    ///
    /// @param withCapacity the constructor of the list
    public static <E extends Element, L extends ImplicitLinkedHashCollection<E>> L of(
            Collection<E> elements, IntFunction<L> withCapacity) {
        var list = withCapacity.apply(capacityFor(elements.size()));
        for (var element : elements) if (list.find(element) == null) list.add(element);
        return list;
    }
}
