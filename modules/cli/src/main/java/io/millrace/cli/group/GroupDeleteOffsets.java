package io.millrace.cli.group;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.GroupOffsets;
import io.millrace.cli.query.GroupQueries;
import io.millrace.cli.query.PartitionOption;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.offset.OffsetMove;
import io.millrace.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group delete-offsets GROUP --topic NAME`: deletes a group's committed offsets in one topic.
@Command(
        name = "delete-offsets",
        description = "Delete the committed offsets of a group in a topic that it has stopped reading.",
        footer = {
            "",
            "Asks for confirmation; scripts use --yes. To restore the offsets: group reset-offsets GROUP --undo.",
            "Refused while members of the group are subscribed to the topic; in a share group while it has members.",
            "JSON: {\"group\",\"kept\",\"deleted\":[{\"topic\",\"partition\",\"committed\"}]}"
        })
final class GroupDeleteOffsets extends AdminCommand {

    @Parameters(paramLabel = "GROUP", description = "Name of the group.")
    private String group = "";

    @Option(names = "--topic", required = true, paramLabel = "NAME", description = "The topic.")
    private String topic = "";

    @Mixin
    private final PartitionOption selection = new PartitionOption();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public int execute(Admin admin) throws Exception {
        var type = GroupQueries.describe(admin, group).type();
        var offsets = GroupOffsets.of(admin, group, type);
        var deletions = new ArrayList<OffsetMove>();
        offsets.committed().forEach((partition, committed) -> {
            if (isSelected(partition)) deletions.add(new OffsetMove(partition, committed, null));
        });
        if (deletions.isEmpty()) {
            throw CommandException.notFound(
                    "group %s has no committed offsets in the selected partitions".formatted(group),
                    "see: millrace group describe " + group);
        }
        var deletedFrom = TopicQueries.formatPartitions(
                deletions.stream().map(OffsetMove::partition).toList());
        confirmation.require(
                context(), "Delete the committed offsets of group %s in %s?".formatted(group, deletedFrom));
        var partitionsToDelete = deletions.stream().map(OffsetMove::partition).collect(Collectors.toSet());
        Path backup;
        try {
            backup = OffsetBackups.of(admin, context(), group)
                    .saveThenApply(type, deletions, () -> offsets.change(Map.of(), partitionsToDelete));
        } catch (GroupSubscribedToTopicException | GroupNotEmptyException e) {
            throw new CommandException(
                    ExitCode.FAILED,
                    type == GroupType.SHARE
                            ? "group %s has members".formatted(group)
                            : "members of group %s are subscribed to %s".formatted(group, topic),
                    "stop them first; see: millrace group describe " + group,
                    e);
        }
        if (json) {
            print(Json.object(
                    "group", group,
                    "kept", backup.toString(),
                    "deleted",
                            deletions.stream()
                                    .map(deletion -> Json.object(
                                            "topic", deletion.partition().topic(),
                                            "partition", deletion.partition().partition(),
                                            "committed", deletion.fromOffset()))
                                    .toList()));
            return ExitCode.OK;
        }
        out().println("deleted the offsets of " + group + " in " + deletedFrom);
        out().flush();
        noteWithCommand("  " + OffsetBackups.undoHint(group));
        return ExitCode.OK;
    }

    private boolean isSelected(TopicPartition partition) {
        return topic.equals(partition.topic()) && selection.selects(partition.partition());
    }
}
