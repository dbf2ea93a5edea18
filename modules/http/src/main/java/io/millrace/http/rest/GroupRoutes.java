package io.millrace.http.rest;

import io.millrace.metadata.image.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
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
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// `GET /api/v1/consumer-groups` and `GET /api/v1/consumer-groups/{group}`: the groups and their members.
final class GroupRoutes {

    private static final int LIST_GROUPS = 5;
    private static final int CONSUMER_GROUP_DESCRIBE = 0;
    private static final int DESCRIBE_GROUPS = 6;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String CONSUMER = "consumer";

    private GroupRoutes() {}

    /// A member of a group.
    ///
    /// @param partitions what it reads, by topic
    record Member(
            String memberId, String clientId, String clientHost, int epoch, Map<String, Set<Integer>> partitions) {}

    /// @param type `consumer` for the protocol of KIP-848, `classic` for the older one, or `share`
    record Description(String state, String type, List<Member> members) {}

    static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var groups = new TreeMap<String, ListedGroup>();
        for (var node : kafka.image().nodes()) {
            if (!node.isActive()) continue; // others coordinate its groups
            for (var group : listOf(kafka, node)) groups.put(group.groupId(), group);
        }
        return RestResponse.json(200, out -> {
            out.startObject().startArray("groups");
            for (var group : groups.values())
                out.startObject()
                        .field("group_id", group.groupId())
                        .field("state", group.groupState())
                        .field("type", group.groupType())
                        .endObject();
            out.endArray().endObject();
        });
    }

    /// The groups that a node coordinates; none if it has failed, since others coordinate them then.
    private static List<ListedGroup> listOf(KafkaSession kafka, Node node)
            throws Problem, IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (kafka.image().node(node.id()).filter(Node::isActive).isPresent()) {
            boolean isLate = System.nanoTime() - deadlineNs >= 0;
            try {
                var response = kafka.send(
                        node.id(),
                        ApiKeys.LIST_GROUPS,
                        LIST_GROUPS,
                        new ListGroupsRequestData(),
                        ListGroupsResponseData.class,
                        TIMEOUT);
                var code = Errors.forCode(response.errorCode());
                if (code == Errors.NONE) return response.groups();
                if (code != Errors.COORDINATOR_LOAD_IN_PROGRESS || isLate)
                    throw Problem.of(code, Optional.empty(), "the groups of node " + node.id());
            } catch (UnansweredException e) {
                if (isLate) throw e;
            }
            Thread.sleep(Duration.ofMillis(50));
        }
        return List.of();
    }

    static RestResponse describe(RestRequest request) throws Problem, IOException, InterruptedException {
        var group = request.parameter("group");
        var description = describe(request.kafka(), group);
        return RestResponse.json(200, out -> {
            out.startObject()
                    .field("group_id", group)
                    .field("state", description.state())
                    .field("type", description.type())
                    .startArray("members");
            for (var member : description.members()) write(member, out);
            out.endArray().endObject();
        });
    }

    private static void write(Member member, JsonOutput out) {
        out.startObject()
                .field("member_id", member.memberId())
                .field("client_id", member.clientId())
                .field("client_host", member.clientHost())
                .startObject("partitions");
        member.partitions().forEach((topic, partitions) -> {
            out.startArray(topic);
            for (int partition : partitions) out.value(partition);
            out.endArray();
        });
        out.endObject().endObject();
    }

    private static Description describe(KafkaSession kafka, String group)
            throws Problem, IOException, InterruptedException {
        var coordinator = new CoordinatorRequests(group);
        var members = consumerDescription(kafka, coordinator);
        if (members.isEmpty()) members = new ShareGroupRequests(kafka, coordinator).describe();
        if (members.isPresent()) return members.get();
        var response = coordinator.send(
                kafka,
                ApiKeys.DESCRIBE_GROUPS,
                DESCRIBE_GROUPS,
                new DescribeGroupsRequestData().setGroups(List.of(group)),
                DescribeGroupsResponseData.class,
                each -> Errors.forCode(each.groups().getFirst().errorCode()));
        var described = response.groups().getFirst();
        if (described.errorCode() != Errors.NONE.code())
            throw coordinator.problem(
                    Errors.forCode(described.errorCode()), Optional.ofNullable(described.errorMessage()));
        var classicMembers = new ArrayList<Member>();
        for (var member : described.members()) {
            var partitions = new TreeMap<String, Set<Integer>>();
            if (described.protocolType().equals(CONSUMER) && member.memberAssignment().length > 0)
                for (var partition : ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(member.memberAssignment()))
                        .partitions())
                    partitions
                            .computeIfAbsent(partition.topic(), _ -> new TreeSet<>())
                            .add(partition.partition());
            classicMembers.add(new Member(member.memberId(), member.clientId(), member.clientHost(), -1, partitions));
        }
        return new Description(described.groupState(), "classic", classicMembers);
    }

    /// The members of a group with the consumer protocol; empty if the group has the older one, or does not exist.
    private static Optional<Description> consumerDescription(KafkaSession kafka, CoordinatorRequests coordinator)
            throws Problem, IOException, InterruptedException {
        var response = coordinator.send(
                kafka,
                ApiKeys.CONSUMER_GROUP_DESCRIBE,
                CONSUMER_GROUP_DESCRIBE,
                new ConsumerGroupDescribeRequestData().setGroupIds(List.of(coordinator.group())),
                ConsumerGroupDescribeResponseData.class,
                each -> Errors.forCode(each.groups().getFirst().errorCode()));
        var described = response.groups().getFirst();
        var code = Errors.forCode(described.errorCode());
        if (code == Errors.GROUP_ID_NOT_FOUND) return Optional.empty();
        if (code != Errors.NONE) throw coordinator.problem(code, Optional.ofNullable(described.errorMessage()));
        var members = new ArrayList<Member>();
        for (var member : described.members()) {
            var partitions = new TreeMap<String, Set<Integer>>();
            for (var topic : member.assignment().topicPartitions())
                partitions.put(topic.topicName(), new TreeSet<>(topic.partitions()));
            members.add(new Member(
                    member.memberId(), member.clientId(), member.clientHost(), member.memberEpoch(), partitions));
        }
        return Optional.of(new Description(described.groupState(), CONSUMER, members));
    }

    /// The members of a group that its coordinator knows; none if it has the older protocol.
    static List<Member> consumerMembers(KafkaSession kafka, CoordinatorRequests coordinator)
            throws Problem, IOException, InterruptedException {
        return consumerDescription(kafka, coordinator).map(Description::members).orElse(List.of());
    }
}
