package io.millrace.log.directory;

import io.millrace.log.Log;
import io.millrace.logdir.PartitionName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Ensures that each partition directory in a log directory has one user at a time: a log that is open, being
/// opened or being deleted. The user holds the partition's [Claim]; others wait for it. Safe to use from any
/// thread.
final class LogRegistry {

    /// The exclusive right to use a partition directory.
    static final class Claim {

        private final Uuid topicId;
        private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
        private @Nullable Log log;
        private boolean isCancelled;
        private boolean isDeleted;

        private Claim(Uuid topicId) {
            this.topicId = topicId;
        }

        /// Sets the opened log; false if the claim was cancelled, and the log has to be closed.
        synchronized boolean complete(Log opened) {
            if (isCancelled) return false;
            log = opened;
            return true;
        }

        /// Cancels the claim. Returns the log if it is open; if it is still being opened, [#complete] will reject
        /// it.
        synchronized @Nullable Log cancel() {
            isCancelled = true;
            return log;
        }

        /// Marks the open log as being deleted, and returns it.
        synchronized Log markDeleted() {
            if (log == null) throw new IllegalStateException("a log that is being opened cannot be deleted yet");
            isCancelled = true;
            isDeleted = true;
            return log;
        }

        /// Marks files as being deleted that no log was opened for. Nothing can open them any more.
        synchronized void markDeletedUnopened() {
            isCancelled = true;
            isDeleted = true;
        }

        private synchronized boolean isOpening() {
            return log == null && !isCancelled;
        }

        synchronized boolean isDeleted() {
            return isDeleted;
        }

        private synchronized boolean isCancelled() {
            return isCancelled;
        }
    }

    private final Map<PartitionName, Claim> claims = new HashMap<>();

    /// Claims `name` for a topic. `onGranted` runs at once, or as soon as the current claim is released: that of
    /// an earlier topic of the same name, or of a log that is being closed or deleted.
    ///
    /// @return false if the topic has claimed it already; then `onGranted` never runs
    boolean claim(PartitionName name, Uuid topicId, Consumer<Claim> onGranted) {
        Claim newClaim;
        synchronized (this) {
            var holder = claims.get(name);
            if (holder != null) {
                if (holder.topicId.equals(topicId) && !holder.isCancelled()) return false;
                holder.waiting.add(() -> claim(name, topicId, onGranted));
                return true;
            }
            newClaim = new Claim(topicId);
            claims.put(name, newClaim);
        }
        onGranted.accept(newClaim);
        return true;
    }

    /// The claim of `topicId` on `name`, or null.
    synchronized @Nullable Claim find(PartitionName name, Uuid topicId) {
        var holder = claims.get(name);
        return holder != null && holder.topicId.equals(topicId) ? holder : null;
    }

    /// Releases a claim. Does nothing if `claim` does not hold `name` any more.
    void release(PartitionName name, Claim claim) {
        List<Runnable> waiting;
        synchronized (this) {
            if (!claims.remove(name, claim)) return;
            waiting = List.copyOf(claim.waiting);
            claim.waiting.clear();
        }
        waiting.forEach(Runnable::run);
    }

    /// The number of logs that are being opened.
    int openingCount() {
        return (int) all().stream().filter(Claim::isOpening).count();
    }

    /// All current claims.
    synchronized List<Claim> all() {
        return new ArrayList<>(claims.values());
    }
}
