package io.millrace.request.login;

import io.millrace.config.SaslSettings;
import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.access.Client;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/// A user that has logged in, and the credential that it has shown.
///
/// Invariant: whatever remembers a login keeps this value, and compares it with the current users and settings. An
/// open connection asks [#refusal]. Whatever accepts the credential without checking it again also asks
/// [#isCredentialCurrent].
///
/// @param name       without a mechanism
/// @param credential what was checked; null if nothing but time can end it, as with a Kerberos ticket
/// @param lifetime   for how long the proof of the client is valid
/// @param groups     see [Client#groups]
public record LoggedInUser(String name, @Nullable Credential credential, Duration lifetime, Set<String> groups) {

    private static final Duration UNLIMITED = Duration.ofDays(36_500);

    /// With what a user has logged in.
    sealed interface Credential {}

    /// What the metadata has of a password, for one mechanism.
    ///
    /// @param first see [AccessControlImage#firstCredential]
    record StoredPassword(ScramUser user, ScramCredential credential, ScramCredential first) implements Credential {

        /// Null if the user has no password for this mechanism.
        static @Nullable StoredPassword find(ScramUser user, AccessControlImage accessControl) {
            var credential = accessControl.scramCredentials().get(user);
            var first = accessControl.firstCredential(user);
            return credential == null || first == null ? null : new StoredPassword(user, credential, first);
        }

        /// Whether the user was deleted, even if there is a new user with that name. A node that loads a snapshot
        /// cannot tell why a password is another one, so then a changed password counts as a deletion.
        boolean wasDeleted(AccessControlImage accessControl) {
            var now = accessControl.firstCredential(user);
            return !first.equals(now) && !credential.equals(now);
        }
    }

    /// The password of a user in the settings of the listener.
    record ListenerPassword(Password password) implements Credential {

        ListenerPassword(String password) {
            this(new Password(password));
        }
    }

    /// A token of an identity provider.
    ///
    /// @param signingKey see [TokenVerifier#hasKey]
    record AccessToken(String signingKey) implements Credential {}

    /// A delegation token of the user.
    record StoredToken(Uuid id, List<String> groups) implements Credential {}

    /// A session of the console. The metadata has it only after its logout.
    ///
    /// @param key see [TokenVerifier#hasKey]
    record ConsoleSession(Uuid id, @Nullable String key) implements Credential {}

    LoggedInUser(String name, @Nullable Credential credential) {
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

    /// Why the user may not go on; empty if it may. As in Kafka, a new password or a withdrawn key only matters at
    /// the next login, so that clients can be restarted one by one.
    ///
    /// @param settings is asked only for a user of the listener
    /// @param nowMs    the wall clock
    String refusal(Supplier<SaslLogin.Settings> settings, AccessControlImage accessControl, long nowMs) {
        return switch (credential) {
            case null -> "";
            case AccessToken _ -> accessControl.isOwnName(name) ? nameConflict(name) : "";
            case ConsoleSession _ when accessControl.isOwnName(name) -> nameConflict(name);
            case StoredPassword password ->
                password.wasDeleted(accessControl) ? "user '%s' was deleted".formatted(name) : "";
            case ListenerPassword(var password) -> {
                var current = settings.get().passwords().get(name);
                if (current == null) yield "user '%s' was removed from the settings of the listener".formatted(name);
                boolean isOfFormerToken = name.equals(SaslSettings.OPERATOR) && !current.equals(password.value());
                yield isOfFormerToken ? "the token of the cluster was replaced" : "";
            }
            case ConsoleSession(var id, var _) ->
                accessControl.revokedSessions().containsKey(id) ? "user '%s' has logged out".formatted(name) : "";
            case StoredToken(var id, var groupsAtLogin) -> {
                var token = accessControl.delegationTokens().get(id);
                if (token == null || token.isExpired(nowMs))
                    yield "delegation token %s of user '%s' has expired".formatted(id, name);
                yield token.groups().equals(groupsAtLogin) ? "" : "user '%s' has new groups".formatted(name);
            }
        };
    }

    /// Why a user of an identity provider is refused, who would share the permissions of another user.
    public static String nameConflict(String name) {
        return "the identity provider names the user '%s', but that name belongs to a user of the cluster"
                .formatted(SaslLogin.excerpt(name));
    }

    /// Whether a login with this mechanism would still be checked against the same password or key.
    boolean isCredentialCurrent(String mechanism, SaslLogin.Settings settings, AccessControlImage accessControl) {
        if (!settings.sessions().containsKey(mechanism)) return false;
        return switch (credential) {
            case null -> true;
            case StoredToken _ -> true; // it is never replaced, only ended
            case ConsoleSession(var _, var key) ->
                key == null || settings.tokens().hasKey(key);
            case AccessToken(var key) -> settings.tokens().hasKey(key);
            case ListenerPassword(var password) ->
                password.value().equals(settings.passwords().get(name));
            case StoredPassword password -> {
                var now = mechanism.equals(SaslSettings.PLAIN)
                        ? PlainExchange.storedPassword(name, accessControl)
                        : StoredPassword.find(password.user(), accessControl);
                yield now != null && now.credential().equals(password.credential());
            }
        };
    }

    /// After what time the client must log in again; zero for never.
    ///
    /// @param max the limit of the server; zero for none
    Duration session(Duration max) {
        var session = max.isZero() || max.compareTo(lifetime) > 0 ? lifetime : max;
        return session.compareTo(UNLIMITED) < 0 ? session : Duration.ZERO;
    }

    boolean hasDelegationToken() {
        return credential instanceof StoredToken;
    }

    /// Whether [#refusal] changes only when the users in the metadata do. A delegation token also expires, and the
    /// users of a listener are in its settings.
    boolean dependsOnlyOnUsers() {
        return !(credential instanceof StoredToken || credential instanceof ListenerPassword);
    }
}
