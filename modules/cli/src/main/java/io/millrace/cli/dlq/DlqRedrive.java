package io.millrace.cli.dlq;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.deadletter.Redrive;
import io.millrace.client.deadletter.RedriveOptions;
import io.millrace.client.deadletter.RedriveOptions.Destination;
import io.millrace.json.Json;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace dlq redrive TOPIC`: sends dead letters back to their share group or their topic.
@Command(
        name = "redrive",
        description = "Send dead letters back to the share group that failed, or to their topic.",
        footer = {
            "",
            "Only the share group that could not process a record gets it again. With --to topic all groups that",
            "read the topic do, also those that have processed it. The dead letters of consumer groups (Spring Kafka,",
            "Kafka Connect, Kafka Streams) can only go to the topic, and --to group leaves them out.",
            "They keep key, value and headers, without those that say where they are from. Each is sent back once,",
            "even if the command is repeated or interrupted: the committed offsets of the group TOPIC.redrive say",
            "which ones were sent, in one transaction with the records. They stay in the dead-letter topic until",
            "dlq purge. If some cannot be sent, the others are, and the exit code is 1.",
            "If a dead letter has no copy of its record, the record is read from its source, while it is there.",
            "Those of a topic that was deleted and created again stay. With access control, so do those that somebody",
            "may have written who may not write to their source.",
            "Examples: millrace dlq redrive dlq.billing",
            "          millrace dlq redrive orders.DLT --reason timeout --older-than 10m --dry-run",
            "JSON: {\"topic\",\"to\",\"dryRun\",\"redriven\",\"sources\":{\"TOPIC\":COUNT},\"duplicates\",",
            "  \"withoutSource\",\"withoutContent\",\"unconfirmed\":{\"TOPIC\":COUNT},\"failed\",",
            "  \"failures\":[{\"partition\",\"offset\",\"source\",\"reason\"}],\"more\"}"
        })
final class DlqRedrive extends DlqCommand {

    private static final int MAX_SHOWN_FAILURES = 10;

    @Parameters(paramLabel = "TOPIC", description = "A dead-letter topic.")
    private String topic = "";

    @Option(
            names = "--to",
            paramLabel = "group|topic",
            description =
                    "Who gets them: only the share group that failed, or all readers of the topic. Default: group for"
                            + " the dead letters of share groups, else topic.")
    private @Nullable String to;

    @Mixin
    private final DeadLetterFilter filter = new DeadLetterFilter();

    @Option(names = "--max", paramLabel = "N", description = "Send N records at most.")
    private long max = Long.MAX_VALUE;

    @Option(
            names = "--trust-headers",
            description = "Also send those whose source the cluster does not confirm. Needs --source.")
    private boolean trustsHeaders;

    @Option(names = "--dry-run", description = "Only say what would be sent.")
    private boolean isDryRun;

    private @Nullable Destination destination;

    @Override
    public void validate() throws CommandException {
        if (max < 1) throw CommandException.usage("--max must be at least 1");
        if (to != null)
            destination =
                    Destination.parse(to).orElseThrow(() -> CommandException.usage("--to must be group or topic"));
        filter.validate();
        if (trustsHeaders && filter.selection().source() == null)
            throw CommandException.usage("--trust-headers needs the topic to trust: --source TOPIC");
    }

    @Override
    public int execute() throws Exception {
        var options = new RedriveOptions(filter.selection(), destination, max, trustsHeaders, isDryRun);
        var result = scan(topic).redrive(options);
        if (json) printJson(result, result.to(options));
        else printText(result);
        return result.failed() == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private void printJson(Redrive.Result result, Destination readers) {
        var unconfirmed = new TreeMap<String, Long>();
        result.unconfirmed().forEach((source, left) -> unconfirmed.put(source, left.records()));
        var failures = result.failures().stream()
                .map(each -> Json.object(
                        "partition", each.partition(),
                        "offset", each.offset(),
                        "source", each.source(),
                        "reason", each.cause().detail()))
                .toList();
        var tree = Json.object("topic", topic, "to", readers.toString(), "dryRun", isDryRun);
        tree.put("redriven", result.redriven());
        tree.put("sources", result.sources());
        tree.put("duplicates", result.duplicates());
        tree.put("withoutSource", result.withoutSource());
        tree.put("withoutContent", result.withoutContent());
        tree.put("unconfirmed", unconfirmed);
        tree.put("failed", result.failed());
        tree.put("failures", failures);
        tree.put("more", result.hasMore());
        print(tree);
    }

    private void printText(Redrive.Result result) {
        if (result.redriven() == 0 && result.failed() == 0) out().println("nothing to send");
        result.sources().forEach((source, count) -> {
            long addressed = result.addressed().getOrDefault(source, 0L);
            printSent(addressed, source + ", only for the group that failed");
            printSent(count - addressed, source);
        });
        noteLeftOut(result);
        noteFailures(result);
        if (result.hasMore()) note("there are more than --max " + max);
    }

    private void printSent(long count, String readers) {
        if (count > 0)
            out().println((isDryRun ? "would send " : "sent ") + CountFormat.format(count, "record") + " to "
                    + readers);
    }

    private void noteLeftOut(Redrive.Result result) {
        if (result.duplicates() > 0) note(CountFormat.format(result.duplicates(), "duplicate") + " left out");
        if (result.withoutSource() > 0)
            note(CountFormat.format(result.withoutSource(), "record")
                    + " left out: no headers say where they are from, or the topic does not exist");
        if (result.withoutContent() > 0)
            note(CountFormat.format(result.withoutContent(), "dead letter")
                    + " left out: without a copy of the record, which cannot be read at its source, or is deleted");
        var command = "millrace dlq redrive " + shellWord(topic) + (to == null ? "" : " --to " + to);
        result.unconfirmed()
                .forEach((source, left) -> note("%s left out: %s. To send them anyway: %s --source %s --trust-headers"
                        .formatted(
                                CountFormat.format(left.records(), "dead letter"),
                                left.reason(),
                                command,
                                shellWord(source))));
    }

    private void noteFailures(Redrive.Result result) {
        if (result.failed() == 0) return;
        note(CountFormat.format(result.failed(), "dead letter") + " cannot be sent:");
        var shown = result.failures().stream().limit(MAX_SHOWN_FAILURES).toList();
        for (var each : shown)
            note("  %d:%d  %s"
                    .formatted(each.partition(), each.offset(), each.cause().detail()));
        if (result.failed() > shown.size()) note("  and %d more".formatted(result.failed() - shown.size()));
        if (destination != Destination.TOPIC
                && result.failures().stream().anyMatch(each -> each.cause().code() == Errors.INVALID_REQUEST))
            noteWithCommand(
                    "for all readers of the topic: millrace dlq redrive %s --to topic".formatted(shellWord(topic)));
        note("fix the cause and repeat the command: what was sent is not sent again");
    }
}
