package io.millrace.request;

import io.millrace.model.Promise;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Lets each event loop work on only one of a kind of long requests at a time; the others wait.
///
/// For requests that collect something from all event loops, such as the sizes of all partitions. Their tasks wait
/// in the same queues as those of producers and consumers, which a client with many connections could fill
/// otherwise.
public final class RequestQueue {

    /// By event loop.
    private final List<ConcurrencyLimiter> limiters;

    /// @param loops the number of event loops
    public RequestQueue(int loops) {
        limiters = IntStream.range(0, loops)
                .mapToObj(_ -> new ConcurrencyLimiter(1))
                .toList();
    }

    /// Starts `work` when the earlier requests of this event loop are done.
    public <T> Promise<T> submit(RequestContext context, Supplier<Promise<T>> work) {
        return limiters.get(context.shard().loop().index()).submit(work, () -> {
            throw new IllegalStateException("the limit of an event loop is never closed");
        });
    }
}
