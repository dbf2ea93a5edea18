package io.millrace.request.login;

import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.access.Client;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A user that has logged in.
///
/// @param name       without a mechanism
/// @param credential what was checked, if a change of the metadata can end it; otherwise null
/// @param lifetime   for how long the proof of the client is valid
/// @param groups     see [Client#groups]
public record LoggedInUser(String name, @Nullable StoredCredential credential, Duration lifetime, Set<String> groups) {

    private static final Duration UNLIMITED = Duration.ofDays(36_500);

    LoggedInUser(String name, @Nullable StoredCredential credential) {
        this(name, credential, UNLIMITED, Set.of());
    }

    /// The owner of a token is always a user, such as `User:ann`.
    static LoggedInUser ownerOf(DelegationToken token, long nowMs) {
        var name = token.owner().substring(token.owner().indexOf(':') + 1);
        var remaining = Duration.ofMillis(Math.max(1, token.times().expiryMs() - nowMs));
        var groups = new LinkedHashSet<String>();
        for (var group : token.groups()) groups.add(Client.denyOnly(group));
        return new LoggedInUser(name, new StoredToken(token.id(), token.groups()), remaining, groups);
    }

    /// With what a user in the metadata has logged in.
    sealed interface StoredCredential {}

    /// After what time the client must log in again; zero for never.
    ///
    /// @param max the limit of the server; zero for none
    Duration session(Duration max) {
        var session = max.isZero() || max.compareTo(lifetime) > 0 ? lifetime : max;
        return session.compareTo(UNLIMITED) < 0 ? session : Duration.ZERO;
    }

    /// What the metadata has of a password, for one mechanism.
    record StoredPassword(ScramUser user, ScramCredential credential) implements StoredCredential {}

    /// A delegation token of the user.
    record StoredToken(Uuid id, List<String> groups) implements StoredCredential {}

    /// A session of the console. The metadata has it only after its logout.
    record ConsoleSession(Uuid id) implements StoredCredential {}

    boolean hasDelegationToken() {
        return credential instanceof StoredToken;
    }

    /// Why the user may not go on; empty if it may. As in Kafka, a new password only matters at the next login, so
    /// that clients can be restarted with it one by one.
    ///
    /// @param nowMs the wall clock
    String refusal(AccessControlImage accessControl, long nowMs) {
        return switch (credential) {
            case null -> "";
            case StoredPassword(var user, var _) ->
                accessControl.scramCredentials().containsKey(user) ? "" : "user '%s' was deleted".formatted(name);
            case ConsoleSession(var id) ->
                accessControl.revokedSessions().containsKey(id) ? "user '%s' has logged out".formatted(name) : "";
            case StoredToken(var id, var groupsAtLogin) -> {
                var token = accessControl.delegationTokens().get(id);
                if (token == null || token.isExpired(nowMs))
                    yield "delegation token %s of user '%s' has expired".formatted(id, name);
                yield token.groups().equals(groupsAtLogin) ? "" : "user '%s' has new groups".formatted(name);
            }
        };
    }
}
