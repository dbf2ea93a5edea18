package io.millrace.wire;

import org.apache.kafka.common.Uuid;

/// Recognizes the topics that the cluster has created at their first use, because nobody had created them. Such a
/// topic may belong to a queue whose producer has started first.
///
/// The mark is a part of the topic id, like the version of a UUID. So it lasts exactly as long as the topic, and is
/// opaque to Kafka's clients and to older nodes.
public final class FirstUse {

    private static final long MASK = 0xffff_ffffL;

    /// Has the version 8, for custom UUIDs.
    private static final long MARK = 0x6d72_8a75L;

    private FirstUse() {}

    /// The id for such a topic. It keeps 96 bits of `random`.
    public static Uuid mark(Uuid random) {
        return new Uuid((random.getMostSignificantBits() & ~MASK) | MARK, random.getLeastSignificantBits());
    }

    public static boolean hasCreated(Uuid topicId) {
        return (topicId.getMostSignificantBits() & MASK) == MARK;
    }
}
