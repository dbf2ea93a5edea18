package io.millrace.link.bridge.runtime;

import io.millrace.link.bridge.amqp.ExchangeAliases;
import io.millrace.link.bridge.amqp.ShadowQueues;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.link.Trouble;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maintains the queues of a shadow on a thread of its own, since RabbitMQ may block it. It also runs while the link
/// is paused, which is when a shadow queue fills. Any thread may ask for its troubles.
final class ShadowUpkeep {

    private static final Logger LOG = LoggerFactory.getLogger(ShadowUpkeep.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final BridgeParts parts;
    private final ShadowQueues shadow;
    private final ExchangeAliases aliases;
    private final Thread thread;

    /// Of the last round. The status reads it.
    private volatile @Nullable Trouble failure;

    /// Starts the thread.
    ShadowUpkeep(BridgeParts parts, ShadowQueues shadow, CountDownLatch stopped) {
        this.parts = parts;
        this.shadow = shadow;
        this.aliases = new ExchangeAliases(parts.topology(), parts.spec().remote());
        this.thread = BridgeThreads.start(parts.link(), () -> {
            do maintain();
            while (!stopped.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        });
    }

    private void maintain() throws InterruptedException {
        try {
            shadow.maintain(parts.kafka().image().level().includes(ClusterLevel.COMPLETE_CUTOVERS));
            // older releases have stamped records with the name of any node, and have not recorded it
            aliases.add(parts.topology().requireRemote());
            failure = null;
        } catch (IOException e) {
            failure = Trouble.passing(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            if (failure == null) LOG.error("link {}: unexpected failure", parts.link(), e);
            failure = Trouble.passing(e.toString());
        }
    }

    List<Trouble> troubles() {
        var troubles = new ArrayList<>(shadow.troubles());
        Optional.ofNullable(failure).ifPresent(troubles::add);
        shadow.blockReason().map(RunningBridge::blocked).ifPresent(troubles::add);
        return troubles;
    }

    /// Ends a wait for RabbitMQ, and returns when the thread has ended. The bridge must be stopped.
    void close() throws InterruptedException {
        shadow.close();
        thread.join();
    }
}
