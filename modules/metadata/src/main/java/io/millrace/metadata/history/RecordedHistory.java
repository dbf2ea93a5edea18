package io.millrace.metadata.history;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Fork;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import java.util.Optional;
import java.util.function.Predicate;

/// A [History] that looks its answers up in the forks of the image.
record RecordedHistory(ClusterImage image) implements History {

    @Override
    public Ancestry descendsFrom(ClusterImage other) {
        if (!History.isRecorded(other)) return new GuessedHistory(image).descendsFrom(other);
        var theirs = lastFork(other);
        var own = lastFork(image);
        if (theirs.number() >= own.number()) return known(theirs.id() == own.id() && other.index() <= image.index());
        return image.properties().forks().stream()
                .filter(fork -> fork.number() == theirs.number() + 1)
                .map(next -> known(next.parent() == theirs.id() && other.index() <= next.index()))
                .findFirst()
                .orElse(Ancestry.UNKNOWN);
    }

    private static Ancestry known(boolean isAncestor) {
        return isAncestor ? Ancestry.YES : Ancestry.NO;
    }

    @Override
    public boolean hasDivergedFrom(ClusterImage other) {
        if (!History.isRecorded(other)) return new GuessedHistory(image).hasDivergedFrom(other);
        return descendsFrom(other) == Ancestry.NO && History.of(other).descendsFrom(image) == Ancestry.NO;
    }

    @Override
    public boolean mayHaveLostSince(ClusterImage earlier) {
        return descendsFrom(earlier) != Ancestry.YES
                || isLastDoubt(fork -> fork.number() > lastFork(earlier).number());
    }

    @Override
    public boolean mayHaveLostLeadersSince(int epoch, PartitionState state) {
        return isLastDoubt(fork -> fork.skip().mayBeBetween(epoch, state.leaderEpoch()));
    }

    /// Tests the last fork at which one older disk may have lost something. Nobody vouches for the only voter.
    private boolean isLastDoubt(Predicate<Fork> condition) {
        return image.properties().voters().size() == 1
                ? condition.test(lastFork(image))
                : image.properties().lastLossyFork().filter(condition).isPresent();
    }

    @Override
    public boolean isRestoredBetween(int epoch, int laterEpoch) {
        int first = image.properties()
                .lastLossyFork()
                .map(fork -> fork.skip().minEpoch())
                .orElse(Integer.MIN_VALUE);
        return epoch < first && first <= laterEpoch;
    }

    @Override
    public Optional<String> lastLoss(Topic topic) {
        return image.properties().lastLossyFork().map(fork -> "fork " + Long.toHexString(fork.id()));
    }

    @Override
    public int epochOfAddedPartition(Topic topic) {
        return Math.min(
                lastFork(image).skip().minEpoch(), topic.partitions().getFirst().leaderEpoch());
    }

    @Override
    public long firstProducerId() {
        return lastFork(image).skip().firstProducerId();
    }

    static Fork lastFork(ClusterImage image) {
        return image.properties().forks().getLast();
    }
}
