package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.SaslSettings;
import io.millrace.metadata.image.AccessControlImage;
import io.millrace.model.Clock;
import io.millrace.model.InsertionOrdered;
import io.millrace.model.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The login of one client connection: a handshake chooses the mechanism, then messages are exchanged until the
/// user is known. A client may repeat that as the same user, to extend its session (KIP-368). Belongs to the
/// connection's loop.
public final class SaslLogin {

    /// How clients log in on a listener.
    ///
    /// @param sessions  the allowed mechanisms, from [SaslSettings#SUPPORTED_MECHANISMS], each with the time after
    ///                  which a client must log in again; zero for never
    /// @param passwords users that only this listener has, for PLAIN
    /// @param tokens    checks tokens, for OAUTHBEARER
    /// @param kerberos  for GSSAPI; null if that is not allowed
    /// @param hasScramUsers whether `passwords` are also for SCRAM
    public record Settings(
            Map<String, Duration> sessions,
            Map<String, String> passwords,
            TokenVerifier tokens,
            @Nullable TicketVerifier kerberos,
            boolean hasScramUsers) {

        public Settings {
            sessions = InsertionOrdered.copyOf(sessions);
            passwords = InsertionOrdered.copyOf(passwords);
        }

        /// Without GSSAPI.
        public Settings(Map<String, Duration> sessions, Map<String, String> passwords, TokenVerifier tokens) {
            this(sessions, passwords, tokens, null, false);
        }

        /// Whether one of the mechanisms lets the users of `passwords` log in.
        public boolean acceptsPasswords() {
            return sessions.containsKey(SaslSettings.PLAIN)
                    || (hasScramUsers && sessions.keySet().stream().anyMatch(ScramMechanism::isScram));
        }

        @Override
        public String toString() {
            return "sessions %s, users %s".formatted(sessions, passwords.keySet());
        }
    }

    /// The mechanism of the HTTP port for delegation tokens. No listener can be set to allow it.
    public static final String DELEGATION_TOKEN = "DELEGATION-TOKEN";

    private static final long NEVER = Long.MAX_VALUE;

    /// How much of a name from a client the log shows, in characters.
    private static final int MAX_LOGGED_CHARS = 100;

    /// What a client may do next.
    private enum State {
        OPEN,
        /// A password, a ticket or a delegation token is checked. A client has to wait for the result, or it could
        /// try many at once.
        CHECKING,
        /// The connection is about to be closed.
        FAILED
    }

    private final Supplier<Settings> settings;
    private final Supplier<AccessControlImage> accessControl;
    private final PasswordChecks checks;
    private final DelegationTokenSecrets tokenSecrets;
    private final Clock clock;
    private final Function<Supplier<LoginStep>, Promise<LoginStep>> worker;

    private State state = State.OPEN;

    /// The exchange in progress; null before a handshake.
    private @Nullable SaslExchange exchange;

    /// The mechanism of the last handshake.
    private String mechanism = "";

    /// Whether the messages of the exchange come without request headers.
    private boolean isBare;

    /// The user that is logged in, and its mechanism.
    private @Nullable LoggedInUser user;

    private String userMechanism = "";

    /// The users when the login was last found valid.
    private @Nullable AccessControlImage checked;

    /// False if the connection has to be closed without a response.
    private boolean hasResponse = true;

    /// Why the last exchange has failed, for the log of the server.
    private String failure = "";

    private long sessionStartNs;
    private long sessionNs = NEVER;

    /// @param settings      supplies the current settings of the listener
    /// @param accessControl supplies the current users and delegation tokens
    /// @param worker        computes a step on another thread
    public SaslLogin(
            Supplier<Settings> settings,
            Supplier<AccessControlImage> accessControl,
            PasswordChecks checks,
            DelegationTokenSecrets tokenSecrets,
            Clock clock,
            Function<Supplier<LoginStep>, Promise<LoginStep>> worker) {
        this.settings = settings;
        this.accessControl = accessControl;
        this.checks = checks;
        this.tokenSecrets = tokenSecrets;
        this.clock = clock;
        this.worker = worker;
    }

