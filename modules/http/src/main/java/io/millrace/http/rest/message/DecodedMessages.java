package io.millrace.http.rest.message;

import io.millrace.client.read.StoredMessage;
import io.millrace.json.JsonOutput;
import java.util.List;
import java.util.Optional;

/// Messages with their decoded keys and values, in the same order. What cannot be decoded is empty.
public record DecodedMessages(
        List<StoredMessage> messages, List<Optional<String>> keys, List<Optional<String>> values) {

    /// Writes the field `decoded`, with the messages by partition and offset.
    void writeTo(JsonOutput out) {
        out.startObject("decoded");
        for (int i = 0; i < messages.size(); i++)
            writeOne(i, messages.get(i).partition() + ":" + messages.get(i).offset(), out);
        out.endObject();
    }

    /// Writes a field for the message with this index, if its key or value is decoded.
    public void writeOne(int index, String name, JsonOutput out) {
        var key = keys.get(index);
        var value = values.get(index);
        if (key.isEmpty() && value.isEmpty()) return;
        out.startObject(name);
        key.ifPresent(json -> write(json, out.name("key")));
        value.ifPresent(json -> write(json, out.name("value")));
        out.endObject();
    }

    private static void write(String text, JsonOutput out) {
        if (text.length() > StoredMessage.MAX_COPIED_BYTES) out.deferredValue(text);
        else out.value(text);
    }
}
