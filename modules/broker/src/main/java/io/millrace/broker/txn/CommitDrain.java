package io.millrace.broker.txn;

import io.millrace.coordinator.txn.TransactionMetadata;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.tiering.cut.HeldCommits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Waits until the commits that a node's coordinators have decided have all their markers. Belongs to one event loop.
final class CommitDrain {

    /// Commits that take longer are reported as unfinished.
    private static final long TIMEOUT_NS = CommitGate.MAX_HOLD_NS / 4;

    private static final long POLL_INTERVAL_NS = 5_000_000;

    private final Loop loop;
    private final Supplier<Promise<Map<Integer, TxnResponse>>> listPrepared;

    /// What the last poll has found.
    private List<TransactionMetadata> unfinished = List.of();
    private List<Integer> answered = List.of();

    /// @param listPrepared asks each coordinator for the commits whose markers are being written
    CommitDrain(Loop loop, Supplier<Promise<Map<Integer, TxnResponse>>> listPrepared) {
        this.loop = loop;
        this.listPrepared = listPrepared;
    }

    /// Does not wait for commits that the previous call has waited for in vain.
    Promise<HeldCommits> await() {
        var drained = new Promise<Boolean>();
        var deadline = loop.schedule(TIMEOUT_NS, () -> drained.complete(false));
        answered = List.of();
        poll(new HashSet<>(unfinished), drained);
        return drained.map(_ -> {
            deadline.cancel();
            return new HeldCommits(
                    answered,
                    unfinished.stream()
                            .map(commit -> commit.identity().current().id())
                            .toList());
        });
    }

    private void poll(Set<TransactionMetadata> stuck, Promise<Boolean> drained) {
        listPrepared.get().thenAccept(responses -> {
            if (drained.isDone()) return;
            onListed(responses);
            if (stuck.containsAll(unfinished)) drained.complete(true);
            else loop.schedule(POLL_INTERVAL_NS, () -> poll(stuck, drained));
        });
    }

    private void onListed(Map<Integer, TxnResponse> responses) {
        unfinished = new ArrayList<>();
        answered = new ArrayList<>();
        responses.forEach((partition, response) -> {
            if (!(response instanceof TxnResponse.Listed(var prepared))) return;
            answered.add(partition);
            unfinished.addAll(prepared);
        });
    }
}
