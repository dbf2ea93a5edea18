package io.millrace.client.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.jspecify.annotations.Nullable;

/// How far one node has replicated the metadata log, as the controller knows it.
///
/// @param index         the end of its log; null if unknown
/// @param lag           how many committed entries it has not acknowledged; null if its index is unknown
/// @param lastContactMs time since its last contact with the controller; null if there was none
public record QuorumReplica(
        int node,
        Role role,
        @Nullable Long index,
        @Nullable Long lag,
        @Nullable Long lastContactMs) {

    /// Only voters elect the controller, which is a voter too.
    public enum Role {
        CONTROLLER,
        VOTER,
        OBSERVER
    }

    /// The replicas in a description of the quorum: the controller, the other voters, and then the observers.
    public static List<QuorumReplica> of(DescribeQuorumResponseData.PartitionData quorum) {
        // The controller reports the current time of its own clock as its own last contact.
        long nowMs = quorum.currentVoters().stream()
                .filter(voter -> voter.replicaId() == quorum.leaderId())
                .mapToLong(ReplicaState::lastFetchTimestamp)
                .findFirst()
                .orElse(0);
        var replicas = new ArrayList<QuorumReplica>();
        for (var voter : quorum.currentVoters()) {
            var role = voter.replicaId() == quorum.leaderId() ? Role.CONTROLLER : Role.VOTER;
            replicas.add(of(voter, role, quorum.highWatermark(), nowMs));
        }
        for (var observer : quorum.observers())
            replicas.add(of(observer, Role.OBSERVER, quorum.highWatermark(), nowMs));
        replicas.sort(Comparator.comparing(QuorumReplica::role));
        return replicas;
    }

    private static QuorumReplica of(ReplicaState replica, Role role, long committed, long nowMs) {
        long index = replica.logEndOffset();
        long contactMs = replica.lastFetchTimestamp();
        return new QuorumReplica(
                replica.replicaId(),
                role,
                index < 0 ? null : index,
                index < 0 ? null : Math.max(0, committed - index),
                contactMs < 0 ? null : Math.max(0, nowMs - contactMs));
    }
}
