package io.millrace.request;

import io.millrace.model.Promise;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiMessage;

/// Lets the long requests of an API wait in a [RequestQueue].
///
/// @param isLong whether a request has to wait for others; the rest is handled at once
/// @param <Q>    the generated request class of kafka-clients
/// @param <R>    the generated response class
public record SequentialHandler<Q extends ApiMessage, R extends ApiMessage>(
        ApiHandler<Q, R> handler, RequestQueue queue, Predicate<Q> isLong) implements ApiHandler<Q, R> {

    @Override
    public Promise<R> handle(RequestContext context, Q request) {
        return isLong.test(request)
                ? queue.submit(context, () -> handler.handle(context, request))
                : handler.handle(context, request);
    }
}
