package io.millrace.broker.group;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.UndoImage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Recognises the commits with which a running member names a position in an earlier topic of the same name. If
/// they were stored, the group would skip or repeat records.
///
/// An ordinary commit seems to succeed, because a member that has to retry it joins no rebalance. A transaction
/// must not succeed without its offsets.
///
/// @param generation negative for a tool
record StaleCommits(ClusterImage image, String group, int generation, boolean isTransactional) {

    /// The result of an offset that is not stored; null if it is stored.
    ///
    /// @param lastPartition the highest that the request names for this topic
    @Nullable
    Errors resultOf(Topic topic, int lastPartition, long offset, int leaderEpoch) {
        if (generation < 0 && !isTransactional) return null;
        var source = image.sourceId(topic.id());
        if (ReservedTopics.contains(image, source))
            return isTransactional ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;
        // the offsets would go with the topic
        if (isTransactional && image.remoteLogs().undo().hasFinalLock(source)) return Errors.UNKNOWN_TOPIC_OR_PARTITION;

        // a commit in the current epoch is the usual case
        boolean isBeyond = lastPartition >= topic.partitions().size();
        boolean isOlder = offset > 0
                && leaderEpoch >= 0
                && leaderEpoch < topic.partitions().getFirst().leaderEpoch();
        if (!isBeyond && !isOlder) return null;
        boolean isStale = UndoImage.predecessorWithReaders(image, topic)
                .filter(deletion -> deletion.saved().readers().contains(group)
                        && (isBeyond || leaderEpoch <= deletion.leaderEpoch()))
                .isPresent();
        if (!isStale) return null;
        return isTransactional ? Errors.ILLEGAL_GENERATION : Errors.NONE;
    }
}
