package io.millrace.broker.txn;

import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Holds back the commits that arrive on one event loop while a backup takes a cut. Belongs to that loop.
final class CommitGate {

    /// Then the gate opens by itself, and the cut is void.
    static final long MAX_HOLD_NS = 2_000_000_000L;

    /// @param waiting limited by the requests that connections may have in progress
    private record Hold(long id, Loop.Timer expiry, List<Promise<Boolean>> waiting) {}

    private final Loop loop;
    private @Nullable Hold hold;

    CommitGate(Loop loop) {
        this.loop = loop;
    }

    /// False during another hold.
    boolean hold(long id) {
        if (hold != null) return false;
        hold = new Hold(id, loop.schedule(MAX_HOLD_NS, () -> release(id)), new ArrayList<>());
        return true;
    }

    /// Whether the hold has lasted until now.
    boolean release(long id) {
        var ended = hold;
        if (ended == null || ended.id() != id) return false;
        hold = null;
        ended.expiry().cancel();
        ended.waiting().forEach(commit -> commit.complete(true));
        return true;
    }

    boolean isHeld() {
        return hold != null;
    }

    Promise<Boolean> whenOpen() {
        if (hold == null) return Promise.completed(true);
        var opened = new Promise<Boolean>();
        hold.waiting().add(opened);
        return opened;
    }
}
