package io.millrace.cli.group;

import io.millrace.cli.command.Table;
import io.millrace.cli.query.OffsetLookup;
import io.millrace.cli.query.TopicQueries;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Formats the members of a group and their assigned partitions, as a table and as JSON.
final class MemberTable {

    private final List<MemberDescription> members;
    private final boolean serverAssigns;

    MemberTable(ConsumerGroupDescription group) {
        members = group.members().stream()
                .sorted(Comparator.comparing(MemberDescription::consumerId))
                .toList();
        serverAssigns = group.type() == GroupType.CONSUMER;
    }

    boolean isEmpty() {
        return members.isEmpty();
    }

    /// The ids of the members that read each partition: several in a share group.
    Map<TopicPartition, List<String>> readers() {
        var readers = new TreeMap<TopicPartition, List<String>>(OffsetLookup.PARTITION_ORDER);
        for (var member : members) {
            for (var partition : member.assignment().topicPartitions())
                readers.computeIfAbsent(partition, _ -> new ArrayList<>()).add(member.consumerId());
        }
        return readers;
    }

    /// Groups of the consumer protocol have two more columns: a member moves to its target assignment step by
    /// step.
    Table toTable() {
        var table = serverAssigns
                ? new Table("MEMBER", "CLIENT", "HOST", "INSTANCE", "PARTITIONS", "EPOCH", "TO OWN")
                : new Table("MEMBER", "CLIENT", "HOST", "INSTANCE", "PARTITIONS");
        for (var member : members) {
            var id = member.consumerId();
            var instance = member.groupInstanceId().orElse(null);
            var owned = TopicQueries.formatPartitions(member.assignment().topicPartitions());
            if (serverAssigns) {
                var target = member.targetAssignment().orElse(member.assignment());
                table.addRow(
                        id,
                        member.clientId(),
                        host(member),
                        instance,
                        owned,
                        member.memberEpoch().orElse(null),
                        TopicQueries.formatPartitions(target.topicPartitions()));
            } else {
                table.addRow(id, member.clientId(), host(member), instance, owned);
            }
        }
        return table;
    }

    List<Map<String, @Nullable Object>> toJson() {
        return members.stream()
                .map(member -> Json.object(
                        "member", member.consumerId(),
                        "instance", member.groupInstanceId().orElse(null),
                        "client", member.clientId(),
                        "host", host(member),
                        "epoch", member.memberEpoch().orElse(null),
                        "partitions", TopicQueries.toJson(member.assignment().topicPartitions()),
                        "target",
                                member.targetAssignment()
                                        .map(target -> TopicQueries.toJson(target.topicPartitions()))
                                        .orElse(null)))
                .toList();
    }

    /// Brokers report an address as `/127.0.0.1`.
    private static String host(MemberDescription member) {
        return member.host().startsWith("/") ? member.host().substring(1) : member.host();
    }
}
