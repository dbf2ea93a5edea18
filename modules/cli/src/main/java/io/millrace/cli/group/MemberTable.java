package io.millrace.cli.group;

import io.millrace.cli.command.Table;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.GroupDescription.Member;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Formats the members of a group and their assigned partitions, as a table and as JSON.
final class MemberTable {

    private final List<Member> members;
    private final String type;

    /// The ids of the members that read each partition: several in a share group.
    private final Map<TopicPartition, List<String>> readers = new HashMap<>();

    MemberTable(GroupDescription group) {
        members = group.members().stream()
                .sorted(Comparator.comparing(Member::memberId))
                .toList();
        type = group.type();
        for (var member : members)
            for (var partition : PartitionOffsets.flatten(member.partitions()))
                readers.computeIfAbsent(partition, _ -> new ArrayList<>()).add(member.memberId());
    }

    List<String> readers(TopicPartition partition) {
        return readers.getOrDefault(partition, List.of());
    }

    @Nullable
    String onlyReader(TopicPartition partition) {
        return readers(partition).size() == 1 ? readers(partition).getFirst() : null;
    }

    /// Groups of the consumer protocol have two more columns: a member moves to its target assignment step by
    /// step.
    Table toTable() {
        var table = switch (type) {
            case "streams" -> new Table("MEMBER", "HOST", "INSTANCE", "PROCESS", "ACTIVE", "STANDBY", "WARM-UP");
            case "consumer" -> new Table("MEMBER", "CLIENT", "HOST", "INSTANCE", "PARTITIONS", "EPOCH", "TO OWN");
            default -> new Table("MEMBER", "CLIENT", "HOST", "INSTANCE", "PARTITIONS");
        };
        for (var member : members) {
            var cells = new ArrayList<@Nullable Object>();
            if (type.equals("streams")) {
                Collections.addAll(cells, member.memberId(), member.host(), member.instanceId(), member.processId());
                for (var tasks : member.tasks().values()) cells.add(tasks.isEmpty() ? null : String.join(",", tasks));
            } else {
                Collections.addAll(cells, member.memberId(), member.clientId(), member.host(), member.instanceId());
                cells.add(format(member.partitions()));
                if (member.target() != null) Collections.addAll(cells, member.epoch(), format(member.target()));
            }
            table.addRow(cells.toArray());
        }
        return table;
    }

    List<Map<String, @Nullable Object>> toJson() {
        return members.stream()
                .map(member -> Json.object(
                        "member", member.memberId(),
                        "instance", member.instanceId(),
                        "client", member.clientId(),
                        "host", member.host(),
                        "epoch", type.equals("classic") ? null : member.epoch(),
                        "partitions", toJson(member.partitions()),
                        "target", toJson(member.target())))
                .toList();
    }

    private static @Nullable Object toJson(@Nullable Map<String, Set<Integer>> partitions) {
        return partitions == null ? null : TopicQueries.toJson(PartitionOffsets.flatten(partitions));
    }

    List<Object> tasksToJson() {
        var all = new ArrayList<Object>();
        for (var member : members) {
            var json = Json.object("member", member.memberId(), "process", member.processId());
            json.putAll(member.tasks());
            all.add(json);
        }
        return all;
    }

    private static String format(Map<String, Set<Integer>> partitions) {
        return TopicQueries.formatPartitions(PartitionOffsets.flatten(partitions));
    }
}
