package io.millrace.sim.workload.group;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The current and the target assignment of a consumer protocol member. It revokes partitions before it adds
/// new ones, and acknowledges both changes in one heartbeat.
final class MemberAssignment {

    private static final int MAX_REVOCATION_MS = 50;
    private static final int MAX_LONG_REVOCATION_MS = 3_000;

    /// Longer than the rebalance timeout, so that the coordinator removes the member.
    private static final int HANG_MS = 60_000;

    private final ConsumerProtocolMember member;
    private PartitionSet current = PartitionSet.EMPTY;
    private PartitionSet target = PartitionSet.EMPTY;
    private boolean isChanging;

    /// Whether the member has revoked partitions and does not know if the coordinator received the
    /// acknowledgement. Meanwhile the rebalance timeout continues there.
    private boolean isRevocationUnconfirmed;

    /// When the last request was sent whose response left the member all its partitions.
    private long confirmedNs;

    MemberAssignment(ConsumerProtocolMember member) {
        this.member = member;
    }

    PartitionSet current() {
        return current;
    }

    /// Sets the target assignment.
    void setTarget(PartitionSet target) {
        this.target = target;
    }

    /// The heartbeat sent at `requestNs` was answered. Starts to adopt the target assignment. While the member
    /// still has partitions to revoke, or has not reported their revocation, the coordinator may remove it at any
    /// time, so its ownership is not confirmed.
    ///
    /// @param reported the assignment in the request, if it contained one
    void onHeartbeatResponse(long requestNs, @Nullable PartitionSet reported) {
        if (current.equals(reported)) isRevocationUnconfirmed = false;
        if (isKeepingAll() && !isRevocationUnconfirmed) {
            confirmedNs = requestNs;
            member.group.onAssigned(member, member.epoch, partitionsOfTopic(current), requestNs);
        }
        if (!isChanging && !current.equals(target)) startChange(target);
    }

    private boolean isKeepingAll() {
        for (var topic : current.byTopic().entrySet())
            if (!target.partitions(topic.getKey()).containsAll(topic.getValue())) return false;
        return true;
    }

    private void startChange(PartitionSet next) {
        isChanging = true;
        int attempt = member.attempt;
        var lost = new ArrayList<>(partitionsOfTopic(current));
        lost.removeAll(partitionsOfTopic(next));
        var commits = new ArrayList<Promise<Errors>>();
        for (int partition : lost) commits.add(member.reader(partition).commitAndPause());
        Promise.allOf(commits)
                .thenAccept(_ -> member.schedule(lost.isEmpty() ? 0 : revocationMs(), () -> {
                    if (attempt == member.attempt) completeChange(lost, next);
                }));
    }

    /// How long the member takes to revoke its partitions.
    private int revocationMs() {
        var random = member.client.random();
        return switch (random.nextInt(30)) {
            case 0 -> HANG_MS;
            case 1, 2, 3 -> random.nextInt(MAX_LONG_REVOCATION_MS);
            default -> random.nextInt(MAX_REVOCATION_MS);
        };
    }

    private void completeChange(List<Integer> lost, PartitionSet next) {
        for (int partition : lost) {
            member.reader(partition).revoke();
            member.readers.remove(partition);
            member.group.onReleased(member, partition);
        }
        current = next;
        isChanging = false;
        isRevocationUnconfirmed = !lost.isEmpty();
        member.group.onAssigned(member, member.epoch, partitionsOfTopic(next), confirmedNs);
        for (int partition : partitionsOfTopic(next))
            if (!member.readers.containsKey(partition)) member.reader(partition).start();
        member.acknowledgeAssignment();
    }

    /// The partitions of the checked topic; the member's regular expression may match other topics as well.
    private List<Integer> partitionsOfTopic(PartitionSet partitions) {
        return List.copyOf(partitions.partitions(member.history.id()));
    }

    /// The coordinator does not know the member. That is an error, unless it may have timed out.
    void onUnknownMember() {
        boolean mayHaveTimedOut = member.nowNs() - confirmedNs >= GroupChecker.MIN_SESSION_NS;
        if (mayHaveTimedOut || isChanging || isRevocationUnconfirmed || member.group.kind() == GroupChecker.Kind.MIXED)
            return;
        throw new InvariantViolation(
                "G3", "%s was removed from the group before its session timed out".formatted(member));
    }

    void clear() {
        current = PartitionSet.EMPTY;
        target = PartitionSet.EMPTY;
        isChanging = false;
    }
}
