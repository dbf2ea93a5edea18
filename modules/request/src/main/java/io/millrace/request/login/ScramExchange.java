package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.Clock;
import io.millrace.request.login.LoggedInUser.StoredPassword;
import io.millrace.request.login.LoggedInUser.StoredToken;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.function.Supplier;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;
import org.jspecify.annotations.Nullable;

/// SCRAM (RFC 5802): the client proves that it knows the password of a user in the metadata, without sending it. Or,
/// if it sends `tokenauth=true`, the secret of a delegation token; then the user name is the id of the token.
final class ScramExchange implements SaslExchange {

    private final String mechanism;
    private final Supplier<AccessControlImage> accessControl;
    private final DelegationTokenSecrets tokenSecrets;
    private final Clock clock;
    private final SaslServer server;

    /// What the client has sent as its name; empty before the first message.
    private String userName = "";

    private @Nullable StoredPassword password;

    /// The token with which the client logs in; null if it does with a password.
    private @Nullable DelegationToken token;

    /// @param mechanism SCRAM-SHA-256 or SCRAM-SHA-512
    ScramExchange(
            String mechanism,
            Supplier<AccessControlImage> accessControl,
            DelegationTokenSecrets tokenSecrets,
            Clock clock) {
        this.mechanism = mechanism;
        this.accessControl = accessControl;
        this.tokenSecrets = tokenSecrets;
        this.clock = clock;
        try {
            this.server = new ScramSaslServer(SaslMechanisms.scram(mechanism), Map.of(), this::provide);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Java has no algorithm for " + mechanism, e);
        }
    }

    private void provide(Callback... callbacks) {
        for (var callback : callbacks) {
            switch (callback) {
                case NameCallback name -> userName = name.getDefaultName();
                case DelegationTokenCredentialCallback asked -> provideToken(asked);
                case ScramCredentialCallback asked -> providePassword(asked);
                default -> throw new IllegalArgumentException(callback.toString());
            }
        }
    }

    /// May run on a thread for passwords, so it does not read the metadata.
    private void provideToken(DelegationTokenCredentialCallback asked) {
        if (token == null) return; // the exchange fails
        asked.scramCredential(tokenSecrets.credential(token.id(), mechanism));
        asked.tokenOwner(ownerName(token));
    }

    private void providePassword(ScramCredentialCallback asked) {
        var user = new ScramUser(userName, mechanism);
        var stored = accessControl.get().scramCredentials().get(user);
        if (stored == null) return; // the exchange fails
        password = new StoredPassword(user, stored);
        var base64 = Base64.getDecoder();
        asked.scramCredential(new ScramCredential(
                base64.decode(stored.salt()),
                base64.decode(stored.storedKey()),
                base64.decode(stored.serverKey()),
                stored.iterations()));
    }

    @Override
    public LoginStep respond(byte[] message) {
        var tokenId = userName.isEmpty() ? tokenId(message) : null;
        if (tokenId != null) {
            token = findToken(tokenId);
            if (token == null)
                return refuse(
                        "with delegation token '%s'".formatted(SaslLogin.excerpt(tokenId)),
                        "there is no such token, or it has expired");
        }
        boolean isSlow = token != null && !tokenSecrets.hasCredential(token.id(), mechanism);
        return isSlow ? new LoginStep.Compute(() -> evaluate(message)) : evaluate(message);
    }

    /// The token that the first message of a client names; null if it logs in with a password.
    private static @Nullable String tokenId(byte[] message) {
        try {
            var first = new ClientFirstMessage(message);
            return first.extensions().tokenAuthenticated() ? ScramFormatter.username(first.saslName()) : null;
        } catch (SaslException | IllegalArgumentException _) {
            return null; // the server finds the same error in the message, and reports it
        }
    }

    private @Nullable DelegationToken findToken(String id) {
        var found = accessControl.get().delegationTokens().get(parseId(id));
        boolean isValid = found != null && tokenSecrets.isEnabled() && !found.isExpired(clock.wallMs());
        return isValid ? found : null;
    }

    /// An id that no token has, if the text is not an id.
    private static Uuid parseId(String text) {
        try {
            return Uuid.fromString(text);
        } catch (IllegalArgumentException _) {
            return Uuid.ZERO_UUID;
        }
    }

    private LoginStep evaluate(byte[] message) {
        try {
            var response = new String(server.evaluateResponse(message), UTF_8);
            return server.isComplete() ? new LoginStep.Accept(user(), response) : new LoginStep.Continue(response);
        } catch (SaslException | SaslAuthenticationException e) {
            var cause = String.valueOf(e.getMessage());
            var hint = cause.contains("nonce") ? "; it is known of librdkafka before 2.6.1" : "";
            return refuse("of user '%s'".formatted(SaslLogin.excerpt(userName)), cause + hint);
        }
    }

    private LoginStep refuse(String login, String cause) {
        return new LoginStep.Refuse(
                "the login %s has failed: %s".formatted(login, cause),
                "Authentication failed during authentication due to invalid credentials with SASL mechanism "
                        + mechanism);
    }

    private LoggedInUser user() {
        if (token == null) return new LoggedInUser(userName, password);
        var remaining = Duration.ofMillis(Math.max(1, token.times().expiryMs() - clock.wallMs()));
        return new LoggedInUser(ownerName(token), new StoredToken(token.id()), remaining);
    }

    /// `ann` for `User:ann`: the owner of a token is always a user.
    private static String ownerName(DelegationToken token) {
        return token.owner().substring(token.owner().indexOf(':') + 1);
    }
}
