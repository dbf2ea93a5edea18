package io.millrace.broker;

import static io.millrace.request.RequestContext.MAX_PARSED_BYTES;

import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.net.OutboundFrame;
import io.millrace.request.RequestContext;
import io.millrace.wire.Request;
import io.millrace.wire.RequestTooLargeException;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Parses a request within the memory that it has reserved, and lets it wait if that memory is not free. Runs on
/// the loop of the request's connection.
///
/// The size of the objects is known only afterwards. So parsing begins with a low limit, and is repeated with a
/// larger reservation while that is too small. A request that waits keeps no objects, so requests cannot block
/// each other. If the memory does not come, the connection is closed: even a refusal would need the objects, and
/// every client retries after a disconnect.
final class RequestAdmission {

    private static final Logger LOG = LoggerFactory.getLogger(RequestAdmission.class);

    /// An event loop parses one request at a time, and has this much for it outside the account.
    static final long FIRST_LIMIT_BYTES = 1 << 20;

    private static final int GROWTH_FACTOR = 4;

    sealed interface Attempt {}

    /// The memory of the message is reserved.
    record Parsed(ApiMessage message) implements Attempt {}

    /// Parsing can be repeated when so many bytes are reserved; 0 if it has not been tried.
    record MustWait(long bytes) implements Attempt {}

    private final Clock clock;

    RequestAdmission(Clock clock) {
        this.clock = clock;
    }

    /// @param isOrdered whether the request must not overtake requests of its connection that wait for memory
    /// @throws RequestTooLargeException if the request can never have enough memory
    Attempt tryParse(RequestContext context, boolean isOrdered) {
        if (isOrdered) {
            var earlier = context.connectionState().lastAdmission();
            if (!earlier.isDone() || !earlier.value()) return new MustWait(0);
        }
        return parse(context, 0);
    }

    private Attempt parse(RequestContext context, long reservedBytes) {
        var memory = context.memory();
        long limitBytes = Math.max(FIRST_LIMIT_BYTES, reservedBytes);
        var parsed = context.request().tryParse(limitBytes, clock::threadCpuNs);
        if (parsed != null) parsed = withListing(context, parsed, reservedBytes);
        if (parsed != null && parsed.heapBytes() <= reservedBytes) {
            memory.release(reservedBytes - parsed.heapBytes());
            return new Parsed(parsed.message());
        }
        if (reservedBytes > 0) memory.release(reservedBytes);
        if (parsed != null && memory.tryReserve(parsed.heapBytes())) return new Parsed(parsed.message());

        long maxBytes = Math.min(MAX_PARSED_BYTES, memory.maxBytes());
        if (maxBytes < (parsed != null ? parsed.heapBytes() : limitBytes + 1))
            throw new RequestTooLargeException(
                    "a request of API %s version %d takes more than %d bytes of memory; send smaller requests"
                            .formatted(context.api(), context.version(), maxBytes));
        if (parsed != null) return new MustWait(parsed.heapBytes());
        long nextBytes = Math.min(GROWTH_FACTOR * limitBytes, maxBytes);
        return memory.tryReserve(nextBytes) ? parse(context, nextBytes) : new MustWait(nextBytes);
    }

    /// Adds the memory for the response. A node that is nearly full must still list its objects, so that somebody
    /// can delete some. So a listing waits for at most all that a request can get.
    private static Request.Parsed withListing(RequestContext context, Request.Parsed parsed, long reservedBytes) {
        long listingBytes = ListingSize.heapBytes(parsed.message(), context.image());
        if (listingBytes == 0) return parsed;
        long maxBytes = Math.min(MAX_PARSED_BYTES, context.memory().maxBytes() + reservedBytes);
        long bytes = Math.min(listingBytes, maxBytes - parsed.heapBytes());
        return bytes <= 0 ? parsed : new Request.Parsed(parsed.message(), parsed.heapBytes() + bytes);
    }

    /// Passes the message to `handler` once it is parsed. The request keeps its bytes until then.
    Promise<OutboundFrame> runLater(
            RequestContext context,
            MustWait wait,
            boolean isOrdered,
            Function<ApiMessage, Promise<OutboundFrame>> handler) {
        var request = new WaitingRequest(context, handler);
        context.keepFrame();
        var earlier = isOrdered ? context.connectionState().lastAdmission() : Promise.completed(true);
        if (isOrdered) context.connectionState().setLastAdmission(request.hasStarted);
        earlier.thenAccept(mayFollow -> {
            if (mayFollow) request.await(wait.bytes());
            else request.drop("an earlier request has found no memory");
        });
        return request.response;
    }

    private final class WaitingRequest {

        private final RequestContext context;
        private final Function<ApiMessage, Promise<OutboundFrame>> handler;
        private final Promise<Boolean> hasStarted = new Promise<>();
        private final Promise<OutboundFrame> response = new Promise<>();

        WaitingRequest(RequestContext context, Function<ApiMessage, Promise<OutboundFrame>> handler) {
            this.context = context;
            this.handler = handler;
        }

        void await(long bytes) {
            context.memory().await(bytes).thenAccept(isReserved -> {
                if (isReserved) resume(bytes);
                else drop("the memory of this node for requests has been in use for too long");
            });
        }

        private void resume(long reservedBytes) {
            Promise<OutboundFrame> handled;
            try {
                switch (parse(context, reservedBytes)) {
                    case Parsed(var message) -> handled = handler.apply(message);
                    case MustWait(long bytes) -> {
                        context.shard().loop().execute(() -> await(bytes));
                        return;
                    }
                }
            } catch (RuntimeException e) {
                if (!(e instanceof IllegalArgumentException))
                    LOG.error("the handler of API {} failed; closing the connection", context.api(), e);
                context.onFailed(e);
                drop(String.valueOf(e.getMessage()));
                return;
            }
            context.releaseKeptFrame();
            handled.thenAccept(response::complete);
            hasStarted.complete(true);
        }

        void drop(String reason) {
            context.releaseKeptFrame();
            context.memory().release();
            context.connection().close(reason);
            response.complete(OutboundFrame.NONE);
            hasStarted.complete(false);
        }
    }
}
