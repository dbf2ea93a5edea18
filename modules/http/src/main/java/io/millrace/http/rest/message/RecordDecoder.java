package io.millrace.http.rest.message;

import io.millrace.client.ClientException;
import io.millrace.client.KafkaSession;
import io.millrace.client.read.StoredMessage;
import io.millrace.registry.Decoding;
import io.millrace.registry.schema.RecordPart;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decodes keys and values by the schemas whose ids they have.
@FunctionalInterface
public interface RecordDecoder {

    /// @param topic the topic or view that the message was read from
    record TopicMessage(String topic, StoredMessage message) {

        /// Null if the message has no such part.
        public @Nullable ByteBuffer bytesOf(RecordPart part) {
            return part == RecordPart.KEY ? message.key() : message.value();
        }
    }

    /// One part of each message as text, in the same order. Empty for what has no schema that the client may read,
    /// or does not match the schema or the decoding, or is too large for the heap.
    ///
    /// @throws ClientException if other requests have the memory
    List<Optional<String>> decode(KafkaSession client, RecordPart part, Decoding decoding, List<TopicMessage> messages)
            throws ClientException, InterruptedException;
}
