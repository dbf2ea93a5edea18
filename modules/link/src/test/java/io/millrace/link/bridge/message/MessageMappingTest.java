package io.millrace.link.bridge.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.read.StoredMessage;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Messages become records that filters and queues understand, and the same messages again.
class MessageMappingTest {

    private static final ByteBuffer BINARY = ByteBuffer.wrap(new byte[] {0, -1, -2});

    @Test
    void allPropertiesAndTypesSurviveTheWayThereAndBack() {
        var properties = new EnumMap<AmqpProperty, Object>(AmqpProperty.class);
        for (var property : AmqpProperty.values()) properties.put(property, Integer.toString(properties.size()));
        properties.put(AmqpProperty.MESSAGE_ID, BINARY);
        properties.put(AmqpProperty.TIMESTAMP, Long.toUnsignedString(-1));
        var values = List.<Object>of(
                "größer",
                true,
                (byte) 1,
                (short) 2,
                3,
                4L,
                1.5f,
                Double.NaN,
                new BigDecimal("1.50"),
                new AmqpTimestamp(9),
                new AmqpTimestamp(Long.MIN_VALUE),
                BINARY);
        var headers = new TreeMap<String, @Nullable Object>();
        for (var value : values) headers.put("h" + headers.size(), value);
        for (var name : List.of("priority", "routing-key", "amqp-types", "amqp-header-x", "to-queue"))
            headers.put(name, 77);
        headers.put("void", null);
        headers.put("x-death", List.of(Map.of("all", values), List.of()));
        headers.put("x-millrace-key", BINARY);
        var message = new AmqpMessage("eu.paid", properties, headers, BINARY);

        var record = MessageMapping.toRecord(message);

        assertEquals(BINARY, record.key());
        assertEquals(
                message,
                MessageMapping.toMessage(new StoredMessage(0, 0, 0, record.key(), record.value(), record.headers())));
    }

    @Test
    void onlyPropertiesHaveAnEffectOnTheQueue() {
        var message = new AmqpMessage(
                "k",
                Map.of(AmqpProperty.EXPIRATION, "500"),
                new TreeMap<>(Map.of("deliver-after", "1h", "size", 12)),
                BINARY);

        assertEquals(
                List.of(
                        "routing-key=k",
                        "expire-after=500",
                        "amqp-header-deliver-after=1h",
                        "size=12",
                        "amqp-types={\"size\":\"int\"}"),
                MessageMapping.toRecord(message).headers().stream()
                        .map(header -> header.key() + "=" + Utils.utf8(header.value()))
                        .toList());
    }

    @Test
    void whatDoesNotFitItsPropertyOrTypeStaysAString() {
        var message = messageOf(
                "priority", "high", "expire-after", "30s", "size", "large", "amqp-types", "{\"size\":\"int\"}");

        assertEquals(Map.of(AmqpProperty.DELIVERY_MODE, "2", AmqpProperty.EXPIRATION, "30000"), message.properties());
        assertEquals(Map.of("priority", "high", "size", "large"), message.headers());
        assertEquals(
                Map.of("size", "1"), messageOf("size", "1", "amqp-types", "{").headers());
    }

    private static AmqpMessage messageOf(String... namesAndValues) {
        var headers = new ArrayList<Header>();
        for (int i = 0; i < namesAndValues.length; i += 2)
            headers.add(new RecordHeader(namesAndValues[i], Utils.utf8(namesAndValues[i + 1])));
        return MessageMapping.toMessage(new StoredMessage(0, 0, 0, null, null, headers));
    }
}
