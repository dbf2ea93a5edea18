package io.millrace.link.bridge.amqp;

import io.millrace.model.link.Trouble;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Lets RabbitMQ remember that a shadow has missed messages, even if no bridge ran then. One thread maintains it,
/// and any thread may ask.
///
/// What the shadow queue drops goes to the dropped queue, where a policy may expire it. So a canary message waits in
/// another queue, and is renewed only while the dropped queue is empty: the canary expires first. Its loss is noted
/// in a stream, which no policy empties. Dropped messages cannot go to the stream themselves, because RabbitMQ's
/// conversion of some headers, such as decimals, crashes the shadow queue.
final class ShadowGaps implements AutoCloseable {

    private final AmqpTopology topology;
    private final String shadowQueue;
    private final String dropped;
    private final String canary;
    private final String expired;
    private final AmqpPublisher toDropped;
    private final AmqpPublisher toCanary;
    private final AmqpPublisher toExpired;

    /// RabbitMQ counts the messages of a stream only every few seconds. The monitor's thread reads this.
    private volatile boolean hasNotedExpiry;

    ShadowGaps(AmqpEndpoint endpoint, String link, AmqpTopology topology, String shadowQueue) {
        this.topology = topology;
        this.shadowQueue = shadowQueue;
        this.dropped = shadowQueue + ".dropped";
        this.canary = shadowQueue + ".canary";
        this.expired = shadowQueue + ".expired";
        this.toDropped = new AmqpPublisher(endpoint, link, dropped, false);
        this.toCanary = new AmqpPublisher(endpoint, link, canary, false);
        this.toExpired = new AmqpPublisher(endpoint, link, expired, false);
    }

    /// Declares the queues, and checks and renews the canary. The stream comes last, so it proves an earlier canary.
    void maintain() throws IOException, InterruptedException {
        declareDropped();
        topology.declareQuorumQueue(
                canary, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", shadowQueue + ".none"));
        if (topology.readyMessages(expired).isEmpty()) {
            hasNotedExpiry = false;
            publish(toCanary, "canary");
            declareExpired();
        } else if (!hasExpired()) {
            // a quorum queue that is slow to answer is counted as empty
            boolean isUncounted = count(canary) == 0;
            if (isUncounted && !takeCanary()) {
                publish(toExpired, "the canary has expired");
                hasNotedExpiry = true;
            } else if (isUncounted || count(dropped) == 0) {
                publish(toCanary, "canary");
                for (long older = count(canary) - 1; older > 0; older--) takeCanary();
            }
        }
    }

    private boolean takeCanary() throws AmqpException {
        return topology.call(channel -> channel.basicGet(canary, true) != null);
    }

    private void declareDropped() throws AmqpException {
        topology.declareQuorumQueue(dropped, Map.of("x-max-length", 1));
    }

    private void declareExpired() throws AmqpException {
        var refusal = topology.refusalOf(
                channel -> channel.queueDeclare(expired, true, false, false, Map.of("x-queue-type", "stream")));
        if (refusal != null) topology.declareQuorumQueue(expired, Map.of()); // RabbitMQ 3.8 has no streams
    }

    /// Records a gap of which RabbitMQ leaves no trace.
    void record(String cause) throws IOException, InterruptedException {
        declareDropped();
        if (count(dropped) == 0) publish(toDropped, cause);
    }

    private void publish(AmqpPublisher publisher, String text) throws IOException, InterruptedException {
        if (!publisher.offer(text)) throw new IOException("a queue " + shadowQueue + ".* in RabbitMQ is unavailable");
    }

    Optional<Trouble> trouble(String topic) throws AmqpException {
        if (count(dropped) > 0)
            return Optional.of(new Trouble(
                    "the shadow queue has overflowed, messages have expired in it, or it was deleted and is declared again: messages may be missing in "
                            + topic,
                    "let the consumers in RabbitMQ finish them, then purge its queue " + dropped));
        if (!hasExpired()) return Optional.empty();
        return Optional.of(new Trouble(
                "a policy in RabbitMQ expires the shadow's messages or queues: messages may be missing in " + topic,
                "exempt ^millrace\\. from it, let the consumers in RabbitMQ finish them, then delete its queue "
                        + expired));
    }

    private boolean hasExpired() throws AmqpException {
        return hasNotedExpiry || count(expired) > 0;
    }

    private long count(String queue) throws AmqpException {
        return topology.readyMessages(queue).orElse(0);
    }

    boolean wasDeclared() throws AmqpException {
        return topology.readyMessages(dropped).isPresent()
                || topology.readyMessages(expired).isPresent();
    }

    String droppedQueue() {
        return dropped;
    }

    Optional<String> blockReason() {
        return toCanary.blockReason().or(toDropped::blockReason).or(toExpired::blockReason);
    }

    void delete() throws AmqpException {
        for (var queue : List.of(dropped, canary, expired)) topology.call(channel -> channel.queueDelete(queue));
    }

    @Override
    public void close() {
        List.of(toDropped, toCanary, toExpired).forEach(AmqpPublisher::close);
    }
}
