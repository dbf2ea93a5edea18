package io.millrace.node.sso;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.LoginCommand;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.net.Loop;
import io.millrace.quorum.Quorum;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the revoked sessions in the cluster's metadata.
public record StoredRevocations(Quorum quorum, Loop loop) implements RevokedSessions {

    private static final Logger LOG = LoggerFactory.getLogger(StoredRevocations.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Override
    public boolean contains(Uuid session) {
        return quorum.image().accessControl().revokedSessions().containsKey(session);
    }

    @Override
    public boolean add(Uuid session, Duration period) throws InterruptedException {
        if (!quorum.image().level().includes(ClusterLevel.STORED_LOGINS)) return false;
        var command = new LoginCommand.RevokeSession(session, period.toMillis());
        var responses = new ArrayBlockingQueue<ControllerResponse>(1);
        loop.execute(() -> quorum.submitWithRetries(command, loop).thenAccept(responses::add));
        var response = responses.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        if (response instanceof ControllerResponse.Done) return true;
        LOG.warn(
                "a console session that has logged out may stay valid until it expires: {}",
                response instanceof ControllerResponse.Refused refused ? refused.message() : "no controller responds");
        return false;
    }
}
