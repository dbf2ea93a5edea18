package io.millrace.coordinator.group;

import io.millrace.coordinator.assign.Assignor;
import io.millrace.coordinator.assign.GroupSpec;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.AssignmentProtocol;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Joined;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.Synced;
import io.millrace.coordinator.group.state.OpaqueBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A client with the classic protocol that encodes subscriptions and assignments with Kafka's classes. An eager
/// one revokes all partitions before it joins; a cooperative one revokes those it lost, then joins again.
final class ClassicConsumer {

    private final boolean isCooperative;
    private final Set<String> topics;
    final @Nullable String instanceId;
    private String memberId = "";
    private int generation = -1;
    private long token = -1;
    private boolean isSyncing;
    private int joins;
    private boolean mustJoin = true;
    Set<TopicPartition> owned = new TreeSet<>(ORDER);
    private final Set<Uuid> topicIds = new TreeSet<>();

    /// The cluster metadata at the time of its SyncGroup request, since assignments contain topic names only.
    private TestClusterView clusterAtSync = TestClusterView.NOTHING;

    private static final java.util.Comparator<TopicPartition> ORDER =
            java.util.Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    ClassicConsumer(boolean isCooperative, @Nullable String instanceId, String... topics) {
        this.isCooperative = isCooperative;
        this.instanceId = instanceId;
        this.topics = new TreeSet<>(Set.of(topics));
    }

    MemberRef memberRef() {
        return new MemberRef(memberId, instanceId);
    }

    int generation() {
        return generation;
    }

    /// The number of completed joins.
    int joins() {
        return joins;
    }

    /// As after a change of its metadata.
    void rejoin() {
        mustJoin = true;
    }

    /// Pending requests will not be answered.
    void lostConnection() {
        if (token >= 0) mustJoin = true;
        token = -1;
    }

    /// Whether its partitions are of this topic, and not of a deleted one with the same name.
    boolean ownsPartitionsOf(Uuid topic) {
        return topicIds.contains(topic);
    }

    /// Takes the next step: joins, syncs, sends a heartbeat, or checks for a response.
    void step(GroupStateMachineHost shard, TestClusterView cluster) {
        if (token >= 0) {
            if (shard.isWaiting(token)) return;
            onResponse(shard, cluster, shard.response(token));
        } else if (mustJoin) {
            join(shard);
        } else {
            token = shard.send(GroupStateMachineHost.heartbeat(memberRef(), generation));
            if (!shard.isWaiting(token)) onResponse(shard, cluster, shard.response(token));
        }
    }

    private void join(GroupStateMachineHost shard) {
        if (!isCooperative) owned.clear();
        var subscription =
                new Subscription(List.copyOf(topics), null, List.copyOf(owned), generation, java.util.Optional.empty());
        var protocol = new AssignmentProtocol("range", bytes(ConsumerProtocol.serializeSubscription(subscription)));
        var options = new GroupCommand.JoinOptions(
                GroupStateMachineHost.SESSION_MS, GroupStateMachineHost.REBALANCE_MS, "consumer", List.of(protocol));
        isSyncing = false;
        token = shard.send(shard.join(memberRef(), options));
    }

    private void onResponse(GroupStateMachineHost shard, TestClusterView cluster, GroupResponse response) {
        token = -1;
        if (response instanceof Joined joined) {
            memberId = joined.memberId();
            generation = joined.generation();
            joins++;
            var assignments =
                    joined.leader().equals(memberId) ? assign(joined, cluster) : Map.<String, OpaqueBytes>of();
            isSyncing = true;
            clusterAtSync = cluster;
            token = shard.send(GroupStateMachineHost.sync(memberRef(), generation, assignments));
        } else if (response instanceof Synced synced) {
            var now = new TreeSet<>(ORDER);
            var assignment = ConsumerProtocol.deserializeAssignment(
                    java.nio.ByteBuffer.wrap(synced.assignment().bytes()));
            now.addAll(assignment.partitions());
            mustJoin = isCooperative && !now.containsAll(owned);
            owned = now;
            topicIds.clear();
            for (var partition : now) {
                var topic = clusterAtSync.topic(partition.topic());
                if (topic != null) topicIds.add(topic.id());
            }
        } else if (!(response instanceof Done)) {
            refused(response);
        }
    }

    private void refused(GroupResponse response) {
        mustJoin = true;
        var code = response instanceof Refused refused ? refused.code() : ((JoinRefused) response).code();
        switch (code) {
            case MEMBER_ID_REQUIRED -> memberId = ((JoinRefused) response).memberId();
            case REBALANCE_IN_PROGRESS -> {}
            case UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION, FENCED_INSTANCE_ID -> {
                owned.clear();
                if (code != Errors.ILLEGAL_GENERATION) memberId = "";
                generation = -1;
            }
            default -> throw new AssertionError(code + " while " + (isSyncing ? "syncing" : "joining"));
        }
    }

    /// Computes the assignment as a leader.
    private static Map<String, OpaqueBytes> assign(Joined joined, TestClusterView cluster) {
        var members = new TreeMap<String, GroupSpec.Member>();
        var topics = new HashMap<Uuid, GroupSpec.Topic>();
        var names = new HashMap<Uuid, String>();
        for (var member : joined.members()) {
            var subscription = ConsumerProtocol.deserializeSubscription(
                    java.nio.ByteBuffer.wrap(member.metadata().bytes()));
            var ids = new TreeSet<Uuid>();
            for (var name : subscription.topics()) {
                var topic = cluster.topic(name);
                if (topic == null) continue;
                ids.add(topic.id());
                topics.put(topic.id(), topic.spec());
                names.put(topic.id(), name);
            }
            members.put(member.memberId(), new GroupSpec.Member(null, null, ids, PartitionSet.EMPTY));
        }
        var bytes = new HashMap<String, OpaqueBytes>();
        Assignor.RANGE.assign(new GroupSpec(members, topics)).forEach((id, share) -> {
            var list = new ArrayList<TopicPartition>();
            share.byTopic()
                    .forEach((topic, numbers) ->
                            numbers.forEach(number -> list.add(new TopicPartition(names.get(topic), number))));
            bytes.put(id, bytes(ConsumerProtocol.serializeAssignment(new Assignment(list))));
        });
        return bytes;
    }

    static OpaqueBytes bytes(java.nio.ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return OpaqueBytes.of(bytes);
    }

    void leave(GroupStateMachineHost shard) {
        shard.call(GroupStateMachineHost.leave(memberRef()));
        owned.clear();
        memberId = "";
        token = -1;
        mustJoin = true;
    }
}
