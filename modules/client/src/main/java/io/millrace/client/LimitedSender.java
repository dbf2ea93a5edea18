package io.millrace.client;

import io.millrace.metadata.image.ClusterImage;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the requests of one survey until its time is up, and does not wait twice for a silent node. Any thread
/// may use it.
public final class LimitedSender implements RequestSender {

    private static final Logger LOG = LoggerFactory.getLogger(LimitedSender.class);

    private final RequestSender kafka;
    private final long deadlineNs;
    private final Set<Integer> silentNodes = ConcurrentHashMap.newKeySet();

    public LimitedSender(RequestSender kafka, Duration limit) {
        this.kafka = kafka;
        this.deadlineNs = System.nanoTime() + limit.toNanos();
    }

    /// Empty if the cluster refuses the query, lacks its API, or does not respond as expected. No failure of a
    /// count may stop the work that it is for.
    public static <R> Optional<R> ifAnswered(Retries.Attempt<R> query) throws InterruptedException {
        try {
            return Optional.of(query.run());
        } catch (IOException | RuntimeException e) {
            LOG.debug("a figure is unknown", e);
            return Optional.empty();
        }
    }

    @Override
    public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout)
            throws UnansweredException, InterruptedException {
        if (silentNodes.contains(node)) throw new UnansweredException("node %d does not respond".formatted(node));
        try {
            return kafka.send(node, call, limited(timeout));
        } catch (UnansweredException e) {
            silentNodes.add(node);
            throw e;
        }
    }

    @Override
    public <R extends ApiMessage> R send(Call<R> call, Duration timeout)
            throws UnansweredException, InterruptedException {
        return kafka.send(call, limited(timeout));
    }

    private Duration limited(Duration timeout) throws UnansweredException {
        var left = Duration.ofNanos(deadlineNs - System.nanoTime());
        if (left.toMillis() <= 0) throw new UnansweredException("the time for counting is up");
        return Collections.min(List.of(left, timeout));
    }

    /// Without the image, a lookup that waits for a leader has to send a request, which ends it after the
    /// deadline.
    @Override
    public Optional<ClusterImage> localImage() {
        return kafka.localImage().filter(_ -> System.nanoTime() - deadlineNs < 0);
    }

    @Override
    public boolean isOpen() throws InterruptedException {
        return kafka.isOpen();
    }

    @Override
    public int nodeId() {
        return kafka.nodeId();
    }

    @Override
    public Duration failoverTimeout() {
        return Duration.ZERO;
    }

    @Override
    public Duration figureTimeout() {
        return kafka.figureTimeout();
    }
}
