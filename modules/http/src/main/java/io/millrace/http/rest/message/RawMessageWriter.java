package io.millrace.http.rest.message;

import io.millrace.client.read.StoredMessage;
import io.millrace.json.JsonOutput;
import io.millrace.json.JsonOutput.Form;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Writes messages for a client that wants their bytes: all in base64, and the headers as a list in their order.
/// [MessageParser] reads this, too.
final class RawMessageWriter {

    private RawMessageWriter() {}

    static void write(String topic, StoredMessage message, JsonOutput out) {
        out.startObject()
                .field("topic", topic)
                .field("partition", message.partition())
                .field("offset", message.offset())
                .field("timestamp", message.timestamp());
        write("keyBase64", message.key(), out);
        write("valueBase64", message.value(), out);
        out.startArray("headers");
        for (var header : message.headers()) {
            write(
                    "valueBase64",
                    Utils.wrapNullable(header.value()),
                    out.startObject().field("key", header.key()));
            out.endObject();
        }
        out.endArray().endObject();
    }

    private static void write(String name, @Nullable ByteBuffer bytes, JsonOutput out) {
        if (bytes == null) out.nullField(name);
        else if (bytes.remaining() > StoredMessage.MAX_COPIED_BYTES)
            out.name(name).deferredValue(bytes, Form.BASE64);
        else out.base64Field(name, Utils.toArray(bytes));
    }
}
