package io.millrace.cli.storage;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.client.FieldNames;
import io.millrace.client.storage.StorageDocuments;
import io.millrace.client.storage.StorageRequests;
import io.millrace.client.storage.StorageStatus;
import io.millrace.client.storage.StorageStatus.TopicStorage;
import io.millrace.client.topic.TopicMetadata;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace storage status`: shows what is on the disks, what is in the object store, and what that costs.
@Command(
        name = "status",
        description = "Show what is on the disks, what is in the object store, and what that costs.",
        footer = {
            "",
            "LOCAL is the size on the leaders' disks. Costs are estimates by S3's list prices.",
            "Exits with 1 if a node cannot use the store, or deletes nothing there.",
            "JSON: {\"location\",\"readOnly\",\"backupMs\",\"remoteBytes\",\"storageDollarsPerMonth\",",
            "  \"requestDollarsPerMonth\",\"nodes\":[{\"id\",\"problem\",\"writes\",\"reads\",\"failures\",",
            "  \"uploadedBytes\",\"downloadedBytes\",\"cacheBytes\"}],\"silentNodes\",",
            "  \"topics\":[{\"name\",\"tiering\",\"localBytes\",\"remoteBytes\",\"objects\",\"pendingRecords\",",
            "  \"uploadLagMs\",\"partitions\":[{\"partition\",\"startOffset\",\"localStartOffset\",",
            "  \"remoteEndOffset\",\"endOffset\",\"localBytes\",\"remoteBytes\",\"objects\",\"uploadLagMs\"}]}]}"
        })
final class StorageStatusCommand extends AdminCommand {

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Show the partitions of this topic.")
    private String topic = "";

    @Override
    public int execute() throws Exception {
        if (!topic.isEmpty()) TopicMetadata.require(kafka(), topic);
        var status = new StorageRequests(kafka()).status();
        var topics = status.topics().stream()
                .filter(each -> topic.isEmpty() || each.name().equals(topic))
                .toList();
        if (json) print(new StorageDocuments(FieldNames.CAMEL_CASE).status(status, topics));
        else printText(status, topics);
        for (int node : status.silentNodes())
            note("node %d does not respond, so the partitions that it leads are missing".formatted(node));
        boolean hasProblem = false;
        for (var node : status.nodes()) {
            var problem = status.problem(node);
            problem.ifPresent(text -> note("node %d has a problem with the store: %s".formatted(node.node(), text)));
            hasProblem |= problem.isPresent();
        }
        return hasProblem ? ExitCode.FAILED : ExitCode.OK;
    }

    private void printText(StorageStatus status, List<TopicStorage> topics) {
        if (status.location().isEmpty())
            noteWithCommand("there is no object store; to use one: millrace start --object-store s3://BUCKET/PREFIX");
        else printSummary(status);
        if (topics.isEmpty()) return;
        print(topic.isEmpty() ? topicTable(topics) : partitionTable(topics.getFirst()));
    }

    private void printSummary(StorageStatus status) {
        long nowMs = System.currentTimeMillis();
        out().println("store   " + status.location().orElseThrow() + (status.isReadOnly() ? ", read-only" : ""));
        out().println("backup  "
                + status.backupMs()
                        .map(timeMs -> DurationFormat.formatShort(Math.max(1_000, nowMs - timeMs)) + " ago")
                        .orElse("none yet"));
        out().println("cost    about %s a month for %s, and %s for requests"
                .formatted(
                        dollars(StorageStatus.storageCost(status.remoteBytes())),
                        ByteSizeFormat.format(status.remoteBytes()),
                        dollars(status.requestCost())));
        out().println("");
    }

    private static Table topicTable(List<TopicStorage> topics) {
        var table = new Table("TOPIC", "TIERING", "LOCAL", "IN STORE", "OBJECTS", "TO UPLOAD", "WAITING", "PER MONTH");
        for (var each : topics)
            table.addRow(
                    each.name(),
                    each.tiering().text(),
                    ByteSizeFormat.format(each.localBytes()),
                    ByteSizeFormat.format(each.remoteBytes()),
                    each.objects(),
                    each.pendingRecords(),
                    waiting(each.uploadLagMs()),
                    dollars(StorageStatus.storageCost(each.remoteBytes())));
        return table;
    }

    private static Table partitionTable(TopicStorage topic) {
        var table =
                new Table("PARTITION", "LOCAL OFFSETS", "LOCAL", "OFFSETS IN STORE", "IN STORE", "OBJECTS", "WAITING");
        for (var each : topic.partitions())
            table.addRow(
                    each.partition(),
                    range(each.localStart(), each.offsets().end()),
                    ByteSizeFormat.format(each.localBytes()),
                    range(each.offsets().first(), each.remoteEnd()),
                    ByteSizeFormat.format(each.remoteBytes()),
                    each.objects(),
                    waiting(each.uploadLagMs()));
        return table;
    }

    private static String range(long first, long end) {
        return first < end ? first + " to " + (end - 1) : "-";
    }

    private static String waiting(long lagMs) {
        return lagMs < 1_000 ? "-" : DurationFormat.formatShort(lagMs);
    }

    private static String dollars(double amount) {
        return String.format(Locale.ROOT, "$%,.2f", amount);
    }
}
