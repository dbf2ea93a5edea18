package io.millrace.queue.api;

import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.queue.delivery.ShareDeliveries;
import io.millrace.queue.delivery.ShareSession;

/// Keeps the locks of a member from running out while its request waits for this node, as for a slow disk or the
/// object store. Clients send one request at a time, so the member can acknowledge nothing meanwhile. Belongs to
/// the loop of the request.
final class LockKeeper {

    /// Shorter waits are not made up for.
    private static final long INTERVAL_NS = 100_000_000;

    private final Loop loop;
    private final ShareDeliveries deliveries;
    private final ShareSession session;
    private final long sinceNs;
    private Loop.Timer timer;

    private LockKeeper(Loop loop, ShareDeliveries deliveries, ShareSession session) {
        this.loop = loop;
        this.deliveries = deliveries;
        this.session = session;
        this.sinceNs = deliveries.nowNs();
        this.timer = loop.schedule(INTERVAL_NS, this::extend);
    }

    /// Extends the member's locks by the time that `work` takes, and returns `work`.
    static <T> Promise<T> during(Promise<T> work, Loop loop, ShareDeliveries deliveries, ShareSession session) {
        if (work.isDone()) return work;
        var keeper = new LockKeeper(loop, deliveries, session);
        work.thenAccept(_ -> keeper.timer.cancel());
        return work;
    }

    private void extend() {
        deliveries.extendLocks(session, sinceNs, deliveries.nowNs() + INTERVAL_NS);
        timer = loop.schedule(INTERVAL_NS, this::extend);
    }
}
