package io.millrace.client.group;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Counts the members of many groups, with few requests to each coordinator. It waits for the responses.
public final class MemberCounts {

    private static final int GROUPS_PER_REQUEST = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private record Answer(String group, short errorCode, List<?> members) {}

    private MemberCounts() {}

    /// The number of members by group id, without the groups that are deleted or that the user may not describe.
    ///
    /// @param coordinators the node that has listed each group
    public static Map<String, Integer> of(
            RequestSender kafka, List<ListedGroup> groups, Map<String, Integer> coordinators)
            throws IOException, InterruptedException {
        var byNode = groups.stream()
                .filter(group -> !isEmpty(group))
                .collect(Collectors.groupingBy(group -> coordinators.get(group.groupId())));
        var answers = new HashMap<String, Answer>();
        for (var ofNode : NodeRequests.sendToAll(
                        byNode.keySet(), node -> askNode(kafka, node, byNode.getOrDefault(node, List.of())))
                .values()) for (var answer : ofNode) answers.put(answer.group(), answer);
        var counts = new HashMap<String, Integer>();
        for (var group : groups) {
            var name = group.groupId();
            if (isEmpty(group)) counts.put(name, 0);
            else count(kafka, name, answers.get(name)).ifPresent(count -> counts.put(name, count));
        }
        return counts;
    }

    private static boolean isEmpty(ListedGroup group) {
        return group.groupState().equals("Empty");
    }

    /// Asks again if the group may have changed its coordinator or its type since it was listed.
    private static Optional<Integer> count(RequestSender kafka, String group, @Nullable Answer answer)
            throws IOException, InterruptedException {
        if (answer != null && answer.errorCode() == Errors.NONE.code())
            return Optional.of(answer.members().size());
        if (answer != null && answer.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code()) return Optional.empty();
        try {
            return Optional.of(GroupDescription.of(kafka, group).members().size());
        } catch (ClientException _) {
            return Optional.empty(); // deleted, or not authorized
        }
    }

    private static List<Answer> askNode(RequestSender kafka, int node, List<ListedGroup> groups)
            throws IOException, InterruptedException {
        var answers = new ArrayList<Answer>();
        for (var ofType : groups.stream()
                .collect(Collectors.groupingBy(ListedGroup::groupType))
                .entrySet()) {
            var batches = ofType.getValue().stream()
                    .map(ListedGroup::groupId)
                    .gather(Gatherers.windowFixed(GROUPS_PER_REQUEST));
            for (var ids : batches.toList())
                describe(kafka, node, ofType.getKey(), ids).forEach(answers::add);
        }
        return answers;
    }

    private static Stream<Answer> describe(RequestSender kafka, int node, String type, List<String> ids)
            throws IOException, InterruptedException {
        return switch (type.toLowerCase(Locale.ROOT)) {
            case "consumer" ->
                kafka
                        .send(node, Call.of(new ConsumerGroupDescribeRequestData().setGroupIds(ids)), TIMEOUT)
                        .groups()
                        .stream()
                        .map(each -> new Answer(each.groupId(), each.errorCode(), each.members()));
            case "share" ->
                kafka
                        .send(node, Call.of(new ShareGroupDescribeRequestData().setGroupIds(ids)), TIMEOUT)
                        .groups()
                        .stream()
                        .map(each -> new Answer(each.groupId(), each.errorCode(), each.members()));
            case "streams" ->
                kafka
                        .send(node, Call.of(new StreamsGroupDescribeRequestData().setGroupIds(ids)), TIMEOUT)
                        .groups()
                        .stream()
                        .map(each -> new Answer(each.groupId(), each.errorCode(), each.members()));
            default ->
                kafka.send(node, Call.of(new DescribeGroupsRequestData().setGroups(ids)), TIMEOUT).groups().stream()
                        .map(each -> new Answer(each.groupId(), each.errorCode(), each.members()));
        };
    }
}
