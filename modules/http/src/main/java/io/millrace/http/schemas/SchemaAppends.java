package io.millrace.http.schemas;

import io.millrace.client.UnansweredException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Appends to the partition 0 of a topic, provided that nobody else has appended since the sender has read it.
@FunctionalInterface
public interface SchemaAppends {

    /// Appends a batch, and waits until it is committed.
    ///
    /// @param leader the node that leads the partition
    /// @param logEnd where the log has to end; otherwise the result is `OFFSET_OUT_OF_RANGE`
    /// @throws UnansweredException when it is not known whether the batch was appended
    Errors append(int leader, Uuid topic, long logEnd, ByteBuffer batch, Duration timeout)
            throws UnansweredException, InterruptedException;
}
