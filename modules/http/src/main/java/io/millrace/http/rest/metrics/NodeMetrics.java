package io.millrace.http.rest.metrics;

import java.nio.ByteBuffer;
import java.util.Optional;

/// Asks other nodes what they have measured.
@FunctionalInterface
public interface NodeMetrics {

    /// The response of a node; empty if it does not answer, or runs a release without this.
    ///
    /// @param request see `RestApi.readMetrics`
    Optional<ByteBuffer> read(int node, ByteBuffer request) throws InterruptedException;
}
