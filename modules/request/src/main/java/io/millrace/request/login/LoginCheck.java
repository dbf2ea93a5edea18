package io.millrace.request.login;

import io.millrace.model.Clock;
import io.millrace.net.Connection;
import io.millrace.net.Loop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Closes a connection whose client may not keep it, even if the client sends nothing: because it does not log in,
/// or because its user was deleted. Belongs to the connection's loop.
public final class LoginCheck {

    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long LOGIN_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    private final Connection connection;
    private final SaslLogin login;
    private final Clock clock;
    private final long openedNs;
    private Loop.@Nullable Timer timer;

    public LoginCheck(Connection connection, SaslLogin login, Clock clock) {
        this.connection = connection;
        this.login = login;
        this.clock = clock;
        this.openedNs = clock.monotonicNs();
    }

    /// Checks the connection repeatedly, until [#stop].
    public void start() {
        timer = connection.loop().schedule(INTERVAL_NS, this::run);
    }

    private void run() {
        var refusal = login.hasUser() ? login.userRefusal() : timeoutMessage();
        if (refusal.isEmpty()) start();
        else connection.close(refusal);
    }

    private String timeoutMessage() {
        boolean isLate = clock.monotonicNs() - openedNs > LOGIN_TIMEOUT_NS;
        return isLate ? "the client has not logged in for a minute" : "";
    }

    public void stop() {
        if (timer != null) timer.cancel();
    }
}
