package io.millrace.http.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the requests of a connection, one after the other, on its thread.
final class HttpConnection {

    static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    /// For the first line and the headers.
    private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration BODY_TIMEOUT = Duration.ofMinutes(1);

    /// Between two requests.
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    /// After the last response, for a client that is still sending: closing the connection earlier could destroy the
    /// response on its way.
    private static final Duration LINGER_TIMEOUT = Duration.ofSeconds(2);

    private static final long MAX_LINGER_BYTES = 64L << 20;

    /// Of the client and of this node. Asking the socket for each request would be expensive.
    record Addresses(InetSocketAddress remote, InetSocketAddress local) {

        static Addresses of(Socket socket) {
            return new Addresses((InetSocketAddress) socket.getRemoteSocketAddress(), (InetSocketAddress)
                    socket.getLocalSocketAddress());
        }
    }

    private final HttpListener listener;
    private final Socket socket;
    private final SocketStreams streams;
    private final ConnectionInput in;
    private final Addresses addresses;

    HttpConnection(HttpListener listener, Socket socket, SocketStreams streams) {
        this.listener = listener;
        this.socket = socket;
        this.streams = streams;
        this.in = new ConnectionInput(streams.in());
        this.addresses = Addresses.of(socket);
    }

    /// Returns when the connection can be closed.
    void serve() throws IOException {
        streams.timed().setTimeout(HEAD_TIMEOUT);
        boolean hasRequest = in.awaitRequest();
        while (hasRequest) hasRequest = serveRequest() && awaitNextRequest();
        streams.endOutput(socket);
    }

    private boolean awaitNextRequest() throws IOException {
        if (in.hasBuffered()) return true;
        listener.beginIdle();
        try {
            streams.timed().setTimeout(IDLE_TIMEOUT);
            return in.awaitRequest();
        } catch (SocketTimeoutException e) {
            LOG.trace("an idle connection is closed", e);
            return false;
        } finally {
            listener.endIdle();
        }
    }

    /// Returns whether another request can follow.
    private boolean serveRequest() throws IOException {
        RequestHead head;
        streams.timed().setTimeout(HEAD_TIMEOUT);
        try {
            head = RequestHead.read(in);
        } catch (MalformedRequestException e) {
            refuse(e);
            return false;
        }
        in.releaseBuffer();
        streams.timed().setTimeout(BODY_TIMEOUT);
        var exchange = new Exchange(listener, addresses, streams, in, head);
        try (exchange) {
            var handler = listener.handlerOf(head.target().getRawPath());
            if (handler == null) exchange.sendResponseHeaders(404, -1);
            else handler.handle(exchange);
        } catch (RuntimeException e) {
            LOG.error("{} {} failed", head.method(), head.target(), e);
        }
        if (!exchange.keepsConnection() && exchange.hasUnreadBody()) linger();
        return exchange.keepsConnection();
    }

    private void refuse(MalformedRequestException refusal) throws IOException {
        var body = (refusal.getMessage() + "\n").getBytes(UTF_8);
        var headers = new Headers();
        headers.set("Content-Type", "text/plain; charset=utf-8");
        headers.set("Content-Length", Integer.toString(body.length));
        headers.set("Connection", "close");
        var head = ResponseHead.format(refusal.status(), headers).getBytes(UTF_8);
        streams.out().write(head);
        streams.out().write(body);
        linger();
    }

    private void linger() throws IOException {
        streams.endOutput(socket);
        streams.timed().setTimeout(LINGER_TIMEOUT);
        var chunk = new byte[8 << 10];
        long skipped = 0;
        try {
            for (int count = 0; count >= 0 && skipped < MAX_LINGER_BYTES; skipped += count)
                count = streams.timed().read(chunk, 0, chunk.length);
        } catch (SocketTimeoutException e) {
            LOG.trace("the client goes on sending", e);
        }
    }
}
