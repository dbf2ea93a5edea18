package io.millrace.cli.dlq;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.cli.records.RecordPrinter;
import io.millrace.client.deadletter.DeadLetter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace dlq show TOPIC PARTITION:OFFSET`: shows one dead letter.
@Command(
        name = "show",
        description = "Show a dead letter with its key, its value and all headers.",
        footer = {
            "",
            "Example: millrace dlq show dlq.billing 3:77",
            "JSON: as in dlq list, and \"key\",\"value\",\"headers\":[{\"key\",\"value\"}]; keyBase64 and valueBase64 for",
            "  bytes that are no text."
        })
final class DlqShow extends DlqCommand {

    private static final Pattern PLACE = Pattern.compile("(\\d{1,9}):(\\d{1,18})");

    @Parameters(index = "0", paramLabel = "TOPIC", description = "A dead-letter topic.")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "PARTITION:OFFSET", description = "As in dlq list.")
    private String place = "";

    /// Whether the user may see whether the record was sent back.
    private boolean knowsState;

    @Override
    public void validate() throws CommandException {
        if (!PLACE.matcher(place).matches())
            throw CommandException.usage("'%s' is not PARTITION:OFFSET, such as 3:77".formatted(place));
    }

    @Override
    public int execute() throws Exception {

        var normalized = place.replaceAll("\\b0+(?=\\d)", "");
        var listing = scan(topic).find(letter -> DeadLetterText.place(letter).equals(normalized));
        knowsState = listing.knowsStates();
        var found = listing.letters();
        if (found.isEmpty())
            throw CommandException.notFound(
                    "%s has no record at %s".formatted(topic, place),
                    "see them with: millrace dlq list " + shellWord(topic));
        if (!knowsState) note("you may not see whether the record was sent back");
        if (json) printJson(found.getFirst());
        else printText(found.getFirst());
        return ExitCode.OK;
    }

    private void printJson(DeadLetter letter) {
        var record = letter.record();
        var tree = DeadLetterText.toJson(letter, knowsState);
        RecordPrinter.putField(tree, "key", Utils.toNullableArray(record.key()));
        RecordPrinter.putField(tree, "value", Utils.toNullableArray(record.value()));
        tree.put(
                "headers",
                RecordPrinter.headersToJson(record.headers().stream()
                        .map(header -> new RecordHeader(header.key(), Utils.toNullableArray(header.value())))
                        .toArray(Header[]::new)));
        print(tree);
    }

    private void printText(DeadLetter letter) {
        var record = letter.record();
        var origin = letter.origin();
        out().println("time        " + TimestampFormat.formatUtc(record.timestampMs()));
        out().println("state       " + (knowsState ? letter.state() : "-"));
        out().println("source      " + DeadLetterText.source(letter));
        if (origin != null) {
            out().println("writer      " + origin.writer().title());
            if (!origin.group().isEmpty()) out().println("group       " + origin.group());
            if (origin.deliveryCount() >= 0) out().println("deliveries  " + origin.deliveryCount());
            out().println("reason      " + origin.reason());
        }
        out().println("key         " + text(record.key()));
        out().println("value       " + text(record.value()));
        if (record.headers().isEmpty()) return;
        var table = new Table("HEADER", "VALUE");
        for (var header : record.headers()) table.addRow(header.key(), text(header.value()));
        out().println("");
        print(table);
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? "null"
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
