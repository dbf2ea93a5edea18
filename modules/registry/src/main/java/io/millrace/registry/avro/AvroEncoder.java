package io.millrace.registry.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.json.JsonValues;
import io.millrace.registry.schema.FieldPath;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/// Encodes the JSON that [AvroDecoder] writes, and Avro's own JSON. Missing fields get their default values.
///
/// A value in a union gets the first type that holds it without loss. It can name another,
/// as in Avro's own JSON: `{"shop.Order": {...}}`.
final class AvroEncoder {

    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    /// Shorter texts are the bytes of everyday amounts in Avro's own JSON: "2" is 0.50.
    private static final Pattern NUMBER_TEXT = Pattern.compile("(?=.{3})[-+]?[\\d.,]*\\d([eE][-+]?\\d+)?");

    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final FieldPath path;
    private final AvroDefaults defaults = new AvroDefaults();

    private AvroEncoder(FieldPath path) {
        this.path = path;
    }

    static ByteBuffer encode(Schema schema, JsonValue value, FieldPath path) {
        // A decimal that is the whole record is decoded as bytes.
        if (schema.getType() == Schema.Type.BYTES
                && value instanceof JsonString(var text)
                && isBytes(value)
                && !NUMBER_TEXT.matcher(text).matches()) return ByteBuffer.wrap(text.getBytes(ISO_8859_1));
        var datum = new AvroEncoder(path).convert(schema, value);
        // Confluent's serializers write a schema that is only `bytes` without Avro's length.
        if (schema.getType() == Schema.Type.BYTES && datum instanceof ByteBuffer bytes) return bytes;
        var out = new ByteArrayOutputStream();
        try {
            new GenericDatumWriter<@Nullable Object>(schema)
                    .write(datum, EncoderFactory.get().directBinaryEncoder(out, null));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // memory has no I/O errors
        }
        return ByteBuffer.wrap(out.toByteArray());
    }

    /// The value as the Avro library needs it for the schema.
    private @Nullable Object convert(Schema schema, JsonValue value) {
        if (schema.getType() == Schema.Type.UNION) return convertForUnion(schema, value);
        if (schema.getType() == Schema.Type.RECORD && value instanceof JsonObject object) return record(schema, object);
        if (!fits(schema, value))
            throw path.malformed(JsonValues.print(value) + " is not " + describe(schema) + logicalHint(schema, value));
        return switch (value) {
            case JsonNull _ -> null;
            case JsonBoolean(var flag) -> flag;
            case JsonNumber(var number) -> number(schema, number);
            case JsonString(var text) -> text(schema, text);
            case JsonArray(var items) -> {
                var converted = new ArrayList<@Nullable Object>(items.size());
                for (var item : items) converted.add(convert(schema.getElementType(), item));
                yield converted;
            }
            case JsonObject(var members) -> {
                var converted = new LinkedHashMap<String, @Nullable Object>();
                members.forEach((key, member) -> converted.put(key, convert(key, schema.getValueType(), member)));
                yield converted;
            }
        };
    }

    private @Nullable Object convert(String name, Schema schema, JsonValue value) {
        path.enter(name);
        var converted = convert(schema, value);
        path.leave();
        return converted;
    }

    private @Nullable Object convertForUnion(Schema union, JsonValue value) {
        var types = union.getTypes();
        if (UnionBranches.choose(union, value).orElse(null)
                instanceof UnionBranches.Branch(var type, var content, boolean isNamed))
            return isNamed && content instanceof JsonString(var text) && isDecimalBytes(type, text)
                    ? text(type, text)
                    : convert(type, content);
        for (var type : types) if (fits(type, value)) return convert(type, value); // names what is wrong in it
        // With one type, the message can name the field in it that is wrong.
        var others = types.stream()
                .filter(type -> type.getType() != Schema.Type.NULL)
                .toList();
        if (others.size() == 1) return convert(others.getFirst(), value);
        throw path.malformed(JsonValues.print(value) + " is none of "
                + String.join(", ", types.stream().map(Schema::getFullName).toList()));
    }

