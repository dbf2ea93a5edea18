package io.millrace.link.bridge.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.Frame;
import io.millrace.link.bridge.message.AmqpMessage;
import io.millrace.link.bridge.message.AmqpProperty;
import io.millrace.link.bridge.message.FieldValues;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads and writes the frame that has the properties and headers of a message. The library would change them: it
/// decodes binary ids as UTF-8, and multiplies timestamps by 1,000.
final class ContentHeaders {

    /// The sequence number of a published message on its channel. RabbitMQ returns a message without saying
    /// which it is.
    static final String TAG = "x-millrace-tag";

    private static final String WRAPPED = "wrapped";
    private static final int BODY_SIZE_POSITION = 4;
    private static final int FLAGS_POSITION = 12;
    private static final int FIRST_FLAG = 1 << 15;
    private static final int HEADERS_FLAG = 1 << 13;
    private static final AmqpProperty AFTER_HEADERS = AmqpProperty.DELIVERY_MODE;

    private ContentHeaders() {}

    /// Hides a received frame from the library, as the only header of another frame.
    static Frame wrap(Frame received) throws IOException {
        byte[] payload = received.getPayload();
        return new AMQP.BasicProperties.Builder()
                .headers(Map.of(WRAPPED, payload))
                .build()
                .toFrame(received.getChannel(), ByteBuffer.wrap(payload).getLong(BODY_SIZE_POSITION));
    }

    /// @param wrapped what the library has made of the result of [#wrap]
    static AmqpMessage read(String routingKey, AMQP.BasicProperties wrapped, byte[] body) {
        var in = ByteBuffer.wrap(
                (byte[]) Objects.requireNonNull(wrapped.getHeaders().get(WRAPPED)));
        int flags = in.position(FLAGS_POSITION).getShort();
        var properties = new EnumMap<AmqpProperty, Object>(AmqpProperty.class);
        var headers = new TreeMap<String, @Nullable Object>();
        for (var property : AmqpProperty.values()) {
            if (property == AFTER_HEADERS && (flags & HEADERS_FLAG) != 0) headers.putAll(FieldTables.read(in));
            if ((flags & flagOf(property)) != 0) properties.put(property, readProperty(in, property));
        }
        return new AmqpMessage(routingKey, properties, headers, ByteBuffer.wrap(body));
    }

    private static Object readProperty(ByteBuffer in, AmqpProperty property) {
        return switch (property) {
            case DELIVERY_MODE, PRIORITY -> Integer.toString(Byte.toUnsignedInt(in.get()));
            case TIMESTAMP -> Long.toUnsignedString(in.getLong());
            default -> FieldValues.untyped(FieldTables.shortString(in));
        };
    }

    /// What the library needs to publish a message.
    static AMQP.BasicProperties propertiesOf(AmqpMessage message, long tag) {
        return new AMQP.BasicProperties() {
            @Override
            public Frame toFrame(int channel, long bodySize) throws IOException {
                var frame = new Frame(AMQP.FRAME_HEADER, channel);
                var out = frame.getOutputStream();
                out.writeShort(getClassId());
                out.writeShort(0); // the weight, which AMQP does not use
                out.writeLong(bodySize);
                write(out, message, tag);
                return frame;
            }
        };
    }

    private static void write(DataOutputStream out, AmqpMessage message, long tag) throws IOException {
        var properties = new HashMap<>(message.properties());
        var headers = new TreeMap<String, @Nullable Object>(message.headers());
        headers.put(TAG, tag);
        // RabbitMQ refuses any other user than that of the connection
        var user = properties.remove(AmqpProperty.USER_ID);
        if (user != null) headers.put(AmqpProperty.USER_ID.header(), user);

        int flags = HEADERS_FLAG;
        for (var property : properties.keySet()) flags |= flagOf(property);
        out.writeShort(flags);
        for (var property : AmqpProperty.values()) {
            if (property == AFTER_HEADERS) FieldTables.write(out, headers);
            var value = properties.get(property);
            if (value != null) writeProperty(out, property, value);
        }
    }

    private static void writeProperty(DataOutputStream out, AmqpProperty property, Object value) throws IOException {
        switch (property) {
            case DELIVERY_MODE, PRIORITY -> out.writeByte(Integer.parseInt(value.toString()));
            case TIMESTAMP -> out.writeLong(Long.parseUnsignedLong(value.toString()));
            default -> {
                byte[] bytes = FieldValues.encode(value);
                out.writeByte(bytes.length);
                out.write(bytes);
            }
        }
    }

    @SuppressWarnings("EnumOrdinal") // the properties are declared in the order of their flags
    private static int flagOf(AmqpProperty property) {
        int flag = FIRST_FLAG >> property.ordinal();
        return flag > HEADERS_FLAG ? flag : flag >> 1;
    }
}
