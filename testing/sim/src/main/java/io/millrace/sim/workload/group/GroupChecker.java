package io.millrace.sim.workload.group;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.Register;
import io.millrace.sim.workload.TopicHistory;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;

/// Checks the responses that all members of a consumer group get: partition ownership, generations and
/// committed offsets.
public final class GroupChecker {

    /// The session timeout: a member must not be removed before.
    public static final int SESSION_TIMEOUT_MS = 6_000;

    /// The session timeout with a tolerance for clocks that run slightly fast.
    static final long MIN_SESSION_NS = SESSION_TIMEOUT_MS * 999_000L;

    /// The rebalance protocol of the members.
    public enum Kind {
        /// The group leader assigns, and all members move from one generation to the next together.
        CLASSIC,
        /// The coordinator assigns, and each member adopts its assignment by itself (KIP-848).
        CONSUMER,
        /// Members of both protocols.
        MIXED,
        /// As [#CONSUMER], with the tasks of a Kafka Streams application (KIP-1071).
        STREAMS
    }

    /// The owner of a partition.
    ///
    /// @param confirmedNs when the member sent the last request whose response confirmed its ownership
    private record Owner(SimGroupMember member, int epoch, long confirmedNs) {}

    private final String name;
    private final TopicHistory history;
    private final Kind kind;
    private final BiFunction<SimGroupMember, Integer, GroupPartitionReader> readerFactory;
    private final Map<Integer, Register<Long>> commits = new HashMap<>();
    private final Map<Integer, Long> committedOffsets = new HashMap<>();
    private final Map<Integer, Owner> owners = new HashMap<>();
    private int lastEpoch = -1;
    private int assignedPartitions;

    /// Creates a group whose members read, and commit their positions.
    GroupChecker(String name, TopicHistory history, Kind kind) {
        this(name, history, kind, GroupPartitionReader::new);
    }

    /// @param readerFactory creates the reader of an assigned partition
    GroupChecker(
            String name,
            TopicHistory history,
            Kind kind,
            BiFunction<SimGroupMember, Integer, GroupPartitionReader> readerFactory) {
        this.name = name;
        this.history = history;
        this.kind = kind;
        this.readerFactory = readerFactory;
    }

    GroupPartitionReader newReader(SimGroupMember member, int partition) {
        return readerFactory.apply(member, partition);
    }

    String name() {
        return name;
    }

    Kind kind() {
        return kind;
    }

    /// Whether all members share one generation.
    private boolean hasSharedGeneration() {
        return kind == Kind.CLASSIC;
    }

    /// The number of partitions in the last assignment. A static leader that rejoins may get the old assignment
    /// back, without a request for a new one.
    int assignedPartitions() {
        return assignedPartitions;
    }

    /// The leader's assignment was confirmed. An unconfirmed one can be lost with its coordinator, and then the
    /// previous generation continues.
    void onAssignmentConfirmed(int partitions) {
        assignedPartitions = partitions;
    }

    /// A response has assigned these partitions to a member, or confirmed them.
    ///
    /// @param epoch     the member epoch or generation
    /// @param requestNs when the member sent the request
    void onAssigned(SimGroupMember member, int epoch, Collection<Integer> partitions, long requestNs) {
        // a group without members and offsets is deleted, and begins again; its first epochs may assign nothing
        boolean mayBeNewGroup = (epoch == 1 || epoch < lastEpoch) && !hasCommittedOffsets();
        lastEpoch = mayBeNewGroup ? epoch : Math.max(lastEpoch, epoch);
        if (mayBeNewGroup)
            owners.values().removeIf(owner -> owner.epoch > epoch && isTimedOut(owner.confirmedNs, member.nowNs()));
        for (int partition : partitions) {
            var before = owners.get(partition);
            if (before != null && !before.member.equals(member)) {
                boolean isLate = hasSharedGeneration() ? before.epoch > epoch : isTimedOut(requestNs, member.nowNs());
                if (isLate) continue;
                checkHandover(partition, before, member, epoch);
            }
            owners.put(partition, new Owner(member, epoch, requestNs));
        }
    }

    /// A heartbeat response without error confirms what a classic member owns, but assigns nothing: like
    /// Kafka's, a coordinator that is still loading returns success to every member.
    void onHeartbeat(SimGroupMember member, Collection<Integer> partitions, long requestNs) {
        for (int partition : partitions) {
            owners.computeIfPresent(
                    partition,
                    (_, owner) -> owner.member.equals(member) ? new Owner(member, owner.epoch, requestNs) : owner);
        }
    }

    /// Whether the session of a member that sent its last request at `requestNs` may have timed out.
    private static boolean isTimedOut(long requestNs, long nowNs) {
        return nowNs - requestNs >= MIN_SESSION_NS;
    }

