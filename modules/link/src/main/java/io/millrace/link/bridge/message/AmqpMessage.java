package io.millrace.link.bridge.message;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A message of AMQP 0-9-1. Nobody changes its parts.
///
/// @param properties as strings, or as buffers if they are not UTF-8; numbers are decimal strings
/// @param headers    their values are null, of a [FieldType], or lists and maps of such values
public record AmqpMessage(
        String routingKey,
        Map<AmqpProperty, Object> properties,
        Map<String, @Nullable Object> headers,
        ByteBuffer body) {

    /// Stands for the routing key, properties and headers of a usual message.
    public static final int OVERHEAD_BYTES = 100;

    /// What the message counts for limits.
    public int sizeBytes() {
        return OVERHEAD_BYTES + body.remaining();
    }

    public AmqpMessage withHeader(String name, String value) {
        var changed = new TreeMap<String, @Nullable Object>(headers);
        changed.put(name, value);
        return new AmqpMessage(routingKey, properties, changed, body);
    }

    public AmqpMessage withoutHeaders(List<String> names) {
        var changed = new TreeMap<String, @Nullable Object>(headers);
        names.forEach(changed::remove);
        return new AmqpMessage(routingKey, properties, changed, body);
    }
}
