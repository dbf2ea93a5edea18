package io.millrace.net;

import io.millrace.model.system.Errno;
import io.millrace.net.DialHandler.EndReason;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens one outbound connection, and represents it until it ends. Belongs to one loop.
///
/// It is in one of three states: connecting (`socket` is registered with the selector), open (`connection` is
/// set), or ended. The handler is called from the selector's queue or the task queue, never from within
/// [Dialer#dial].
final class Connector extends SelectionHandler implements ConnectionOwner, OutboundConnection {

    private static final Logger LOG = LoggerFactory.getLogger(Connector.class);

    private final FairQueue.Flow<SelectionHandler> flow = new FairQueue.Flow<>(true);
    private final SelectorDriver driver;
    private final InetSocketAddress remoteAddress;
    private final String name;
    private final DialHandler handler;
    private @Nullable SocketChannel socket;
    private @Nullable SelectionKey key;
    private Loop.@Nullable Timer deadline;
    private @Nullable IOException failure;
    private @Nullable SocketConnection connection;
    private boolean ended;

    Connector(SelectorDriver driver, InetSocketAddress remoteAddress, String name, DialHandler handler) {
        this.driver = driver;
        this.remoteAddress = remoteAddress;
        this.name = name;
        this.handler = handler;
    }

    /// Starts to connect. The outcome is handled in a later iteration, even if it is known at once.
    void connect(Duration timeout) {
        Runnable giveUp = () -> fail(EndReason.UNREACHABLE, "no connection within " + timeout);
        // At the end of the iteration: the connection may have opened while the loop was busy.
        deadline = driver.loop().schedule(timeout.toNanos(), () -> driver.loop().atIterationEnd(giveUp));
        try {
            var newSocket = SocketChannel.open();
            socket = newSocket;
            newSocket.configureBlocking(false);
            newSocket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            KeepAlive.enable(newSocket);
            key = driver.register(newSocket, this);
            if (newSocket.connect(remoteAddress)) {
                driver.enqueue(this, SelectionKey.OP_CONNECT);
            } else {
                key.interestOps(SelectionKey.OP_CONNECT);
            }
        } catch (IOException e) {
            failure = e;
            driver.enqueue(this, SelectionKey.OP_CONNECT);
        }
    }

    @Override
    FairQueue.Flow<SelectionHandler> flow() {
        return flow;
    }

    @Override
    void onReady(int ops) {
        if (ended || connection != null) return;
        try {
            if (failure != null) throw failure;
            if (socket != null && key != null && socket.finishConnect()) onConnected(socket, key);
        } catch (IOException e) {
            fail(isRefusal(e) ? EndReason.REFUSED : EndReason.UNREACHABLE, e.toString());
        }
    }

    private void onConnected(SocketChannel socket, SelectionKey key) throws IOException {
        var localAddress = (InetSocketAddress) socket.getLocalAddress();
        // If no process listens on an ephemeral port, the kernel may bind this socket to it and connect it to
        // itself.
        if (localAddress.equals(remoteAddress)) throw new ConnectException("the socket was connected to itself");
        if (deadline != null) deadline.cancel();
        key.interestOps(SelectionKey.OP_READ);
        var info = new SocketConnection.ConnectionInfo(SocketConnection.nextId(), remoteAddress, localAddress);
        connection = driver.open(new Transport.Plain(socket), key, this, info);
        driver.countDialAttempt(name, "opened");
        try {
            handler.onOpened();
        } catch (Throwable thrown) {
            connection.fail(thrown);
        }
    }

    /// Ends the attempt to connect without a connection.
    private void fail(EndReason reason, String details) {
        if (ended || connection != null) return;
        ended = true;
        if (deadline != null) deadline.cancel();
        if (key != null) key.cancel();
        try {
            if (socket != null) socket.close();
        } catch (IOException e) {
            LOG.debug("the socket of a failed connection to {} could not be closed", remoteAddress, e);
        }
        driver.countDialAttempt(name, reason.name().toLowerCase(Locale.ROOT));
        driver.loop().execute(() -> handler.onEnded(reason, details));
    }

    @Override
    public void onFrame(SocketConnection source, ReceivedFrame frame) {
        handler.onFrame(frame);
    }

    @Override
    public void onClosing(SocketConnection closing) {
        ended = true;
    }

    @Override
    public void onClosed(SocketConnection closed, String details) {
        handler.onEnded(EndReason.CLOSED, details);
    }

    @Override
    public Traffic traffic() {
        return handler.traffic();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    @Override
    public void send(OutboundFrame frame) {
        openConnection().send(frame);
    }

    @Override
    public long unsentBytes() {
        return connection == null ? 0 : connection.unsentBytes();
    }

    @Override
    public void setMaxFrameBytes(int maxBytes) {
        openConnection().setMaxFrameBytes(maxBytes);
    }

    @Override
    public void encrypt(Runnable onEncrypted) {
        openConnection().encrypt(onEncrypted);
    }

    @Override
    public void startTls(TlsClient client, Runnable onEncrypted) {
        // Not on the thread for other nodes: a foreign server must not delay their handshakes.
        openConnection()
                .upgrade(() -> client.createEngine(remoteAddress.getPort()), driver.tlsThreads(false), onEncrypted);
    }

    @Override
    public byte[] keyingMaterial() {
        return openConnection().keyingMaterial();
    }

    @Override
    public void close(String details) {
        if (connection == null) {
            fail(EndReason.CLOSED, details);
        } else {
            connection.close(details);
        }
    }

    private SocketConnection openConnection() {
        if (connection == null)
            throw new IllegalStateException("the connection to " + remoteAddress + " is not open yet");
        return connection;
    }

    /// The JDK reports a connect timeout of the kernel as a [ConnectException] too; that is no refusal.
    private static boolean isRefusal(IOException e) {
        return e instanceof ConnectException && Errno.isReasonOf(e, Errno.ECONNREFUSED);
    }
}
