package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.InFlightRecords;
import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.Promise;
import io.millrace.model.RetryDelay;
import io.millrace.net.Loop;
import io.millrace.queue.sharestate.ShareStateStore.Change;
import io.millrace.replica.Shard;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Stores the changes of a group's state in a partition. One write is in progress at a time; what changes
/// meanwhile is in the next one. Transient errors are retried. Belongs to the loop of the partition.
final class StoredStateWriter {

    private static final RetryDelay RETRY_DELAY = new RetryDelay(20, 1_000);

    /// For how long [#storeSoon] waits for a write that is needed anyway.
    private static final long LINGER_NS = 10_000_000;

    /// What the owner of the state does about the end of a write.
    interface Listener {

        /// A write is done.
        void onStored();

        /// The state cannot be written any more: another node leads the partition, or the group's offsets were
        /// reset.
        void onRefused(Errors code);
    }

    private final SharePartition key;
    private final int leaderEpoch;
    private final int stateEpoch;
    private final InFlightRecords records;
    private final DeliverySource source;

    /// See [Progress#skippedEnd].
    private long skippedEnd;

    private final Shard shard;
    private final DeliveryContext context;
    private final Listener listener;

    /// Those who wait for the next write.
    private List<Promise<Errors>> waiting = new ArrayList<>();

    /// Those who wait for the one in progress.
    private List<Promise<Errors>> storing = new ArrayList<>();

    private Loop.@Nullable Timer lingerTimer;
    private boolean isScheduled;
    private boolean isWriting;
    private int failures;

    /// Why nothing is written any more; NONE while it is.
    private Errors refusal = Errors.NONE;

    StoredStateWriter(DeliverySource source, int leaderEpoch, StoredStateReader.Result.Found state, Listener listener) {
        this.key = source.key();
        this.source = source;
        this.skippedEnd = state.skippedEnd();
        this.leaderEpoch = leaderEpoch;
        this.stateEpoch = state.epoch();
        this.records = state.records();
        this.shard = source.shard();
        this.context = source.context();
        this.listener = listener;
    }

    /// Stores what has changed. Completes with NONE when it is committed.
    Promise<Errors> store() {
        if (refusal != Errors.NONE) return Promise.completed(refusal);
        var promise = new Promise<Errors>();
        waiting.add(promise);
        schedule();
        return promise;
    }

    /// Stores what has changed, if anything; nobody waits for it.
    void storeChanges() {
        boolean areSkippedGone = skippedEnd > 0 && source.partition().logStartOffset() >= skippedEnd;
        if (records.hasChanges() || areSkippedGone) schedule();
    }

    /// Stores new locks. Quick members acknowledge before that, and need no write for them.
    void storeSoon() {
        if (lingerTimer == null) lingerTimer = shard.loop().schedule(LINGER_NS, this::store);
    }

    boolean isIdle() {
        return !isScheduled && !isWriting && !records.hasChanges();
    }

    /// At the end of the loop's iteration, so that all that it changes is in one write.
    private void schedule() {
        if (isScheduled || isWriting) return;
        isScheduled = true;
        shard.loop().atIterationEnd(this::write);
    }

    private void write() {
        isScheduled = false;
        if (lingerTimer != null) lingerTimer.cancel();
        lingerTimer = null;
        if (refusal != Errors.NONE) return;
        isWriting = true;
        storing = waiting;
        waiting = new ArrayList<>();
        context.store().write(shard, key, takeChange()).thenAccept(this::onWritten);
    }

    private Change takeChange() {
        var changes = records.takeChanges(context.now());
        if (source.partition().logStartOffset() >= skippedEnd) skippedEnd = 0;
        boolean isBatches = records.isStoredAsBatches();
        return new Change(
                stateEpoch,
                leaderEpoch,
                changes.startOffset(),
                changes.completeCount(),
                isBatches ? changes.allAsBatches() : changes.batches(),
                new Progress(isBatches ? OffsetSet.EMPTY : changes.finished(), skippedEnd, records.deleted()));
    }

    int stateEpoch() {
        return stateEpoch;
    }

    /// Whether writes have failed for a few seconds.
    boolean isFailing() {
        return RETRY_DELAY.isLongestAfter(failures + 1);
    }

    private void onWritten(Errors code) {
        if (refusal != Errors.NONE) return;
        if (code != Errors.NONE) {
            onFailed(code);
            return;
        }
        isWriting = false;
        failures = 0;
        records.onChangesStored();
        var stored = storing;
        storing = List.of();
        if (!waiting.isEmpty() || records.hasChanges()) schedule();
        stored.forEach(promise -> promise.complete(Errors.NONE));
        listener.onStored();
    }

    private void onFailed(Errors code) {
        if (!StoredStateReader.isTransient(code)) {
            listener.onRefused(code);
            return;
        }
        // it may have been written or not: everything is written again
        records.markAllChanged();
        storing.addAll(waiting);
        waiting = storing;
        storing = List.of();
        shard.loop().schedule(RETRY_DELAY.afterNs(++failures), this::write);
    }

    /// Writes nothing any more, and refuses everybody who waits.
    void close(Errors code) {
        if (refusal != Errors.NONE) return;
        refusal = code;
        var refused = new ArrayList<>(storing);
        refused.addAll(waiting);
        storing = List.of();
        waiting = new ArrayList<>();
        refused.forEach(promise -> promise.complete(code));
    }
}
