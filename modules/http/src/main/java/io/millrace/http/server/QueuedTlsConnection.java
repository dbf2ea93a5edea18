package io.millrace.http.server;

import io.millrace.model.system.ClientSocket;
import io.millrace.model.system.SetupQueue;
import java.nio.channels.Channel;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Connector;

/// A TLS connection whose first message waits in a [SetupQueue]. The answer to it has the costly signature, which Jetty
/// would compute on the threads that also read the requests of all other connections.
final class QueuedTlsConnection extends SslConnection {

    /// Half of the cores, so that the others serve the clients that are connected.
    private static final int THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    /// Beyond this, the connection that has waited longest is closed.
    private static final int MAX_WAITING = 20_000;

    private static final String NO_CIPHER_SUITE = "SSL_NULL_WITH_NULL_NULL";

    private final Executor handshakes;

    /// Set once by a thread of Jetty, and read by all of them.
    private volatile boolean hasBegun;

    QueuedTlsConnection(Connector connector, EndPoint endPoint, SSLEngine engine, Executor handshakes) {
        super(connector.getByteBufferPool(), connector.getExecutor(), null, endPoint, engine);
        this.handshakes = handshakes;
    }

    /// The queue for the connections of one port. Its threads end when they are idle.
    static Executor newQueue() {
        var threads = Executors.newCachedThreadPool(
                Thread.ofPlatform().name("http-handshake-", 0).daemon().factory());
        return new SetupQueue(threads, THREADS, MAX_WAITING, System::nanoTime);
    }

    @Override
    public void onFillable() {
        if (!hasBegun) hasBegun = hasAnsweredFirstMessage();
        if (hasBegun) super.onFillable();
        else handshakes.execute(new SetupQueue.FirstStep(super::onFillable, this::hasClientGone, getEndPoint()::close));
    }

    /// The first message may arrive in parts. A cipher suite is chosen when it is complete.
    private boolean hasAnsweredFirstMessage() {
        var begun = getSSLEngine().getHandshakeSession();
        var session = begun == null ? getSSLEngine().getSession() : begun;
        return !session.getCipherSuite().equals(NO_CIPHER_SUITE);
    }

    private boolean hasClientGone() {
        return getEndPoint().getTransport() instanceof Channel socket && ClientSocket.hasEnded(socket);
    }
}
