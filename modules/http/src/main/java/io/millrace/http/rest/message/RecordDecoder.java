package io.millrace.http.rest.message;

import io.millrace.client.KafkaSession;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// Decodes keys and values by the schemas whose ids they begin with.
@FunctionalInterface
public interface RecordDecoder {

    /// The contents as JSON, in the same order. Empty for what has no schema that the client may read, or does not
    /// match it.
    List<Optional<String>> decode(KafkaSession client, List<ByteBuffer> data) throws InterruptedException;
}
