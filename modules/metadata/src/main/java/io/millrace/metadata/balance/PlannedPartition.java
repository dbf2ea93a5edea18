package io.millrace.metadata.balance;

import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import java.util.List;

/// A partition while a plan is made, with its replicas after the moves so far. Mutable.
final class PlannedPartition {

    private final PartitionId id;
    private final String topic;
    private final int factor;
    private final PartitionLoad load;
    private final boolean isMoving;
    private final boolean isComplete;
    private final boolean hasLeader;
    private List<PlannedNode> replicas;
    private boolean isPinned;

    /// @param factor   how many copies it should have
    /// @param replicas those that it has after the reassignment in progress, if there is one
    PlannedPartition(
            PartitionId id,
            String topic,
            int factor,
            PartitionState state,
            List<PlannedNode> replicas,
            PartitionLoad load) {
        this.id = id;
        this.topic = topic;
        this.factor = factor;
        this.load = load;
        // a move to a node that is gone does not complete by itself
        this.isMoving = state.isReassigning() && replicas.stream().noneMatch(PlannedNode::isGone);
        this.isComplete = state.inSync().containsAll(state.replicas());
        this.hasLeader = state.hasLeader();
        this.replicas = List.copyOf(replicas);
    }

    PartitionId id() {
        return id;
    }

    String topic() {
        return topic;
    }

    /// How many copies it should have.
    int factor() {
        return factor;
    }

    long sizeBytes() {
        return load.sizeBytes();
    }

    /// None if it is unknown.
    Traffic traffic() {
        return load.traffic().max(Traffic.NONE);
    }

    boolean isTrafficKnown() {
        return !load.traffic().equals(Traffic.UNKNOWN);
    }

    /// The preferred leader first.
    List<PlannedNode> replicas() {
        return replicas;
    }

    /// Whether there is a replica that others can copy from.
    boolean hasLeader() {
        return hasLeader;
    }

    /// Whether copies can be made: it has a leader to copy from, and no earlier move goes on.
    boolean canBeCopied() {
        return hasLeader && !isMoving;
    }

    /// Whether replicas may be moved only for the sake of balance: all copies are up to date.
    boolean canBeBalanced() {
        return canBeCopied() && isComplete && !isPinned;
    }

    /// It is not moved for the sake of balance. Until their split is final, children stay with their parent.
    void pin() {
        isPinned = true;
    }

    /// The number of different racks with a replica.
    long racks() {
        int racks = 0;
        for (int i = 0; i < replicas.size(); i++) if (copiesIn(replicas.get(i).rack(), i) == 0) racks++;
        return racks;
    }

    int copiesIn(String rack) {
        return copiesIn(rack, replicas.size());
    }

    /// Among the replicas before position `end`.
    private int copiesIn(String rack, int end) {
        int copies = 0;
        for (int i = 0; i < end; i++) if (replicas.get(i).rack().equals(rack)) copies++;
        return copies;
    }

    void setReplicas(List<PlannedNode> replicas) {
        this.replicas = List.copyOf(replicas);
    }
}
