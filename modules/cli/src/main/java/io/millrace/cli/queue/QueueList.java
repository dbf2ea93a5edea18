package io.millrace.cli.queue;

import static io.millrace.cli.queue.QueueText.known;
import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.client.queue.QueueDescription;
import io.millrace.client.queue.QueueQueries;
import java.util.List;
import picocli.CommandLine.Command;

/// `millrace queue list`: shows all share groups with their records by state.
@Command(
        name = "list",
        description = "List the queues, with their records by state.",
        footer = {
            "",
            "Every share group is a queue. A question mark stands for a figure that is unknown.",
            "JSON: {\"queues\":[{\"name\",\"topics\",\"ready\",\"inFlight\",\"retrying\",\"delayed\",\"dead\",\"deletedUnread\",",
            "  \"oldestAgeMs\",\"workerCount\",\"paused\",\"stalls\"}],\"silentNodes\"}"
        })
final class QueueList extends AdminCommand {

    @Override
    public int execute() throws Exception {
        var listing = new QueueQueries(kafka()).list();
        long nowMs = System.currentTimeMillis();
        var queues = listing.queues();
        if (json) print(QueueCommand.documents().listing(listing));
        else if (queues.isEmpty()) noteWithCommand("no queues; create one with: millrace queue create NAME");
        else printText(queues, nowMs);
        for (int node : listing.silentNodes())
            note("node %d does not list its groups, so queues may be missing".formatted(node));
        return ExitCode.OK;
    }

    private void printText(List<QueueDescription> queues, long nowMs) {
        var table = new Table("QUEUE", "READY", "IN FLIGHT", "RETRYING", "DELAYED", "DEAD", "OLDEST", "WORKERS");
        for (var queue : queues) {
            var counts = queue.counts();
            table.addRow(
                    queue.name(),
                    known(counts.ready()),
                    known(counts.inFlight()),
                    known(counts.retrying()),
                    known(counts.delayed()),
                    known(counts.dead()),
                    QueueText.oldest(counts, nowMs),
                    known(queue.workers() == null ? null : queue.workers().size()));
        }
        print(table);
        for (var queue : queues) {
            if (queue.isKnownToBePaused())
                noteWithCommand("%s is paused: %s".formatted(queue.name(), QueueText.resumption(queue.name())));
            for (var stall : queue.stalls())
                noteWithCommand("%s is held up because %s; see: millrace queue describe %s"
                        .formatted(queue.name(), stall.reason().cause(), shellWord(queue.name())));
        }
    }
}
