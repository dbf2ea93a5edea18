package io.millrace.link.bridge.amqp;

import com.rabbitmq.client.impl.ValueWriter;
import io.millrace.link.bridge.message.AmqpTimestamp;
import io.millrace.link.bridge.message.FieldValues;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Reads and writes the tables of AMQP 0-9-1, with RabbitMQ's letters for the types, and the values of
/// [io.millrace.link.bridge.message.AmqpMessage#headers].
final class FieldTables {

    /// A table or array that is nested more deeply is read as bytes.
    private static final int MAX_DEPTH = 32;

    private FieldTables() {}

    static Map<String, @Nullable Object> read(ByteBuffer in) {
        return readTable(ByteBuffer.wrap(longString(in)), 0);
    }

    private static Map<String, @Nullable Object> readTable(ByteBuffer fields, int depth) {
        var table = new TreeMap<String, @Nullable Object>();
        while (fields.hasRemaining()) table.put(Utils.utf8(shortString(fields)), readValue(fields, depth));
        return table;
    }

    private static List<@Nullable Object> readArray(ByteBuffer values, int depth) {
        var items = new ArrayList<@Nullable Object>();
        while (values.hasRemaining()) items.add(readValue(values, depth));
        return items;
    }

    private static @Nullable Object readValue(ByteBuffer in, int depth) {
        char type = (char) in.get();
        return switch (type) {
            case 'V' -> null;
            case 't' -> in.get() != 0;
            case 'b' -> in.get();
            case 'B' -> Byte.toUnsignedInt(in.get());
            case 's' -> in.getShort();
            case 'u' -> Short.toUnsignedInt(in.getShort());
            case 'I' -> in.getInt();
            case 'i' -> Integer.toUnsignedLong(in.getInt());
            case 'l', 'L' -> in.getLong();
            case 'f' -> in.getFloat();
            case 'd' -> in.getDouble();
            case 'D' -> {
                int scale = Byte.toUnsignedInt(in.get());
                yield BigDecimal.valueOf(in.getInt(), scale);
            }
            case 'T' -> new AmqpTimestamp(in.getLong());
            case 'S' -> FieldValues.untyped(longString(in));
            case 'x', 'F', 'A' -> {
                var content = ByteBuffer.wrap(longString(in));
                if (type == 'x' || depth == MAX_DEPTH) yield content;
                yield type == 'F' ? readTable(content, depth + 1) : readArray(content, depth + 1);
            }
            default -> throw new IllegalArgumentException("a header has the unknown type " + type);
        };
    }

    static byte[] shortString(ByteBuffer in) {
        return take(in, Byte.toUnsignedInt(in.get()));
    }

    private static byte[] longString(ByteBuffer in) {
        return take(in, in.getInt());
    }

    private static byte[] take(ByteBuffer in, int length) {
        var taken = in.slice(in.position(), length);
        in.position(in.position() + length);
        return Utils.toArray(taken);
    }

    /// @throws IllegalArgumentException if a name or a value does not fit into AMQP
    static void write(DataOutputStream out, Map<?, ?> table) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var fields = new DataOutputStream(bytes);
        for (var field : table.entrySet()) {
            new ValueWriter(fields).writeShortstr(String.valueOf(field.getKey()));
            writeValue(fields, field.getValue());
        }
        out.writeInt(bytes.size());
        bytes.writeTo(out);
    }

    private static void writeValue(DataOutputStream out, @Nullable Object value) throws IOException {
        switch (value) {
            case AmqpTimestamp(var seconds) -> {
                out.writeByte('T');
                out.writeLong(seconds);
            }
            case Map<?, ?> table -> {
                out.writeByte('F');
                write(out, table);
            }
            case List<?> items -> {
                var bytes = new ByteArrayOutputStream();
                for (var item : items) writeValue(new DataOutputStream(bytes), item);
                out.writeByte('A');
                out.writeInt(bytes.size());
                bytes.writeTo(out);
            }
            // RabbitMQ would end the connection without a reason, at each attempt
            case Number number
            when !Double.isFinite(number.doubleValue()) ->
                throw new IllegalArgumentException("a header cannot have the number " + number);
            case ByteBuffer bytes -> new ValueWriter(out).writeFieldValue(Utils.toArray(bytes));
            case null, default -> new ValueWriter(out).writeFieldValue(value);
        }
    }
}
