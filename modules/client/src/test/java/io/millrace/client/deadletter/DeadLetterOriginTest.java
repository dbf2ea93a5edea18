package io.millrace.client.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.deadletter.DeadLetterOrigin.Writer;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DeadLetterOriginTest {

    private static final Header OWN = header("trace", "t1");

    private static Header header(String name, String value) {
        return new Header(name, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)));
    }

    private static List<Header> shareGroup(String topic) {
        return List.of(
                header("__dlq.errors.topic", topic),
                header("__dlq.errors.partition", "3"),
                header("__dlq.errors.offset", "77"),
                header("__dlq.errors.group", "billing"),
                header("__dlq.errors.delivery.count", "5"),
                header("__dlq.errors.message", "delivered too often"));
    }

    private static void assertOrigin(DeadLetterOrigin expected, List<Header> headers) {
        var all = new ArrayList<>(List.of(OWN));
        all.addAll(headers);
        assertEquals(Optional.of(expected), DeadLetterOrigin.of(all));
        assertEquals(List.of(OWN), expected.sourceHeaders(all));
    }

    @Test
    void deadLettersOfShareGroups() {
        assertOrigin(
                new DeadLetterOrigin(Writer.SHARE_GROUP, "orders", null, 3, 77, "billing", 5, "delivered too often"),
                shareGroup("orders"));
    }

    @Test
    void deadLettersOfSpringKafka() {
        assertOrigin(
                new DeadLetterOrigin(
                        Writer.SPRING_KAFKA,
                        "orders",
                        null,
                        3,
                        77,
                        "billing",
                        -1,
                        "IllegalStateException: no such customer"),
                List.of(
                        header("kafka_dlt-original-topic", "orders"),
                        new Header(
                                "kafka_dlt-original-partition",
                                ByteBuffer.allocate(4).putInt(3).flip()),
                        new Header(
                                "kafka_dlt-original-offset",
                                ByteBuffer.allocate(8).putLong(77).flip()),
                        header("kafka_dlt-original-consumer-group", "billing"),
                        header("kafka_dlt-exception-fqcn", "java.lang.IllegalStateException"),
                        header("kafka_dlt-exception-message", "no such customer"),
                        new Header(
                                "retry_topic-attempts",
                                ByteBuffer.allocate(4).putInt(4).flip())));
    }

    @Test
    void deadLettersOfKafkaConnectAndKafkaStreams() {
        assertOrigin(
                new DeadLetterOrigin(
                        Writer.KAFKA_CONNECT, "orders", null, 3, 77, "to-s3", -1, "DataException: not JSON"),
                List.of(
                        header("__connect.errors.topic", "orders"),
                        header("__connect.errors.partition", "3"),
                        header("__connect.errors.offset", "77"),
                        header("__connect.errors.connector.name", "to-s3"),
                        header(
                                "__connect.errors.exception.class.name",
                                "org.apache.kafka.connect.errors.DataException"),
                        header("__connect.errors.exception.message", "not JSON")));
        assertOrigin(
                new DeadLetterOrigin(Writer.KAFKA_STREAMS, "orders", null, -1, -1, "", -1, "too late"),
                List.of(
                        header("__streams.errors.topic", "orders"),
                        header("__streams.errors.partition", "three"),
                        header("__streams.errors.offset", "-5"),
                        header("__streams.errors.message", "too late")));
    }

    @Test
    void aDeadLetterWithoutContentRefersToItsRecord() {
        var headers = shareGroup("orders");
        var origin = DeadLetterOrigin.of(headers).orElseThrow();
        var text = ByteBuffer.wrap(new byte[1]);
        assertTrue(origin.isReference(new LogRecord(0, 0, null, null, headers)));
        assertFalse(origin.isReference(new LogRecord(0, 0, null, text, headers)));
        assertFalse(origin.isReference(new LogRecord(0, 0, text, null, headers)), "a tombstone");
        var copied = new ArrayList<>(headers);
        copied.add(OWN);
        assertFalse(origin.isReference(new LogRecord(0, 0, null, null, copied)));
    }

    @Test
    void aRecordOfANewTopicIsNotTheOneThatWasRejected() {
        var origin = DeadLetterOrigin.of(shareGroup("orders")).orElseThrow();
        var letter = new LogRecord(0, 1_000_100, null, null, shareGroup("orders"));
        assertTrue(origin.isAbout(new LogRecord(77, 1_000_000, null, null, List.of()), letter));
        assertFalse(origin.isAbout(new LogRecord(78, 1_000_000, null, null, List.of()), letter));
        assertFalse(origin.isAbout(new LogRecord(77, 5_000_000, null, null, List.of()), letter));
    }

    @Test
    void otherRecordsHaveNoOrigin() {
        assertEquals(Optional.empty(), DeadLetterOrigin.of(List.of(OWN)));
        assertEquals(Optional.empty(), DeadLetterOrigin.of(List.of(new Header("__dlq.errors.topic", null))));
    }

    /// The group of another dead-letter topic has failed too.
    @Test
    void aDeadLetterThatFailedAgainGoesBackOneStep() {
        var headers = new ArrayList<>(shareGroup("orders"));
        headers.addAll(shareGroup("dlq.billing"));
        var last = DeadLetterOrigin.of(headers).orElseThrow();
        assertEquals("dlq.billing", last.topic());
        assertEquals(shareGroup("orders"), last.sourceHeaders(headers));
    }

    /// Frameworks keep the headers of a record, which its producer has chosen, and append their own.
    @Test
    void theHeadersOfAProducerDoNotHideThoseOfTheWriter() {
        var topicHeaders = List.of(
                "__dlq.errors.topic", "kafka_dlt-original-topic", "__connect.errors.topic", "__streams.errors.topic");
        for (var forged : topicHeaders) {
            for (var genuine : topicHeaders) {
                var headers = List.of(header(forged, "payroll"), header(genuine, "orders"));
                assertEquals(
                        "orders", DeadLetterOrigin.of(headers).orElseThrow().topic(), forged + ", " + genuine);
            }
        }
    }
}
