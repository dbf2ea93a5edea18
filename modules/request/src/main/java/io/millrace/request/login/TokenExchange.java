package io.millrace.request.login;

import io.millrace.request.login.TokenVerifier.Result;
import java.util.function.Predicate;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;
import org.jspecify.annotations.Nullable;

/// OAUTHBEARER (RFC 7628): the client sends a token that an identity provider has issued to it.
///
/// A refusal takes two steps. The server answers with an error as JSON, the client confirms that, and then the
/// login fails.
final class TokenExchange implements SaslExchange {

    private static final String ERROR = "{\"status\":\"invalid_token\"}";

    private static final byte SEPARATOR = 1;
    private static final int MAX_HEADER_BYTES = 300;
    private static final int MAX_FIELDS = 100;

    private final TokenVerifier verifier;
    private final Predicate<String> isOwnName;

    /// Why the token was refused; null before that.
    private @Nullable String refusal;

    /// @param isOwnName whether a name is that of a user of the cluster or the listener
    TokenExchange(TokenVerifier verifier, Predicate<String> isOwnName) {
        this.isOwnName = isOwnName;
        this.verifier = verifier;
    }

    @Override
    public LoginStep respond(byte[] message) {
        if (refusal != null) return new LoginStep.Refuse(refusal, ERROR);
        try {
            var request = parse(message);
            return switch (verifier.verify(request.tokenValue())) {
                case Result.Valid valid -> accept(valid, request.authorizationId());
                case Result.Invalid(var reason) -> refuse(reason);
                case Result.Unknown(var reason) -> new LoginStep.Disconnect("a token cannot be checked now: " + reason);
            };
        } catch (SaslException e) {
            return new LoginStep.Refuse("the message with the token is malformed: " + e.getMessage(), ERROR);
        }
    }

    private static OAuthBearerClientInitialResponse parse(byte[] message) throws SaslException {
        checkLimits(message);
        try {
            return new OAuthBearerClientInitialResponse(message);
        } catch (IllegalArgumentException e) { // Kafka's parser fails while it describes another scheme
            throw new SaslException("it has no bearer token", e);
        }
    }

    /// Kafka's parser needs stack for each character of the header and for each field after it. The token is a field,
    /// and may have any length.
    private static void checkLimits(byte[] message) throws SaslException {
        int fields = 0;
        for (int i = 0; i < message.length; i++) {
            if (message[i] == SEPARATOR && ++fields > MAX_FIELDS) throw new SaslException("it has too many fields");
            if (fields == 0 && i >= MAX_HEADER_BYTES) throw new SaslException("its header is too long");
        }
    }

    /// @param actAs the user that the client wants to be; empty for that of the token
    private LoginStep accept(Result.Valid token, String actAs) {
        if (!actAs.isEmpty() && !actAs.equals(token.user()))
            return refuse("the token of '%s' is used to act as another user".formatted(token.user()));
        if (isOwnName.test(token.user())) return refuse(LoggedInUser.nameConflict(token.user()));
        return new LoginStep.Accept(
                new LoggedInUser(token.user(), credentialOf(token), token.remaining(), token.groups()), "");
    }

    private static LoggedInUser.@Nullable Credential credentialOf(Result.Valid token) {
        if (token.session() != null) return new LoggedInUser.ConsoleSession(token.session(), token.signingKey());
        return token.signingKey() == null ? null : new LoggedInUser.AccessToken(token.signingKey());
    }

    private LoginStep refuse(String reason) {
        refusal = "a token was refused: " + reason;
        return new LoginStep.Continue(ERROR);
    }
}
