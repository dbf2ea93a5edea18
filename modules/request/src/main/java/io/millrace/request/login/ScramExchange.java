package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.Clock;
import io.millrace.request.login.LoggedInUser.Credential;
import io.millrace.request.login.LoggedInUser.ListenerPassword;
import io.millrace.request.login.LoggedInUser.StoredPassword;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.function.Supplier;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;
import org.jspecify.annotations.Nullable;

/// SCRAM (RFC 5802): the client proves that it knows the password of a user in the metadata, without sending it. Or,
/// if it sends `tokenauth=true`, the secret of a delegation token; then the user name is the id of the token.
final class ScramExchange implements SaslExchange {

    /// Kafka's parser of the last message needs stack for each extension. Clients send some 200 bytes.
    private static final int MAX_FINAL_BYTES = 1 << 10;

    /// What the client has to answer.
    ///
    /// @param messages the first message of each side, as they are signed
    private record Challenge(ScramCredential credential, String nonce, String messages) {}

    private final String mechanism;
    private final Map<String, String> passwords;
    private final Supplier<AccessControlImage> accessControl;
    private final DelegationTokenSecrets tokenSecrets;
    private final Clock clock;
    private final ScramFormatter formatter;

    /// What the client has sent as its name; empty before the first message.
    private String userName = "";

    /// Null before the first message is answered.
    private @Nullable Challenge challenge;

    private @Nullable Credential password;

    /// The token with which the client logs in; null if it does with a password.
    private @Nullable DelegationToken token;

    /// @param mechanism SCRAM-SHA-256 or SCRAM-SHA-512
    /// @param passwords those of the users in the listener's settings that may use SCRAM, by name
    ScramExchange(
            String mechanism,
            Map<String, String> passwords,
            Supplier<AccessControlImage> accessControl,
            DelegationTokenSecrets tokenSecrets,
            Clock clock) {
        this.mechanism = mechanism;
        this.passwords = passwords;
        this.accessControl = accessControl;
        this.tokenSecrets = tokenSecrets;
        this.clock = clock;
        try {
            this.formatter = new ScramFormatter(SaslMechanisms.scram(mechanism));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Java has no algorithm for " + mechanism, e);
        }
    }

    @Override
    public LoginStep respond(byte[] message) {
        if (challenge != null && message.length > MAX_FINAL_BYTES) return refuseUser("its last message is too long");
        try {
            return challenge == null
                    ? begin(ScramFirstMessage.parse(message))
                    : verify(challenge, ScramFinalMessage.parse(new String(message, UTF_8)));
        } catch (SaslException e) {
            return refuseUser(String.valueOf(e.getMessage()));
        }
    }

    private LoginStep begin(ScramFirstMessage first) {
        userName = first.userName();
        return first.isToken() ? beginWithToken(first) : beginWithPassword(first);
    }

    private LoginStep beginWithPassword(ScramFirstMessage first) {
        var found = StoredPassword.find(new ScramUser(userName, mechanism), accessControl.get());
        if (found == null) return beginWithUserOfListener(first);
        password = found;
        var stored = found.credential();
        var base64 = Base64.getDecoder();
        return challenge(
                first,
                new ScramCredential(
                        base64.decode(stored.salt()),
                        base64.decode(stored.storedKey()),
                        base64.decode(stored.serverKey()),
                        stored.iterations()));
    }

    private LoginStep beginWithUserOfListener(ScramFirstMessage first) {
        var text = passwords.getOrDefault(userName, "");
        if (text.isEmpty()) return refuseUser("there is no such user with a password for " + mechanism);
        password = new ListenerPassword(text);
        int iterations = SaslMechanisms.scram(mechanism).minIterations();
        return new LoginStep.Compute(() -> challenge(first, formatter.generateCredential(text, iterations)));
    }

    private LoginStep beginWithToken(ScramFirstMessage first) {
        var found = findToken(userName);
        if (found == null)
            return refuse(
                    "with delegation token '%s'".formatted(SaslLogin.excerpt(userName)),
                    "there is no such token, or it has expired");
        token = found;
        return tokenSecrets.hasCredential(found.id(), mechanism)
                ? challenge(first, tokenSecrets.credential(found.id(), mechanism))
                : new LoginStep.Compute(() -> challenge(first, tokenSecrets.credential(found.id(), mechanism)));
    }

    /// May run on a thread for passwords, so it does not read the metadata.
    private LoginStep challenge(ScramFirstMessage first, ScramCredential credential) {
        var own = new ServerFirstMessage(
                first.nonce(), formatter.secureRandomString(), credential.salt(), credential.iterations());
        var text = new String(own.toBytes(), UTF_8);
        challenge = new Challenge(credential, own.nonce(), first.bare() + "," + text);
        return new LoginStep.Continue(text);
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

    private LoginStep verify(Challenge asked, ScramFinalMessage answer) throws SaslException {
        if (!answer.nonce().equals(asked.nonce()))
            return refuseUser(
                    "the client has changed the nonce, as librdkafka before 2.6.1 does: upgrade it, or use PLAIN");
        var signed = (asked.messages() + "," + answer.signed()).getBytes(UTF_8);
        var proof = answer.proof();
        var storedKey = asked.credential().storedKey();
        try {
            var signature = formatter.hmac(storedKey, signed);
            boolean isCorrect = proof.length == signature.length
                    && MessageDigest.isEqual(storedKey, formatter.storedKey(signature, proof));
            if (!isCorrect) return refuseUser("wrong password");
            var own = new ServerFinalMessage(
                    null, formatter.hmac(asked.credential().serverKey(), signed));
            return new LoginStep.Accept(user(), new String(own.toBytes(), UTF_8));
        } catch (InvalidKeyException e) {
            throw new IllegalStateException("the stored keys of " + SaslLogin.excerpt(userName) + " are invalid", e);
        }
    }

    private LoginStep refuseUser(String cause) {
        return refuse("of user '%s'".formatted(SaslLogin.excerpt(userName)), cause);
    }

    private LoginStep refuse(String login, String cause) {
        return new LoginStep.Refuse(
                "the login %s has failed: %s".formatted(login, cause),
                "Authentication failed during authentication due to invalid credentials with SASL mechanism "
                        + mechanism);
    }

    private LoggedInUser user() {
        return token == null ? new LoggedInUser(userName, password) : LoggedInUser.ownerOf(token, clock.wallMs());
    }
}
