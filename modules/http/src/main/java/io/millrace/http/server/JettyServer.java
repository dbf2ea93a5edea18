package io.millrace.http.server;

import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.ArrayByteBufferPool;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.IO;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs Jetty on a bound port, and each request on a virtual thread. No thread of Jetty waits for a handler.
final class JettyServer {

    private static final Logger LOG = LoggerFactory.getLogger(JettyServer.class);

    private static final int MAX_HEADERS = 100;
    private static final int SELECTORS = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8);

    /// Of unused buffers, on the heap and outside it each. Further buffers are freed.
    private static final long MAX_POOLED_BYTES = 8 << 20;

    /// How often to look for connections without a request, or with a certificate that is no longer valid.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// At the limit of connections, before the next look for an unused connection.
    private static final Duration ADMISSION_PAUSE = Duration.ofMillis(5);

    private final ExecutorService requestThreads = Executors.newVirtualThreadPerTaskExecutor();
    private final @Nullable ServerTls tls;
    private final OpenConnections connections;
    private final HttpHandler handler;
    private final Timeouts timeouts;
    private final Requesters requesters;
    private final Server server;
    private final LimitedConnector connector;

    JettyServer(
            @Nullable ServerTls tls,
            OpenConnections connections,
            HttpHandler handler,
            Timeouts timeouts,
            Requesters requesters) {
        this.tls = tls;
        this.connections = connections;
        this.handler = handler;
        this.timeouts = timeouts;
        this.requesters = requesters;
        var threads = new QueuedThreadPool(3 * SELECTORS + 2, 2);
        threads.setName("http");
        threads.setDaemon(true);
        threads.setReservedThreads(0);
        var buffers = new ArrayByteBufferPool(0, -1, -1, Integer.MAX_VALUE, MAX_POOLED_BYTES, MAX_POOLED_BYTES);
        server = new Server(threads, new ScheduledExecutorScheduler("http-timer", true), buffers);
        connector = new LimitedConnector(Protocols.factories(tls));
        connector.setIdleTimeout(0); // OpenConnections and Deadline limit the time
        server.addConnector(connector);
        server.setDynamic(false);
        server.setErrorHandler(this::sendError);
        server.setHandler(new Handler.Abstract.NonBlocking() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                dispatch(request, response, callback);
                return true;
            }
        });
    }

    /// Serves `first`, and all further connections of `socket`.
    void start(ServerSocketChannel socket, SocketChannel first) throws IOException {
        try {
            connector.open(socket);
            server.start();
            connector.admit(first);
        } catch (Exception e) {
            first.close();
            stop();
            if (!(e instanceof ClosedChannelException)) LOG.error("the HTTP server could not be started", e);
            throw new IOException(e.getMessage(), e);
        }

        closeExpiredConnections();
    }

    private void closeExpiredConnections() {
        server.getScheduler().schedule(this::closeExpiredConnections, CHECK_INTERVAL);
        for (var endPoint : connections.removeExpired(System.nanoTime())) close(endPoint);
        if (tls == null) return;
        for (var socket : connector.getConnectedEndPoints())
            if (socket.getConnection() instanceof SslConnection connection) closeIfUntrusted(connection);
    }

    private static void close(EndPoint endPoint) {
        IO.close(endPoint.getConnection()); // tells a client of HTTP/2 or TLS
        endPoint.close();
    }

    /// A certificate is checked only in a full handshake, and a connection or a resumed session can outlast it.
    /// The connection is closed instead of answered, because a client shows a renewed certificate only on a new
    /// one.
    ///
    /// @return whether the connection was closed
    private boolean closeIfUntrusted(SslConnection connection) {
        if (tls == null || tls.trusts(connection.getSSLEngine().getSession())) return false;
        connection.getEndPoint().close();
        return true;
    }

    private void dispatch(Request request, Response response, Callback callback) {
        var endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        if (request.getHeaders().size() > MAX_HEADERS) {
            Response.writeError(request, response, callback, 431, "there are too many headers");
            return;
        }
        if (!connections.tryBeginRequest(endPoint)) {
            Response.writeError(request, response, callback, 503, "this node has too many requests; retry later");
            return;
        }
        var counted = Callback.from(() -> connections.endRequest(endPoint), callback);
        var requester = requesters.of(request);
        requestThreads.execute(
                () -> ScopedValue.where(ClientWatch.REQUESTER, requester).run(() -> serve(request, response, counted)));
    }

    private void serve(Request request, Response response, Callback callback) {
        try {
            var endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
            if (endPoint instanceof SslConnection.SslEndPoint encrypted
                    && closeIfUntrusted(encrypted.getSslConnection()))
                throw new IOException("the certificate of the client is no longer valid");
            if (ClientWatch.requester().hasGivenUp()) {
                LOG.info(
                        "{} {} is dropped: its client has left while this node was frozen or fenced",
                        request.getMethod(),
                        request.getHttpURI().getPath());
                Response.writeError(
                        request,
                        response,
                        callback,
                        503,
                        "this node was interrupted, and the connection has ended meanwhile; retry");
                return;
            }
            new Exchange(request, response, timeouts.transfer(), connections::isCrowded).serve(handler);
        } catch (URISyntaxException e) {
            callback.failed(new HttpException.RuntimeException(400, "the URL is not valid: " + e.getReason()));
            return;
        } catch (IOException e) {
            LOG.debug("{} {} was not completed", request.getMethod(), request.getHttpURI(), e);
            callback.failed(new Request.Handler.AbortException(e));
            return;
        } catch (RuntimeException | Error e) {
            LOG.error("{} {} failed", request.getMethod(), request.getHttpURI(), e);
            callback.failed(new Request.Handler.AbortException(e));
            return;
        }
        callback.succeeded();
    }

    /// For requests that reach no handler.
    private boolean sendError(Request request, Response response, Callback callback) {
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain; charset=utf-8");
        response.getHeaders().put("X-Content-Type-Options", "nosniff");
        response.getHeaders().put(HttpHeader.CONNECTION, "close");
        if (response.getStatus() == 503) response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
        var endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        var timeout = server.getScheduler().schedule(endPoint::close, timeouts.transfer());
        var text = request.getAttribute(ErrorHandler.ERROR_MESSAGE) + "\n";
        Content.Sink.write(response, true, text, Callback.from(() -> timeout.cancel(), callback));
        return true;
    }

    /// Closes all connections, and interrupts the requests in progress.
    void stop() {
        try {
            server.stop();
        } catch (Exception e) {
            LOG.warn("the HTTP server could not be stopped", e);
        }
        requestThreads.shutdownNow();
    }

    /// At the limit, a new connection replaces an unused connection. Until there is any, it waits, and further
    /// connections wait in the backlog of the socket. Requests have a lower limit, so connections soon become
    /// unused.
    private final class LimitedConnector extends ServerConnector {

        LimitedConnector(ConnectionFactory[] protocols) {
            super(server, 1, SELECTORS, protocols);
        }

        @Override
        public void accept(int acceptor) throws IOException {
            if (getTransport() instanceof ServerSocketChannel socket) admit(socket.accept());
        }

        void admit(SocketChannel channel) throws IOException {
            while (!connections.tryAdd(channel)) {
                var unused = connections.removeUnused(System.nanoTime());
                if (unused != null) JettyServer.close(unused);
                else if (isRunning()) LockSupport.parkNanos(ADMISSION_PAUSE.toNanos());
                else {
                    channel.close();
                    return;
                }
            }
            channel.configureBlocking(false);
            configure(channel.socket());
            getSelectorManager().accept(channel);
        }

        @Override
        protected void onEndPointOpened(EndPoint endPoint) {
            super.onEndPointOpened(endPoint);
            connections.onOpened(endPoint);
            requesters.onOpened(endPoint);
        }

        @Override
        protected void onEndPointClosed(EndPoint endPoint) {
            connections.onClosed(endPoint);
            requesters.onClosed(endPoint);
            super.onEndPointClosed(endPoint);
        }
    }
}
