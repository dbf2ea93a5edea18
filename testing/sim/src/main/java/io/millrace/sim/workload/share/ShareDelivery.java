package io.millrace.sim.workload.share;

import java.util.concurrent.TimeUnit;

/// One delivery of a record to a member of a share group, as the member sees it.
final class ShareDelivery {

    /// The part of the lock duration that has certainly passed later than on a node whose clock runs fast.
    private static final double CERTAIN_PART = 0.99;

    private final ShareExchange exchange;
    private final int count;
    private final long certainLockNs;
    private long lockedUntilNs;
    private long finishedNs = Long.MAX_VALUE;
    private boolean isFinal;

    /// @param count  how often the record was delivered, as the leader says
    /// @param lockMs for how long the member has the record
    ShareDelivery(ShareExchange exchange, int count, int lockMs) {
        this.exchange = exchange;
        this.count = count;
        this.certainLockNs = (long) (TimeUnit.MILLISECONDS.toNanos(lockMs) * CERTAIN_PART);
        this.lockedUntilNs = exchange.requestNs() + certainLockNs;
    }

    ShareExchange exchange() {
        return exchange;
    }

    int count() {
        return count;
    }

    /// The member has sent an acknowledgement after which it does not have the record any more.
    void onFinished(long nowNs) {
        finishedNs = Math.min(finishedNs, nowNs);
    }

    /// The record was confirmed as accepted or rejected while the member certainly had it.
    void setFinal() {
        isFinal = true;
    }

    boolean isFinal() {
        return isFinal;
    }

    /// The member has the record for longer.
    void onRenewed(long requestNs) {
        lockedUntilNs = Math.max(lockedUntilNs, requestNs + certainLockNs);
    }

    /// Whether the member certainly had the record at `ns`, if its session has not ended by then.
    boolean isHeldAt(long ns) {
        return !exchange.session().isClosed() && ns < Math.min(lockedUntilNs, finishedNs);
    }

    /// Whether the member certainly had the record when the leader processed this later request of its session.
    boolean isHeldDuring(ShareExchange later) {
        return exchange.session() == later.session()
                && exchange.hasSameLeader(later)
                && later.responseNs() < lockedUntilNs
                && later.requestNs() <= finishedNs;
    }

    /// Whether the leader may have taken the record back by `ns`: it was released, or the lock has expired, or the
    /// session has ended, which the client may hear later.
    boolean mayHaveFailedBy(long ns) {
        return exchange.requestNs() <= ns
                && (exchange.session().isClosed() || ns >= Math.min(lockedUntilNs, finishedNs));
    }

    @Override
    public String toString() {
        return "delivery %d to %s in %s, response at %d ms"
                .formatted(
                        count,
                        exchange.session(),
                        exchange.leadership(),
                        exchange.responseNs() / 1_000_000 - 3_600_000);
    }
}
