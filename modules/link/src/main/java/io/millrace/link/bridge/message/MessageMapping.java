package io.millrace.link.bridge.message;

import io.millrace.client.produce.NewMessage;
import io.millrace.client.read.StoredMessage;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValues;
import io.millrace.model.DurationText;
import io.millrace.model.link.BridgeHeaders;
import io.millrace.model.record.TimeToLive;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Makes a record of an AMQP message, and a message of a record. A message that goes there and back is the same,
/// except that it is persistent unless it says otherwise.
public final class MessageMapping {

    /// A JSON object with the types of the headers that are not strings.
    private static final String TYPES = BridgeHeaders.PROPERTY_PREFIX + "types";

    /// The header of a message that has the key of its record.
    private static final String KEY = "x-millrace-key";

    private static final String PERSISTENT = "2";
    private static final int MAX_OCTET = 255;
    private static final Pattern NUMBER = Pattern.compile("\\d{1,15}");
    private static final Pattern LONG_NUMBER = Pattern.compile("\\d{1,20}");

    private MessageMapping() {}

    /// The record gets the time of its arrival, since the property has only seconds, and may be anything.
    public static NewMessage toRecord(AmqpMessage message) {
        var headers = new ArrayList<Header>();
        headers.add(new RecordHeader(BridgeHeaders.ROUTING_KEY, Utils.utf8(message.routingKey())));
        message.properties()
                .forEach((property, value) ->
                        headers.add(new RecordHeader(property.header(), FieldValues.encode(value))));
        var types = new TreeMap<String, JsonValue>();
        ByteBuffer key = null;
        for (var header : message.headers().entrySet()) {
            var value = header.getValue();
            byte[] bytes = value == null ? null : FieldValues.encode(value);
            if (header.getKey().equals(KEY)) {
                key = Utils.wrapNullable(bytes);
            } else {
                var name = BridgeHeaders.toRecord(header.getKey());
                headers.add(new RecordHeader(name, bytes));
                if (value != null && !(value instanceof String)) types.put(name, FieldValues.typeOf(value));
            }
        }
        if (!types.isEmpty()) headers.add(new RecordHeader(TYPES, Utils.utf8(JsonValues.print(new JsonObject(types)))));
        return new NewMessage(key, message.body().duplicate(), headers, null, null);
    }

    /// Of headers with the same name, the last counts. A header that is not valid as its property stays a header.
    public static AmqpMessage toMessage(StoredMessage record) {
        var remaining = new TreeMap<String, Header>();
        for (var header : record.headers()) remaining.put(header.key(), header);
        remaining.remove(BridgeHeaders.TO_QUEUE);
        remaining.remove(TimeToLive.ARRIVED_AT);
        var routingKey = text(remaining.remove(BridgeHeaders.ROUTING_KEY)).orElse("");
        var types =
                text(remaining.remove(TYPES)).map(MessageMapping::parseTypes).orElse(Map.of());

        var properties = new EnumMap<AmqpProperty, Object>(AmqpProperty.class);
        properties.put(AmqpProperty.DELIVERY_MODE, PERSISTENT);
        for (var property : AmqpProperty.values()) {
            Optional.ofNullable(remaining.get(property.header()))
                    .map(Header::value)
                    .flatMap(bytes -> asProperty(property, bytes))
                    .ifPresent(value -> {
                        properties.put(property, value);
                        remaining.remove(property.header());
                    });
        }

        var headers = new TreeMap<String, @Nullable Object>();
        remaining.forEach((name, header) -> headers.put(
                BridgeHeaders.toMessage(name),
                header.value() == null ? null : FieldValues.decode(header.value(), types.get(name))));
        if (record.key() != null) headers.put(KEY, FieldValues.untyped(Utils.toArray(record.key())));
        var body = record.value();
        return new AmqpMessage(routingKey, properties, headers, body == null ? ByteBuffer.allocate(0) : body);
    }

    private static Optional<?> asProperty(AmqpProperty property, byte[] bytes) {
        var text = Utils.utf8(bytes);
        var value = Optional.of(text);
        var number = value.filter(NUMBER.asMatchPredicate());
        return switch (property) {
            case DELIVERY_MODE, PRIORITY -> number.filter(digits -> Long.parseLong(digits) <= MAX_OCTET);
            case TIMESTAMP ->
                value.filter(LONG_NUMBER.asMatchPredicate())
                        .filter(digits -> new BigInteger(digits).bitLength() <= Long.SIZE);
            case EXPIRATION -> number.or(() -> DurationText.parse(text).map(time -> Long.toString(time.toMillis())));
            case CONTENT_TYPE, CONTENT_ENCODING, CORRELATION_ID, REPLY_TO, MESSAGE_ID, TYPE, USER_ID, APP_ID ->
                Optional.of(FieldValues.untyped(bytes)).filter(_ -> bytes.length <= MAX_OCTET);
        };
    }

    private static Map<String, JsonValue> parseTypes(String json) {
        try {
            return JsonValues.parseObject(json).members();
        } catch (IllegalArgumentException _) {
            return Map.of(); // no bridge has written this, so the headers are strings like those of any producer
        }
    }

    private static Optional<String> text(@Nullable Header header) {
        return Optional.ofNullable(header).map(Header::value).map(Utils::utf8);
    }
}
