package io.millrace.client.group;

import io.millrace.client.Call;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.group.GroupDescription.Coordination;
import io.millrace.client.topic.TopicMetadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.protocol.Errors;

/// Requests about a streams group (KIP-1071).
final class StreamsGroupRequests {

    private StreamsGroupRequests() {}

    /// Empty if there is no streams group of this name, or if its coordinator runs a release without them.
    static Optional<GroupDescription> describe(RequestSender kafka, CoordinatorRequests coordinator)
            throws IOException, InterruptedException {

        var request = new StreamsGroupDescribeRequestData().setGroupIds(List.of(coordinator.group()));
        var response = coordinator.sendIfSupported(
                kafka,
                Call.of(request),
                each -> Errors.forCode(each.groups().getFirst().errorCode()));
        if (response.isEmpty()) return Optional.empty();
        var group = response.get().groups().getFirst();
        var code = Errors.forCode(group.errorCode());
        if (code == Errors.GROUP_ID_NOT_FOUND) return Optional.empty();
        if (code != Errors.NONE) throw coordinator.refusal(code, Optional.ofNullable(group.errorMessage()));
        var counts = new TreeMap<String, Integer>();
        var inputs = new HashMap<String, List<String>>();
        var subscribed = new TreeSet<String>();
        for (var subtopology : group.topology().subtopologies()) {
            subscribed.addAll(subtopology.sourceTopics());
            var topics = new ArrayList<>(subtopology.sourceTopics());
            for (var topic : subtopology.repartitionSourceTopics()) topics.add(topic.name());
            inputs.put(subtopology.subtopologyId(), List.copyOf(topics));
            for (var topic : subtopology.stateChangelogTopics()) topics.add(topic.name());
            for (var topic : topics)
                counts.put(
                        topic,
                        TopicMetadata.find(kafka, topic, false).partitions().size());
        }
        var members = group.members().stream()
                .map(member -> member(member, inputs, counts))
                .toList();
        var missing = counts.keySet().stream()
                .filter(topic -> counts.getOrDefault(topic, 0) == 0)
                .toList();
        var assignor = Objects.requireNonNullElse(group.assignorName(), "");
        var coordination = new Coordination(coordinator.node(), assignor, group.groupEpoch(), group.assignmentEpoch());
        return Optional.of(
                new GroupDescription(group.groupState(), "streams", members, subscribed, coordination, missing));
    }

    private static GroupDescription.Member member(
            Member member, Map<String, List<String>> inputs, Map<String, Integer> partitionCounts) {
        var assigned = member.assignment();
        var tasks = new TreeMap<String, List<String>>();
        tasks.put("active", names(assigned.activeTasks()));
        tasks.put("standby", names(assigned.standbyTasks()));
        tasks.put("warmup", names(assigned.warmupTasks()));
        return new GroupDescription.Member(
                member.memberId(),
                member.clientId(),
                member.clientHost(),
                member.memberEpoch(),
                partitions(assigned.activeTasks(), inputs, partitionCounts),
                tasks,
                member.instanceId(),
                partitions(member.targetAssignment().activeTasks(), inputs, partitionCounts),
                member.processId());
    }

    private static Map<String, Set<Integer>> partitions(
            List<TaskIds> tasks, Map<String, List<String>> inputs, Map<String, Integer> partitionCounts) {
        var partitions = new TreeMap<String, Set<Integer>>();
        for (var ids : tasks) {
            for (var name : inputs.getOrDefault(ids.subtopologyId(), List.of())) {
                var existing = new TreeSet<>(ids.partitions()).headSet(partitionCounts.getOrDefault(name, 0));
                if (!existing.isEmpty()) partitions.put(name, existing);
            }
        }
        return partitions;
    }

    private static List<String> names(List<TaskIds> tasks) {
        return tasks.stream()
                .flatMap(ids -> ids.partitions().stream().map(partition -> ids.subtopologyId() + "_" + partition))
                .toList();
    }
}
