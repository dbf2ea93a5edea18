package io.millrace.cli.topic;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.command.MissingRights;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.PartitionOption;
import io.millrace.cli.query.PlaceOption;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.query.TopicViews;
import io.millrace.client.ClientException;
import io.millrace.client.offset.TopicPosition;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.DeleteRecords;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.json.Json;
import io.millrace.model.access.Operation;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic delete-records NAME --before PLACE`: moves the log start offset of a topic's partitions
/// forward.
@Command(
        name = "delete-records",
        description = "Delete the oldest records of a topic, up to an offset or a time.",
        footer = {
            "",
            "Asks before a loss; scripts use --allow-loss. The record at PLACE is kept. Offsets are never reused.",
            "Examples: millrace topic delete-records orders --before latest",
            "          millrace topic delete-records orders --before -7d --allow-loss",
            "          millrace topic delete-records orders --before 1200 --partition 3",
            "FROM and TO: the earliest offset of a partition before and after.",
            "JSON: {\"name\",\"partitions\":[{\"partition\",\"from\",\"to\"}]}"
        })
final class TopicDeleteRecords extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the topic.")
    private String name = "";

    @Option(
            names = "--before",
            required = true,
            paramLabel = "PLACE",
            description = "latest, an offset, end-N (all but the last N), -1h, or a time such as 2026-11-21T08:00:00Z.")
    private String before = "";

    @Mixin
    private final PartitionOption selection = new PartitionOption();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public void validate() throws CommandException {
        PlaceOption.position(before, System.currentTimeMillis());
    }

    @Override
    public int execute() throws Exception {
        var topic = TopicQueries.describe(kafka(), name);
        var chosen = TopicQueries.partitions(topic, selection.partitions());
        var lookup = new PartitionOffsets(kafka());
        var from = lookup.find(chosen, OffsetLookup.EARLIEST);
        var to = targetOffsets(chosen, lookup);

        var offsets = new TreeMap<Integer, Long>();
        to.forEach((partition, offset) -> offsets.put(partition.partition(), offset));
        var plan = Plan.of(new DeleteRecords(name, offsets));
        if (dryRun.isSet()) DeleteRecords.requireDeletable(kafka(), name);
        if (!dryRun.confirm(this, plan, confirmation, "Delete these records of %s?".formatted(name)))
            return ExitCode.OK;
        confirmation.requireUnchanged(
                topic.topicId(), () -> TopicQueries.describe(kafka(), name).topicId());
        try {
            confirmation.limit(plan).runChecked(kafka());
        } catch (ClientException e) {
            if (e.is(Errors.POLICY_VIOLATION)) {
                DeleteRecords.requireOwnRecords(kafka(), name);
                throw compactOnlyError(e);
            }
            if (!e.is(Errors.INVALID_TOPIC_EXCEPTION)) throw e;
            throw TopicViews.refusal(
                    kafka(), name, "delete them there with: millrace topic delete-records %s --before " + before, e);
        }
        printChanges(from, lookup.find(chosen, OffsetLookup.EARLIEST));
        return ExitCode.OK;
    }

    @Override
    protected MissingRights missingRights() {
        return new MissingRights(Operation.DELETE, name);
    }

    /// The new start offset of each partition. An explicit offset past the end of a partition is refused: it is
    /// probably a mistake.
    private Map<TopicPartition, Long> targetOffsets(Set<TopicPartition> chosen, PartitionOffsets lookup)
            throws Exception {
        var position = PlaceOption.position(before, System.currentTimeMillis());
        var target = lookup.resolve(position, chosen);
        if (position instanceof TopicPosition.At(long offset)) {
            for (var end : lookup.find(chosen, OffsetLookup.LATEST).entrySet()) {
                if (end.getValue() >= offset) continue;
                throw CommandException.failed(
                        "partition %d of %s ends at offset %d, before %d"
                                .formatted(end.getKey().partition(), name, end.getValue(), offset),
                        "select partitions with --partition, or use --before latest to delete all records");
            }
        }
        return target;
    }

    /// @param from the earliest offsets before the deletion
    private void printChanges(Map<TopicPartition, Long> from, Map<TopicPartition, Long> to) {
        var table = new Table("PARTITION", "FROM", "TO");
        var documents = new ArrayList<Object>();
        from.forEach((partition, first) -> {
            table.addRow(partition.partition(), first, to.get(partition));
            documents.add(Json.object("partition", partition.partition(), "from", first, "to", to.get(partition)));
        });
        if (json) print(Json.object("name", name, "partitions", documents));
        else print(table);
    }

    /// A topic that is only compacted keeps the last record of every key, so brokers refuse DeleteRecords for it.
    private CommandException compactOnlyError(ClientException refused) {
        return CommandException.failed(
                "the records of %s cannot be deleted: its cleanup.policy is compact, without delete".formatted(name),
                "produce a tombstone for each key to delete (--format json, \"value\":null), or allow deletion with:"
                        + " millrace config set cleanup.policy=compact,delete --topic " + shellWord(name),
                refused);
    }
}
