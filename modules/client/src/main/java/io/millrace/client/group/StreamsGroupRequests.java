package io.millrace.client.group;

import io.millrace.client.Call;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.topic.TopicMetadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.protocol.Errors;

/// Requests about a streams group (KIP-1071).
public final class StreamsGroupRequests {

    private StreamsGroupRequests() {}

    /// Empty if there is no streams group of this name, or if its coordinator runs a release without them.
    static Optional<GroupDescription> describe(RequestSender kafka, CoordinatorRequests coordinator)
            throws IOException, InterruptedException {

        var request = new StreamsGroupDescribeRequestData().setGroupIds(List.of(coordinator.group()));
        var group = coordinator
                .send(
                        kafka,
                        Call.of(request),
                        each -> Errors.forCode(each.groups().getFirst().errorCode()))
                .groups()
                .getFirst();
        var code = Errors.forCode(group.errorCode());
        if (code == Errors.GROUP_ID_NOT_FOUND || code == Errors.UNSUPPORTED_VERSION) return Optional.empty();
        if (code != Errors.NONE) throw coordinator.refusal(code, Optional.ofNullable(group.errorMessage()));
        var counts = new HashMap<String, Integer>();
        var inputs = new HashMap<String, List<String>>();
        var subscribed = new TreeSet<String>();
        for (var subtopology : group.topology().subtopologies()) {
            subscribed.addAll(subtopology.sourceTopics());
            var topics = new ArrayList<>(subtopology.sourceTopics());
            for (var topic : subtopology.repartitionSourceTopics()) topics.add(topic.name());
            for (var topic : topics)
                counts.put(
                        topic,
                        TopicMetadata.find(kafka, topic, false).partitions().size());
            inputs.put(subtopology.subtopologyId(), topics);
        }
        var members = group.members().stream()
                .map(member -> member(member, inputs, counts))
                .toList();
        return Optional.of(new GroupDescription(group.groupState(), "streams", members, subscribed));
    }

    /// Removes these members, unless they have left already.
    public static void removeMembers(RequestSender kafka, String group, List<String> memberIds)
            throws IOException, InterruptedException {
        var coordinator = new CoordinatorRequests(group);
        var request = new LeaveGroupRequestData().setGroupId(group);
        for (var id : memberIds) request.members().add(new MemberIdentity().setMemberId(id));
        var response = coordinator.send(kafka, Call.of(request), each -> Errors.forCode(each.errorCode()));
        var code = Errors.forCode(response.errorCode());
        if (code != Errors.NONE) throw coordinator.refusal(code, Optional.empty());
    }

    private static GroupDescription.Member member(
            Member member, Map<String, List<String>> inputs, Map<String, Integer> partitionCounts) {
        var assigned = member.assignment();
        var partitions = new TreeMap<String, Set<Integer>>();
        for (var ids : assigned.activeTasks()) {
            for (var name : inputs.getOrDefault(ids.subtopologyId(), List.of())) {

                var existing = new TreeSet<>(ids.partitions()).headSet(partitionCounts.getOrDefault(name, 0));
                if (!existing.isEmpty()) partitions.put(name, existing);
            }
        }
        var tasks = new TreeMap<>(Map.of(
                "active",
                names(assigned.activeTasks()),
                "standby",
                names(assigned.standbyTasks()),
                "warmup",
                names(assigned.warmupTasks())));
        return new GroupDescription.Member(
                member.memberId(), member.clientId(), member.clientHost(), member.memberEpoch(), partitions, tasks);
    }

    private static List<String> names(List<TaskIds> tasks) {
        return tasks.stream()
                .flatMap(ids -> ids.partitions().stream().map(partition -> ids.subtopologyId() + "_" + partition))
                .toList();
    }
}
