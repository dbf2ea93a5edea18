package io.millrace.link.bridge.runtime;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.queue.NewQueue;
import io.millrace.client.queue.QueueCounts;
import io.millrace.client.queue.QueueCreation;
import io.millrace.client.queue.QueueQueries;
import io.millrace.client.queue.QueueSettings;
import io.millrace.link.bridge.amqp.AmqpPublisher;
import io.millrace.link.bridge.amqp.ExchangeAliases;
import io.millrace.link.bridge.flow.Flow;
import io.millrace.link.bridge.flow.OutboundFlow;
import io.millrace.model.link.BridgeSpec;
import io.millrace.model.link.Lag;
import io.millrace.model.link.Trouble;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A bridge that publishes a topic, for which it has a queue of its own, or that feeds the jobs of a queue to
/// RabbitMQ.
final class Outbound implements Direction {

    private final BridgeParts parts;
    private final boolean hasOwnQueue;
    private final String group;
    private final ShareSource source;
    private final AmqpPublisher publisher;

    Outbound(BridgeParts parts) {
        var spec = parts.spec();
        this.parts = parts;
        this.hasOwnQueue = spec.mode() == BridgeSpec.Mode.PUBLISH;
        this.group = hasOwnQueue ? "link." + parts.link() : spec.local();
        this.source = new ShareSource(parts.kafka(), group);
        this.publisher = new AmqpPublisher(
                parts.endpoint(), parts.link(), spec.remote(), spec.mode().hasExchange());
    }

    @Override
    public String plan() throws IOException, InterruptedException {
        return hasOwnQueue
                ? "to RabbitMQ, from the first record of %s that queue %s has not finished".formatted(topic(), group)
                : "to RabbitMQ, as a worker that reads " + String.join(", ", topicsOfQueue());
    }

    @Override
    public Flow open() throws IOException, InterruptedException {
        if (hasOwnQueue)
            QueueCreation.create(
                    parts.kafka(), new NewQueue(group, parts.spec().local(), null, null, QueueSettings.NONE));
        source.subscribe(hasOwnQueue ? List.of(parts.spec().local()) : topicsOfQueue());
        var aliases = new ExchangeAliases(parts.topology(), parts.spec().remote());
        return new OutboundFlow(source, publisher, parts.route(hasOwnQueue ? topic() : group), aliases, parts.counts());
    }

    private String topic() throws ClientException {
        return LocalNames.requireTopic(parts.kafka().image(), parts.spec().local());
    }

    private List<String> topicsOfQueue() throws IOException, InterruptedException {
        var topics = new QueueQueries(parts.kafka()).describe(group).topics();
        if (topics.isEmpty()) throw new ClientException(new Failure.NoSuchQueue(group));
        return topics;
    }

    @Override
    public Measurement measure() throws IOException, InterruptedException {
        source.renewLocks();
        parts.topology().requireRemote();
        var counts = new QueueQueries(parts.kafka()).describe(group).counts();
        long dead = Objects.requireNonNullElse(counts.dead(), 0L);
        // the dead letters of another queue may be those of its workers
        if (dead == 0 || (!hasOwnQueue && parts.lastRefusal().isEmpty()))
            return new Measurement(lagOf(counts), List.of());
        var reason = "records that were not published are dead letters: %d%s".formatted(dead, parts.lastRefusal());
        return new Measurement(
                lagOf(counts), List.of(new Trouble(reason, "millrace queue redrive " + shellWord(group))));
    }

    private static @Nullable Lag lagOf(QueueCounts counts) {
        if (counts.ready() == null || counts.inFlight() == null || counts.retrying() == null) return null;
        return new Lag(
                counts.ready() + counts.inFlight() + counts.retrying(),
                Objects.requireNonNullElse(counts.oldestAgeMs(System.currentTimeMillis()), 0L));
    }

    @Override
    public Optional<String> blockReason() {
        return publisher.blockReason();
    }

    @Override
    public void disconnect() {
        publisher.close();
    }

    @Override
    public void release() throws InterruptedException {
        source.close();
    }
}
