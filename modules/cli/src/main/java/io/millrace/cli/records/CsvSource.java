package io.millrace.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.csv.CsvTable;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.config.TopicPolicy;
import io.millrace.json.Json;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// Makes a record of each row of some tables, with a JSON object as its value. Belongs to one thread.
final class CsvSource implements RecordSource {

    private final Queue<CsvTable.Cursor> tables = new ArrayDeque<>();
    private final RecordParser parser;

    CsvSource(List<CsvTable> tables, RecordParser parser) {
        tables.forEach(table -> this.tables.add(table.cursor()));
        this.parser = parser;
    }

    @Override
    public @Nullable ProducerRecord<byte[], byte[]> next() throws CommandException {
        for (var table = tables.peek(); table != null; table = tables.peek()) {
            var row = table.next();
            if (row != null) return toRecord(row);
            tables.remove();
        }
        return null;
    }

    /// Reads to the end, so that a row that does not match a schema is found before any row is sent.
    void checkAll() throws CommandException {
        while (!tables.isEmpty()) next();
    }

    /// Fails if the topic is compacted: the broker would reject the row, and all other rows of its batch. A user
    /// who may not read the topic's settings gets only the broker's error.
    static void requireOptionalKeys(RequestSender kafka, String topic, CsvTable.Row withoutKey) throws Exception {
        if (Setting.policyOf(kafka, topic).filter(TopicPolicy::isCompacted).isPresent())
            throw CommandException.failed(
                    "line %d has no key, but topic %s is compacted, so every row needs a key"
                            .formatted(withoutKey.line(), topic),
                    "nothing was sent; fill in the key, or remove the row");
    }

    private ProducerRecord<byte[], byte[]> toRecord(CsvTable.Row row) throws CommandException {
        var value = Json.toJson(row.cells()).getBytes(UTF_8);
        var key = row.key();
        try {
            return key == null ? parser.fromValue(value) : parser.fromPair(key.getBytes(UTF_8), value);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(
                    "line %d: %s".formatted(row.line(), ErrorExplanation.messageOf(e)), "every cell is a string", e);
        }
    }
}
