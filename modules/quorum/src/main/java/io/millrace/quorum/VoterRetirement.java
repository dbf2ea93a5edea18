package io.millrace.quorum;

import io.millrace.model.Clock;
import io.millrace.model.Promise;
import java.util.function.Supplier;

/// Decides when this node may delete its Raft log: when it is not a voter any more and the controller confirms
/// that it will not become one. Runs on the quorum loop.
///
/// Deleting the Raft log too early can lose the quorum for good: the controller may have asked this node to become
/// a voter, and paused before it committed the new voter set. So a voter set without this node is only a reason to
/// ask the controller. Its confirmation is ignored if this node has been asked to vote in the meantime.
final class VoterRetirement {

    /// A grace period, because a new voter opens its log before it appears in the voter set.
    static final long GRACE_PERIOD_NS = 5_000_000_000L;

    private static final long IS_VOTER = Long.MIN_VALUE;

    private final Clock clock;
    private final Supplier<Promise<Boolean>> mayRetire;
    private final Runnable retire;

    /// Since when the voter set of the controller lacks this node; [#IS_VOTER] while it does not.
    private long notVoterSinceNs = IS_VOTER;

    /// How often the controller has asked this node to vote.
    private int startRequests;

    /// Whether the Raft log is being deleted.
    private boolean isRetiring;

    /// @param mayRetire asks the controller whether this node may delete its Raft log
    /// @param retire    deletes the Raft log, and then calls [#onRetired]
    VoterRetirement(Clock clock, Supplier<Promise<Boolean>> mayRetire, Runnable retire) {
        this.clock = clock;
        this.mayRetire = mayRetire;
        this.retire = retire;
    }

    /// The controller asks this node to become a voter. False while the old Raft log is being deleted; the
    /// controller then has to retry.
    boolean onStartRequested() {
        if (isRetiring) return false;
        startRequests++;
        notVoterSinceNs = IS_VOTER;
        return true;
    }

    /// The controller has sent the current voter set.
    ///
    /// @param isNeeded whether this node is in it, or has no Raft log to delete
    void onVotersChanged(boolean isNeeded) {
        if (isNeeded || isRetiring) {
            notVoterSinceNs = IS_VOTER;
        } else if (notVoterSinceNs == IS_VOTER) {
            notVoterSinceNs = clock.monotonicNs();
        } else if (clock.monotonicNs() - notVoterSinceNs > GRACE_PERIOD_NS) {
            notVoterSinceNs = IS_VOTER;
            askController();
        }
    }

    private void askController() {
        int requestsBefore = startRequests;
        mayRetire.get().thenAccept(isConfirmed -> {
            if (!isConfirmed || startRequests != requestsBefore || isRetiring) return;
            isRetiring = true;
            retire.run();
        });
    }

    /// The Raft log is deleted.
    void onRetired() {
        isRetiring = false;
    }
}