    /// Whether the value has this type, without a look at what is in its members and items.
    static boolean fits(Schema schema, JsonValue value) {
        if (value instanceof JsonString(var text) && isTextForPeople(schema, text)) return false;
        return switch (schema.getType()) {
            case NULL -> value instanceof JsonNull;
            case BOOLEAN -> value instanceof JsonBoolean;
            case INT -> value instanceof JsonNumber(var number) && isWhole(number, Integer.SIZE);
            case LONG -> value instanceof JsonNumber(var number) && isWhole(number, Long.SIZE);
            case FLOAT, DOUBLE ->
                (value instanceof JsonNumber(var number) && isFinite(schema, number))
                        || (value instanceof JsonString(var text) && NOT_FINITE.contains(text));
            case STRING -> value instanceof JsonString;
            case ENUM -> value instanceof JsonString(var text) && schema.hasEnumSymbol(text);
            case BYTES -> isDecimal(schema, value) || isBytes(value);
            case FIXED ->
                isDecimal(schema, value)
                        || (isBytes(value)
                                && value instanceof JsonString(var text)
                                && text.length() == schema.getFixedSize());
            case ARRAY -> value instanceof JsonArray;
            case MAP -> value instanceof JsonObject;
            case RECORD -> value instanceof JsonObject object && hasFieldsOf(schema, object);
            case UNION -> false; // a union has no unions in it
        };
    }

    /// Text for people, such as "9.90", must not be taken for the bytes of a number.
    private static boolean isTextForPeople(Schema schema, String text) {
        var type = schema.getLogicalType();
        if (type == null || text.chars().anyMatch(Character::isISOControl)) return false;
        if (!(type instanceof LogicalTypes.Decimal))
            return type.getName().equals("big-decimal") || type.getName().equals("duration");
        return NUMBER_TEXT.matcher(text).matches() || !isDecimalBytes(schema, text);
    }

    /// Whether Avro's own JSON can have this text for a decimal. If a value also names its type, it is such JSON.
    private static boolean isDecimalBytes(Schema schema, String text) {
        return schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                && !text.isEmpty()
                && text.length() <= decimal.getPrecision()
                && isBytes(new JsonString(text))
                && (schema.getType() == Schema.Type.BYTES || text.length() == schema.getFixedSize())
                && new BigDecimal(new BigInteger(text.getBytes(ISO_8859_1))).precision() <= decimal.getPrecision();
    }

    /// Whether a value that [#fits] is also what the logical type describes. A union prefers such a type.
    static boolean fitsLogicalType(Schema schema, JsonValue value) {
        if (schema.getLogicalType() == null) return true;
        return switch (schema.getLogicalType().getName()) {
            case "decimal" -> value instanceof JsonNumber;
            case "uuid" ->
                schema.getType() == Schema.Type.FIXED
                        || (value instanceof JsonString(var text)
                                && UUID_TEXT.matcher(text).matches());
            case "time-millis" -> isTimeOfDay(value, 1_000);
            case "time-micros" -> isTimeOfDay(value, 1_000_000);
            default -> true;
        };
    }

    private static boolean isTimeOfDay(JsonValue value, long unitsPerSecond) {
        return value instanceof JsonNumber(var number)
                && number.signum() >= 0
                && number.compareTo(BigDecimal.valueOf(unitsPerSecond * 24 * 60 * 60)) < 0;
    }

    private static boolean isFinite(Schema schema, BigDecimal number) {
        return Double.isFinite(schema.getType() == Schema.Type.FLOAT ? number.floatValue() : number.doubleValue());
    }

    private static boolean isWhole(BigDecimal number, int bits) {
        return number.stripTrailingZeros().scale() <= 0 && number.toBigInteger().bitLength() < bits;
    }

