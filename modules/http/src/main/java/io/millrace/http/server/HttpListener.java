package io.millrace.http.server;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.millrace.model.system.Interruptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts HTTP connections, and passes their requests to handlers. Thread-safe.
///
/// The port is bound at once, but Jetty starts with the first connection. So Jetty does not delay the start of a
/// node, and takes no memory if nobody uses HTTP.
public final class HttpListener implements AutoCloseable {

    /// The attribute of an exchange with the distinguished name in the client's certificate, a [String]. Not set
    /// without a certificate.
    public static final String CERTIFICATE_NAME = "certificate name";

    /// The attribute that is `true` if the connection is encrypted; else it is missing.
    public static final String ENCRYPTED = "encrypted";

    private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);

    private static final int BACKLOG = 4_096;

    /// After a connection could not be accepted, for example because there are too many open files.
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private record PrefixHandler(String prefix, HttpHandler handler) {}

    private final ServerSocketChannel socket;
    private final InetSocketAddress address;
    private final @Nullable ServerTls tls;
    private final Timeouts timeouts;
    private final Thread starter = Thread.ofVirtual().name("http-starter").unstarted(this::startAtFirstConnection);

    /// Set by the starter, and read by the thread that closes.
    private volatile @Nullable JettyServer server;

    /// The longest prefixes first. Replaced as a whole, and read by all connections.
    private volatile List<PrefixHandler> handlers = List.of();

    private volatile int maxConnections;

    /// Set by the thread that starts the node, and read by all connections.
    private volatile @Nullable Interruptions interruptions;

    private HttpListener(
            ServerSocketChannel socket,
            InetSocketAddress address,
            @Nullable ServerTls tls,
            int maxConnections,
            Timeouts timeouts) {
        this.socket = socket;
        this.address = address;
        this.timeouts = timeouts;
        this.tls = tls;
        this.maxConnections = maxConnections;
    }

    /// Binds an address. Connections are accepted from [#start] on.
    ///
    /// @param tls            null for plain HTTP
    /// @param maxConnections further connections replace unused connections, or wait
    public static HttpListener bind(InetSocketAddress address, @Nullable ServerTls tls, int maxConnections)
            throws IOException {
        return bind(address, tls, maxConnections, Timeouts.DEFAULT);
    }

    static HttpListener bind(InetSocketAddress address, @Nullable ServerTls tls, int maxConnections, Timeouts timeouts)
            throws IOException {
        var socket = ServerSocketChannel.open();
        try {
            socket.socket().setReuseAddress(true);
            socket.socket().bind(address, BACKLOG);
            // a channel reports the wildcard of IPv6 for that of IPv4
            var bound =
                    new InetSocketAddress(address.getAddress(), socket.socket().getLocalPort());
            return new HttpListener(socket, bound, tls, maxConnections, timeouts);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// Passes requests to `handler` whose path begins with `prefix`, unless a longer prefix matches, too.
    public synchronized void handle(String prefix, HttpHandler handler) {
        var changed = new ArrayList<>(handlers);
        changed.removeIf(other -> other.prefix.equals(prefix));
        changed.add(new PrefixHandler(prefix, handler));
        changed.sort(Comparator.comparingInt((PrefixHandler other) -> other.prefix.length())
                .reversed());
        handlers = List.copyOf(changed);
    }

    /// Drops the requests that have waited through one of these interruptions, if their clients have gone.
    public void watch(Interruptions ofNode) {
        interruptions = ofNode;
    }

    public void setMaxConnections(int maxConnections) {
        this.maxConnections = maxConnections;
    }

    public void start() {
        starter.start();
    }

    /// The bound address, with the actual port.
    public InetSocketAddress address() {
        return address;
    }

    private void startAtFirstConnection() {
        while (server == null && socket.isOpen()) {
            try {
                var first = socket.accept();
                var connections = new OpenConnections(() -> maxConnections, timeouts);
                var starting = new JettyServer(
                        tls, connections, this::dispatch, timeouts, new Requesters(() -> interruptions));
                starting.start(socket, first);
                server = starting;
            } catch (IOException e) {
                if (!socket.isOpen()) return;
                LOG.warn("HTTP connections cannot be accepted: {}", e.getMessage());
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private void dispatch(HttpExchange exchange) throws IOException {
        var path = exchange.getRequestURI().getRawPath();
        for (var each : handlers) {
            if (path.startsWith(each.prefix)) {
                each.handler.handle(exchange);
                return;
            }
        }
        exchange.sendResponseHeaders(404, -1);
    }

    /// Stops listening, and interrupts the requests in progress, which closes their connections. The port is free
    /// afterwards.
    @Override
    public void close() {
        try {
            socket.close();
            starter.join(); // a thread that waits in accept keeps the port until it returns
        } catch (IOException e) {
            LOG.warn("the HTTP port could not be closed", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        if (server != null) server.stop();
    }
}
