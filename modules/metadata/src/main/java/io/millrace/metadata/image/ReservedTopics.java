package io.millrace.metadata.image;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// Topics whose objects `millrace topic restore` has yet to copy. They have no leaders, because they are in
/// [RemoteLogs#awaitingBackup]. Their ids tell them from the topics that wait there after a recovery of the quorum.
public final class ReservedTopics {

    private static final long MARK = 0x52455354L;
    private static final long INHERITED = 0xffff_ffffL;

    private ReservedTopics() {}

    /// The id for a restored topic.
    ///
    /// @param sourceHash differs between restores that cannot continue each other
    public static Uuid newId(int sourceHash, long random) {
        return new Uuid((MARK << Integer.SIZE) | Integer.toUnsignedLong(sourceHash), random);
    }

    /// Whether two ids from [#newId] have the same source.
    public static boolean haveSameSource(Uuid first, Uuid second) {
        return first.getMostSignificantBits() == second.getMostSignificantBits();
    }

    /// An id from [#newId] for a topic that has all records of `earlier` at their offsets. It inherits 32 bits.
    public static Uuid asContinuationOf(Uuid earlier, Uuid id) {
        return new Uuid(
                id.getMostSignificantBits(),
                (earlier.getLeastSignificantBits() & INHERITED) | (id.getLeastSignificantBits() & ~INHERITED));
    }

    /// Whether a topic is `earlier`, or has taken its place through any number of restores.
    public static boolean continues(Uuid topic, Uuid earlier) {
        return topic.equals(earlier) || (isRestored(topic) && topic.equals(asContinuationOf(earlier, topic)));
    }

    /// Whether an id is from [#newId].
    public static boolean isRestored(Uuid topic) {
        return topic.getMostSignificantBits() >>> Integer.SIZE == MARK;
    }

    /// Whether a restore is copying objects, for a reserved topic or under a [TopicLock].
    public static boolean isCopying(ClusterImage image) {
        return findAny(image).isPresent()
                || image.remoteLogs().undo().locks().stream()
                        .anyMatch(lock -> image.topic(lock.topic()).isEmpty());
    }

    /// A restore ends by giving each partition a remote log.
    public static boolean contains(ClusterImage image, Uuid topic) {
        return isRestored(topic)
                && image.remoteLogs().awaitingBackup().contains(topic)
                && image.remoteLogs().ofTopic(topic).isEmpty();
    }

    /// Any of these topics.
    public static Optional<Topic> findAny(ClusterImage image) {
        return image.remoteLogs().awaitingBackup().stream()
                .filter(id -> contains(image, id))
                .findFirst()
                .flatMap(image::topic);
    }
}
