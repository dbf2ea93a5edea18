package io.millrace.link.bridge.amqp;

import io.millrace.link.bridge.flow.InboundFlow;
import io.millrace.link.bridge.flow.Outcome;
import io.millrace.link.bridge.message.AmqpMessage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The queues that an inbound bridge reads. One thread uses it, and any thread may ask for figures or close it.
public final class AmqpConsumer implements InboundFlow.Source, AutoCloseable {

    private final AmqpEndpoint endpoint;
    private final String link;
    private final AmqpTopology topology;
    private final Supplier<List<String>> queues;
    private final AmqpPublisher refused;

    /// Null until the next poll. Other threads count its deliveries, and close it.
    private volatile @Nullable Subscription subscription;

    /// @param queues those with older messages first. The first is consumed at once, and the others when it is idle
    public AmqpConsumer(AmqpEndpoint endpoint, String link, AmqpTopology topology, Supplier<List<String>> queues) {
        this.endpoint = endpoint;
        this.link = link;
        this.topology = topology;
        this.queues = queues;
        this.refused = new AmqpPublisher(endpoint, link, topology.refusedQueue(), true);
    }

    @Override
    public List<InboundFlow.Delivery> poll(long maxBytes) throws IOException, InterruptedException {
        try {
            var current = subscription;
            if (current == null) {
                current = new Subscription(endpoint, link);
                subscription = current;
            }
            var names = queues.get();
            if (!names.isEmpty()) current.consume(names.getFirst());
            var deliveries = current.poll(maxBytes);
            if (deliveries.isEmpty()) for (var queue : names) current.consume(queue);
            return deliveries;
        } catch (AmqpException e) {
            unsubscribe();
            throw e;
        }
    }

    @Override
    public void setAside(AmqpMessage message) throws IOException, InterruptedException {
        topology.declareRefusedQueue();
        if (!(refused.publish(List.of(message)).getFirst() instanceof Outcome.Stored))
            throw new IOException("the topic refuses a message, and queue %s in RabbitMQ does not take it either"
                    .formatted(topology.refusedQueue()));
    }

    /// How many messages are on their way. RabbitMQ does not count them as ready.
    public int unacknowledged() {
        var current = subscription;
        return current == null ? 0 : current.unacknowledged();
    }

    /// Why RabbitMQ blocks a message that is being set aside; empty if it does not.
    public Optional<String> blockReason() {
        return refused.blockReason();
    }

    private void unsubscribe() {
        var ended = subscription;
        subscription = null;
        if (ended != null) ended.close();
    }

    @Override
    public void close() {
        unsubscribe();
        refused.close();
    }
}
