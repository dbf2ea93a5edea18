package io.millrace.cli.records;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.InputLines;
import io.millrace.model.UserText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

/// Reads records in JSON from lines as they arrive: objects one after the other, or in arrays, however they are
/// spread over the lines. Belongs to one thread.
final class JsonRecordSource implements RecordSource {

    /// Without the detection, a parser reads nothing before the first token is needed.
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
            .build();

    private static final byte[] MARK = UserText.MARK.getBytes(StandardCharsets.UTF_8);

    private final InputLines lines;
    private final RecordParser parser;
    private final JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), new JoinedLines());
    private long recordBytes;

    JsonRecordSource(InputLines lines, RecordParser parser) {
        this.lines = lines;
        this.parser = parser;
    }

    @Override
    public @Nullable ProducerRecord<byte[], byte[]> next() throws CommandException, IOException {
        recordBytes = 0;
        try {
            var token = json.nextToken();
            while (token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY) token = json.nextToken();
            return token == null ? null : parser.fromJson(JsonRecord.read(json));
        } catch (JacksonException e) {
            if (!(e.getCause() instanceof IOException unreadable))
                throw invalid("not JSON: " + e.getOriginalMessage(), e);
            if (unreadable.getCause() instanceof CommandException refusal) throw refusal;
            throw unreadable;
        } catch (IllegalArgumentException e) {
            throw invalid(ErrorExplanation.messageOf(e), e);
        }
    }

    private CommandException invalid(String reason, Exception cause) {
        return CommandException.usage("line " + lines.number() + ": " + reason, null, cause);
    }

    /// Gives the parser one line at a time, so that it never waits for the line after a record.
    private final class JoinedLines extends InputStream {

        private InputStream line = InputStream.nullInputStream();

        @Override
        public int read() throws IOException {
            return fill() ? line.read() : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return fill() ? line.read(target, offset, length) : -1;
        }

        private boolean fill() throws IOException {
            if (line.available() > 0) return true;
            try {
                var bytes = lines.next(MAX_RECORD_BYTES);
                if (bytes == null) return false;
                recordBytes += bytes.length;
                if (recordBytes > MAX_RECORD_BYTES)
                    throw new IllegalArgumentException(
                            "a record is larger than " + ByteSizeFormat.format(MAX_RECORD_BYTES));
                var ended = Arrays.copyOf(bytes, bytes.length + 1);
                ended[bytes.length] = '\n';
                line = new ByteArrayInputStream(ended);
                if (Arrays.mismatch(ended, MARK) == MARK.length) line.skipNBytes(MARK.length); // of joined files
                return true;
            } catch (CommandException e) {
                throw new IOException(e);
            }
        }
    }
}
