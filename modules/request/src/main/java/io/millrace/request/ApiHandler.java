package io.millrace.request;

import io.millrace.model.Promise;
import org.apache.kafka.common.protocol.ApiMessage;

/// Handles the requests of one Kafka API.
///
/// Runs on the connection's loop and must not block. Errors of the client are returned as Kafka's error
/// codes. An exception means a bug, and closes the client's connection.
///
/// @param <Q> the generated request class of kafka-clients
/// @param <R> the generated response class
@FunctionalInterface
public interface ApiHandler<Q extends ApiMessage, R extends ApiMessage> {

    /// @return completes on the connection's loop
    Promise<R> handle(RequestContext context, Q request);
}
