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
public final class DecodedMessages {

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final List<StoredMessage> messages;
    private final List<Optional<String>> keys;
    private final List<Optional<String>> values;

    public DecodedMessages(RecordDecoder decoder, KafkaSession client, List<StoredMessage> messages)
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
        for (int i = 0; i < messages.size(); i++)
            writeOne(i, messages.get(i).partition() + ":" + messages.get(i).offset(), out);
        out.endObject();
    }

    /// Writes a field for the message with this index, if its key or value has a schema.
    public void writeOne(int index, String name, JsonOutput out) {
        var key = keys.get(index);
        var value = values.get(index);
        if (key.isEmpty() && value.isEmpty()) return;
        out.startObject(name);
        key.ifPresent(json -> out.field("key", json));
        value.ifPresent(json -> out.field("value", json));
        out.endObject();
    }
}
