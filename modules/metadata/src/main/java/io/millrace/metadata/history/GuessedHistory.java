package io.millrace.metadata.history;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The [History] of metadata below [io.millrace.metadata.image.ClusterLevel#RECORDED_HISTORY], which has no forks.
/// It reads them from the size of jumps in leader epochs, and errs towards a loss.
public record GuessedHistory(ClusterImage image) implements History {

    @Override
    public Ancestry descendsFrom(ClusterImage other) {
        return other.index() > image.index() || hasDivergedFrom(other) ? Ancestry.NO : Ancestry.UNKNOWN;
    }

    @Override
    public boolean hasDivergedFrom(ClusterImage other) {
        boolean hasLaterIds =
                image.properties().nextProducerId() > other.properties().nextProducerId();
        if (image.index() <= other.index() && hasLaterIds) return true;
        return image.index() >= other.index()
                && image.knowsAllDeletions()
                && !other.topics().stream().allMatch(this::continues);
    }

    private boolean continues(Topic earlier) {
        var before = earlier.partitions();
        var after = image.topic(earlier.id()).map(Topic::partitions).orElse(List.of());
        return image.wasDeleted(earlier.id())
                || (after.size() >= before.size()
                        && IntStream.range(0, before.size())
                                .allMatch(i -> after.get(i).leaderEpoch()
                                        >= before.get(i).leaderEpoch()));
    }

    @Override
    public boolean mayHaveLostSince(ClusterImage earlier) {
        return image.properties().voters().size() == 1;
    }

    @Override
    public boolean mayHaveLostLeadersSince(int epoch, PartitionState state) {
        return state.leaderEpoch() - epoch >= EpochGaps.PARTIAL_START;
    }

    @Override
    public boolean isRestoredBetween(int epoch, int laterEpoch) {
        return laterEpoch - epoch >= EpochGaps.RESTORE;
    }

    /// Whether a cluster that was restored from a backup may have written an object. No backup records its future.
    ///
    /// @param epoch of the object; the restore itself writes in the epoch before the first of its cluster
    public static boolean mayBeOfLaterCluster(int backupEpoch, int epoch) {
        return epoch - backupEpoch >= EpochGaps.RESTORE - 1;
    }

    /// Whether the source of a link may have been restored; Kafka's protocol does not show its forks. A restore skips
    /// epochs from those of its backup, which may be some less than the mirror has.
    public static boolean mayBeRestoredSource(int mirrorEpoch, int sourceEpoch) {
        return sourceEpoch - mirrorEpoch > EpochGaps.RESTORE / 2;
    }

    /// The losses are not counted, but each begins a leader epoch.
    @Override
    public Optional<String> lastLoss(Topic topic) {
        return Optional.of(topic.partitions().getFirst().leaderEpoch())
                .filter(epoch -> isRestoredBetween(0, epoch))
                .map(String::valueOf);
    }

    @Override
    public int epochOfAddedPartition(Topic topic) {
        int epoch = topic.partitions().getFirst().leaderEpoch();
        boolean mayBeInStore =
                isRestoredBetween(0, epoch) && image.remoteLogs().clock().nowMs() > 0;
        boolean mayExist = epoch >= EpochGaps.PARTIAL_START
                && image.level().includes(ClusterLevel.VERIFIED_REPLICAS)
                && (mayBeInStore || image.nodes().stream().anyMatch(Node::isFenced));
        return mayExist ? epoch : 0;
    }

    @Override
    public long firstProducerId() {
        return 0;
    }

    /// Whether this image of a controller is behind an image that it has sent before. With more voters, that could
    /// also be a deposed controller.
    public boolean hasGoneBack(ClusterImage sent, int controller) {
        return !History.isRecorded(image)
                && sent.level().includes(ClusterLevel.VERIFIED_REPLICAS)
                && sent.nodes().size() > 1
                && sent.isOnlyVoter(controller)
                && image.isOnlyVoter(controller)
                && image.index() < sent.index();
    }

    /// Whether the quorum may have forgotten a state of a partition: it has skipped leader epochs since. Every other
    /// change raises the partition epoch at least as much.
    public boolean mayHaveForgotten(PartitionId id, PartitionState before) {
        var now = image.partition(id).orElse(before);
        return !History.isRecorded(image)
                && now.leaderEpoch() - before.leaderEpoch() > now.partitionEpoch() - before.partitionEpoch();
    }
}
