package io.millrace.metadata.controller;

import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A simulated node that leads and follows partitions according to its own, possibly outdated image.
final class SimulatedNode {

    /// The log of a replica as a linked list of writes. Logs are equal when they are the same object.
    static final class Written {

        static final Written EMPTY = new Written(null, 0);

        private final @Nullable Written previous;
        private final int length;

        private Written(@Nullable Written previous, int length) {
            this.previous = previous;
            this.length = length;
        }

        Written append() {
            return new Written(this, length + 1);
        }

        boolean startsWith(Written other) {
            return length >= other.length && prefix(other.length) == other;
        }

        /// The common prefix.
        Written commonPrefix(Written other) {
            int shorter = Math.min(length, other.length);
            var one = prefix(shorter);
            var two = other.prefix(shorter);
            while (one != two) {
                one = one.prefix(one.length - 1);
                two = two.prefix(two.length - 1);
            }
            return one;
        }

        Written prefix(int count) {
            var some = this;
            while (some.length > count && some.previous != null) some = some.previous;
            return some;
        }

        int length() {
            return length;
        }
    }

    private final int id;
    private final Map<PartitionId, Written> logs = new HashMap<>();

    /// Pending ISR changes of this leader. Until the outcome is known, the replicas to be added count as ISR
    /// members.
    private final Map<PartitionId, IsrChange> pendingChanges = new HashMap<>();
    private Uuid incarnation = Uuid.ZERO_UUID;
    private boolean isRunning;
    private ClusterImage image = ClusterImage.EMPTY;

    SimulatedNode(int id) {
        this.id = id;
    }

    int id() {
        return id;
    }

    Uuid incarnation() {
        return incarnation;
    }

    boolean isRunning() {
        return isRunning;
    }

    void start(Uuid next, ClusterImage image) {
        incarnation = next;
        isRunning = true;
        pendingChanges.clear();
        updateImage(image);
    }

    void stop() {
        isRunning = false;
    }

    ClusterImage image() {
        return image;
    }

    void updateImage(ClusterImage later) {
        image = later;
        pendingChanges.entrySet().removeIf(entry -> {
            var now = state(entry.getKey());
            return now == null || now.partitionEpoch() > entry.getValue().partitionEpoch();
        });
        logs.keySet().removeIf(partition -> {
            var now = state(partition);
            return now != null && !now.replicas().contains(id);
        });
    }

    Written log(PartitionId partition) {
        return logs.getOrDefault(partition, Written.EMPTY);
    }

    void setLog(PartitionId partition, Written log) {
        logs.put(partition, log);
    }

    Set<PartitionId> partitions() {
        return Set.copyOf(logs.keySet());
    }

    @Nullable
    PartitionState state(PartitionId partition) {
        return image.topic(partition.topicId())
                .flatMap(topic -> topic.partition(partition.index()))
                .orElse(null);
    }

    /// The leader epoch in the node's image.
    int epoch(PartitionId partition) {
        var state = state(partition);
        return state == null ? 0 : state.leaderEpoch();
    }

    /// Whether the node leads the partition according to its image.
    boolean isLeader(PartitionId partition) {
        var state = state(partition);
        return isRunning && state != null && state.leader() == id;
    }

    /// Fetches all records of the leader, if both nodes agree on the leader and epoch.
    boolean fetch(SimulatedNode leader, PartitionId partition) {
        if (!canFetch(leader, partition)) return false;
        setLog(partition, leader.log(partition));
        return true;
    }

    private boolean canFetch(SimulatedNode leader, PartitionId partition) {
        var mine = state(partition);
        var its = leader.state(partition);
        return isRunning
                && leader.isLeader(partition)
                && mine != null
                && its != null
                && mine.leader() == leader.id
                && mine.replicas().contains(id)
                && mine.leaderEpoch() == its.leaderEpoch();
    }

    /// The committed log if all required replicas can fetch; null when the high watermark cannot advance.
    @Nullable
    Written commit(PartitionId partition, Map<Integer, SimulatedNode> nodes) {
        var state = state(partition);
        if (state == null || !isLeader(partition) || state.isUnconfirmed()) return null;
        var topic = image.topic(partition.topicId()).orElseThrow();
        if (state.inSync().size() < MinInSyncReplicas.of(image, topic.name(), state)) return null;
        var members = new HashSet<>(state.inSync());
        var change = pendingChanges.get(partition);
        if (change != null) change.inSync().forEach(member -> members.add(member.id()));
        members.remove(id);
        for (int member : members) {
            var node = nodes.get(member);
            if (node == null || !node.fetch(this, partition)) return null;
        }
        return log(partition);
    }

    /// Requests a new ISR of replicas that can fetch; null when a change is pending.
    @Nullable
    IsrChange requestIsrChange(PartitionId partition, Map<Integer, SimulatedNode> nodes, Random random) {
        var state = state(partition);
        if (state == null || pendingChanges.containsKey(partition)) return null;
        var members = new ArrayList<>(List.of(new IsrMember(id, Node.epoch(incarnation))));
        for (int other : state.replicas()) {
            var node = nodes.get(other);
            if (other != id && node != null && random.nextInt(3) > 0 && node.fetch(this, partition))
                members.add(new IsrMember(other, Node.epoch(node.incarnation)));
        }
        var change = new IsrChange(partition, state.leaderEpoch(), state.partitionEpoch(), members);
        pendingChanges.put(partition, change);
        return change;
    }

    /// If the partition epoch is unchanged, the change was not applied. Otherwise the next image shows the
    /// outcome.
    void onIsrChangeResponse(IsrChange change, AlteredIsr response) {
        var state = response.state();
        if (state != null && state.partitionEpoch() == change.partitionEpoch())
            pendingChanges.remove(change.partition(), change);
    }
}
