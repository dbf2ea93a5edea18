package io.millrace.link.bridge.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.TrafficListener;
import com.rabbitmq.client.impl.DefaultExceptionHandler;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A connection to RabbitMQ with one channel, both of which are opened when they are needed. One thread uses it,
/// and any thread may close it.
///
/// The library's own recovery is off: it would hide that deliveries and confirms of the old channel are void.
final class AmqpConnection implements AutoCloseable {

    /// A larger message ends the connection. On its way to a topic, a body is in memory several times.
    static final int MAX_BODY_BYTES =
            (int) Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final Logger LOG = LoggerFactory.getLogger(AmqpConnection.class);
    private static final int TIMEOUT_MS = 10_000;
    private static final int CLOSE_TIMEOUT_MS = 1_000;
    private static final int HEARTBEAT_SECONDS = 10;
    private static final int MAX_FRAME_BYTES = 128 << 10;

    interface Operation<T> {

        T run(Channel channel) throws IOException;
    }

    private final AmqpEndpoint endpoint;
    private final String name;
    private final ConnectionFactory factory;
    private @Nullable Channel channel;

    // These are shared with the thread that closes, and with the thread that reads the socket.
    private volatile @Nullable Socket socket;
    private volatile @Nullable Connection connection;
    private volatile @Nullable String blockReason;
    private volatile boolean isClosed;

    /// @param name     what RabbitMQ shows for the connection
    /// @param listener is called by the thread that reads the socket
    AmqpConnection(AmqpEndpoint endpoint, String name, TrafficListener listener) {
        this.endpoint = endpoint;
        this.name = name;
        factory = endpoint.newFactory();
        factory.setAutomaticRecoveryEnabled(false);
        factory.setThreadFactory(Thread.ofVirtual().factory());
        factory.setConnectionTimeout(TIMEOUT_MS);
        factory.setChannelRpcTimeout(TIMEOUT_MS);
        factory.setRequestedHeartbeat(HEARTBEAT_SECONDS);
        factory.setRequestedFrameMax(MAX_FRAME_BYTES);
        factory.setMaxInboundMessageBodySize(MAX_BODY_BYTES);
        factory.setTrafficListener(listener);
        factory.setSocketConfigurator(factory.getSocketConfigurator().andThen(opened -> socket = opened));
        factory.setExceptionHandler(new DefaultExceptionHandler() {
            @Override
            protected void log(String message, Throwable failure) {
                LOG.debug("{}: {}", name, message, failure); // the user of the channel gets the failure, too
            }
        });
    }

    /// Runs an operation on the channel, which is a new one if the last has failed.
    ///
    /// @throws AmqpException for every failure
    <T> T call(Operation<T> operation) throws AmqpException {
        try {
            if (channel == null || !channel.isOpen())
                channel = connect().openChannel().orElseThrow(() -> new IOException("no channel is free"));
            return operation.run(channel);
        } catch (IOException | TimeoutException | ShutdownSignalException e) {
            var failure = explain(e);
            // after a timeout, a late answer would be taken for that of the next request
            if (!failure.isOfChannel()) disconnect();
            throw failure;
        }
    }

    AmqpException explain(Exception failure) {
        return AmqpException.of(endpoint, failure);
    }

    /// Why RabbitMQ does not read from this connection; empty if it does. Any thread.
    Optional<String> blockReason() {
        var current = connection;
        return Optional.ofNullable(current != null && current.isOpen() ? blockReason : null);
    }

    private Connection connect() throws IOException, TimeoutException {
        var current = connection;
        if (!isClosed && (current == null || !current.isOpen())) {
            blockReason = null;
            current = factory.newConnection(name);
            current.addBlockedListener(reason -> blockReason = reason, () -> blockReason = null);
            connection = current;
        }
        if (isClosed || current == null) throw new IOException("the bridge has stopped");
        return current;
    }

    /// The next call opens another channel.
    void closeChannel() throws IOException {
        if (channel != null) channel.abort();
        channel = null;
    }

    /// The next call connects again.
    void disconnect() {
        channel = null;
        endConnection();
    }

    @Override
    public void close() {
        isClosed = true;
        endConnection();
    }

    /// The library's farewell waits behind a write that RabbitMQ does not read. Closing the socket ends both.
    private void endConnection() {
        var ended = connection;
        connection = null;
        try (var endedSocket = socket) {
            if (ended == null || endedSocket == null) return;
            var farewell = Thread.startVirtualThread(() -> ended.abort(CLOSE_TIMEOUT_MS));
            if (!farewell.join(Duration.ofMillis(CLOSE_TIMEOUT_MS))) endedSocket.setSoLinger(true, 0);
        } catch (IOException e) {
            LOG.debug("{}: could not close the socket", name, e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
