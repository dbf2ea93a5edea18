package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.Acknowledgement;
import io.millrace.coordinator.delivery.DeliveryLimits;
import io.millrace.model.PartitionId;
import io.millrace.wire.LeaseField;
import io.millrace.wire.LeaseField.Lease;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The partitions from which a member of a share group fetches, kept between its requests to this node. The loops
/// of the member's connections share it under its lock. The loops of the partitions see who it is, and whether it
/// has ended.
public final class ShareSession {

    /// The id of all leases.
    static final long LEASE_ID = -1;

    /// A fetch of the session that has no response yet.
    public interface PendingFetch {

        /// Lets the fetch return nothing, and give back what it has acquired. Then runs `next`. Any thread.
        void cancel(Runnable next);
    }

    private final long id;
    private final String group;
    private final String member;
    private final Set<PartitionId> partitions = new LinkedHashSet<>();
    private final ProcessingPace pace = new ProcessingPace();
    private final UnacknowledgedRecords unacknowledged = new UnacknowledgedRecords();
    private final @Nullable Lease lease;
    private @Nullable PendingFetch pendingFetch;
    private int nextEpoch = 1;

    /// The locks have been extended for all delays up to this time; null if there was none.
    private @Nullable Long delayedUntilNs;

    /// Written by the loop of a connection, read by all others.
    private volatile boolean hasEnded;

    /// @param id larger than that of every earlier session on this node
    public ShareSession(long id, String group, String member) {
        this(id, group, member, null);
    }

    private ShareSession(long id, String group, String member, @Nullable Lease lease) {
        this.lease = lease;
        this.id = id;
        this.group = group;
        this.member = member;
    }

    /// Stands in for the session of one request with a [LeaseField]. It never ends, so nothing releases its
    /// records.
    public static ShareSession ofLease(String group, String member, Lease lease) {
        return new ShareSession(LEASE_ID, group, member, lease);
    }

    /// Null for a real session.
    public @Nullable Lease lease() {
        return lease;
    }

    /// The limits of the group, with the times that a lease asks for.
    public DeliveryLimits adjust(DeliveryLimits limits) {
        if (lease == null) return limits;
        var locked = lease.lockMs() == LeaseField.OF_GROUP ? limits : limits.withLockDuration(lease.lockMs());
        return lease.delayMs() == LeaseField.OF_GROUP ? locked : locked.withPause(lease.delayMs());
    }

    /// The acknowledgements with what a lease says about them.
    public List<Acknowledgement> adjust(List<Acknowledgement> acknowledgements) {
        if (lease == null) return acknowledgements;
        var error = lease.error();
        boolean keepsLockLength = lease.lockMs() == LeaseField.OF_GROUP;
        return acknowledgements.stream()
                .map(each -> new Acknowledgement(each.offsets(), each.type(), error, keepsLockLength))
                .toList();
    }

    public long id() {
        return id;
    }

    public String group() {
        return group;
    }

    public String member() {
        return member;
    }

    /// Whether the member gets nothing any more. Any thread.
    public boolean hasEnded() {
        return hasEnded;
    }

    /// Ends the session. A request in progress acquires no further records, which nothing would release.
    ///
    /// @param release releases what the member has. It runs after the records that it has never seen are back
    public void end(Runnable release) {
        hasEnded = true;
        cancelFetch(release);
    }

    private void cancelFetch(Runnable next) {
        PendingFetch fetch;
        synchronized (this) {
            fetch = pendingFetch;
            pendingFetch = null;
        }
        if (fetch == null) next.run();
        else fetch.cancel(next);
    }

    public synchronized void onFetchStarted(PendingFetch fetch) {
        pendingFetch = fetch;
    }

    public synchronized void onFetchEnded(PendingFetch fetch) {
        if (fetch.equals(pendingFetch)) pendingFetch = null;
    }

    /// See [ProcessingPace#nextCount].
    public synchronized int nextCount(int wanted, long nowNs) {
        return pace.nextCount(wanted, nowNs);
    }

    /// See [ProcessingPace#onDelivered].
    public synchronized void onDelivered(int count, long nowNs) {
        pace.onDelivered(count, nowNs);
    }

    public UnacknowledgedRecords unacknowledged() {
        return unacknowledged;
    }

    /// This node holds the member back between these times. Returns how many nanoseconds of that are new: delays
    /// may overlap.
    synchronized long addDelay(long fromNs, long untilNs) {
        long addedNs = Math.min(untilNs - fromNs, untilNs - Objects.requireNonNullElse(delayedUntilNs, fromNs));
        if (addedNs <= 0) return 0;
        delayedUntilNs = untilNs;
        return addedNs;
    }

    /// Whether a request has the next epoch. The largest epoch is followed by 1, because 0 means "new session".
    public synchronized boolean tryStartRequest(int epoch) {
        if (epoch != nextEpoch) return false;
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        return true;
    }

    /// The client has started the session anew, so it would ignore the response to an earlier fetch. What it has
    /// got remains its own.
    public void restart() {
        cancelFetch(() -> {});
        synchronized (this) {
            nextEpoch = 1;
            partitions.clear();
        }
    }

    public synchronized int size() {
        return partitions.size();
    }

    public synchronized void add(PartitionId partition) {
        partitions.add(partition);
    }

    /// Returns whether the partition was in the session.
    public synchronized boolean remove(PartitionId partition) {
        return partitions.remove(partition);
    }

    /// In the order in which to fetch from them.
    public synchronized List<PartitionId> partitions() {
        return new ArrayList<>(partitions);
    }

    /// The next fetch begins with other partitions, so that all get their turn.
    public synchronized void moveToBack(PartitionId partition) {
        if (partitions.remove(partition)) partitions.add(partition);
    }
}
