package io.millrace.cli.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.MissingRights;
import io.millrace.cli.command.Table;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.cli.records.RecordPrinter;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.json.Json;
import io.millrace.model.access.Operation;
import io.millrace.model.delay.DelayedPosition;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.delay.DelayedRecord;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace topic delayed list NAME`: the delayed records that wait, page by page.
@Command(
        name = "list",
        description = "List the delayed records that wait, in the order in which they are due.",
        footer = {
            "",
            "The table shortens keys and values; --json has all of them, and the headers.",
            "Example: millrace topic delayed list reminders --max 20",
            "JSON: {\"name\",\"records\":[{\"due\",\"partition\",\"key\",\"value\",\"headers\",\"omitted\"}],\"next\"}"
        })
final class DelayedList extends DelayedCommand {
    private static final int MAX_CELL_CHARS = 60;

    @Option(names = "--max", paramLabel = "N", description = "At most so many records, up to 1000. Default: 100.")
    private int max = 100;

    @Option(names = "--after", paramLabel = "POSITION", description = "Continue where the previous page has ended.")
    private @Nullable String after;

    @Override
    public void validate() throws CommandException {
        page();
    }

    private DelayedQuery.Page page() throws CommandException {
        if (max < 1 || max > DelayedQuery.Page.MAX_RECORDS)
            throw CommandException.usage("--max is a number from 1 to " + DelayedQuery.Page.MAX_RECORDS);
        var position = after == null ? Optional.of(DelayedPosition.START) : DelayedPosition.parse(after);
        if (position.isEmpty())
            throw CommandException.usage(
                    "--after: '%s' is not a position that this command has printed".formatted(after));
        return new DelayedQuery.Page(position.get(), max);
    }

    @Override
    void execute(DelayedRecordQueries queries, Uuid topicId) throws Exception {
        var listed = queries.list(name, topicId, page());
        var next = listed.next().map(DelayedPosition::toString);
        if (json) {
            var records = listed.records().stream().map(DelayedList::toJson).toList();
            print(Json.object("name", name, "records", records, "next", next.orElse(null)));
            return;
        }
        var table = new Table("DUE", "PARTITION", "KEY", "VALUE");
        for (var delayed : listed.records())
            table.addRow(
                    TimestampFormat.formatUtc(delayed.position().dueMs()),
                    delayed.position().partition(),
                    cell(delayed.record().key()),
                    delayed.isOmitted()
                            ? "(too large to list)"
                            : cell(delayed.record().value()));
        print(table);
        next.ifPresent(position -> note("more records wait; continue with --after " + position));
    }

    private static Map<String, @Nullable Object> toJson(DelayedRecord delayed) {
        var message = StoredMessage.of(delayed.position().partition(), delayed.record());
        var tree = Json.object("due", message.timestamp(), "partition", message.partition());
        RecordPrinter.putField(tree, "key", Utils.toNullableArray(message.key()));
        RecordPrinter.putField(tree, "value", Utils.toNullableArray(message.value()));
        tree.put("headers", RecordPrinter.headersToJson(message.headers().toArray(Header[]::new)));
        tree.put("omitted", delayed.isOmitted());
        return tree;
    }

    private static String cell(@Nullable ByteBuffer bytes) {
        if (bytes == null) return "-";
        var text = UTF_8.decode(bytes.duplicate()).toString();
        return text.length() <= MAX_CELL_CHARS ? text : text.substring(0, MAX_CELL_CHARS) + "...";
    }

    @Override
    protected MissingRights missingRights() {
        return new MissingRights(Operation.READ, name);
    }
}
