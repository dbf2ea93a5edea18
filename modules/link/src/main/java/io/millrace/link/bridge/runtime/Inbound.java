package io.millrace.link.bridge.runtime;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.link.bridge.amqp.AmqpConsumer;
import io.millrace.link.bridge.amqp.AmqpTopology;
import io.millrace.link.bridge.amqp.ExchangeAliases;
import io.millrace.link.bridge.amqp.ShadowQueues;
import io.millrace.link.bridge.amqp.ShadowedExchange;
import io.millrace.link.bridge.flow.BacklogAge;
import io.millrace.link.bridge.flow.Flow;
import io.millrace.link.bridge.flow.InboundFlow;
import io.millrace.model.link.Lag;
import io.millrace.model.link.PlanItem;
import io.millrace.model.link.Trouble;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A bridge that shadows an exchange or drains a queue.
final class Inbound implements Direction {

    private final BridgeParts parts;
    private final AmqpTopology topology;
    private final @Nullable ShadowQueues shadow;
    private final ExchangeAliases aliases;
    private final AmqpConsumer consumer;
    private final TopicTarget target;
    private final BacklogAge age = new BacklogAge();

    /// The flow's thread writes it, and the monitor's reads it.
    private volatile boolean drainsStream;

    Inbound(BridgeParts parts) {
        this.parts = parts;
        this.topology = parts.topology();
        this.shadow = parts.shadow();
        this.aliases = new ExchangeAliases(topology, parts.spec().remote());
        this.consumer = new AmqpConsumer(parts.endpoint(), parts.link(), topology, this::queues);
        this.target = new TopicTarget(parts.kafka(), parts.spec());
    }

    @Override
    public String plan() throws IOException {
        target.requireTopic();
        // a link that exists reports its hazard as a trouble, and can still get new credentials
        boolean isNew = parts.kafka().image().links().find(parts.link()).isEmpty();
        if (shadow == null) {
            if (isNew && topology.isStream()) throw refusal(streamTrouble());
            return "its messages are removed from RabbitMQ";
        }
        var note =
                "from now on; what matches the binding keys no longer counts as unroutable, for mandatory publishers or an alternate exchange";
        var hazard =
                isNew ? new ShadowedExchange(topology, parts.spec()).hazard().orElse(null) : null;
        if (hazard == null) return note;
        if (hazard.harm() != ShadowedExchange.Harm.UNCHECKED) throw refusal(hazard.trouble());
        return PlanItem.withHazard(
                note,
                "%s (%s)".formatted(hazard.trouble().reason(), hazard.trouble().remedy()));
    }

    private static ClientException refusal(Trouble trouble) {
        return new ClientException(new Failure.Conflict(trouble.reason(), trouble.remedy()));
    }

    private Trouble streamTrouble() {
        return new Trouble(
                "%s is a stream, of which --drain gets only what arrives while the bridge is connected"
                        .formatted(parts.spec().remote()),
                "shadow its exchange, or copy it to a quorum queue with a shovel that has x-stream-offset=first, and drain that");
    }

    @Override
    public Flow open() throws IOException {
        var route = parts.route(parts.spec().local());
        if (shadow != null) aliases.add(route.from());
        else drainsStream = topology.isStream();
        return new InboundFlow(consumer, target, route, parts.counts());
    }

    private List<String> queues() {
        return shadow != null ? shadow.consumed() : List.of(parts.spec().remote());
    }

    @Override
    public Measurement measure() throws IOException {
        topology.requireRemote();
        if (drainsStream || (shadow != null && !shadow.isBound())) return new Measurement(null, troubles());
        // a message that is delivered or acknowledged during the question must be in one of the figures
        int heldBefore = consumer.unacknowledged();
        long ready = 0;
        for (var queue : queues())
            ready += topology.readyMessages(queue).orElseThrow(() -> new IOException("RabbitMQ has no queue " + queue));
        long waiting = ready + Math.max(heldBefore, consumer.unacknowledged());
        long ageMs = age.update(parts.counts().finished(), waiting, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        return new Measurement(new Lag(waiting, ageMs), troubles());
    }

    private List<Trouble> troubles() throws IOException {
        var troubles = new ArrayList<Trouble>();
        var local = parts.spec().local();
        if (drainsStream) troubles.add(streamTrouble());
        if (shadow != null) shadow.gap().ifPresent(troubles::add);
        long refused = topology.refusedMessages();
        if (refused > 0)
            troubles.add(new Trouble(
                    "messages that %s has refused wait in RabbitMQ: %d%s"
                            .formatted(local, refused, parts.lastRefusal()),
                    "change the topic, then create a link with --drain %s --local %s"
                            .formatted(topology.refusedQueue(), local)));
        return troubles;
    }

    @Override
    public Optional<String> blockReason() {
        return consumer.blockReason();
    }

    @Override
    public void disconnect() {
        consumer.close();
    }
}
