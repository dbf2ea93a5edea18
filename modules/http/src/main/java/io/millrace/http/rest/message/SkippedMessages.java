package io.millrace.http.rest.message;

import io.millrace.client.Failure.MessageTooLarge;
import io.millrace.client.read.ReadBudget;
import io.millrace.json.JsonOutput;

/// Tells a client which messages its request has left out, because they are too large for the node's heap.
public final class SkippedMessages {

    private SkippedMessages() {}

    /// Writes the field `too_large`, if there are such messages.
    public static void writeTo(JsonOutput out) {
        var skipped = ReadBudget.current().takeSkipped();
        if (skipped.isEmpty()) return;
        out.startArray("too_large");
        for (var message : skipped) write(message, out);
        out.endArray();
    }

    static void write(MessageTooLarge message, JsonOutput out) {
        out.startObject()
                .field("topic", message.topic())
                .field("partition", message.partition())
                .field("offset", message.offset())
                .field("next_offset", message.nextOffset())
                .field("size_bytes", message.sizeBytes())
                .endObject();
    }
}
