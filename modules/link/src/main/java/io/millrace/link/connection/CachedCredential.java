package io.millrace.link.connection;

import io.millrace.model.Clock;
import io.millrace.model.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A token, ticket or temporary key that logins share, and that is renewed before it expires. Background threads.
final class CachedCredential<T> {

    /// A credential is renewed after half of its lifetime, and at the latest after this time.
    private static final Duration MAX_REUSE = Duration.ofMinutes(5);

    /// A failure is remembered too, so that logins do not queue up behind an issuer that does not answer.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final Duration MAX_LIFETIME = Duration.ofDays(1);

    /// @param lifetimeSeconds 0 if it is unknown
    record Issued<T>(T value, long lifetimeSeconds) {}

    interface Issuer<T> {
        Issued<T> issue() throws IOException;
    }

    private final Clock clock;

    /// Guarded by `this`, like the times.
    private @Nullable Result<T> current;

    private long renewalNs;
    private long expiryNs;

    CachedCredential(Clock clock) {
        this.clock = clock;
    }

    /// @throws IOException if the issuer fails, and no earlier credential is still valid
    synchronized T get(Issuer<T> issuer) throws IOException {
        if (current == null || clock.monotonicNs() - renewalNs >= 0) current = renew(issuer);
        return switch (current) {
            case Result.Success<T> credential -> credential.value();
            case Result.Failed<T> failure -> throw new IOException(failure.problem());
        };
    }

    private Result<T> renew(Issuer<T> issuer) {
        try {
            var issued = issuer.issue();
            long lifetimeNs =
                    TimeUnit.SECONDS.toNanos(Math.clamp(issued.lifetimeSeconds(), 0, MAX_LIFETIME.toSeconds()));
            expiryNs = clock.monotonicNs() + lifetimeNs;
            renewalNs = clock.monotonicNs() + Math.clamp(lifetimeNs / 2, RETRY_DELAY.toNanos(), MAX_REUSE.toNanos());
            return Result.of(issued.value());
        } catch (IOException e) {
            renewalNs = clock.monotonicNs() + RETRY_DELAY.toNanos();
            if (current instanceof Result.Success<T> earlier && expiryNs - renewalNs > 0) return earlier;
            return Result.failed(String.valueOf(e.getMessage()));
        }
    }
}
