package io.millrace.wire;

/// Sizes the lists of Kafka's messages that are hash tables.
public final class KeyedLists {

    private KeyedLists() {}

    /// The capacity for a list that will have so many elements. With the exact size, the last element would make
    /// the table grow. That takes at least quadratic time for numbered names and for consecutive partitions.
    public static int capacityFor(int elements) {
        return 2 * elements;
    }
}
