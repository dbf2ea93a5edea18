package io.millrace.metadata.balance;

import io.millrace.metadata.image.Node;
import io.millrace.metadata.placement.NodeFitness;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.metadata.placement.ReplicaCandidate;
import java.util.Optional;

/// A node while a plan is made: what it would hold and lead after the moves so far. Mutable.
final class PlannedNode implements ReplicaCandidate {

    /// Of the disk, this share stays free of replicas that are moved only to even out the nodes.
    private static final double FREE_SHARE = 0.1;

    /// The states of a node that matter to a plan.
    enum Availability {
        /// It takes replicas and leads.
        AVAILABLE,

        /// It is up, but drained, cordoned, being emptied, or about to stop: it gets nothing more.
        RESERVED,

        /// It is down for now, and expected back.
        DOWN,

        /// It has been down for longer than the grace time.
        LOST
    }

    private final int id;
    private final String rack;
    private final Availability availability;
    private final NodeSettings settings;
    private final long totalBytes;
    private final boolean isDiskKnown;
    private long freeBytes;
    private int replicas;
    private int leaders;
    private long storedBytes;
    private Traffic ledTraffic = Traffic.NONE;

    PlannedNode(Node node, Availability availability, NodeSettings settings, NodeLoad load) {
        this.id = node.id();
        this.rack = node.rack();
        this.availability = availability;
        this.settings = settings;
        this.totalBytes = load.totalBytes();
        this.freeBytes = load.freeBytes();
        this.isDiskKnown = load.isDiskKnown();
    }

    @Override
    public int id() {
        return id;
    }

    @Override
    public String rack() {
        return rack;
    }

    /// Plans only choose among available nodes, which are equally suitable.
    @Override
    public NodeFitness fitness() {
        return isAvailable() ? NodeFitness.AVAILABLE : NodeFitness.UNAVAILABLE;
    }

    @Override
    public boolean takesReplicas() {
        return settings.takesReplicas();
    }

    /// Whether an operator wants all its replicas to move to other nodes.
    boolean isEmptied() {
        return settings.isEmptied();
    }

    /// See [NodeSettings#successor()].
    Optional<Integer> successor() {
        return settings.successor();
    }

    /// See [NodeSettings#mayReduceCopies()].
    boolean mayReduceCopies() {
        return settings.mayReduceCopies();
    }

    boolean isAvailable() {
        return availability == Availability.AVAILABLE;
    }

    /// Why it takes no replicas, for people: a clause without its subject, the node.
    String whyUnavailable() {
        if (isDown() || isLost()) return "is down";
        if (isEmptied()) return "is being emptied";
        if (settings.isCordoned()) return "is cordoned";
        return settings.mayLead() ? "is demoted, cannot write or is about to stop" : "is drained";
    }

    boolean isLost() {
        return availability == Availability.LOST;
    }

    /// Whether it will not catch up: it is lost, or down and to be removed.
    boolean isGone() {
        return isLost() || (isDown() && isEmptied());
    }

    boolean isDown() {
        return availability == Availability.DOWN;
    }

    /// The number of replicas, those included that are being copied.
    @Override
    public int replicas() {
        return replicas;
    }

    /// The number of partitions whose preferred leader it is.
    int leaders() {
        return leaders;
    }

    @Override
    public long storedBytes() {
        return storedBytes;
    }

    /// Of the partitions whose preferred leader it is.
    long ledBytesPerSecond() {
        return ledTraffic.bytesPerSecond();
    }

    /// Of the partitions whose preferred leader it is.
    long ledRequestsPerSecond() {
        return ledTraffic.requestsPerSecond();
    }

    /// The size of its disk, or `otherwise` if that is unknown.
    long diskBytes(long otherwise) {
        return isDiskKnown ? totalBytes : otherwise;
    }

    /// Whether a copy of this size fits on the disk. A node whose disk is unknown takes what others cannot.
    @Override
    public boolean hasSpaceFor(long sizeBytes) {
        return !isDiskKnown || freeBytes > sizeBytes;
    }

    /// Whether the disk is not almost full with a copy of this size.
    boolean hasAmpleSpaceFor(long sizeBytes) {
        return !isDiskKnown || freeBytes - sizeBytes > totalBytes * FREE_SHARE;
    }

    /// @param presentBytes how much of the replica is on the disk already
    void addReplica(long sizeBytes, long presentBytes) {
        replicas++;
        storedBytes += sizeBytes;
        freeBytes -= Math.max(0, sizeBytes - presentBytes);
    }

    /// The space is free only after the move, so it does not count as free in this plan.
    void removeReplica(long sizeBytes) {
        replicas--;
        storedBytes -= sizeBytes;
    }

    void addLeader(Traffic traffic) {
        leaders++;
        ledTraffic = ledTraffic.plus(traffic);
    }

    void removeLeader(Traffic traffic) {
        leaders--;
        ledTraffic = ledTraffic.minus(traffic);
    }
}
