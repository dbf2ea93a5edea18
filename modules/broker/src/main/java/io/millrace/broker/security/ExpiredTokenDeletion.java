package io.millrace.broker.security;

import io.millrace.config.DelegationTokenSettings;
import io.millrace.metadata.command.AccessCommand.DeleteExpiredTokens;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.model.Clock;
import io.millrace.net.Loop;
import io.millrace.quorum.Quorum;
import io.millrace.request.EffectiveConfig;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has expired delegation tokens deleted. Nobody can log in with them any more, so it does not matter when that
/// is. Each node does it, whichever is the controller. Belongs to one event loop.
public final class ExpiredTokenDeletion {

    private static final Logger LOG = LoggerFactory.getLogger(ExpiredTokenDeletion.class);

    /// Shorter intervals would only cost time.
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

    /// Much longer ones would overflow as nanoseconds.
    private static final Duration MAX_INTERVAL = Duration.ofDays(365);

    private final Quorum quorum;
    private final EffectiveConfig configs;
    private final Clock clock;
    private final Loop loop;

    /// @param configs has the interval
    public ExpiredTokenDeletion(Quorum quorum, EffectiveConfig configs, Clock clock, Loop loop) {
        this.quorum = quorum;
        this.configs = configs;
        this.clock = clock;
        this.loop = loop;
    }

    /// Checks the tokens again and again. May be called on any thread.
    public void start() {
        loop.execute(this::schedule);
    }

    private void schedule() {
        var interval = configs.serverValues(quorum.image()).get(DelegationTokenSettings.CHECK_INTERVAL);
        long delayMs = Math.clamp(interval.toMillis(), MIN_INTERVAL.toMillis(), MAX_INTERVAL.toMillis());
        loop.schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), () -> {
            schedule();
            check();
        });
    }

    private void check() {
        long nowMs = clock.wallMs();
        var tokens = quorum.image().accessControl().delegationTokens().values();
        if (tokens.stream().noneMatch(token -> token.isExpired(nowMs))) return;
        quorum.submit(new DeleteExpiredTokens(), loop).thenAccept(response -> {
            if (response instanceof Refused(var _, var message))
                LOG.info("expired delegation tokens are deleted later: {}", message);
        });
    }
}
