package io.millrace.metadata.image;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// Topics whose objects `millrace topic restore` has yet to copy. They have no leaders, because they are in
/// [RemoteLogs#awaitingBackup]. Their ids tell them from the topics that wait there after a recovery of the quorum.
public final class ReservedTopics {

    private static final long MARK = 0x52455354L;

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

    /// A restore ends by giving each partition a remote log.
    public static boolean contains(ClusterImage image, Uuid topic) {
        return topic.getMostSignificantBits() >>> Integer.SIZE == MARK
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
