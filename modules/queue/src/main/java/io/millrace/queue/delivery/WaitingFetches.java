package io.millrace.queue.delivery;

import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.Partition;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The fetches that wait for a partition of a share group. Belongs to the loop of the partition.
final class WaitingFetches {
    /// For how long a lease waits for its turn.
    private static final long MAX_TURN_WAIT_NS = 2_000_000_000;

    private final DeliverySource source;
    private final Runnable onPartitionChanged;
    private final Runnable partitionListener = this::onChanged;

    /// Wait for records, in the order of their arrival. Each is notified once.
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    /// Wait until the state is read, or the read of another member is done.
    private final Map<Promise<Boolean>, Loop.Timer> turns = new LinkedHashMap<>();

    /// The partition that has `partitionListener`.
    private @Nullable Partition observed;

    private boolean isGivingTurns;
    private boolean isWatchingPause;

    /// @param onPartitionChanged runs while fetches wait, when there are new records or another leader, or a pause
    ///                           may have ended
    WaitingFetches(DeliverySource source, Runnable onPartitionChanged) {
        this.source = source;
        this.onPartitionChanged = onPartitionChanged;
    }

    void add(Runnable listener) {
        waiting.add(listener);
        listen();
        watchPause();
    }

    /// If fetches wait for a paused group, the next change of the metadata may be the one that resumes it.
    void watchPause() {
        if (isWatchingPause || waiting.isEmpty() || !source.settings().isPaused()) return;
        isWatchingPause = true;
        source.shard().whenImageAt(source.shard().image().index() + 1).thenAccept(_ -> {
            isWatchingPause = false;
            onPartitionChanged.run();
        });
    }

    /// Returns false if it was notified already.
    boolean remove(Runnable listener) {
        return waiting.remove(listener);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    private void listen() {
        if (observed == source.partition() || waiting.isEmpty()) return;
        observed = source.partition();
        observed.addListener(source.visible().reader(), partitionListener);
    }

    private void onChanged() {
        observed = null;
        onPartitionChanged.run();
        listen();
    }

    /// Notifies the fetch that has waited longest.
    void notifyFirst() {
        var first = waiting.iterator().next();
        waiting.remove(first);
        first.run();
    }

    void notifyEach() {
        var all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(Runnable::run);
    }

    /// Completes with true when [#giveTurns] gets to it, or with false after some time.
    Promise<Boolean> awaitTurn() {
        var turn = new Promise<Boolean>();
        turns.put(turn, source.shard().loop().schedule(MAX_TURN_WAIT_NS, () -> {
            turns.remove(turn);
            turn.complete(false);
        }));
        return turn;
    }

    /// Lets those that wait for their turn go on, one after the other, while `isFree` says so.
    void giveTurns(BooleanSupplier isFree) {
        if (isGivingTurns) return;
        isGivingTurns = true;
        for (int left = turns.size(); left > 0 && isFree.getAsBoolean(); left--) {
            var next = turns.keySet().iterator().next();
            Objects.requireNonNull(turns.remove(next)).cancel();
            next.complete(true);
        }
        isGivingTurns = false;
    }

    void close() {
        source.partition().removeListener(partitionListener);
        giveTurns(() -> true);
        notifyEach();
    }
}
