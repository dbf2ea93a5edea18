package io.millrace.link.bridge.runtime;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.link.bridge.Bridges;
import io.millrace.link.bridge.amqp.AmqpException;
import io.millrace.link.bridge.flow.Flow;
import io.millrace.link.bridge.flow.FlowCounts;
import io.millrace.metadata.image.Link;
import io.millrace.model.ByteRateLimiter;
import io.millrace.model.RetryDelay;
import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.SourceConfig;
import io.millrace.model.link.Trouble;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A bridge on this node. One virtual thread runs its flow, and a second, the monitor, measures it. Any thread may
/// ask for the status, which never waits for either. A paused link has neither.
final class RunningBridge implements Bridges.Running {

    private static final Logger LOG = LoggerFactory.getLogger(RunningBridge.class);
    private static final long MAX_BATCH_BYTES = 512 << 10;
    private static final RetryDelay RETRY_DELAY = new RetryDelay(100, 5_000);
    private static final long MEASURE_INTERVAL_MS = 1_000;

    /// An older measurement says nothing about the lag.
    private static final long MAX_MEASUREMENT_AGE_NS = TimeUnit.SECONDS.toNanos(5);

    /// For so long a bridge that is stopped may finish its batch, which otherwise is carried twice.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private record Sample(Direction.Measurement measurement, long timeNs) {}

    private final Link link;
    private final CountDownLatch stopped = new CountDownLatch(1);

    // The bridge's threads write these, and the status reads them.
    private volatile @Nullable BridgeParts parts;
    private volatile @Nullable ShadowUpkeep upkeep;
    private volatile @Nullable Direction openDirection;
    private volatile @Nullable Trouble flowTrouble;
    private volatile @Nullable Sample sample;

    RunningBridge(Link link) {
        this.link = link;
    }

    /// Runs the bridge on further threads, and returns when it is stopped and has closed its connections.
    void run(SourceConfig config, KafkaSession kafka) throws InterruptedException {
        BridgeParts created;
        try {
            created = BridgeParts.of(link.name(), link.id(), link.spec(), config, kafka);
        } catch (IllegalArgumentException e) {
            report(new Trouble(String.valueOf(e.getMessage()), "millrace link alter " + link.name()));
            return;
        }
        parts = created;
        var shadow = created.shadow();
        var started = shadow == null ? null : new ShadowUpkeep(created, shadow, stopped);
        upkeep = started;
        try (var _ = created.topology()) {
            if (link.isPaused()) stopped.await();
            else runFlow(created);
        } finally {
            if (started != null) started.close();
        }
    }

    private void runFlow(BridgeParts created) throws InterruptedException {
        var direction = created.newDirection();
        var flow = BridgeThreads.start(link.name(), () -> carry(direction, created.counts()));
        var monitor = BridgeThreads.start(link.name(), this::monitor);
        stopped.await();
        monitor.interrupt();
        if (!flow.join(STOP_TIMEOUT)) flow.interrupt();
        created.topology().close();
        direction.disconnect();
        flow.join();
        direction.disconnect(); // the flow may have connected once more
        direction.release();
    }

    private void carry(Direction direction, FlowCounts counts) throws InterruptedException {
        long rate = link.spec().bytesPerSecond();
        long batchBytes = rate == LinkSpec.UNLIMITED ? MAX_BATCH_BYTES : Math.min(rate, MAX_BATCH_BYTES);
        var limiter = new ByteRateLimiter();
        Flow flow = null;
        int failures = 0;
        long delayNs = 0;
        while (!stopped.await(delayNs, TimeUnit.NANOSECONDS)) {
            long bytesBefore = counts.bytes();
            try {
                if (flow == null) flow = direction.open();
                openDirection = direction;
                flow.step(batchBytes);
                report(null);
                failures = 0;
            } catch (IOException | RuntimeException e) {
                if (!onFailure(e)) return;
                failures++;
            }
            delayNs = Math.max(
                    failures == 0 ? 0 : RETRY_DELAY.afterNs(failures),
                    limiter.delayNs(System.nanoTime(), counts.bytes() - bytesBefore, rate));
        }
    }

    /// Returns whether to try again. Each attempt to receive an oversized message would count against the delivery
    /// limit of its queue, until RabbitMQ drops it.
    private boolean onFailure(Exception failure) {
        if (failure instanceof AmqpException amqp && amqp.isOversizedDelivery()) {
            report(new Trouble(
                    "stopped at a message that is larger than 64 MiB or a sixteenth of this node's heap",
                    "take it off the queue in RabbitMQ, then pause and resume the link"));
            return false;
        }
        var trouble = troubleOf(failure);
        if (failure instanceof RuntimeException && !trouble.equals(flowTrouble))
            LOG.error("link {}: unexpected failure", link.name(), failure);
        report(trouble);
        return true;
    }

    private void monitor() throws InterruptedException {
        while (!stopped.await(sample == null ? RETRY_DELAY.firstMs() : MEASURE_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
            var direction = openDirection;
            if (direction == null) continue;
            try {
                sample = new Sample(direction.measure(), System.nanoTime());
            } catch (IOException | RuntimeException e) {
                sample = new Sample(new Direction.Measurement(null, List.of(troubleOf(e))), System.nanoTime());
            }
        }
    }

    private static Trouble troubleOf(Exception failure) {
        if (failure instanceof ClientException refused && refused.failure() instanceof Failure.Conflict conflict)
            return new Trouble(conflict.detail(), conflict.advice());
        return Trouble.passing(
                failure instanceof IOException ? String.valueOf(failure.getMessage()) : failure.toString());
    }

    static Trouble blocked(String reason) {
        return Trouble.passing("RabbitMQ blocks publishers: " + reason);
    }

    private void report(@Nullable Trouble trouble) {
        if (Objects.equals(trouble, flowTrouble) || stopped.getCount() == 0) return;
        flowTrouble = trouble;
        if (trouble == null) LOG.info("link {}: the bridge works again", link.name());
        else LOG.warn("link {}: {}", link.name(), trouble.reason());
    }

    @Override
    public LinkStatus status() {
        var troubles = new LinkedHashSet<Trouble>();
        Optional.ofNullable(flowTrouble).ifPresent(troubles::add);
        Optional.ofNullable(openDirection)
                .flatMap(Direction::blockReason)
                .map(RunningBridge::blocked)
                .ifPresent(troubles::add);
        Optional.ofNullable(upkeep).map(ShadowUpkeep::troubles).ifPresent(troubles::addAll);
        Lag lag = null;
        var last = sample;
        if (last != null) {
            troubles.addAll(last.measurement().troubles());
            if (System.nanoTime() - last.timeNs() < MAX_MEASUREMENT_AGE_NS)
                lag = last.measurement().lag();
            else troubles.add(Trouble.passing("RabbitMQ or a node does not answer"));
        }
        var current = parts;
        var progress = current == null || link.isPaused()
                ? ""
                : "messages since the bridge started on this node: " + current.counts();
        return new LinkStatus(
                link.name(),
                link.spec(),
                "",
                LinkStatus.State.COPYING,
                lag,
                progress,
                List.copyOf(troubles),
                List.of());
    }

    @Override
    public void stop() {
        stopped.countDown();
    }

    boolean belongsTo(Link other) {
        return link.id().equals(other.id());
    }
}
