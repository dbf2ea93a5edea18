package io.millrace.cli.dlq;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.client.deadletter.DeadLetter;
import io.millrace.client.deadletter.DeadLetterCount;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace dlq list [TOPIC]`: lists the dead-letter topics, or the dead letters of one.
@Command(
        name = "list",
        description = "List the dead-letter topics, or the records of one.",
        footer = {
            "",
            "Without TOPIC: the topics of share groups, and those whose names say it, such as orders.DLT.",
            "STATE: waiting; redriven, after dlq redrive; duplicate, if an earlier one is about the same record.",
            "Example: millrace dlq list dlq.billing --reason timeout --older-than 1h",
            "JSON: {\"topics\":[{\"name\",\"records\",\"waiting\"}]}, or {\"topic\",\"records\":[{\"partition\",\"offset\",",
            "  \"timestamp\",\"state\",\"source\":{\"topic\",\"partition\",\"offset\"},\"writer\",\"group\",",
            "  \"deliveries\",\"reason\"}],\"more\"}"
        })
final class DlqList extends DlqCommand {

    private static final int MAX_REASON_LENGTH = 80;

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "A dead-letter topic.")
    private @Nullable String topic;

    @Mixin
    private final DeadLetterFilter filter = new DeadLetterFilter();

    @Option(names = "--max", paramLabel = "N", description = "Show N records at most. Default: 1000.")
    private int max = 1_000;

    /// Whether the user may see which records were sent back.
    private boolean knowsStates;

    @Override
    public void validate() throws CommandException {
        if (max < 1) throw CommandException.usage("--max must be at least 1");
        filter.validate();
    }

    @Override
    public int execute() throws Exception {
        if (topic == null) listTopics();
        else listRecords(topic);
        return ExitCode.OK;
    }

    private void listTopics() throws Exception {
        var found = DeadLetterCount.ofAllTopics(kafka(), false);
        if (json) {
            var topics = new ArrayList<Object>();
            found.forEach((name, each) -> topics.add(Json.object(
                    "name", name,
                    "records", each.records(),
                    "waiting", each.waiting())));
            print(Json.object("topics", topics));
            return;
        }
        if (found.isEmpty()) {
            note("no dead-letter topics");
            return;
        }
        var table = new Table("TOPIC", "RECORDS", "WAITING");
        found.forEach((name, each) -> table.addRow(name, each.records(), each.waiting()));
        print(table);
    }

    private void listRecords(String name) throws Exception {
        var listing = scan(name).list(filter.selection()::selects, max, Long.MAX_VALUE);
        knowsStates = listing.knowsStates();
        if (!knowsStates) note("you may not see which records were sent back");
        boolean hasMore = listing.hasMore();
        var letters = new ArrayList<>(listing.letters());
        letters.sort(Comparator.comparingLong(letter -> letter.record().timestampMs()));
        if (json) {
            var records = Json.array(letters, letter -> DeadLetterText.toJson(letter, knowsStates));
            print(Json.object("topic", name, "records", records, "more", hasMore));
            return;
        }
        if (letters.isEmpty()) {
            note("no dead letters");
            return;
        }
        var table = new Table("RECORD", "TIME", "STATE", "SOURCE", "GROUP", "DELIVERIES", "REASON");
        for (var letter : letters) table.addRow(row(letter));
        print(table);
        if (hasMore) note("there are more; see them with --max");
    }

    private @Nullable Object[] row(DeadLetter letter) {
        var origin = letter.origin();
        return new @Nullable Object[] {
            DeadLetterText.place(letter),
            TimestampFormat.formatUtc(letter.record().timestampMs()),
            knowsStates ? letter.state() : null,
            DeadLetterText.source(letter),
            origin == null || origin.group().isEmpty() ? null : origin.group(),
            origin == null || origin.deliveryCount() < 0 ? null : origin.deliveryCount(),
            origin == null ? null : oneLine(origin.reason())
        };
    }

    private static String oneLine(String text) {
        var line = text.replaceAll("\\s+", " ").strip();
        return line.length() <= MAX_REASON_LENGTH ? line : line.substring(0, MAX_REASON_LENGTH - 3) + "...";
    }
}
