package io.millrace.http.rest.message;

import io.millrace.client.KafkaSession;
import io.millrace.http.rest.route.BodyMemory;
import io.millrace.http.rest.route.Problem;
import io.millrace.registry.schema.EncodedRecord;
import java.nio.ByteBuffer;
import java.util.List;

/// Encodes keys and values by a schema, with its id before them.
@FunctionalInterface
public interface RecordEncoder {

    /// Encodes JSON texts by the latest version of a subject. The results end with the first mismatch.
    ///
    /// @param topic where the results will be written
    /// @param memory gets the results
    /// @throws Problem if the client may not write to the topic or read the subject, or if the subject is missing
    List<EncodedRecord> encode(
            KafkaSession client, String topic, String subject, List<ByteBuffer> json, BodyMemory memory)
            throws Problem, InterruptedException;
}
