package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.Acknowledgement;
import io.millrace.coordinator.delivery.DeliveryLimits;
import io.millrace.model.PartitionId;
import io.millrace.wire.LeaseField;
import io.millrace.wire.LeaseField.Lease;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The partitions from which a member of a share group fetches, kept between its requests to this node. Belongs
/// to the loop of the member's connection, and ends with that. The loops of the partitions see who it is, and
/// whether it has ended.
public final class ShareSession {

    /// The id of all leases.
    static final long LEASE_ID = -1;

    private final long id;
    private final String group;
    private final String member;
    private final Set<PartitionId> partitions = new LinkedHashSet<>();
    private final ProcessingPace pace = new ProcessingPace();
    private final @Nullable Lease lease;
    private int nextEpoch = 1;

    /// Written by the connection's loop, read by those of the partitions.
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
    boolean hasEnded() {
        return hasEnded;
    }

    /// Must be called before the partitions release what the member has. Otherwise a request in progress could
    /// acquire further records, which nothing would release.
    public void end() {
        hasEnded = true;
    }

    public ProcessingPace pace() {
        return pace;
    }

    public int nextEpoch() {
        return nextEpoch;
    }

    /// The largest epoch is followed by 1, because 0 means "new session".
    public void startRequest() {
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
    }

    /// The client has started the session anew. What it has got remains its own.
    public void restart() {
        nextEpoch = 1;
        partitions.clear();
    }

    public int size() {
        return partitions.size();
    }

    public void add(PartitionId partition) {
        partitions.add(partition);
    }

    /// Returns whether the partition was in the session.
    public boolean remove(PartitionId partition) {
        return partitions.remove(partition);
    }

    /// In the order in which to fetch from them.
    public List<PartitionId> partitions() {
        return new ArrayList<>(partitions);
    }

    /// The next fetch begins with other partitions, so that all get their turn.
    public void moveToBack(PartitionId partition) {
        if (partitions.remove(partition)) partitions.add(partition);
    }
}