    /// Starts a login. After an error code the connection has to be closed.
    ///
    /// @param isBare whether messages without request headers follow, as after version 0 of SaslHandshake
    public SaslHandshakeResponseData start(String mechanism, boolean isBare) {
        var current = settings.get();
        var allowed = current.sessions().keySet();
        var response = new SaslHandshakeResponseData().setMechanisms(List.copyOf(allowed));
        if (state != State.OPEN) {
            fail("the client has sent a SaslHandshake before the end of its last login");
            return response.setErrorCode(Errors.ILLEGAL_SASL_STATE.code());
        }
        if (!allowed.contains(mechanism)) {
            fail("the client wants to log in with '%s', which is not one of %s".formatted(excerpt(mechanism), allowed));
            return response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code());
        }
        exchange = switch (mechanism) {
            case SaslSettings.PLAIN -> new PlainExchange(current.passwords(), accessControl, checks);
            case SaslSettings.OAUTHBEARER ->
                new TokenExchange(
                        current.tokens(),
                        name -> current.passwords().containsKey(name)
                                || accessControl.get().isOwnName(name));
            case SaslSettings.GSSAPI -> new KerberosExchange(Objects.requireNonNull(current.kerberos()));
            case DELEGATION_TOKEN -> new TokenSecretExchange(accessControl, tokenSecrets, clock);
            default ->
                new ScramExchange(
                        mechanism,
                        current.hasScramUsers() ? current.passwords() : Map.of(),
                        accessControl,
                        tokenSecrets,
                        clock);
        };
        this.mechanism = mechanism;
        this.isBare = isBare;
        return response;
    }

    /// Whether the next frame is a message without a request header.
    public boolean expectsBareMessage() {
        return exchange != null && isBare;
    }

    /// Whether the login is complete, and its mechanism has no last message of the server, not even an empty one.
    public boolean hasEndedWithoutMessage() {
        return isComplete() && mechanism.equals(SaslSettings.GSSAPI);
    }

    /// Continues a login. After an error code the connection has to be closed.
    public Promise<SaslAuthenticateResponseData> respond(byte[] message) {
        var current = exchange;
        if (current == null || state != State.OPEN)
            return Promise.completed(
                    failure(Errors.ILLEGAL_SASL_STATE, "SaslAuthenticate needs a SaslHandshake before"));
        return apply(current.respond(message));
    }

    private Promise<SaslAuthenticateResponseData> apply(LoginStep step) {
        if (!(step instanceof LoginStep.Continue
                || step instanceof LoginStep.ContinueBinary
                || step instanceof LoginStep.Compute)) exchange = null;
        return switch (step) {
            case LoginStep.Continue(var response) ->
                Promise.completed(new SaslAuthenticateResponseData().setAuthBytes(response.getBytes(UTF_8)));
            case LoginStep.ContinueBinary(var response) ->
                Promise.completed(new SaslAuthenticateResponseData().setAuthBytes(Utils.toArray(response)));
            // a client can take its time between the messages of a login
            case LoginStep.Accept(var newUser, var _)
            when !newUser.isCredentialCurrent(mechanism, settings.get(), accessControl.get()) ->
                apply(new LoginStep.Disconnect(
                        "the credential of user '%s' has changed during its login".formatted(excerpt(newUser.name()))));
            case LoginStep.Accept(var newUser, var response) -> Promise.completed(accept(newUser, response));
            case LoginStep.Refuse(var reason, var message) -> {
                fail(reason);
                yield Promise.completed(failure(Errors.SASL_AUTHENTICATION_FAILED, message));
            }
            case LoginStep.Disconnect(var reason) -> {
                hasResponse = false;
                yield Promise.completed(failure(Errors.SASL_AUTHENTICATION_FAILED, reason));
            }
            case LoginStep.Compute(var work) -> {
                state = State.CHECKING;
                yield worker.apply(work).flatMap(this::onChecked);
            }
        };
    }

    private Promise<SaslAuthenticateResponseData> onChecked(LoginStep next) {
        if (state == State.FAILED)
            return Promise.completed(failure(Errors.ILLEGAL_SASL_STATE, "the client did not wait for the response"));
        state = State.OPEN;
        return apply(next);
    }

    private SaslAuthenticateResponseData accept(LoggedInUser newUser, String response) {
        if (user != null && !(user.name().equals(newUser.name()) && userMechanism.equals(mechanism)))
            return failure(
                    Errors.SASL_AUTHENTICATION_FAILED,
                    "Cannot change principals during re-authentication from User.%s: User.%s"
                            .formatted(user.name(), newUser.name()));
        user = newUser;
        userMechanism = mechanism;
        checked = null;
        var session = newUser.session(settings.get().sessions().getOrDefault(mechanism, Duration.ZERO));
        // not before the check, or the session would end while its token is still valid
        sessionStartNs = clock.monotonicNs();
        sessionNs = session.isZero() ? NEVER : session.toNanos();
        return new SaslAuthenticateResponseData()
                .setAuthBytes(response.getBytes(UTF_8))
                .setSessionLifetimeMs(session.toMillis());
    }

    private SaslAuthenticateResponseData failure(Errors code, String message) {
        fail(message);
        return new SaslAuthenticateResponseData().setErrorCode(code.code()).setErrorMessage(message);
    }

    /// The first reason is the one to log.
    private void fail(String reason) {
        if (failure.isEmpty()) failure = reason;
        state = State.FAILED;
        exchange = null;
    }

    /// The beginning of a name that a client has sent, for the log.
    static String excerpt(String name) {
        return name.length() <= MAX_LOGGED_CHARS ? name : name.substring(0, MAX_LOGGED_CHARS) + "...";
    }

    /// Why the login has failed, for the log of the server: clients are told less. Empty if it has not.
    public String failure() {
        return failure;
    }

    /// Whether the client gets the last response. It does not if it may succeed later.
    public boolean hasResponse() {
        return hasResponse;
    }

    /// Whether a user is logged in, also while it logs in again.
    public boolean hasUser() {
        return user != null;
    }

    /// Whether a user is logged in, and no other login is in progress.
    public boolean isComplete() {
        return user != null && exchange == null;
    }

    /// Whether the user that is logged in has a password in the metadata.
    public boolean isStoredUser() {
        return user != null && user.credential() instanceof LoggedInUser.StoredPassword;
    }

    /// Whether an identity provider vouches for the user that is logged in.
    public boolean isProviderUser() {
        return user != null && userMechanism.equals(SaslSettings.OAUTHBEARER);
    }

    /// The console session with which the user has logged in, if any.
    public @Nullable Uuid consoleSession() {
        return user != null && user.credential() instanceof LoggedInUser.ConsoleSession(var id, var _) ? id : null;
    }

    /// The user that is logged in.
    public KafkaPrincipal principal() {
        if (user == null) throw new IllegalStateException("nobody has logged in");
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user.name(), user.hasDelegationToken());
    }

    /// The groups of the user that is logged in, such as `Group:finance`.
    public Set<String> userGroups() {
        return user == null ? Set.of() : user.groups();
    }

    /// Why requests of this connection are refused; empty when its user is logged in.
    public String refusal(long nowNs) {
        if (state == State.FAILED) return "the login has failed";
        if (user == null) return "the client has not logged in";
        if (sessionNs != NEVER && nowNs - sessionStartNs > sessionNs) return "the session of the client has expired";
        return userRefusal();
    }

    /// Why this login must not stand in for a new login with the same credential; empty if it may. A client of the
    /// HTTP port shows its credential with each request, so a new password applies to it at once.
    ///
    /// @param current the users; not older than those of the login
    public String reuseRefusal(long nowNs, AccessControlImage current) {
        var refusal = refusal(nowNs);
        if (user == null || !refusal.isEmpty()) return refusal;
        return user.isCredentialCurrent(userMechanism, settings.get(), current)
                ? user.refusal(settings, current, clock.wallMs())
                : "the credential of user '%s' has changed".formatted(user.name());
    }

    /// Why the user that is logged in may not go on; empty if it may.
    @SuppressWarnings("ReferenceEquality") // another object after each change, and seldom without one
    String userRefusal() {
        if (user == null) return "";
        var current = accessControl.get();
        if (current == checked && user.dependsOnlyOnUsers()) return "";
        var refusal = user.refusal(settings, current, clock.wallMs());
        if (refusal.isEmpty()) checked = current;
        return refusal;
    }
}
