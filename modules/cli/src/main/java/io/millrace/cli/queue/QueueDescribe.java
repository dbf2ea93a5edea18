package io.millrace.cli.queue;

import static io.millrace.cli.queue.QueueText.known;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.StallOutput;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Owners;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.queue.QueuePartition;
import io.millrace.client.queue.QueueQueries;
import io.millrace.model.owner.OwnedObject;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;

/// `millrace queue describe NAME`: shows the records, settings, workers and partitions of a queue.
@Command(
        name = "describe",
        description = "Show the records of a queue by state, its settings and workers, and what holds it up.",
        footer = {
            "",
            "A question mark stands for a figure that you may not see, or that a node does not tell.",
            "JSON: as of queue list, and {\"deadLetterTopic\",\"settings\":{\"retries\",\"backoffMs\",\"maxBackoffMs\",",
            "  \"order\",\"priority\",\"lockMs\",\"ttlMs\",\"delayMs\",\"keepDeadMs\"},\"workers\":[{\"member\",\"client\",",
            "  \"host\"}],\"partitions\":[{\"topic\",\"partition\",\"ready\",\"inFlight\",\"retrying\",\"oldestAgeMs\",",
            "  \"deletedUnread\"}],\"ignoredHeaders\":[{\"reason\",\"cause\",\"advice\"}]}, and \"warnings\" if there are any"
        })
final class QueueDescribe extends QueueCommand {

    @Override
    int execute(RequestSender kafka) throws Exception {
        var queue = new QueueQueries(kafka).describe(name);
        long nowMs = System.currentTimeMillis();
        if (json) {
            print(documents().description(queue));
            return ExitCode.OK;
        }
        out().println(QueueText.line("queue", name));
        Owners.of(kafka, OwnedObject.queue(name)).ifPresent(owner -> out().println(QueueText.line("owner", owner)));
        if (queue.isKnownToBePaused())
            out().println(QueueText.line("paused", context().replaceProgramName(QueueText.resumption(name))));
        QueueText.counts(queue.counts(), nowMs).forEach(out()::println);
        StallOutput.lines(queue.stalls()).forEach(out()::println);
        for (var header : QueuePartition.ignoredHeaders(queue.partitions())) {
            out().println(QueueText.line("ignored", "records have " + header.cause()));
            out().println(QueueText.line("", header.advice()));
        }
        out().println("");
        QueueText.settings(queue).forEach(out()::println);
        for (var warning : queue.warnings())
            out().println(QueueText.line("warning", context().replaceProgramName(warning)));
        out().println("");
        printWorkers(Objects.requireNonNullElse(queue.workers(), List.of()));
        printPartitions(queue.partitions(), nowMs);
        return ExitCode.OK;
    }

    private void printWorkers(List<GroupDescription.Member> workers) {
        var table = new Table("WORKER", "CLIENT", "HOST");
        for (var worker : workers) table.addRow(worker.memberId(), worker.clientId(), worker.clientHost());
        if (workers.isEmpty()) out().println("no workers");
        else print(table);
    }

    private void printPartitions(List<QueuePartition> partitions, long nowMs) {
        if (partitions.isEmpty()) return;
        var table = new Table("TOPIC", "PARTITION", "READY", "IN FLIGHT", "RETRYING", "OLDEST");
        for (var partition : partitions) {
            var counts = partition.totals();
            table.addRow(
                    partition.topic(),
                    partition.partition(),
                    known(counts.ready()),
                    known(counts.inFlight()),
                    known(counts.retrying()),
                    QueueText.oldest(counts, nowMs));
        }
        out().println("");
        print(table);
    }
}
