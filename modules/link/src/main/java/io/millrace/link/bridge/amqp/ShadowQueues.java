package io.millrace.link.bridge.amqp;

import io.millrace.model.link.BridgeSpec;
import io.millrace.model.link.Trouble;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The queues through which a bridge shadows an exchange. One thread maintains them, and any thread may ask.
///
/// Invariant: the queue that is bound drops messages when it is full, because rejecting them would fail the
/// publishers. It is a quorum queue, which survives the loss of a node. But for a quorum queue, the `overflow` of a
/// policy overrides the argument, and AMQP does not show policies. So a quorum queue of length 0 serves as a probe.
/// While the probe rejects messages, a classic queue is bound instead, whose argument overrides the policy.
public final class ShadowQueues implements AutoCloseable {

    /// An exchange that is deleted and declared again has lost its bindings, and AMQP cannot list them. So the
    /// exchange is checked and bound again after this many rounds.
    private static final int REBIND_INTERVAL = 6;

    /// The first message fills the probe. One rejection may also be due to an election.
    private static final int PROBE_MESSAGES = 3;

    /// @param queue null if the exchange must not have a shadow
    private record Binding(@Nullable String queue, List<Trouble> troubles) {}

    private final AmqpTopology topology;
    private final BridgeSpec spec;
    private final String quorumQueue;
    private final String classicQueue;
    private final String probeQueue;
    private final ShadowedExchange exchange;
    private final ShadowGaps gaps;
    private final AmqpPublisher probe;
    private ShadowedExchange.@Nullable Hazard hazard;
    private long rounds;

    /// Whether messages have waited in the quorum queue since the last probe, so that it may have been full.
    private boolean hadBacklog;

    // The flow, the monitor and the status read these.
    private volatile List<String> declared = List.of();
    private volatile Binding binding = new Binding(null, List.of());

    /// @param id of the link: links of the same name in two clusters must not share a shadow queue
    public ShadowQueues(AmqpEndpoint endpoint, String link, Uuid id, BridgeSpec spec, AmqpTopology topology) {
        this.topology = topology;
        this.spec = spec;
        this.quorumQueue = "millrace." + link + "." + id;
        this.classicQueue = quorumQueue + ".classic";
        this.probeQueue = quorumQueue + ".probe";
        this.exchange = new ShadowedExchange(topology, spec);
        this.gaps = new ShadowGaps(endpoint, link, topology, quorumQueue);
        this.probe = new AmqpPublisher(endpoint, link, probeQueue, false);
    }

    /// Declares what is missing, and binds the queue that does no harm. Waits while RabbitMQ blocks publishers.
    ///
    /// @param isUpgraded whether every node that may take the bridge over knows the classic queue
    public void maintain(boolean isUpgraded) throws IOException, InterruptedException {
        boolean isDue = rounds % REBIND_INTERVAL == 0;
        if (isDue) hazard = exchange.hazard().orElse(null);
        declareMissing();
        gaps.maintain();
        var wanted = choose(isUpgraded);
        if (isDue || !wanted.equals(binding)) bindOnly(wanted.queue());
        binding = wanted;
        hadBacklog = false;
        rounds++;
    }

    private void declareMissing() throws IOException, InterruptedException {
        var queues = declared;
        if (queues.isEmpty())
            queues = topology.readyMessages(classicQueue).isPresent()
                    ? List.of(quorumQueue, classicQueue)
                    : List.of(quorumQueue);
        for (var queue : queues) {
            var ready = topology.readyMessages(queue);
            hadBacklog |= queue.equals(quorumQueue) && ready.orElse(0) > 0;
            if (ready.isPresent()) continue;
            binding = new Binding(null, binding.troubles());
            // the queues for gaps come second, so they are there only if the shadow queue was
            if (gaps.wasDeclared()) gaps.record("queue " + queue + " was deleted");
            declare(queue);
        }
        declared = queues;
    }

