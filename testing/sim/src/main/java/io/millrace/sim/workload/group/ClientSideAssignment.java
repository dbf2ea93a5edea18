package io.millrace.sim.workload.group;

import io.millrace.sim.workload.TopicHistory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;

/// Assigns partitions as the leader of a classic group does, and converts the result to and from the format of
/// Kafka's consumer protocol.
final class ClientSideAssignment {

    static final String PROTOCOL_TYPE = "consumer";
    static final String PROTOCOL_NAME = "some";

    private ClientSideAssignment() {}

    static byte[] subscription(String topic) {
        var bytes = ConsumerProtocol.serializeSubscription(new ConsumerPartitionAssignor.Subscription(List.of(topic)));
        return bytes(bytes);
    }

    /// Assigns by range or round-robin, at random.
    static List<SyncGroupRequestAssignment> assign(
            List<JoinGroupResponseMember> members, TopicHistory history, RandomGenerator random) {
        var inOrder = new ArrayList<>(members);
        inOrder.sort(Comparator.comparing(JoinGroupResponseMember::memberId));
        boolean isByRange = random.nextBoolean();
        var all = new ArrayList<SyncGroupRequestAssignment>();
        for (int i = 0; i < inOrder.size(); i++) {
            var partitions = new ArrayList<TopicPartition>();
            for (int p = 0; p < history.partitions(); p++) {
                int owner = isByRange ? p * inOrder.size() / history.partitions() : p % inOrder.size();
                if (owner == i) partitions.add(new TopicPartition(history.topic(), p));
            }
            var bytes = ConsumerProtocol.serializeAssignment(new ConsumerPartitionAssignor.Assignment(partitions));
            all.add(new SyncGroupRequestAssignment()
                    .setMemberId(inOrder.get(i).memberId())
                    .setAssignment(bytes(bytes)));
        }
        return all;
    }

    /// The partitions assigned to a member.
    static List<Integer> parse(SyncGroupResponseData response) {
        if (response.assignment().length == 0) return List.of();
        return ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(response.assignment())).partitions().stream()
                .map(TopicPartition::partition)
                .toList();
    }

    private static byte[] bytes(ByteBuffer buffer) {
        var bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
