package io.millrace.request;

import io.millrace.model.Promise;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiMessage;

/// Lets each event loop handle only one long request of an API at a time; the others wait.
///
/// For requests that collect something from all event loops, such as the sizes of all partitions. Their tasks wait
/// in the same queues as those of producers and consumers, which a client with many connections could fill
/// otherwise.
///
/// @param <Q> the generated request class of kafka-clients
/// @param <R> the generated response class
public final class SequentialHandler<Q extends ApiMessage, R extends ApiMessage> implements ApiHandler<Q, R> {

    private final ApiHandler<Q, R> handler;
    private final Predicate<Q> isLong;
    private final List<ConcurrencyLimiter> limiters;

    /// @param loops  the number of event loops
    /// @param isLong whether a request has to wait for others; the rest is handled at once
    public SequentialHandler(ApiHandler<Q, R> handler, int loops, Predicate<Q> isLong) {
        this.handler = handler;
        this.isLong = isLong;
        this.limiters = IntStream.range(0, loops)
                .mapToObj(_ -> new ConcurrencyLimiter(1))
                .toList();
    }

    @Override
    public Promise<R> handle(RequestContext context, Q request) {
        if (!isLong.test(request)) return handler.handle(context, request);
        return limiters.get(context.shard().loop().index()).submit(() -> handler.handle(context, request), () -> {
            throw new IllegalStateException("the limit of an event loop is never closed");
        });
    }
}
