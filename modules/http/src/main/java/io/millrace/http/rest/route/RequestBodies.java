package io.millrace.http.rest.route;

import com.sun.net.httpserver.HttpExchange;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/// Reads the bodies of requests, within a limit and the memory of the node. A slow client takes only memory in
/// proportion to what it has sent so far. Any thread may use it.
public final class RequestBodies {

    private static final int FIRST_BYTES = 8 << 10;

    /// The buffer grows by this factor. If the length is known, few steps are needed to reach it, and the last
    /// buffer is the body.
    private static final int GROWTH = 16;

    private static final int GROWTH_OF_UNKNOWN = 2;

    private static final long UNKNOWN = Long.MAX_VALUE;

    /// While memory is short, a client must send [#MIN_BYTES] of a large body in this time.
    private static final long PACE_NS = 3_000_000_000L;

    private static final int MIN_BYTES = 1 << 20;

    /// Finds out whether a client sends slowly.
    private static final class Pace {
        private long sinceNs;
        private int sinceBytes;

        Pace(long nowNs) {
            sinceNs = nowNs;
        }

        boolean isSlow(int receivedBytes, long nowNs) {
            if (receivedBytes - sinceBytes < MIN_BYTES) return nowNs - sinceNs > PACE_NS;
            sinceNs = nowNs;
            sinceBytes = receivedBytes;
            return false;
        }
    }

    private final int maxBytes;

    /// @param maxBytes of one body
    public RequestBodies(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// Reads the body of a request, and adds it to `memory`.
    public byte[] read(HttpExchange exchange, BodyMemory memory) throws Problem, IOException {
        long sentLength = lengthOf(exchange);
        if (sentLength != UNKNOWN && sentLength > maxBytes) throw tooLarge();
        boolean isCompressed = sentLength > 0 && isCompressed(exchange);
        long length = isCompressed ? UNKNOWN : sentLength;
        try (var sent = exchange.getRequestBody();
                var in = isCompressed ? new GZIPInputStream(sent, FIRST_BYTES) : sent) {
            var body = new byte[0];
            int size = 0;
            int read = 0;
            var pace = new Pace(System.nanoTime());
            while (read >= 0 && size < length) {
                if (size == body.length) body = resize(body, capacityAfter(size, length), memory);
                read = in.read(body, size, body.length - size);
                size += Math.max(0, read);
                if (size > maxBytes) throw tooLarge();
                if (size < length && pace.isSlow(size, System.nanoTime()) && memory.holdsUpOthers()) throw tooSlow();
            }
            return size == body.length ? body : resize(body, size, memory);
        } catch (ZipException | EOFException e) {
            if (!isCompressed) throw e;
            throw Problem.invalid(
                    "the body is not valid gzip", "compress it, or leave out the header Content-Encoding");
        }
    }

    private static byte[] resize(byte[] body, int capacity, BodyMemory memory) throws Problem {
        memory.add(capacity);
        var resized = Arrays.copyOf(body, capacity);
        memory.release(body.length);
        return resized;
    }

    /// Some clients name their character set in this header.
    private static boolean isCompressed(HttpExchange exchange) throws Problem {
        var encoding = String.join(", ", exchange.getRequestHeaders().getOrDefault("Content-encoding", List.of()));
        return switch (encoding.toLowerCase(Locale.ROOT)) {
            case "", "identity", "utf-8", "utf8" -> false;
            case "gzip", "x-gzip" -> true;
            default -> {
                exchange.getResponseHeaders().set("Accept-Encoding", "gzip");
                throw Problem.of(
                        415,
                        "unknown encoding",
                        "a body can have the Content-Encoding gzip, not " + encoding,
                        "to store compressed bytes as they are, leave the header out");
            }
        };
    }

    /// One byte more than the limit is enough to see that a body is too large.
    private int capacityAfter(int size, long length) {
        long next = (long) size * (length == UNKNOWN ? GROWTH_OF_UNKNOWN : GROWTH);
        return (int) Math.min(Math.max(FIRST_BYTES, next), Math.min(length, maxBytes + 1L));
    }

    private static long lengthOf(HttpExchange exchange) {
        var headers = exchange.getRequestHeaders();
        if (headers.containsKey("Transfer-Encoding")) return UNKNOWN;
        var length = headers.getFirst("Content-Length");
        if (length == null) return exchange.getProtocol().startsWith("HTTP/1") ? 0 : UNKNOWN;
        return Long.parseLong(length); // the server has refused others
    }

    private static Problem tooSlow() {
        return Problem.of(
                408,
                "too slow",
                "the body arrives too slowly while other requests need its memory",
                "send it again, or send less at once");
    }

    private Problem tooLarge() {
        return Problem.of(413, "too large", "a body has at most %d MiB".formatted(maxBytes >> 20), "send less at once");
    }
}
