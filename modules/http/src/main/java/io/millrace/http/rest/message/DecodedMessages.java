package io.millrace.http.rest.message;

import io.millrace.client.KafkaSession;
import io.millrace.client.read.StoredMessage;
import io.millrace.json.JsonOutput;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The keys and values of messages that have a schema, as JSON.
final class DecodedMessages {

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final List<StoredMessage> messages;
    private final List<Optional<String>> keys;
    private final List<Optional<String>> values;

    DecodedMessages(RecordDecoder decoder, KafkaSession client, List<StoredMessage> messages)
            throws InterruptedException {
        this.messages = messages;
        this.keys = decode(decoder, client, messages, StoredMessage::key);
        this.values = decode(decoder, client, messages, StoredMessage::value);
    }

    private static List<Optional<String>> decode(
            RecordDecoder decoder,
            KafkaSession client,
            List<StoredMessage> messages,
            Function<StoredMessage, @Nullable ByteBuffer> part)
            throws InterruptedException {
        return decoder.decode(
                client,
                messages.stream()
                        .map(message -> Objects.requireNonNullElse(part.apply(message), NOTHING))
                        .toList());
    }

    /// Writes the field `decoded`, with the messages by partition and offset.
    void writeTo(JsonOutput out) {
        out.startObject("decoded");
        for (int i = 0; i < messages.size(); i++) write(messages.get(i), keys.get(i), values.get(i), out);
        out.endObject();
    }

    private static void write(StoredMessage message, Optional<String> key, Optional<String> value, JsonOutput out) {
        if (key.isEmpty() && value.isEmpty()) return;
        out.startObject(message.partition() + ":" + message.offset());
        key.ifPresent(json -> out.field("key", json));
        value.ifPresent(json -> out.field("value", json));
        out.endObject();
    }
}
