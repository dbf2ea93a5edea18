package io.millrace.http.rest.group;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.KafkaSession;
import io.millrace.client.UnansweredException;
import io.millrace.client.deadletter.RedriveProgress;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.GroupDescription.Member;
import io.millrace.client.queue.QueueQueries;
import io.millrace.client.queue.QueueStall;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonOutput;
import io.millrace.metadata.image.Node;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/// `/api/v1/consumer-groups` and `/api/v1/consumer-groups/{group}`: the groups, their members, and their deletion.
public final class GroupRoutes {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private GroupRoutes() {}

    /// `GET consumer-groups`: the groups of all nodes.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var groups = all(request.kafka());
        return RestResponse.json(200, out -> {
            out.startObject().startArray("groups");
            for (var group : groups) writeSummary(group, out.startObject()).endObject();
            out.endArray().endObject();
        });
    }

    static JsonOutput writeSummary(ListedGroup group, JsonOutput out) {
        return out.field("group_id", group.groupId())
                .field("state", group.groupState())
                .field("type", group.groupType())
                .field("internal", RedriveProgress.isStoredIn(group));
    }

    /// The groups that the client may see, by name.
    static Collection<ListedGroup> all(KafkaSession kafka) throws Problem, IOException, InterruptedException {
        var groups = new TreeMap<String, ListedGroup>();
        for (var node : kafka.image().nodes()) {
            if (!node.isActive()) continue; // others coordinate its groups
            for (var group : listOf(kafka, node)) groups.put(group.groupId(), group);
        }
        return groups.values();
    }

    /// The groups that a node coordinates; none if it has failed, since others coordinate them then.
    private static List<ListedGroup> listOf(KafkaSession kafka, Node node)
            throws Problem, IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (kafka.image().node(node.id()).filter(Node::isActive).isPresent()) {
            boolean isLate = System.nanoTime() - deadlineNs >= 0;
            try {
                var response = kafka.send(node.id(), Call.of(new ListGroupsRequestData()), TIMEOUT);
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

    /// `GET consumer-groups/{group}`: a group with its members.
    public static RestResponse describe(RestRequest request) throws Problem, IOException, InterruptedException {
        var group = request.parameter("group");
        var description = GroupDescription.of(request.kafka(), group);
        var stalls = description.type().equals("share")
                ? new QueueQueries(request.kafka()).stalls(group)
                : List.<QueueStall>of();
        return RestResponse.json(200, out -> {
            out.startObject()
                    .field("group_id", group)
                    .field("state", description.state())
                    .field("type", description.type())
                    .startArray("members");
            for (var member : description.members()) write(member, out);
            StallWriter.write(stalls, out.endArray());
            out.endObject();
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
        out.endObject();
        if (!member.tasks().isEmpty()) {
            out.startObject("tasks");
            member.tasks().forEach((role, tasks) -> {
                out.startArray(role);
                for (var task : tasks) out.value(task);
                out.endArray();
            });
            out.endObject();
        }
        out.endObject();
    }

    /// `DELETE consumer-groups/{group}`: deletes a group without members, with its offsets.
    public static RestResponse delete(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var group = request.parameter("group");
        var coordinator = new CoordinatorRequests(group);
        Errors code;
        try {
            code = coordinator.deleteGroup(kafka);
        } catch (ClientException e) {
            if (!e.isMissingRight()) throw e;
            code = Errors.GROUP_AUTHORIZATION_FAILED; // the user may not even find its coordinator
        }
        return switch (code) {
            case NONE ->
                RestResponse.json(
                        200, out -> out.startObject().field("group_id", group).endObject());
            case NON_EMPTY_GROUP ->
                throw Problem.of(
                        409,
                        "group in use",
                        "group %s has members".formatted(group),
                        "stop them first" + Problem.MEMBERS_OVER_HTTP);
            case GROUP_AUTHORIZATION_FAILED ->
                throw coordinator.refusal(
                        code,
                        Optional.of(
                                new MissingRight(kafka.user(), Operation.DELETE, ResourceType.GROUP, group).message()));
            default -> throw coordinator.refusal(code, Optional.empty());
        };
    }
}