    private static boolean isDecimal(Schema schema, JsonValue value) {
        return schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                && value instanceof JsonNumber(var number)
                && number.stripTrailingZeros().scale() <= decimal.getScale()
                && number.setScale(decimal.getScale(), RoundingMode.UNNECESSARY).precision() <= decimal.getPrecision();
    }

    /// One character per byte.
    private static boolean isBytes(JsonValue value) {
        return value instanceof JsonString(var text) && text.chars().allMatch(character -> character <= 0xff);
    }

    private static boolean hasFieldsOf(Schema schema, JsonObject object) {
        return object.members().keySet().stream().allMatch(name -> schema.getField(name) != null)
                && schema.getFields().stream()
                        .allMatch(field -> field.hasDefaultValue() || object.get(field.name()) != null);
    }

    private static String logicalHint(Schema schema, JsonValue value) {
        return switch (schema.getLogicalType()) {
            case null -> "";
            case LogicalTypes.Decimal _ -> value instanceof JsonString ? ": write a number, without quotes" : "";
            default -> " that holds a " + schema.getLogicalType().getName();
        };
    }

    private static String describe(Schema schema) {
        return switch (schema.getType()) {
            case ENUM -> "one of " + String.join(", ", schema.getEnumSymbols());
            case FIXED, BYTES ->
                schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                        ? "a decimal with up to %d digits, %d of them after the point"
                                .formatted(decimal.getPrecision(), decimal.getScale())
                        : "a string with one character per byte"
                                + (schema.getType() == Schema.Type.FIXED ? ", and " + schema.getFixedSize() : "");
            default -> "of the type " + schema.getFullName();
        };
    }

    private static Object number(Schema schema, BigDecimal number) {
        return switch (schema.getType()) {
            case INT -> number.intValueExact();
            case LONG -> number.longValueExact();
            case FLOAT -> number.floatValue();
            case DOUBLE -> number.doubleValue();
            default -> decimal(schema, number);
        };
    }

    private static Object decimal(Schema schema, BigDecimal number) {
        int scale = ((LogicalTypes.Decimal) schema.getLogicalType()).getScale();
        var digits =
                number.setScale(scale, RoundingMode.UNNECESSARY).unscaledValue().toByteArray();
        if (schema.getType() == Schema.Type.BYTES) return ByteBuffer.wrap(digits);
        var fixed = new byte[schema.getFixedSize()];
        if (number.signum() < 0) Arrays.fill(fixed, (byte) -1);
        System.arraycopy(digits, 0, fixed, fixed.length - digits.length, digits.length);
        return new GenericData.Fixed(schema, fixed);
    }

    private static Object text(Schema schema, String text) {
        return switch (schema.getType()) {
            case FLOAT -> Float.valueOf(text);
            case DOUBLE -> Double.valueOf(text);
            case ENUM -> new GenericData.EnumSymbol(schema, text);
            case BYTES -> ByteBuffer.wrap(text.getBytes(ISO_8859_1));
            case FIXED -> new GenericData.Fixed(schema, text.getBytes(ISO_8859_1));
            default -> text;
        };
    }

    private GenericData.Record record(Schema schema, JsonObject object) {
        for (var name : object.members().keySet()) {
            if (schema.getField(name) == null) {
                path.enter(name);
                throw path.malformed("the schema has no such field");
            }
        }
        var converted = new GenericData.Record(schema);
        for (var field : schema.getFields()) {
            var value = object.get(field.name());
            converted.put(
                    field.pos(), value == null ? defaultValue(field) : convert(field.name(), field.schema(), value));
        }
        return converted;
    }

    private @Nullable Object defaultValue(Schema.Field field) {
        path.enter(field.name());
        if (!field.hasDefaultValue()) throw path.malformed("is missing, and has no default value");
        if (!defaults.add(field)) throw path.malformed("is missing, and the record has too many default values");
        try {
            return GenericData.get().getDefaultValue(field);
        } catch (AvroRuntimeException e) { // old schemas may have wrong ones
            throw path.malformed("is missing, and its default value is invalid: " + e.getMessage());
        } finally {
            path.leave();
        }
    }
}
