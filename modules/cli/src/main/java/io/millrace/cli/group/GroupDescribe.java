package io.millrace.cli.group;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.StallOutput;
import io.millrace.client.FieldNames;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.GroupLag;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.queue.QueueStall;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// `millrace group describe GROUP`: shows a group's members, committed offsets and lag.
@Command(
        name = "describe",
        description = "Show the members of a group, and its lag in each partition.",
        footer = {
            "",
            "LAG: records that the group has yet to read; a dash if it is unknown. Deleted records do not count.",
            "TO OWN: the target assignment. A member gets these partitions once their current owners revoke them.",
            "JSON: {\"group\",\"state\",\"type\",\"assignor\",\"epoch\",\"assignmentEpoch\",\"coordinator\",\"totalLag\",",
            "  \"stalls\":[{\"reason\",\"topic\",\"partitions\",\"cause\",\"advice\"}],",
            "  \"members\":[{\"member\",\"instance\",\"client\",\"host\",\"epoch\",\"partitions\":[{\"topic\",\"partition\"}],",
            "    \"target\":[{\"topic\",\"partition\"}]}],",
            "  \"offsets\":[{\"topic\",\"partition\",\"committed\",\"leaderEpoch\",\"metadata\",\"start\",\"end\",",
            "    \"stableEnd\",\"lag\",\"deletedUnread\",\"member\"}]}; can be read by reset-offsets --from-file.",
            "A streams group also has \"missingTopics\":[] and",
            "  \"tasks\":[{\"member\",\"process\",\"active\":[],\"standby\":[],\"warmup\":[]}]."
        })
final class GroupDescribe extends SingleGroupCommand {

    @Override
    void executeOnGroup() throws Exception {
        var description = GroupDescription.of(kafka(), group);
        var offsets = GroupOffsets.read(kafka(), group, description.isShared());
        var lags = GroupLag.read(kafka(), offsets, description.members(), _ -> true);
        var stalls = QueueStall.ofGroup(kafka(), group, description);
        if (json) printJson(description, lags, stalls);
        else printText(description, lags, stalls);
    }

    private void printText(GroupDescription description, List<GroupLag> lags, List<QueueStall> stalls) {
        var members = new MemberTable(description);
        var coordination = description.coordination();
        out().println("group        " + group);
        out().println("state        " + formatState(description.state()));
        out().println("type         " + description.type());
        out().println("assignor     " + (coordination.assignor().isEmpty() ? "-" : coordination.assignor()));
        if (coordination.epoch() >= 0) out().println("epoch        " + coordination.epoch());
        out().println("coordinator  " + coordination.node());
        out().println("lag          "
                + GroupLag.total(lags).map(String::valueOf).orElse("-"));
        long deleted = lags.stream()
                .mapToLong(lag -> Objects.requireNonNullElse(lag.deletedUnread(), 0L))
                .sum();
        if (deleted > 0) out().println("lost         " + CountFormat.format(deleted, "record") + " deleted unread");
        description.missingTopics().forEach(topic -> out().println("missing      topic " + topic));
        StallOutput.lines(stalls).forEach(out()::println);
        if (!description.members().isEmpty()) {
            out().println("");
            print(members.toTable());
        }
        if (lags.isEmpty()) return;
        out().println("");
        var table = new Table("TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "MEMBER");
        for (var lag : lags) {
            var partition = lag.partition();
            var committed = lag.committed() == null ? null : lag.committed().offset();
            int readers = members.readers(partition).size();
            var reader = readers > 1 ? CountFormat.format(readers, "member") : members.onlyReader(partition);
            table.addRow(partition.topic(), partition.partition(), committed, lag.end(), lag.records(), reader);
        }
        print(table);
        out().flush();
        lags.stream().filter(GroupLag::isBlockedByTransaction).forEach(lag -> warnOfOpenTransaction(lag.partition()));
    }

    private void warnOfOpenTransaction(TopicPartition partition) {

        note("%s, partition %d: the next record is in an open transaction; read_committed consumers wait until it ends"
                .formatted(partition.topic(), partition.partition()));
        noteWithCommand("  find its producer with: millrace txn producers %s --partition %d"
                .formatted(shellWord(partition.topic()), partition.partition()));
    }

    private void printJson(GroupDescription description, List<GroupLag> lags, List<QueueStall> stalls) {
        var members = new MemberTable(description);
        var coordination = description.coordination();
        var document = FieldNames.CAMEL_CASE
                .object()
                .put("group", group)
                .put("state", formatState(description.state()))
                .put("type", description.type())
                .put("assignor", coordination.assignor())
                .put("epoch", coordination.epoch() < 0 ? null : coordination.epoch())
                .put("assignment_epoch", coordination.epoch() < 0 ? null : coordination.assignmentEpoch())
                .put("coordinator", coordination.node())
                .put("total_lag", GroupLag.total(lags).orElse(null))
                .put(
                        "stalls",
                        stalls.stream()
                                .map(stall -> stall.toJson(FieldNames.CAMEL_CASE))
                                .toList())
                .put("members", members.toJson())
                .put("offsets", lags.stream().map(lag -> toJson(lag, members)).toList());
        if (description.type().equals("streams"))
            document.put("tasks", members.tasksToJson()).put("missing_topics", description.missingTopics());
        print(document.values());
    }

    private static Map<String, @Nullable Object> toJson(GroupLag lag, MemberTable members) {
        var json = OffsetsFile.toJson(lag.partition(), lag.committed());
        json.put("start", lag.start());
        json.put("end", lag.end());
        json.put("stableEnd", lag.stableEnd());
        json.put("lag", lag.records());
        json.put("deletedUnread", lag.deletedUnread());
        json.put("member", members.onlyReader(lag.partition()));
        return json;
    }
}
