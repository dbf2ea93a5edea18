package io.millrace.link.bridge.amqp;

import com.rabbitmq.client.BuiltinExchangeType;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.TrafficListener;
import io.millrace.link.bridge.message.Place;
import io.millrace.model.link.BridgeSpec;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks, declares, measures and deletes what a bridge uses in RabbitMQ. Its connection carries no messages, so
/// it is never blocked. The threads of a bridge take turns on it.
public final class AmqpTopology implements AutoCloseable {

    /// For each queue of a bridge. The shadow queue then drops its oldest messages; with a full queue of refused
    /// messages, the bridge waits.
    static final long MAX_QUEUE_BYTES = 1L << 30;

    private final AmqpConnection connection;
    private final String virtualHost;
    private final BridgeSpec spec;
    private final String prefix;

    /// RabbitMQ logs an error for each question about a missing queue, so it is asked only once.
    private boolean mayHaveRefusedQueue = true;

    public AmqpTopology(AmqpEndpoint endpoint, String link, BridgeSpec spec) {
        this.connection = new AmqpConnection(endpoint, "millrace " + link, TrafficListener.NO_OP);
        this.virtualHost = endpoint.virtualHost();
        this.spec = spec;
        this.prefix = "millrace." + link;
    }

    /// Has the messages that the topic has refused. An exchange of this name keeps their routing keys.
    public String refusedQueue() {
        return prefix + ".refused";
    }

    /// The exchange or queue that the bridge names.
    ///
    /// @throws AmqpException if it does not exist
    public synchronized Place requireRemote() throws AmqpException {
        return connection.call(channel -> {
            boolean isExchange = spec.mode().hasExchange();
            if (isExchange) channel.exchangeDeclarePassive(spec.remote());
            else channel.queueDeclarePassive(spec.remote());
            var cluster = channel.getConnection().getServerProperties().get("cluster_name");
            return new Place(cluster + "/" + virtualHost, (isExchange ? "exchange " : "queue ") + spec.remote());
        });
    }

    /// The messages in a queue that no consumer has; empty if there is no such queue.
    public synchronized OptionalLong readyMessages(String queue) throws AmqpException {
        try {
            return OptionalLong.of(connection.call(channel ->
                    Integer.toUnsignedLong(channel.queueDeclarePassive(queue).getMessageCount())));
        } catch (AmqpException e) {
            if (e.isNotFound()) return OptionalLong.empty();
            throw e;
        }
    }

    /// Whether the queue that the bridge names is a stream. AMQP does not tell, but RabbitMQ's reason for refusing
    /// an invalid consumer does. That takes no message, and needs only the permission to read.
    public synchronized boolean isStream() throws AmqpException {
        var refusal = refusalOf(channel -> channel.basicConsume(
                spec.remote(),
                false,
                Map.of("x-priority", "Millrace asks for the type"),
                new DefaultConsumer(channel)));
        if (refusal == null)
            connection.disconnect(); // a server that has accepted the consumer takes its deliveries back
        return refusal != null
                && (refusal.mentions("rabbit_stream_queue") || refusal.mentions("prefetch count is not set"));
    }

    /// How many messages are in [#refusedQueue].
    public synchronized long refusedMessages() throws AmqpException {
        if (!mayHaveRefusedQueue) return 0;
        var count = readyMessages(refusedQueue());
        mayHaveRefusedQueue = count.isPresent();
        return count.orElse(0);
    }

    synchronized void declareRefusedQueue() throws AmqpException {
        mayHaveRefusedQueue = true;
        declareQuorumQueue(refusedQueue(), Map.of("x-overflow", "reject-publish"));
        connection.call(channel -> {
            // it is deleted with its last binding, and so with the queue
            channel.exchangeDeclare(refusedQueue(), BuiltinExchangeType.FANOUT, true, true, Map.of());
            return channel.queueBind(refusedQueue(), refusedQueue(), "");
        });
    }

    /// A quorum queue survives the loss of a node, and keeps transient messages over a restart.
    synchronized void declareQuorumQueue(String queue, Map<String, Object> own) throws AmqpException {
        var arguments = new TreeMap<>(own);
        arguments.put("x-queue-type", "quorum");
        arguments.put("x-max-length-bytes", MAX_QUEUE_BYTES);
        arguments.put("x-delivery-limit", Integer.MAX_VALUE);
        connection.call(channel -> channel.queueDeclare(queue, true, false, false, arguments));
    }

    synchronized <T> T call(AmqpConnection.Operation<T> operation) throws AmqpException {
        return connection.call(operation);
    }

    /// Runs an operation, and returns why RabbitMQ has refused it; null if it has not.
    ///
    /// @throws AmqpException if the connection fails
    @Nullable
    AmqpException refusalOf(AmqpConnection.Operation<?> operation) throws AmqpException {
        try {
            call(operation);
            return null;
        } catch (AmqpException e) {
            if (e.isOfChannel()) return e;
            throw e;
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
