package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.PartitionOption;
import io.millrace.cli.query.PlaceOption;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.query.TopicViews;
import io.millrace.client.offset.TopicPosition;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeletedRecords;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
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
            "Asks for confirmation; scripts use --yes. The record at PLACE is kept. Offsets are never reused.",
            "Examples: millrace topic delete-records orders --before latest",
            "          millrace topic delete-records orders --before -7d --yes",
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
    private final Confirmation confirmation = new Confirmation();

    /// The earliest offset of a partition before and after the deletion.
    private record StartOffsetChange(int partition, long from, long to) {}

    @Override
    public void validate() throws CommandException {
        PlaceOption.position(before, System.currentTimeMillis());
    }

    @Override
    public int execute(Admin admin) throws Exception {
        var chosen = TopicQueries.partitions(TopicQueries.describe(admin, name), selection.partitions());
        var lookup = new PartitionOffsets(kafka());
        var from = lookup.find(chosen, OffsetLookup.EARLIEST);
        var to = targetOffsets(chosen, lookup);
        long count = to.entrySet().stream()
                .mapToLong(end -> end.getValue() - from.getOrDefault(end.getKey(), 0L))
                .sum();
        if (count > 0) {
            var question =
                    "Delete %s of %s? They are lost permanently.".formatted(CountFormat.format(count, "record"), name);
            confirmation.require(context(), question);
        }
        delete(admin, from, to);
        return ExitCode.OK;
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
                throw new CommandException(
                        ExitCode.FAILED,
                        "partition %d of %s ends at offset %d, before %d"
                                .formatted(end.getKey().partition(), name, end.getValue(), offset),
                        "select partitions with --partition, or use --before latest to delete all records");
            }
        }
        return target;
    }

    private void delete(Admin admin, Map<TopicPartition, Long> from, Map<TopicPartition, Long> to) throws Exception {
        var requests = new HashMap<TopicPartition, RecordsToDelete>();
        to.forEach((partition, offset) -> requests.put(partition, RecordsToDelete.beforeOffset(offset)));
        var results = new TreeMap<TopicPartition, KafkaFuture<DeletedRecords>>(PartitionOffsets.ORDER);
        results.putAll(admin.deleteRecords(requests).lowWatermarks());
        var changes = new ArrayList<StartOffsetChange>();
        CommandException firstFailure = null;
        for (var result : results.entrySet()) {
            var partition = result.getKey();
            try {
                long startOffset = await(result.getValue()).lowWatermark();
                changes.add(
                        new StartOffsetChange(partition.partition(), from.getOrDefault(partition, 0L), startOffset));
            } catch (PolicyViolationException e) {
                if (firstFailure == null) firstFailure = compactOnlyError(e);
            } catch (InvalidTopicException e) {
                var next = "delete them there with: millrace topic delete-records %s --before " + before;
                if (firstFailure == null) firstFailure = TopicViews.refusal(admin, name, next, e);
            } catch (ApiException e) {
                var message =
                        "partition " + partition.partition() + " of " + name + ": " + ErrorExplanation.messageOf(e);
                if (firstFailure == null) firstFailure = new CommandException(ExitCode.FAILED, message, null, e);
            }
        }
        if (firstFailure == null || !changes.isEmpty()) printChanges(changes);
        if (firstFailure != null) throw firstFailure;
    }

    /// A topic that is only compacted keeps the last record of every key, so brokers refuse DeleteRecords for it.
    private CommandException compactOnlyError(PolicyViolationException refused) {
        return new CommandException(
                ExitCode.FAILED,
                "the records of %s cannot be deleted: its cleanup.policy is compact, without delete".formatted(name),
                "produce a tombstone for each key to delete (--format json, \"value\":null), or allow deletion with:"
                        + " millrace config set cleanup.policy=compact,delete --topic " + name,
                refused);
    }

    private void printChanges(List<StartOffsetChange> changes) {
        if (json) {
            var list = changes.stream()
                    .map(change ->
                            Json.object("partition", change.partition(), "from", change.from(), "to", change.to()))
                    .toList();
            print(Json.object("name", name, "partitions", list));
            return;
        }
        var table = new Table("PARTITION", "FROM", "TO");
        changes.forEach(change -> table.addRow(change.partition(), change.from(), change.to()));
        print(table);
    }
}
