package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.UnansweredException;
import io.millrace.client.read.MessageSource;
import io.millrace.client.read.ReadBudget;
import io.millrace.client.read.StoredMessage;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.SessionEnd;
import io.millrace.http.rest.route.StreamedBody;
import io.millrace.json.JsonOutput;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Sends messages as server-sent events until the client goes. The id of an event says up to where the client has
/// read, as `PARTITION:OFFSET,...`; a client that connects again sends it as `Last-Event-ID`.
final class EventStream implements StreamedBody {

    static final String CONTENT_TYPE = "text/event-stream";

    /// The id of an event has to fit into a header.
    private static final int MAX_PARTITIONS = 1_000;

    private static final int MAX_MESSAGES = 500;

    /// A comment is sent when there is no message for so long. It shows whether the client is still there.
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);

    /// For how long nothing may be readable before the stream ends with an error.
    private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);

    private static final byte[] COMMENT = ": waiting for messages\n\n".getBytes(UTF_8);

    private static final byte[] DATA = "\ndata: ".getBytes(UTF_8);
    private static final byte[] END_OF_EVENT = "\n\n".getBytes(UTF_8);

    private final String topic;
    private final MessageSource source;
    private final SessionEnd sessionEnd;

    /// The last message that was sent, by partition. With a group only that of the event, since the group has the
    /// offsets.
    private final Map<Integer, Long> lastOffsets = new TreeMap<>();

    private final Duration maxOutage;

    /// When messages could be read last.
    private long readableNs;

    EventStream(String topic, MessageSource source, SessionEnd sessionEnd) {
        this(topic, source, sessionEnd, MAX_OUTAGE);
    }

    /// @param maxOutage for how long nothing may be readable
    EventStream(String topic, MessageSource source, SessionEnd sessionEnd, Duration maxOutage) {
        this.topic = topic;
        this.source = source;
        this.sessionEnd = sessionEnd;
        this.maxOutage = maxOutage;
    }

    static void requireFewPartitions(int partitions) throws Problem {
        if (partitions > MAX_PARTITIONS)
            throw Problem.invalid(
                    "a stream has at most %,d partitions".formatted(MAX_PARTITIONS), "choose one with partition=0");
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        if (!hasGroup()) source.nextOffsets().forEach((partition, next) -> lastOffsets.put(partition, next - 1));
        StreamedBody.send(out, COMMENT);
        readableNs = System.nanoTime();
        try {
            StreamedBody.send(out, error(writeUntilFailure(out)));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // the node is stopping
        }
    }

    /// Returns why the stream cannot go on.
    private Problem writeUntilFailure(OutputStream out) throws IOException, InterruptedException {
        try {
            while (true) {
                var messages = poll();
                try {
                    writeEvents(messages, out);
                } catch (IOException e) {
                    source.onLost();
                    throw e;
                }
            }
        } catch (ClientException e) {
            return e.failure() instanceof Failure.SessionEnded ? sessionEnd.explain() : Problem.of(e.failure());
        } catch (UnansweredException e) {
            return Problem.of(504, "no answer", String.valueOf(e.getMessage()), "connect again");
        }
    }

    /// The next messages; none if they cannot be read for now.
    private List<StoredMessage> poll() throws IOException, InterruptedException {
        try {
            var messages = source.poll(MAX_MESSAGES, KEEP_ALIVE);
            readableNs = System.nanoTime();
            return messages;
        } catch (ClientException e) {
            if (!e.failure().isTemporary() || isOutageTooLong()) throw e;
        } catch (UnansweredException e) {
            if (isOutageTooLong()) throw e;
        }
        Thread.sleep(MessageSource.RETRY);
        return List.of();
    }

    private boolean isOutageTooLong() {
        return System.nanoTime() - readableNs >= maxOutage.toNanos();
    }

    private boolean hasGroup() {
        return !source.memberId().isEmpty();
    }

    private void writeEvents(List<StoredMessage> messages, OutputStream client) throws IOException {
        var out = StreamedBody.buffered(client);
        for (var skipped : ReadBudget.current().takeSkipped())
            writeEvent("event: too_large", json -> SkippedMessages.write(skipped, json), out);
        for (var message : messages) {
            if (hasGroup()) lastOffsets.clear();
            lastOffsets.put(message.partition(), message.offset());
            var id = lastOffsets.entrySet().stream()
                    .map(last -> last.getKey() + ":" + last.getValue())
                    .collect(Collectors.joining(","));
            writeEvent("id: " + id, json -> MessageWriter.write(topic, message, json), out);
        }
        if (messages.isEmpty()) out.write(COMMENT);
        out.flush();
    }

    private static byte[] error(Problem problem) throws IOException {
        var event = new ByteArrayOutputStream();
        writeEvent("event: error", problem::writeTo, event);
        return event.toByteArray();
    }

    private static void writeEvent(String firstLine, Consumer<JsonOutput> content, OutputStream out)
            throws IOException {
        var json = new JsonOutput();
        content.accept(json);
        out.write(firstLine.getBytes(UTF_8));
        out.write(DATA);
        json.endTo(new DataLines(out));
        out.write(END_OF_EVENT);
    }

    /// A value may have line breaks between its parts; each line is a field of its own.
    private static final class DataLines extends FilterOutputStream {

        private byte previous;

        DataLines(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] data, int first, int length) throws IOException {
            int start = first;
            for (int i = first; i < first + length; i++) {
                if (data[i] == '\r' || data[i] == '\n') {
                    out.write(data, start, i - start);
                    if (data[i] == '\r' || previous != '\r') out.write(DATA);
                    start = i + 1;
                }
                previous = data[i];
            }
            out.write(data, start, first + length - start);
        }
    }

    @Override
    public void close() {
        source.close();
    }
}
