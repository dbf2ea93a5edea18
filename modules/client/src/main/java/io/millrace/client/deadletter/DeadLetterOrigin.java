package io.millrace.client.deadletter;

import io.millrace.metadata.image.ReservedTopics;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Where a dead letter is from, according to its headers.
///
/// @param writer        what has written it
/// @param topic         the source
/// @param topicId       of the source; null if unknown
/// @param partition     of the source; -1 if unknown
/// @param offset        in the source; -1 if unknown
/// @param group         the consumer group or connector that could not process it; empty if unknown
/// @param deliveryCount how often it was delivered; -1 if unknown
/// @param reason        for people; empty if unknown
public record DeadLetterOrigin(
        Writer writer,
        String topic,
        @Nullable Uuid topicId,
        int partition,
        long offset,
        String group,
        int deliveryCount,
        String reason) {

    private static final String SPRING_RETRY_PREFIX = "retry_topic-";

    /// How far the clocks of producers may be ahead of those of brokers.
    private static final long MAX_CLOCK_DIFFERENCE_MS = 60_000;

    /// What writes dead letters, with the names of its headers. Numbers are text, except for Spring's.
    public enum Writer {
        SHARE_GROUP("share group", "__dlq.errors.", "topic", "partition", "offset", "group", "message", ""),
        SPRING_KAFKA(
                "Spring Kafka",
                "kafka_dlt-",
                "original-topic",
                "original-partition",
                "original-offset",
                "original-consumer-group",
                "exception-message",
                "exception-fqcn"),
        KAFKA_CONNECT(
                "Kafka Connect",
                "__connect.errors.",
                "topic",
                "partition",
                "offset",
                "connector.name",
                "exception.message",
                "exception.class.name"),
        KAFKA_STREAMS("Kafka Streams", "__streams.errors.", "topic", "partition", "offset", "", "message", "exception");

        private final String title;
        private final String prefix;
        private final String topic;
        private final String partition;
        private final String offset;
        private final String group;
        private final String message;
        private final String exception;

        Writer(
                String title,
                String prefix,
                String topic,
                String partition,
                String offset,
                String group,
                String message,
                String exception) {
            this.title = title;
            this.prefix = prefix;
            this.topic = topic;
            this.partition = partition;
            this.offset = offset;
            this.group = group;
            this.message = message;
            this.exception = exception;
        }

        /// Its name, for people.
        public String title() {
            return title;
        }

        private boolean namesSource(Header header) {
            return header.key().startsWith(prefix)
                    && header.key().substring(prefix.length()).equals(topic);
        }
    }

    /// Reads the headers of a dead letter; empty if they do not name its source.
    ///
    /// A writer appends its headers to those of the record, which its producer has chosen. So the last header
    /// that names a source decides which writer it was.
    public static Optional<DeadLetterOrigin> of(List<Header> headers) {
        for (var header : headers.reversed())
            for (var writer : Writer.values()) if (writer.namesSource(header)) return of(headers, writer);
        return Optional.empty();
    }

    private static Optional<DeadLetterOrigin> of(List<Header> headers, Writer writer) {
        var topic = text(headers, writer, writer.topic);
        if (topic.isEmpty()) return Optional.empty();
        return Optional.of(new DeadLetterOrigin(
                writer,
                topic,
                writer == Writer.SHARE_GROUP ? topicId(headers) : null,
                (int) number(headers, writer, writer.partition, Integer.MAX_VALUE),
                number(headers, writer, writer.offset, Long.MAX_VALUE),
                text(headers, writer, writer.group),
                (int) number(headers, writer, "delivery.count", Integer.MAX_VALUE),
                reason(text(headers, writer, writer.message), text(headers, writer, writer.exception))));
    }

    private static @Nullable Uuid topicId(List<Header> headers) {
        var text = text(fromLastName(headers), Writer.SHARE_GROUP, "topic.id");
        return text.matches("[A-Za-z0-9_-]{22}") ? Uuid.fromString(text) : null;
    }

    /// A node writes the name of the source first. Headers before the last name are left from an earlier dead
    /// letter.
    private static List<Header> fromLastName(List<Header> headers) {
        int name = headers.size() - 1;
        while (!Writer.SHARE_GROUP.namesSource(headers.get(name))) name--;
        return headers.subList(name, headers.size());
    }

    /// The timestamp that the record of a dead letter has in its source; -1 if unknown.
    long sourceTimestampMs(LogRecord letter) {
        if (writer != Writer.SHARE_GROUP) return -1;
        return number(fromLastName(letter.headers()), writer, "timestamp", Long.MAX_VALUE);
    }

    /// Whether the source was deleted, and the topic that has its name now is another one.
    ///
    /// @param current the id of that topic
    public boolean wasReplacedBy(Uuid current) {
        return topicId != null && !ReservedTopics.continues(current, topicId);
    }

    private static String reason(String message, String exception) {
        if (message.isEmpty() || exception.isEmpty()) return message + exception;
        return exception.substring(exception.lastIndexOf('.') + 1) + ": " + message;
    }

    /// The headers that the record had in its source. A dead letter that has become one again has a set of headers
    /// for each time: only the last one is removed.
    public List<Header> sourceHeaders(List<Header> headers) {
        var removed = new HashSet<String>();
        var rest = new ArrayList<Header>();
        for (var header : headers.reversed()) {
            boolean isOfWriter = header.key().startsWith(writer.prefix) && removed.add(header.key());
            // Otherwise Spring would count the previous attempts, and not try again.
            boolean isAttempt = writer == Writer.SPRING_KAFKA && header.key().startsWith(SPRING_RETRY_PREFIX);
            if (!isOfWriter && !isAttempt) rest.add(header);
        }
        return List.copyOf(rest.reversed());
    }

    /// Whether a dead letter only says where its record is. Share groups write those if they are not to copy
    /// records, and for records that cannot be read. A header marks the copy of a record that is itself empty.
    public boolean isReference(LogRecord letter) {
        return writer == Writer.SHARE_GROUP
                && letter.key() == null
                && letter.value() == null
                && last(letter.headers(), writer, "empty") == null
                && sourceHeaders(letter.headers()).isEmpty();
    }

    /// Whether the partition and the offset in the source are known.
    public boolean hasPlace() {
        return partition >= 0 && offset >= 0;
    }

    /// Whether a record can be the one that a dead letter is about. After a restore or an unclean election, a
    /// record with another timestamp may have its offset. If neither that timestamp nor the id of the topic is
    /// known, a record that is newer than the dead letter is of a topic that was deleted and created again.
    ///
    /// @param found a record of the partition that the dead letter names
    public boolean isAbout(LogRecord found, LogRecord letter) {
        if (found.offset() != offset) return false;
        long timestampMs = sourceTimestampMs(letter);
        if (timestampMs >= 0) return found.timestampMs() == timestampMs;
        return topicId != null || found.timestampMs() <= letter.timestampMs() + MAX_CLOCK_DIFFERENCE_MS;
    }

    private static @Nullable ByteBuffer last(List<Header> headers, Writer writer, String name) {
        if (name.isEmpty()) return null;
        for (var header : headers.reversed()) {
            if (header.key().startsWith(writer.prefix)
                    && header.key().substring(writer.prefix.length()).equals(name)) return header.value();
        }
        return null;
    }

    private static String text(List<Header> headers, Writer writer, String name) {
        var value = last(headers, writer, name);
        return value == null
                ? ""
                : StandardCharsets.UTF_8.decode(value.duplicate()).toString();
    }

    /// -1 for anything that is no number from 0 to `max`.
    private static long number(List<Header> headers, Writer writer, String name, long max) {
        var value = last(headers, writer, name);
        if (value == null) return -1;
        if (writer == Writer.SPRING_KAFKA) {
            var bytes = value.duplicate();
            long number = bytes.remaining() == Integer.BYTES
                    ? bytes.getInt()
                    : bytes.remaining() == Long.BYTES ? bytes.getLong() : -1;
            return number >= 0 && number <= max ? number : -1;
        }
        var text = text(headers, writer, name);
        if (!text.matches("\\d{1,18}")) return -1;
        long number = Long.parseLong(text);
        return number <= max ? number : -1;
    }
}
