package io.millrace.link.bridge.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Command;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.TrafficListener;
import io.millrace.link.bridge.flow.InboundFlow;
import io.millrace.link.bridge.message.AmqpMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Consumes queues on one channel of one connection, and ends with either. The library's threads add deliveries,
/// and the thread of the flow takes them.
///
/// RabbitMQ limits only the number of deliveries. So the socket is not read while too many bytes wait here.
final class Subscription implements TrafficListener, AutoCloseable {

    private static final int PREFETCH = 500;
    private static final int MAX_QUEUES = 2;
    private static final int MAX_BUFFERED_BYTES = 8 << 20;
    private static final long POLL_MS = 500;

    private final AmqpConnection connection;
    private final BlockingQueue<InboundFlow.Delivery> deliveries = new ArrayBlockingQueue<>(MAX_QUEUES * PREFETCH);
    private final Set<String> queues = new HashSet<>();
    private final Semaphore freeBytes = new Semaphore(MAX_BUFFERED_BYTES);
    private final AtomicInteger unacknowledged = new AtomicInteger();
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    Subscription(AmqpEndpoint endpoint, String link) {
        connection = new AmqpConnection(endpoint, "millrace " + link + " consumer", this);
    }

    /// Does nothing if the queue is consumed already.
    void consume(String queue) throws AmqpException {
        if (!queues.add(queue)) return;
        connection.call(channel -> {
            channel.basicQos(PREFETCH);
            return channel.basicConsume(
                    queue,
                    false,
                    (_, delivery) -> onDelivery(channel, delivery),
                    _ -> fail(new IOException("queue " + queue + " was deleted or is unavailable")),
                    (_, signal) -> fail(signal));
        });
    }

    /// @throws AmqpException when the subscription has ended
    List<InboundFlow.Delivery> poll(long maxBytes) throws AmqpException, InterruptedException {
        var cause = failure.get();
        if (cause != null) throw connection.explain(cause);
        var taken = new ArrayList<InboundFlow.Delivery>();
        long bytes = 0;
        var next = deliveries.poll(POLL_MS, TimeUnit.MILLISECONDS);
        while (next != null) {
            taken.add(next);
            freeBytes.release(Math.min(next.message().body().remaining(), MAX_BUFFERED_BYTES));
            bytes += next.message().sizeBytes();
            next = bytes < maxBytes && taken.size() < PREFETCH ? deliveries.poll() : null;
        }
        return taken;
    }

    /// How many messages RabbitMQ has delivered and still keeps.
    int unacknowledged() {
        return failure.get() == null ? unacknowledged.get() : 0;
    }

    private void onDelivery(Channel channel, Delivery delivery) {
        var envelope = delivery.getEnvelope();
        var message = ContentHeaders.read(envelope.getRoutingKey(), delivery.getProperties(), delivery.getBody())
                .withoutHeaders(List.of(ContentHeaders.TAG));
        unacknowledged.incrementAndGet();
        if (failure.get() == null
                && !deliveries.offer(new TaggedDelivery(envelope.getDeliveryTag(), this, channel, message)))
            fail(new IOException("more messages were delivered than the prefetch allows"));
    }

    private record TaggedDelivery(long tag, Subscription owner, Channel channel, AmqpMessage message)
            implements InboundFlow.Delivery {

        @Override
        public void acknowledge() {
            try {
                channel.basicAck(tag, false);
                owner.unacknowledged.decrementAndGet();
            } catch (IOException | ShutdownSignalException e) {
                owner.fail(Objects.requireNonNullElse(channel.getCloseReason(), e));
            }
        }
    }

    @Override
    public void read(Command command) {
        if (command.getMethod() instanceof AMQP.Basic.Deliver && failure.get() == null)
            freeBytes.acquireUninterruptibly(Math.min(command.getContentBody().length, MAX_BUFFERED_BYTES));
    }

    @Override
    public void write(Command command) {
        // only what is read takes memory
    }

    private void fail(Exception cause) {
        if (failure.compareAndSet(null, cause)) freeBytes.release(MAX_BUFFERED_BYTES);
    }

    @Override
    public void close() {
        fail(new IOException("the bridge has stopped"));
        connection.close();
    }
}
