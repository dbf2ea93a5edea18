package io.millrace.link.bridge.amqp;

import java.io.IOException;
import java.util.Map;

/// Gets what a shadow queue drops, so that a gap shows even if no bridge ran then. It is a stream, since a policy
/// that expires the shadow's messages would expire them in any other queue, too. The threads of a bridge share it.
final class DroppedQueue implements AutoCloseable {

    /// A stream deletes its oldest segments at the limit, but never its last.
    private static final Map<String, Object> STREAM = Map.of(
            "x-queue-type", "stream", "x-max-length-bytes", 16 << 20, "x-stream-max-segment-size-bytes", 4 << 20);

    private final AmqpTopology topology;
    private final String name;
    private final AmqpPublisher publisher;

    /// RabbitMQ counts the messages of a stream only every few seconds. The monitor's thread reads and resets this.
    private volatile boolean hasUncountedGap;

    DroppedQueue(AmqpEndpoint endpoint, String link, AmqpTopology topology, String name) {
        this.topology = topology;
        this.name = name;
        this.publisher = new AmqpPublisher(endpoint, link, name, false);
    }

    /// Nodes of older releases insist on a quorum queue, and RabbitMQ 3.8 has no streams. A quorum queue is
    /// replaced only while it is empty.
    void declare(boolean mayBeStream) throws AmqpException {
        if (mayBeStream) {
            AmqpConnection.Operation<?> declaration = channel -> channel.queueDeclare(name, true, false, false, STREAM);
            var refusal = topology.refusalOf(declaration);
            if (refusal != null && refusal.mentions("inequivalent arg") && !hasGap()) {
                topology.call(channel -> channel.queueDelete(name));
                refusal = topology.refusalOf(declaration);
            }
            if (refusal == null) return;
            if (!refusal.isInvalid()) throw refusal;
        }
        topology.declareQuorumQueue(name, Map.of("x-max-length", 1));
    }

    /// Records a gap of which RabbitMQ leaves no trace.
    void recordGap(String cause) throws IOException, InterruptedException {
        if (hasGap()) return;
        if (!publisher.offer(cause)) throw new IOException("queue %s in RabbitMQ is unavailable".formatted(name));
        hasUncountedGap = true;
    }

    boolean hasGap() throws AmqpException {
        var count = topology.readyMessages(name);
        if (count.isEmpty() || count.getAsLong() > 0) hasUncountedGap = false;
        return hasUncountedGap || count.orElse(0) > 0;
    }

    boolean exists() throws AmqpException {
        return topology.readyMessages(name).isPresent();
    }

    String name() {
        return name;
    }

    @Override
    public void close() {
        publisher.close();
    }
}
