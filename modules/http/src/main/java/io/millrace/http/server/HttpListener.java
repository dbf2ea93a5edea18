package io.millrace.http.server;

import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts HTTP connections, and passes their requests to handlers. Thread-safe.
public final class HttpListener implements AutoCloseable {

    /// The attribute of an exchange with the distinguished name in the client's certificate, a [String]. Not set
    /// without a certificate.
    public static final String CERTIFICATE_NAME = "certificate name";

    /// The attribute that is `true` if the connection is encrypted; else it is missing.
    public static final String ENCRYPTED = "encrypted";

    private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);

    private static final int BACKLOG = 1_024;

    /// Connections that wait for their next request. Above that, responses say that the connection closes.
    private static final int MAX_IDLE_CONNECTIONS = 256;

    /// After a connection could not be accepted, for example because there are too many open files.
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /// How often to look for clients that are too slow.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private record PrefixHandler(String prefix, HttpHandler handler) {}

    private final ServerSocket socket;
    private final @Nullable Function<InetSocketAddress, SSLEngine> tls;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger idleConnections = new AtomicInteger();
    private final Set<TimedStreams> openStreams = ConcurrentHashMap.newKeySet();
    private final Thread acceptor = Thread.ofVirtual().name("http-acceptor").unstarted(this::acceptConnections);

    /// The longest prefixes first. Replaced as a whole, and read by all connections.
    private volatile List<PrefixHandler> handlers = List.of();

    private volatile int maxConnections;

    private HttpListener(
            ServerSocket socket, @Nullable Function<InetSocketAddress, SSLEngine> tls, int maxConnections) {
        this.socket = socket;
        this.tls = tls;
        this.maxConnections = maxConnections;
    }

    /// Binds an address. Connections are accepted from [#start] on.
    ///
    /// @param tls            creates an engine in server mode for the connection of a client; null for plain HTTP
    /// @param maxConnections further ones are closed
    public static HttpListener bind(
            InetSocketAddress address, @Nullable Function<InetSocketAddress, SSLEngine> tls, int maxConnections)
            throws IOException {
        var socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(address, BACKLOG);
            return new HttpListener(socket, tls, maxConnections);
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

    public void setMaxConnections(int maxConnections) {
        this.maxConnections = maxConnections;
    }

    public void start() {
        acceptor.start();
        threads.execute(this::endBlockedConnections);
    }

    /// The bound address, with the actual port.
    public InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    private void acceptConnections() {
        while (!socket.isClosed()) {
            try {
                accept(socket.accept());
            } catch (IOException e) {
                if (socket.isClosed()) return;
                LOG.warn("HTTP connections cannot be accepted: {}", e.getMessage());
                try {
                    Thread.sleep(RETRY_DELAY);
                } catch (InterruptedException _) {
                    return; // the server stops
                }
            }
        }
    }

    private void endBlockedConnections() {
        try {
            while (true) {
                Thread.sleep(CHECK_INTERVAL);
                long nowNs = System.nanoTime();
                for (var streams : openStreams) streams.endIfBlocked(nowNs);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // the server stops
        }
    }

    private void accept(Socket accepted) throws IOException {
        if (connections.incrementAndGet() > maxConnections) {
            connections.decrementAndGet();
            accepted.close();
            return;
        }
        threads.execute(() -> {
            try {
                serve(accepted);
            } finally {
                connections.decrementAndGet();
            }
        });
    }

    private void serve(Socket accepted) {
        try (accepted) {
            accepted.setTcpNoDelay(true);
            var streams = new TimedStreams(new TimedInput(accepted), new TimedOutput(accepted));
            openStreams.add(streams);
            try {
                new HttpConnection(this, accepted, open(accepted, streams)).serve();
            } finally {
                openStreams.remove(streams);
            }
        } catch (IOException e) {
            LOG.debug("HTTP connection from {} is closed", accepted.getRemoteSocketAddress(), e);
        } catch (RuntimeException e) {
            LOG.error("HTTP connection from {} failed", accepted.getRemoteSocketAddress(), e);
        }
    }

    private SocketStreams open(Socket accepted, TimedStreams streams) throws IOException {
        if (tls == null) return SocketStreams.plain(streams);
        var engine = tls.apply((InetSocketAddress) accepted.getRemoteSocketAddress());
        return TlsStreams.open(streams, engine);
    }

    /// The handler with the longest prefix of the path; null if there is none.
    @Nullable
    HttpHandler handlerOf(String path) {
        for (var each : handlers) if (path.startsWith(each.prefix)) return each.handler;
        return null;
    }

    /// Whether another connection may wait for its next request.
    boolean mayBeIdle() {
        return idleConnections.get() < MAX_IDLE_CONNECTIONS;
    }

    /// A connection waits for its next request, until [#endIdle].
    void beginIdle() {
        idleConnections.incrementAndGet();
    }

    void endIdle() {
        idleConnections.decrementAndGet();
    }

    /// Stops listening, and interrupts the requests in progress, which closes their connections. The port is free
    /// afterwards.
    @Override
    public void close() {
        try {
            socket.close();
            acceptor.join(); // a thread that waits in accept keeps the port until it returns
        } catch (IOException e) {
            LOG.warn("the HTTP port could not be closed", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        threads.shutdownNow();
    }
}
