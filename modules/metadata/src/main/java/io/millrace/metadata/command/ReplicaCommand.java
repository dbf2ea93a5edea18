package io.millrace.metadata.command;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.InsertionOrdered;
import io.millrace.model.PartitionId;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A request to the controller that concerns replicas: which are in sync, which leads, and which nodes have them.
public sealed interface ReplicaCommand extends ControllerCommand {

    /// Changes the ISR of partitions, as requested by their leader. Response: [ControllerResponse.IsrAltered],
    /// one item per partition.
    ///
    /// @param leader the requesting node
    record AlterIsr(int leader, List<IsrChange> partitions) implements ReplicaCommand {

        public AlterIsr {
            partitions = List.copyOf(partitions);
        }
    }

    /// A new ISR for one partition. Applied only if both epochs are the partition's current ones.
    ///
    /// @param inSync the new ISR. If the leader is not in it, another member becomes the leader; empty only to ask
    ///               for the state of the partition
    record IsrChange(PartitionId partition, int leaderEpoch, int partitionEpoch, List<IsrMember> inSync) {

        public IsrChange {
            inSync = List.copyOf(inSync);
        }
    }

    /// A member of the new ISR.
    ///
    /// @param epoch [Node#epoch()] of the incarnation that the leader replicates to, or [#UNKNOWN_EPOCH]
    record IsrMember(int id, long epoch) {

        public static final long UNKNOWN_EPOCH = -1;
    }

    /// Asks for permission to delete a node's corrupt replicas and replicate them again. Response:
    /// [ControllerResponse.IsrAltered], one item per partition. If an item has no error, the node may delete
    /// the replica as soon as the leader epoch in the item's state, or a later one, has begun. From then on the
    /// replica is neither in the ISR nor an eligible leader until it has caught up.
    record ResetCorruptReplicas(int node, List<PartitionId> partitions) implements ReplicaCommand {

        public ResetCorruptReplicas {
            partitions = List.copyOf(partitions);
        }
    }

    /// Reports that the log directory of these replicas is gone, and their records with it. A node sends this
    /// before its activation, so that it is never elected for them. Response: [ControllerResponse.IsrAltered],
    /// one item per partition.
    record ReportLostReplicas(int node, Uuid incarnation, List<PartitionId> partitions) implements ReplicaCommand {

        public ReportLostReplicas {
            partitions = List.copyOf(partitions);
        }
    }

    /// Reports that the log directory of these replicas was missing at an earlier start, but is there again. A
    /// node sends this before its activation. Replicas that still have all committed records become eligible
    /// leaders again. Response: [ControllerResponse.IsrAltered], one item per partition.
    record ReportReturnedReplicas(int node, Uuid incarnation, List<ReturnedReplica> replicas)
            implements ReplicaCommand {

        public ReportReturnedReplicas {
            replicas = List.copyOf(replicas);
        }
    }

    /// @param partitionEpoch the partition epoch in which the partition lost its last complete replica, this one
    record ReturnedReplica(PartitionId partition, int partitionEpoch) {}

    /// Asks for a `ReplicaComparison`, because a follower has records that its leader lacks. The partitions have
    /// no leader until then. Response: [ControllerResponse.IsrAltered], one item per partition.
    record RequestComparison(List<DisputedEpoch> partitions) implements ReplicaCommand {

        public RequestComparison {
            partitions = List.copyOf(partitions);
        }
    }

    /// @param leaderEpoch in which the leader lacks records; nothing changes if that epoch has ended. An epoch
    ///     that has not begun is of metadata that the quorum has lost: the partition only skips past it
    record DisputedEpoch(PartitionId partition, int leaderEpoch) {}

    /// Applies the results of `ReplicaComparison`s. Response: [ControllerResponse.IsrAltered], one item per
    /// partition.
    record ElectByLogs(List<ComparedLogs> partitions) implements ReplicaCommand {

