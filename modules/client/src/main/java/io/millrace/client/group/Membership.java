package io.millrace.client.group;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;

/// What one member of a consumer group knows of its membership, and what it tells the coordinator (KIP-848). It
/// reads one topic. No I/O; one thread at a time may use it.
final class Membership {

    private static final int JOINING = 0;
    private static final int LEAVING = -1;

    private final String group;
    private final String memberId;
    private final String topic;
    private final int rebalanceTimeoutMs;

    /// [#JOINING] until the coordinator has accepted the member.
    private int epoch = JOINING;

    private Uuid topicId = Uuid.ZERO_UUID;

    /// What the coordinator wants the member to read.
    private Set<Integer> assigned = Set.of();

    /// What it reads.
    private Set<Integer> owned = Set.of();

    /// Whether the coordinator does not know yet what the member reads.
    private boolean mustReport;

    /// @param rebalanceTimeoutMs how long the member may take to give up a partition
    Membership(String group, String memberId, String topic, int rebalanceTimeoutMs) {
        this.group = group;
        this.memberId = memberId;
        this.topic = topic;
        this.rebalanceTimeoutMs = rebalanceTimeoutMs;
    }

    /// The next request to the coordinator.
    ConsumerGroupHeartbeatRequestData heartbeat() {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setMemberEpoch(epoch);
        if (epoch == JOINING)
            return request.setRebalanceTimeoutMs(rebalanceTimeoutMs)
                    .setSubscribedTopicNames(List.of(topic))
                    .setTopicPartitions(List.of());
        if (!mustReport) return request;
        return request.setTopicPartitions(
                owned.isEmpty()
                        ? List.of()
                        : List.of(new TopicPartitions().setTopicId(topicId).setPartitions(new ArrayList<>(owned))));
    }

    /// The last request to the coordinator.
    ConsumerGroupHeartbeatRequestData leave() {
        return leave(group, memberId);
    }

    static ConsumerGroupHeartbeatRequestData leave(String group, String memberId) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setMemberEpoch(LEAVING);
    }

    void onAccepted(ConsumerGroupHeartbeatResponseData response) {
        epoch = response.memberEpoch();
        mustReport = false;
        if (response.assignment() == null) return;
        assigned = Set.of();
        for (var each : response.assignment().topicPartitions()) {
            if (!each.topicId().equals(topicId)) owned = Set.of(); // of a topic that was deleted
            topicId = each.topicId();
            assigned = new TreeSet<>(each.partitions());
        }
    }

    /// The coordinator has given the partitions to others: the member has to join again.
    void onFenced() {
        epoch = JOINING;
        assigned = Set.of();
        owned = Set.of();
        mustReport = false;
    }

    boolean hasJoined() {
        return epoch != JOINING;
    }

    /// The id of the topic whose partitions the member reads.
    Uuid topicId() {
        return topicId;
    }

    int epoch() {
        return epoch;
    }

    /// What the member reads, and has to give up.
    Set<Integer> revoked() {
        var revoked = new TreeSet<>(owned);
        revoked.removeAll(assigned);
        return revoked;
    }

    /// What the member has to read, too.
    Set<Integer> added() {
        var added = new TreeSet<>(assigned);
        added.removeAll(owned);
        return added;
    }

    /// The member reads what it is assigned from now on. The next heartbeat says so.
    void adopt() {
        owned = assigned;
        mustReport = true;
    }

    boolean owns(int partition) {
        return owned.contains(partition);
    }

    boolean mustReport() {
        return mustReport;
    }
}