    private void checkHandover(int partition, Owner before, SimGroupMember member, int epoch) {
        if (isTimedOut(before.confirmedNs, member.nowNs()) && !(hasSharedGeneration() && before.epoch == epoch)) return;
        throw new InvariantViolation(
                "G1",
                "partition %d of %s was assigned to %s in epoch %d, but %s owns it (confirmed %d ms ago, epoch %d)"
                        .formatted(
                                partition,
                                name,
                                member,
                                epoch,
                                before.member,
                                (member.nowNs() - before.confirmedNs) / 1_000_000,
                                before.epoch));
    }

    /// A member has stopped reading all its partitions.
    void onReleased(SimGroupMember member) {
        owners.values().removeIf(owner -> owner.member.equals(member));
    }

    void onReleased(SimGroupMember member, int partition) {
        owners.computeIfPresent(partition, (_, owner) -> owner.member.equals(member) ? null : owner);
    }

    private Register<Long> commitRegister(int partition) {
        return commits.computeIfAbsent(partition, _ -> new Register<>(-1L));
    }

    Register.Write onCommitSent(int partition, long offset, long nowNs) {
        return commitRegister(partition).startWrite(offset, nowNs);
    }

    /// Whether the coordinator must refuse a commit that this member sends now. In a classic group that is so
    /// when a later generation exists. Otherwise it is so when another member owns the partition and the
    /// request has an old member id or epoch; with the current ones a member may commit any partition, as in
    /// Kafka.
    ///
    /// @param memberId the member id in the request
    /// @param epoch    the generation or member epoch in the request
    boolean mustRefuse(SimGroupMember member, int partition, String memberId, int epoch) {
        if (hasSharedGeneration()) return epoch < lastEpoch;
        if (member.mayBeCurrent(memberId, epoch, partition)) return false;
        var owner = owners.get(partition);
        return owner != null && !owner.member.equals(member) && !isTimedOut(owner.confirmedNs, member.nowNs());
    }

    /// The error for a commit that was accepted although [#mustRefuse] was true.
    InvariantViolation acceptedFencedCommit(SimGroupMember member, int partition, int epoch) {
        return new InvariantViolation(
                "G2",
                "%s accepted a commit of %s in epoch %d for partition %d; the latest epoch is %d, the owner %s"
                        .formatted(name, member, epoch, partition, lastEpoch, owners.get(partition)));
    }

    void onCommitted(int partition, Register.Write write, long offset, long nowNs) {
        commitRegister(partition).onAcknowledged(write, nowNs);
        committedOffsets.merge(partition, offset, Math::max);
    }

    /// The highest offset known to be committed.
    long committedOffset(int partition) {
        return committedOffsets.getOrDefault(partition, 0L);
    }

    void onCommitRefused(int partition, Register.Write write) {
        commitRegister(partition).onRefused(write);
    }

    /// An OffsetFetch response contained this offset.
    void onOffsetFetched(int partition, long offset, long requestNs, long nowNs) {
        var register = commitRegister(partition);
        if (!register.isValidRead(offset, requestNs, nowNs)) checkResumeOffset(partition, offset, requestNs, nowNs);
        // the commit may have had no response
        committedOffsets.merge(partition, Math.max(offset, 0), Math::max);
    }

    /// A group whose committed offset is deleted resumes at a later offset, if no record is between the two.
    private void checkResumeOffset(int partition, long offset, long requestNs, long nowNs) {
        var register = commitRegister(partition);
        var retention = history.retentionModel();
        var violation = new InvariantViolation(
                "G3",
                "%s returned a wrong committed offset for partition %d: %d; %s"
                        .formatted(name, partition, offset, register));
        long committed = register.validReads(requestNs, nowNs)
                .mapToLong(Long.class::cast)
                .filter(value -> value >= 0 && value < offset)
                .max()
                .orElseThrow(() -> violation);
        if (!retention.mayStartAfter(partition, committed, nowNs)) throw violation;
        // the acknowledgement of a record may still be on its way
        history.addFinalCheck(() -> {
            if (retention.hasRecordIn(partition, committed, offset) || history.endsBefore(partition, offset))
                throw violation;
        });
    }

    /// Whether offsets after the first one are known to be committed. They are deleted with the topic.
    boolean hasCommittedOffsets() {
        return !history.isDeletionRequested()
                && committedOffsets.values().stream().anyMatch(offset -> offset > 0);
    }

    /// Whether every known record was read and committed, and every partition has an owner.
    boolean isAtEnd() {
        for (int i = 0; i < history.partitions(); i++) if (committedOffset(i) < history.endOffset(i)) return false;
        return owners.size() == history.partitions();
    }

    @Override
    public String toString() {
        return "%s, committed %s of %s, owned by %s".formatted(name, committedOffsets, history.endOffsets(), owners);
    }
}
