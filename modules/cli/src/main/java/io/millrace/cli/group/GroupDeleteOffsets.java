package io.millrace.cli.group;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.query.PartitionOption;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.offset.OffsetMove;
import io.millrace.json.Json;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace group delete-offsets GROUP --topic NAME`: deletes a group's committed offsets in one topic.
@Command(
        name = "delete-offsets",
        description = "Delete the committed offsets of a group in a topic that it has stopped reading.",
        footer = {
            "",
            "Asks before a loss; scripts use --allow-loss. To restore the offsets: group reset-offsets GROUP --undo.",
            "Refused while members of the group are subscribed to the topic; in a share group while it has members.",
            "JSON: {\"group\",\"kept\",\"deleted\":[{\"topic\",\"partition\",\"committed\"}]}"
        })
final class GroupDeleteOffsets extends SingleGroupCommand {

    @Option(names = "--topic", required = true, paramLabel = "NAME", description = "The topic.")
    private String topic = "";

    @Mixin
    private final PartitionOption selection = new PartitionOption();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    void executeOnGroup() throws Exception {
        var offsets = GroupOffsets.read(
                kafka(), group, GroupDescription.of(kafka(), group).isShared());
        var deletions = offsets.deletions(this::isSelected);
        if (deletions.isEmpty()) {
            throw CommandException.notFound(
                    "group %s has no committed offsets in the selected partitions".formatted(group),
                    "see: millrace group describe " + shellWord(group));
        }
        var plan = offsets.plan(deletions);
        var deletedFrom = TopicQueries.formatPartitions(
                deletions.stream().map(OffsetMove::partition).toList());
        var question = "Delete the committed offsets of group %s in %s?".formatted(group, deletedFrom);
        if (!dryRun.confirm(this, plan, confirmation, question)) return;
        var backup = OffsetBackups.saveThenRun(this, offsets, deletions, plan);
        if (json) {
            print(Json.object(
                    "group", group,
                    "kept", backup,
                    "deleted",
                            Json.array(
                                    deletions,
                                    deletion -> Json.object(
                                            "topic", deletion.partition().topic(),
                                            "partition", deletion.partition().partition(),
                                            "committed", deletion.fromOffset()))));
            return;
        }
        out().println("deleted the offsets of " + group + " in " + deletedFrom);
        out().flush();
        noteWithCommand("  " + OffsetBackups.undoHint(group));
    }

    private boolean isSelected(TopicPartition partition) {
        return topic.equals(partition.topic()) && selection.selects(partition.partition());
    }
}
