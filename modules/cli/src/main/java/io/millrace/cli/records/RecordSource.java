package io.millrace.cli.records;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.InputLines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// The input of `produce`: arguments, files, or lines of standard input, as a sequence of records.
interface RecordSource {

    /// The maximum size of a line or file.
    int MAX_RECORD_BYTES = 64 << 20;

    /// The next record; null at the end of the input.
    ///
    /// @throws CommandException if a line is not in the format, or a line or file is too large
    @Nullable
    ProducerRecord<byte[], byte[]> next() throws CommandException, IOException;

    /// Parses each line, except the blank lines that cannot be records.
    static RecordSource lines(InputLines lines, RecordParser parser) {
        return () -> {
            var line = lines.next(MAX_RECORD_BYTES);
            while (line != null && parser.isFiller(line)) line = lines.next(MAX_RECORD_BYTES);
            return line == null ? null : parse(parser::parseLine, line, "line " + lines.number());
        };
    }

    /// Parses each argument like a line.
    static RecordSource arguments(List<String> values, RecordParser parser) {
        var remaining = values.iterator();
        return () -> {
            if (!remaining.hasNext()) return null;
            var value = remaining.next();
            return parse(parser::parseLine, value.getBytes(StandardCharsets.UTF_8), "'" + value + "'");
        };
    }

    /// Reads each file as the value of one record.
    static RecordSource files(List<Path> files, RecordParser parser) {
        var remaining = files.iterator();
        return () -> {
            if (!remaining.hasNext()) return null;
            var file = remaining.next();
            try {
                if (Files.size(file) > MAX_RECORD_BYTES) {
                    throw CommandException.usage(file + " is larger than " + ByteSizeFormat.format(MAX_RECORD_BYTES));
                }
                return parse(parser::fromValue, Files.readAllBytes(file), file.toString());
            } catch (IOException e) {
                throw ErrorExplanation.ofFile(e, file);
            }
        };
    }

    private static ProducerRecord<byte[], byte[]> parse(
            Function<byte[], ProducerRecord<byte[], byte[]>> parser, byte[] input, String origin)
            throws CommandException {
        try {
            return parser.apply(input);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(origin + ": " + ErrorExplanation.messageOf(e), null, e);
        }
    }
}