        public ElectByLogs {
            partitions = List.copyOf(partitions);
        }
    }

    /// The result of a `ReplicaComparison`. It applies only in this partition epoch.
    ///
    /// @param leader    [PartitionState#NO_LEADER] if the partition has to wait for an absent replica
    /// @param isUnclean whether records are given up
    /// @param stale     the eligible leaders that lack committed records
    /// @param absent    the replicas that did not take part, if they may have further committed records
    record ComparedLogs(
            PartitionId partition,
            int partitionEpoch,
            int leader,
            boolean isUnclean,
            List<Integer> stale,
            List<Integer> absent) {

        public ComparedLogs {
            stale = List.copyOf(stale);
            absent = List.copyOf(absent);
        }
    }

    /// Requests leader elections. Response: [ControllerResponse.LeadersElected].
    ///
    /// @param partitions null for all, which is allowed only with [Election#PREFERRED]
    /// @param loads      what the nodes report about their replicas, by node id. Only the controller knows that,
    ///                   and adds it if it matters
    record ElectLeaders(Election kind, @Nullable List<TopicPartitionRef> partitions, Map<Integer, NodeLoad> loads)
            implements ReplicaCommand {

        public ElectLeaders {
            partitions = partitions == null ? null : List.copyOf(partitions);
            loads = InsertionOrdered.copyOf(loads);
        }

        public ElectLeaders(Election kind, @Nullable List<TopicPartitionRef> partitions) {
            this(kind, partitions, Map.of());
        }

        /// See [#loads].
        public ElectLeaders withLoads(Map<Integer, NodeLoad> loads) {
            return new ElectLeaders(kind, partitions, loads);
        }
    }

    /// The type of a leader election.
    enum Election {
        /// Elects the first replica if it is in sync. If the disk of the leader is full, elects another replica
        /// that has space.
        PREFERRED,

        /// Elects any live replica of a partition without leader, even if records are lost.
        UNCLEAN,

        /// Elects the largest live replica of a partition without leader, even if records are lost. If no replica
        /// is live, the partition starts over on other nodes, without records.
        RECOVERY
    }

    /// Changes the replicas of partitions: moves them to other nodes, reorders them, or changes their number.
    /// Refused as a whole while nodes of a release without reassignments may be in the cluster. Response:
    /// [ControllerResponse.PartitionsReassigned], one item per partition.
    ///
    /// A reassignment whose new replicas must copy records first is in progress afterwards
    /// ([PartitionState#isReassigning]), and completes by itself when they are in sync.
    ///
    /// @param mayChangeFactor whether a partition may get another number of replicas than it has
    record ReassignPartitions(List<Reassignment> partitions, boolean mayChangeFactor) implements ReplicaCommand {

        public ReassignPartitions {
            partitions = List.copyOf(partitions);
        }

        /// Also with another number of replicas.
        public ReassignPartitions(List<Reassignment> partitions) {
            this(partitions, true);
        }
    }

    /// @param target the new replicas, the preferred leader first; null cancels the reassignment in progress, so
    ///               that the partition returns to its original replicas
    record Reassignment(
            TopicPartitionRef partition, @Nullable List<Integer> target) {

        public Reassignment {
            target = target == null ? null : List.copyOf(target);
        }
    }

    /// Starts moves that balance the cluster. A partition whose replicas have changed since the move was planned
    /// is left out. Response: [ControllerResponse.PartitionsReassigned], for the other ones.
    record MoveReplicas(List<ReplicaChange> moves) implements ReplicaCommand {

        public MoveReplicas {
            moves = List.copyOf(moves);
        }
    }

    /// @param from the replicas when the move was planned
    /// @param to   the new replicas, the preferred leader first
    record ReplicaChange(TopicPartitionRef partition, List<Integer> from, List<Integer> to) {

        public ReplicaChange {
            from = List.copyOf(from);
            to = List.copyOf(to);
        }
    }
}