    private void declare(String queue) throws AmqpException {
        var arguments = new TreeMap<String, Object>();
        arguments.put("x-max-length", spec.shadowLimit());
        arguments.put("x-overflow", "drop-head");
        arguments.put("x-dead-letter-exchange", "");
        arguments.put("x-dead-letter-routing-key", gaps.droppedQueue());
        if (queue.equals(quorumQueue)) {
            topology.declareQuorumQueue(queue, arguments);
        } else {
            arguments.put("x-queue-type", "classic");
            arguments.put("x-max-length-bytes", AmqpTopology.MAX_QUEUE_BYTES);
            topology.call(channel -> channel.queueDeclare(queue, true, false, false, arguments));
        }
    }

    private Binding choose(boolean isUpgraded) throws IOException, InterruptedException {
        var troubles = new ArrayList<Trouble>();
        if (hazard != null) {
            troubles.add(hazard.trouble());
            if (hazard.harm() == ShadowedExchange.Harm.CERTAIN) return new Binding(null, troubles);
        }
        if (!quorumQueuesReject()) return new Binding(quorumQueue, troubles);
        if (hadBacklog && !classicQueue.equals(binding.queue()))
            gaps.record("queue " + quorumQueue + " may have rejected messages");
        var effect = isUpgraded
                ? "the shadow uses a classic queue, which fails with its node and loses transient messages at a restart"
                : "a full shadow queue rejects the publishers, until `millrace cluster upgrade` has run";
        troubles.add(new Trouble(
                "a policy in RabbitMQ has overflow=reject-publish, so " + effect,
                "give the queues that match ^millrace\\. a policy of higher priority without overflow"));
        return new Binding(isUpgraded ? classicQueue : quorumQueue, troubles);
    }

    private boolean quorumQueuesReject() throws IOException, InterruptedException {
        topology.declareQuorumQueue(
                probeQueue,
                Map.of(
                        "x-max-length",
                        0,
                        "x-overflow",
                        "drop-head",
                        // or a policy would send the messages to the dead letters of an application
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        quorumQueue + ".none"));
        for (int i = 0; i < PROBE_MESSAGES; i++) if (probe.offer("probe") && i > 0) return false;
        return true;
    }

    /// The new binding comes first, so a change doubles a few messages instead of missing them.
    private void bindOnly(@Nullable String wanted) throws AmqpException {
        if (classicQueue.equals(wanted)) {
            declare(classicQueue);
            declared = List.of(quorumQueue, classicQueue);
        }
        for (var key : spec.bindingKeys()) {
            if (wanted != null) topology.call(channel -> channel.queueBind(wanted, spec.remote(), key));
            for (var queue : declared)
                if (!queue.equals(wanted)) topology.call(channel -> channel.queueUnbind(queue, spec.remote(), key));
        }
    }

    /// The queues to consume; none before the first round. The bound queue has the newest messages, and comes last.
    public List<String> consumed() {
        return quorumQueue.equals(binding.queue()) ? declared.reversed() : declared;
    }

    /// Whether new messages of the exchange reach one of the queues.
    public boolean isBound() {
        return binding.queue() != null;
    }

    /// What the last round has found.
    public List<Trouble> troubles() {
        return binding.troubles();
    }

    /// Asks RabbitMQ whether the shadow has missed messages.
    public Optional<Trouble> gap() throws AmqpException {
        return declared.isEmpty() ? Optional.empty() : gaps.trouble(spec.local());
    }

    /// Why RabbitMQ blocks [#maintain]; empty if it does not.
    public Optional<String> blockReason() {
        return probe.blockReason().or(gaps::blockReason);
    }

    /// With which the names of all these queues begin.
    public String name() {
        return quorumQueue;
    }

    /// Deletes the queues. Refused messages stay, since they may exist nowhere else.
    public void delete() throws AmqpException {
        for (var queue : List.of(quorumQueue, classicQueue, probeQueue))
            topology.call(channel -> channel.queueDelete(queue));
        gaps.delete();
    }

    @Override
    public void close() {
        probe.close();
        gaps.close();
    }
}
