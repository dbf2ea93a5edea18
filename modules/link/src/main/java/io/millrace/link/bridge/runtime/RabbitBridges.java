package io.millrace.link.bridge.runtime;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.link.bridge.Bridges;
import io.millrace.link.bridge.amqp.AmqpEndpoint;
import io.millrace.link.bridge.amqp.AmqpException;
import io.millrace.link.bridge.amqp.AmqpTopology;
import io.millrace.link.bridge.amqp.ShadowQueues;
import io.millrace.metadata.image.Link;
import io.millrace.model.Promise;
import io.millrace.model.link.BridgeSpec;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.PlanItem;
import io.millrace.model.link.SourceConfig;
import io.millrace.net.Loop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the bridges of a node. All their work is done on virtual threads, including the loading of RabbitMQ's
/// client. Any thread may call it.
public final class RabbitBridges implements Bridges, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RabbitBridges.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration DELETE_RETRY_DELAY = Duration.ofSeconds(10);
    private static final int MAX_DELETE_ATTEMPTS = 60;

    /// Requests with the rights of this node, on connections of their own.
    public interface Session extends KafkaSession, AutoCloseable {

        @Override
        void close();
    }

    private final Function<String, Session> sessions;

    /// The thread of each bridge, until a later start finds that it has ended.
    private final Map<RunningBridge, Thread> bridges = new ConcurrentHashMap<>();

    /// @param sessions opens a session for a purpose
    public RabbitBridges(Function<String, Session> sessions) {
        this.sessions = sessions;
    }

    @Override
    public Running start(Link link, SourceConfig config) {
        bridges.values().removeIf(thread -> !thread.isAlive());
        var predecessors = threadsOf(link);
        var bridge = new RunningBridge(link);
        bridges.put(bridge, BridgeThreads.start(link.name(), () -> {
            for (var predecessor : predecessors) predecessor.join(CLOSE_TIMEOUT.toMillis());
            try (var kafka = sessions.apply("bridge " + link.name())) {
                bridge.run(config, kafka);
            }
        }));
        return bridge;
    }

    private List<Thread> threadsOf(Link link) {
        return bridges.entrySet().stream()
                .filter(entry -> entry.getKey().belongsTo(link))
                .map(Map.Entry::getValue)
                .toList();
    }

    @Override
    public Promise<LinkAnswer> plan(String name, LinkSpec spec, SourceConfig config, Loop loop) {
        var promise = new Promise<LinkAnswer>();
        BridgeThreads.start(name, () -> {
            var answer = check(name, spec, config);
            loop.execute(() -> promise.complete(answer));
        });
        return promise;
    }

    private LinkAnswer check(String name, LinkSpec spec, SourceConfig config) throws InterruptedException {
        if (!spec.topics().included().isEmpty()
                || !spec.prefix().isEmpty()
                || spec.copiesAcls()
                || spec.startMs() != LinkSpec.FROM_BEGINNING)
            return new LinkAnswer.Failed(
                    Errors.INVALID_REQUEST,
                    "a bridge takes no patterns, prefix, start time or ACLs; name its topic with --local");
        try (var kafka = sessions.apply("bridge " + name)) {
            return planOf(BridgeParts.of(name, Uuid.ZERO_UUID, spec, config, kafka));
        } catch (IllegalArgumentException e) {
            return new LinkAnswer.Failed(Errors.INVALID_REQUEST, String.valueOf(e.getMessage()));
        } catch (AmqpException e) {
            return new LinkAnswer.Failed(
                    e.isNotFound() ? Errors.RESOURCE_NOT_FOUND : Errors.BROKER_NOT_AVAILABLE,
                    String.valueOf(e.getMessage()));
        } catch (ClientException e) {
            var advice = e.failure() instanceof Failure.Conflict conflict ? "; " + conflict.advice() : "";
            return new LinkAnswer.Failed(
                    e.failure().isTemporary() ? Errors.REQUEST_TIMED_OUT : Errors.INVALID_REQUEST,
                    e.getMessage() + advice);
        } catch (IOException e) {
            return new LinkAnswer.Failed(Errors.REQUEST_TIMED_OUT, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.warn("link {}: could not check the bridge", name, e);
            return new LinkAnswer.Failed(Errors.BROKER_NOT_AVAILABLE, "could not check the bridge: " + e);
        }
    }

    private static LinkAnswer planOf(BridgeParts parts) throws IOException, InterruptedException {
        var spec = parts.spec();
        var direction = parts.newDirection();
        try (var topology = parts.topology()) {
            topology.requireRemote();
            var kind = spec.mode().hasExchange() ? PlanItem.Kind.EXCHANGE : PlanItem.Kind.QUEUE;
            return new LinkAnswer.Plan(
                    "", List.of(PlanItem.copied(kind, spec.remote(), spec.local(), direction.plan())));
        } finally {
            direction.release();
        }
    }

    @Override
    public void onDeleted(Link link, SourceConfig config) {
        if (!link.spec().bridge().containsKey(BridgeSpec.Mode.SHADOW.option())) return;
        var running = threadsOf(link);
        BridgeThreads.start(link.name(), () -> {
            // a bridge that still runs would declare the queue again
            for (var thread : running) thread.join();
            deleteShadowQueue(link, config);
        });
    }

    private static void deleteShadowQueue(Link link, SourceConfig config) throws InterruptedException {
        for (int attempt = 1; attempt <= MAX_DELETE_ATTEMPTS; attempt++) {
            try {
                deleteOnce(link, AmqpEndpoint.parse(link.spec().from(), config));
                return;
            } catch (AmqpException | IllegalArgumentException e) {
                if (attempt == 1 || attempt == MAX_DELETE_ATTEMPTS)
                    LOG.warn(
                            "link {}: the queues with {} in their names are left in RabbitMQ: {}",
                            link.name(),
                            link.id(),
                            e.getMessage());
            }
            Thread.sleep(DELETE_RETRY_DELAY);
        }
    }

    private static void deleteOnce(Link link, AmqpEndpoint endpoint) throws AmqpException {
        var spec = BridgeSpec.parse(link.spec().bridge());
        try (var topology = new AmqpTopology(endpoint, link.name(), spec);
                var shadow = new ShadowQueues(endpoint, link.name(), link.id(), spec, topology)) {
            shadow.delete();
            LOG.info("link {}: deleted queue {} in RabbitMQ", link.name(), shadow.name());
        }
    }

    /// Stops all bridges, and gives them a moment to finish their batches.
    @Override
    public void close() {
        bridges.keySet().forEach(RunningBridge::stop);
        long deadlineNs = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
        try {
            for (var thread : bridges.values())
                if (!thread.join(Duration.ofNanos(deadlineNs - System.nanoTime())))
                    LOG.info("{} has not finished its batch", thread.getName());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
