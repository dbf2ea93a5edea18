package io.millrace.cli.records;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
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

    /// Reads lines that end with a newline. Other bytes, such as a carriage return, belong to the line.
    static RecordSource lines(InputStream in, RecordParser parser) {
        var buffered = new BufferedInputStream(in, 1 << 16);
        return new RecordSource() {
            private long number;

            @Override
            public @Nullable ProducerRecord<byte[], byte[]> next() throws CommandException, IOException {
                var line = new ByteArrayOutputStream(128);
                int b;
                while ((b = buffered.read()) >= 0 && b != '\n') {
                    if (line.size() >= MAX_RECORD_BYTES) {
                        throw CommandException.usage(
                                "line " + (number + 1) + " is longer than " + ByteSizeFormat.format(MAX_RECORD_BYTES));
                    }
                    line.write(b);
                }
                if (b < 0 && line.size() == 0) return null;
                number++;
                return parse(parser::parseLine, line.toByteArray(), "line " + number);
            }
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
            throw new CommandException(ExitCode.USAGE, origin + ": " + ErrorExplanation.messageOf(e), null, e);
        }
    }
}
