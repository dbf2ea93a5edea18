package io.millrace.broker.group.api;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.UndoImage;
import io.millrace.request.KnownPositions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recognises the commits with which a running member names a position in an earlier topic of the same name. If
/// they were stored, the group would skip or repeat records.
///
/// An ordinary commit seems to succeed, because a member that has to retry it joins no rebalance. A transaction
/// must not succeed without its offsets.
///
/// @param positions  of the connection that commits
/// @param generation negative for a tool
record StaleCommits(
        ClusterImage image, KnownPositions positions, String group, int generation, boolean isTransactional) {

    private static final Logger LOG = LoggerFactory.getLogger(StaleCommits.class);

    /// The result of an offset that is not stored; null if it is stored.
    ///
    /// @param lastPartition the highest that the request names for this topic
    @Nullable
    Errors resultOf(Topic topic, int partition, int lastPartition, long offset, int leaderEpoch) {
        if (generation < 0 && !isTransactional) return null;
        var source = image.sourceId(topic.id());
        if (ReservedTopics.contains(image, source))
            return isTransactional ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;
        // the offsets would go with the topic
        if (isTransactional && image.remoteLogs().undo().hasFinalLock(source)) return Errors.UNKNOWN_TOPIC_OR_PARTITION;

        boolean isStale = isInDeletedTopic(topic, partition, lastPartition, offset, leaderEpoch);
        // a refused transaction is aborted, and its consumer goes back to the committed offsets
        if (!isStale || isTransactional) positions.put(group, topic, partition, offset);
        if (!isStale) return null;
        if (positions.markCommitDropped())
            LOG.warn(
                    "group {} commits offset {} in partition {} of {}, which may be a position in the deleted topic of that name; the commit is not stored",
                    group,
                    offset,
                    partition,
                    topic.name());
        return isTransactional ? Errors.ILLEGAL_GENERATION : Errors.NONE;
    }

    private boolean isInDeletedTopic(Topic topic, int partition, int lastPartition, long offset, int leaderEpoch) {
        // a commit in the current epoch is the usual case
        boolean isBeyond = lastPartition >= topic.partitions().size();
        boolean isOlder = offset > 0
                && Math.max(0, leaderEpoch) < topic.partitions().getFirst().leaderEpoch();
        if (!isBeyond && !isOlder) return false;
        var deletion = UndoImage.predecessorWithReaders(image, topic).orElse(null);
        if (deletion == null || !deletion.saved().readers().contains(group)) return false;
        if (isBeyond) return true;
        if (leaderEpoch > 0) return leaderEpoch <= deletion.leaderEpoch();

        // Some clients send no epoch, and some always send 0. A position in the deleted topic lies between the
        // last commit there and its end.
        long end = deletion.saved().ends().getOrDefault(partition, Long.MAX_VALUE);
        var last = positions.find(group, topic.name(), partition);
        if (offset > end || (last != null && last.topic().equals(topic.id()))) return false;
        if (last == null || last.offset() < 0) return leaderEpoch == 0 && offset == end;
        return leaderEpoch == 0 ? offset >= last.offset() : last.offset() > 0 && offset > last.offset();
    }
}
