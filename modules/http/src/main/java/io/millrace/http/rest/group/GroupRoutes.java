package io.millrace.http.rest.group;

import io.millrace.client.FieldNames;
import io.millrace.client.deadletter.RedriveProgress;
import io.millrace.client.group.DeleteGroup;
import io.millrace.client.group.GroupCatalog;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.GroupDescription.Member;
import io.millrace.client.plan.Plan;
import io.millrace.client.queue.QueueStall;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.ListPage;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.Json;
import io.millrace.json.JsonOutput;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/// `/api/v1/consumer-groups` and `/api/v1/consumer-groups/{group}`: the groups, their members, and their deletion.
public final class GroupRoutes {

    private GroupRoutes() {}

    /// `GET consumer-groups`: the groups of all nodes.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var page = ListPage.of(request, GroupCatalog.read(request.kafka()), ListedGroup::groupId);
        return RestResponse.json(200, out -> {
            out.startObject().startArray("groups");
            for (var group : page.items())
                writeSummary(group, out.startObject()).endObject();
            page.endObject(out.endArray());
        });
    }

    static JsonOutput writeSummary(ListedGroup group, JsonOutput out) {
        return out.field("group_id", group.groupId())
                .field("state", group.groupState())
                .field("type", group.groupType())
                .field("internal", RedriveProgress.isStoredIn(group));
    }

    /// `GET consumer-groups/{group}`: a group with its members.
    public static RestResponse describe(RestRequest request) throws Problem, IOException, InterruptedException {
        var group = request.parameter("group");
        var description = GroupDescription.of(request.kafka(), group);
        var coordination = description.coordination();
        var stalls = QueueStall.ofGroup(request.kafka(), group, description);
        return RestResponse.json(200, out -> {
            out.startObject()
                    .field("group_id", group)
                    .field("state", description.state())
                    .field("type", description.type())
                    .field(
                            "protocol_type",
                            description.type().equals("classic") ? coordination.protocolType() : description.type())
                    .field("protocol", coordination.assignor())
                    .field("leader", coordination.leader())
                    .optionalField(
                            "generation",
                            Optional.of((long) coordination.generation()).filter(known -> known >= 0))
                    .field("coordinator", coordination.node())
                    .startArray("members");
            for (var member : description.members()) write(member, out);
            var trees = stalls.stream()
                    .map(stall -> stall.toJson(FieldNames.SNAKE_CASE))
                    .toList();
            out.endArray().jsonField("stalls", Json.toJson(trees));
            out.endObject();
        });
    }

    private static void write(Member member, JsonOutput out) {
        out.startObject()
                .field("member_id", member.memberId())
                .field("client_id", member.clientId())
                .field("client_host", member.clientHost())
                .field("host", member.host())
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
        var group = request.parameter("group");
        return DryRun.runConfirmed(
                request, Plan.of(new DeleteGroup(group)), _ -> RestResponse.ofTree(200, Map.of("group_id", group)));
    }
}
