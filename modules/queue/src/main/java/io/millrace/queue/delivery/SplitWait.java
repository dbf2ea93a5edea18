package io.millrace.queue.delivery;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.Promise;
import io.millrace.model.RetryDelay;
import io.millrace.model.Split;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.replica.Shards;
import java.util.List;

/// Keeps a group with order by key from beginning a partition before it has passed the splits of its ancestors.
/// Belongs to the loop of the partition.
///
/// Invariant: only stored progress counts, since the next leader of a parent delivers all other records again.
/// Nothing about the wait is stored, so the group waits again after a reset of its offsets.
final class SplitWait {

    private static final RetryDelay RETRY_DELAY = new RetryDelay(20, 500);

    private final DeliverySource source;
    private final Runnable onChecked;

    /// Stays true if a split is opened again.
    private boolean hasPassed;

    private boolean isChecking;
    private int failedChecks;
    private long nextCheckMs = Long.MIN_VALUE;

    /// @param onChecked runs after the first check, and when the wait has ended
    SplitWait(DeliverySource source, Runnable onChecked) {
        this.source = source;
        this.onChecked = onChecked;
    }

    /// Whether nothing may be delivered.
    boolean isWaiting() {
        return !hasPassed && source.settings().waitsAtSplits() && !splits().isEmpty();
    }

    /// Whether a member has asked for records, and had to wait.
    boolean isHolding() {
        return failedChecks > 0 && isWaiting();
    }

    /// The group may have passed the splits long ago, which only this check shows.
    boolean isInFirstCheck() {
        return isChecking && failedChecks == 0;
    }

    /// When a member should ask again.
    long retryDelayNs() {
        return RETRY_DELAY.afterNs(failedChecks + 1);
    }

    /// Begins to find out how far the group is, unless that was just done.
    void check() {
        if (isChecking || source.context().nowMs() < nextCheckMs) return;
        isChecking = true;
        var splits = splits();
        // in a task of its own, because `onChecked` lets other fetches go on
        Promise.allOf(splits, this::isPassed)
                .thenAccept(results -> Shards.execute(source.shard(), () -> {
                    isChecking = false;
                    hasPassed = !results.contains(false) && splits.equals(splits());
                    if (!hasPassed) nextCheckMs = source.context().nowMs() + RETRY_DELAY.afterMs(++failedChecks);
                    if (hasPassed || failedChecks == 1) onChecked.run();
                }));
    }

    /// The coordinator is asked first, so a parent that was passed needs no leader.
    private Promise<Boolean> isPassed(Split split) {
        if (split.isOpen() || split.isPassedAt(0)) return Promise.completed(!split.isOpen());
        var parent = new SharePartition(source.key().group(), source.key().topicId(), split.parent());
        var store = source.context().store();
        return store.summaries(source.shard(), List.of(parent))
                .flatMap(stored ->
                        stored.get(parent) instanceof SummaryResult.Found found && split.isPassedAt(found.startOffset())
                                ? Promise.completed(true)
                                : store.hasFinished(source.shard(), parent));
    }

    private List<Split> splits() {
        return source.shard()
                .image()
                .topic(source.partition().topicId())
                .map(topic -> topic.splits().before(source.key().partition()))
                .orElse(List.of());
    }
}
