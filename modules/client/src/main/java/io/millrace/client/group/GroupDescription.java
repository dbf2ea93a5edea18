package io.millrace.client.group;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.wire.GenerationField;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.jspecify.annotations.Nullable;

/// A group of any kind with its members.
///
/// @param type `consumer` for the protocol of KIP-848, `classic` for the older protocol, `share` or `streams`
/// @param subscribedTopics what its members or its topology ask for by name, whether it exists or not
/// @param missingTopics the topics for which a streams group waits
public record GroupDescription(
        String state,
        String type,
        List<Member> members,
        Set<String> subscribedTopics,
        Coordination coordination,
        List<String> missingTopics) {

    private static final String CONSUMER = "consumer";

    /// How the members get their partitions. The epochs are -1 in a classic group.
    ///
    /// @param node the coordinator
    /// @param assignor empty if there is none now
    /// @param protocolType such as `consumer` or `connect` in a classic group; otherwise empty
    /// @param generation of a classic group, or the epoch; -1 if the coordinator does not tell it
    /// @param leader the member that assigns the partitions; empty if there is none
    public record Coordination(
            int node,
            String assignor,
            int epoch,
            int assignmentEpoch,
            String protocolType,
            int generation,
            String leader) {

        /// Of a group whose coordinator assigns the partitions.
        public Coordination(int node, String assignor, int epoch, int assignmentEpoch) {
            this(node, assignor, epoch, assignmentEpoch, "", epoch, "");
        }
    }

    /// A member of a group.
    ///
    /// @param partitions what it reads, by topic
    /// @param tasks      in a streams group, the names of its tasks by role; otherwise empty
    /// @param target     what it is going to read; null in classic groups and share groups
    /// @param processId  null outside a streams group
    public record Member(
            String memberId,
            String clientId,
            String clientHost,
            int epoch,
            Map<String, Set<Integer>> partitions,
            Map<String, List<String>> tasks,
            @Nullable String instanceId,
            @Nullable Map<String, Set<Integer>> target,
            @Nullable String processId) {

        /// A member without tasks.
        public Member(
                String memberId, String clientId, String clientHost, int epoch, Map<String, Set<Integer>> partitions) {
            this(memberId, clientId, clientHost, epoch, partitions, Map.of(), null, null, null);
        }

        /// Its address, without the slash that nodes put before it.
        public String host() {
            return clientHost.replaceFirst("^/", "");
        }
    }

    /// Empty if the group does not exist, or its members read a topic that the user may not describe.
    public static Optional<GroupDescription> find(RequestSender kafka, String group)
            throws IOException, InterruptedException {
        try {
            return Optional.of(of(kafka, group));
        } catch (ClientException e) {
            if (e.is(Errors.GROUP_ID_NOT_FOUND) || e.is(Errors.TOPIC_AUTHORIZATION_FAILED)) return Optional.empty();
            throw e;
        }
    }

    /// Asks the coordinator of the group.
    public static GroupDescription of(RequestSender kafka, String group) throws IOException, InterruptedException {
        var coordinator = new CoordinatorRequests(group);
        var members = consumerDescription(kafka, coordinator);
        if (members.isEmpty()) members = new ShareGroupRequests(kafka, coordinator).describe();
        if (members.isPresent()) return members.get();
        var response = coordinator.send(
                kafka,
                Call.of(GenerationField.request(new DescribeGroupsRequestData().setGroups(List.of(group)))),
                each -> Errors.forCode(each.groups().getFirst().errorCode()));
        var described = response.groups().getFirst();
        if (described.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()) {
            var streams = StreamsGroupRequests.describe(kafka, coordinator);
            if (streams.isPresent()) return streams.get();
        }
        if (described.errorCode() != Errors.NONE.code())
            throw coordinator.refusal(
                    Errors.forCode(described.errorCode()), Optional.ofNullable(described.errorMessage()));
        // older clusters describe a missing group as dead
        if (described.groupState().equals("Dead"))
            throw coordinator.refusal(Errors.GROUP_ID_NOT_FOUND, Optional.empty());
        var subscribed = new TreeSet<String>();
        var classicMembers = new ArrayList<Member>();
        for (var member : described.members()) {
            if (described.protocolType().equals(CONSUMER)) subscribed.addAll(subscription(member.memberMetadata()));
            var partitions = new TreeMap<String, Set<Integer>>();
            if (described.protocolType().equals(CONSUMER) && member.memberAssignment().length > 0)
                for (var partition : ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(member.memberAssignment()))
                        .partitions())
                    partitions
                            .computeIfAbsent(partition.topic(), _ -> new TreeSet<>())
                            .add(partition.partition());
            classicMembers.add(new Member(
                    member.memberId(),
                    member.clientId(),
                    member.clientHost(),
                    -1,
                    partitions,
                    Map.of(),
                    member.groupInstanceId(),
                    null,
                    null));
        }
        var current = GenerationField.read(described);
        var coordination = new Coordination(
                coordinator.node(),
                described.protocolData(),
                -1,
                -1,
                described.protocolType(),
                current.generation(),
                current.leader());
        return new GroupDescription(
                described.groupState(), "classic", classicMembers, subscribed, coordination, List.of());
    }

    /// None during a rebalance, or if the member uses a format of its own, which a coordinator accepts.
    private static List<String> subscription(byte[] metadata) {
        if (metadata.length == 0) return List.of();
        try {
            return ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(metadata))
                    .topics();
        } catch (SchemaException _) {
            return List.of();
        }
    }

    /// The members of a group that its coordinator knows; none if it has the older protocol.
    public static List<Member> consumerMembers(RequestSender kafka, CoordinatorRequests coordinator)
            throws IOException, InterruptedException {
        return consumerDescription(kafka, coordinator)
                .map(GroupDescription::members)
                .orElse(List.of());
    }

    /// The members of a group with the consumer protocol; empty if the group has the older one, or does not exist.
    private static Optional<GroupDescription> consumerDescription(RequestSender kafka, CoordinatorRequests coordinator)
            throws IOException, InterruptedException {
        var response = coordinator.sendIfSupported(
                kafka,
                Call.of(new ConsumerGroupDescribeRequestData().setGroupIds(List.of(coordinator.group()))),
                each -> Errors.forCode(each.groups().getFirst().errorCode()));
        if (response.isEmpty()) return Optional.empty();
        var described = response.get().groups().getFirst();
        var code = Errors.forCode(described.errorCode());
        if (code == Errors.GROUP_ID_NOT_FOUND) return Optional.empty();
        if (code != Errors.NONE) throw coordinator.refusal(code, Optional.ofNullable(described.errorMessage()));
        var subscribed = new TreeSet<String>();
        var members = new ArrayList<Member>();
        for (var member : described.members()) {
            subscribed.addAll(member.subscribedTopicNames());
            members.add(new Member(
                    member.memberId(),
                    member.clientId(),
                    member.clientHost(),
                    member.memberEpoch(),
                    partitions(member.assignment()),
                    Map.of(),
                    member.instanceId(),
                    partitions(member.targetAssignment()),
                    null));
        }
        var coordination = new Coordination(
                coordinator.node(), described.assignorName(), described.groupEpoch(), described.assignmentEpoch());
        return Optional.of(
                new GroupDescription(described.groupState(), CONSUMER, members, subscribed, coordination, List.of()));
    }

    private static Map<String, Set<Integer>> partitions(ConsumerGroupDescribeResponseData.Assignment assignment) {
        var partitions = new TreeMap<String, Set<Integer>>();
        for (var topic : assignment.topicPartitions())
            partitions.put(topic.topicName(), new TreeSet<>(topic.partitions()));
        return partitions;
    }

    public boolean isShared() {
        return type.equals("share");
    }
}
