package io.millrace.link.bridge.message;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.apache.kafka.common.utils.Utils;

/// The types of single values in the headers of an AMQP message, and their texts.
enum FieldType {
    STRING,
    BOOLEAN,
    BYTE,
    SHORT,
    INT,
    LONG,
    FLOAT,
    DOUBLE,
    DECIMAL,
    TIMESTAMP,
    BYTES;

    /// Longer than any decimal of AMQP. Parsing takes quadratic time.
    private static final int MAX_DECIMAL_LENGTH = 300;

    static FieldType of(Object value) {
        return switch (value) {
            case Boolean _ -> BOOLEAN;
            case Byte _ -> BYTE;
            case Short _ -> SHORT;
            case Integer _ -> INT;
            case Long _ -> LONG;
            case Float _ -> FLOAT;
            case Double _ -> DOUBLE;
            case BigDecimal _ -> DECIMAL;
            case AmqpTimestamp _ -> TIMESTAMP;
            case ByteBuffer _ -> BYTES;
            default -> STRING;
        };
    }

    static String format(Object value) {
        return value instanceof ByteBuffer bytes
                ? Base64.getEncoder().encodeToString(Utils.toArray(bytes))
                : value.toString();
    }

    /// The inverse of [#format].
    Object parse(String text) {
        return switch (this) {
            case STRING -> text;
            case BOOLEAN -> text.equals("true") || text.equals("false") ? Boolean.valueOf(text) : text;
            case BYTE -> Byte.valueOf(text);
            case SHORT -> Short.valueOf(text);
            case INT -> Integer.valueOf(text);
            case LONG -> Long.valueOf(text);
            case FLOAT -> Float.valueOf(text);
            case DOUBLE -> Double.valueOf(text);
            case DECIMAL -> text.length() <= MAX_DECIMAL_LENGTH ? new BigDecimal(text) : text;
            case TIMESTAMP -> AmqpTimestamp.parse(text);
            case BYTES -> ByteBuffer.wrap(Base64.getDecoder().decode(text));
        };
    }
}
