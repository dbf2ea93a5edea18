package io.millrace.link.bridge.message;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.json.JsonValues;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Writes the typed value of an AMQP header as bytes that filters can compare, and reads it back with its type.
///
/// Single values become text, bytes stay bytes, and tables and arrays become JSON. The type of a table or array
/// has the same shape as its value.
public final class FieldValues {

    private static final JsonValue BYTES = typeOf(ByteBuffer.allocate(0));

    private FieldValues() {}

    /// The bytes that stand for a value in the header of a record.
    public static byte[] encode(Object value) {
        if (value instanceof ByteBuffer bytes) return Utils.toArray(bytes);
        var json = toJson(value, FieldType::format);
        return Utils.utf8(json instanceof JsonString(var text) ? text : JsonValues.print(json));
    }

    static JsonValue typeOf(Object value) {
        return toJson(value, single -> FieldType.of(single).name().toLowerCase(Locale.ROOT));
    }

    /// @param type null if it is not known
    static @Nullable Object decode(byte[] bytes, @Nullable JsonValue type) {
        if (type == null) return untyped(bytes);
        if (type.equals(BYTES)) return ByteBuffer.wrap(bytes);
        var text = Utils.utf8(bytes);
        try {
            return fromJson(type instanceof JsonString ? new JsonString(text) : JsonValues.parse(text), type);
        } catch (IllegalArgumentException | DateTimeException _) {
            return untyped(bytes); // an application has changed the value, and kept the header with the types
        }
    }

    /// A string if the bytes are UTF-8, and otherwise a buffer.
    public static Object untyped(byte[] bytes) {
        var text = Utils.utf8(bytes);
        return Arrays.equals(Utils.utf8(text), bytes) ? text : ByteBuffer.wrap(bytes);
    }

    private static JsonValue toJson(@Nullable Object value, Function<Object, String> textOfSingle) {
        if (value == null) return new JsonNull();
        if (value instanceof List<?> items)
            return new JsonArray(
                    items.stream().map(item -> toJson(item, textOfSingle)).toList());
        if (!(value instanceof Map<?, ?> table)) return new JsonString(textOfSingle.apply(value));
        var members = new TreeMap<String, JsonValue>();
        table.forEach((name, member) -> members.put(String.valueOf(name), toJson(member, textOfSingle)));
        return new JsonObject(members);
    }

    private static @Nullable Object fromJson(JsonValue value, @Nullable JsonValue type) {
        if (value instanceof JsonNull) return null;
        if (value instanceof JsonString(var text) && type instanceof JsonString(var name))
            return FieldType.valueOf(name.toUpperCase(Locale.ROOT)).parse(text);
        if (value instanceof JsonObject(var members) && type instanceof JsonObject types) {
            var table = new TreeMap<String, @Nullable Object>();
            members.forEach((name, member) -> table.put(name, fromJson(member, types.get(name))));
            return table;
        }
        if (value instanceof JsonArray(var items)
                && type instanceof JsonArray(var types)
                && items.size() == types.size()) {
            var list = new ArrayList<@Nullable Object>();
            for (int i = 0; i < items.size(); i++) list.add(fromJson(items.get(i), types.get(i)));
            return list;
        }
        throw new IllegalArgumentException("the value does not have the shape of its type");
    }
}
