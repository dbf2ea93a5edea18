package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.request.login.TokenVerifier.Result;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClient;
import org.junit.jupiter.api.Test;

/// Logins of Kafka's own client.
class TokenExchangeTest {

    private final TokenExchange exchange = new TokenExchange(
            token -> token.equals("good") ? new Result.Valid("ada", Duration.ofHours(1)) : new Result.Invalid("bad"),
            _ -> false);

    /// Gives its token to the client.
    private record Token(String value) implements OAuthBearerToken, AuthenticateCallbackHandler {

        @Override
        public Set<String> scope() {
            return Set.of();
        }

        @Override
        public long lifetimeMs() {
            return Long.MAX_VALUE;
        }

        @Override
        public String principalName() {
            return "ada";
        }

        @Override
        public Long startTimeMs() {
            return 0L;
        }

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void close() {}

        @Override
        public void handle(Callback[] callbacks) {
            for (var callback : callbacks) if (callback instanceof OAuthBearerTokenCallback asked) asked.token(this);
        }
    }

    @Test
    void aClientWithAValidTokenIsItsUser() throws SaslException {
        var client = new OAuthBearerSaslClient(new Token("good"));
        var step = assertInstanceOf(LoginStep.Accept.class, exchange.respond(client.evaluateChallenge(new byte[0])));
        assertEquals(new LoggedInUser("ada", null, Duration.ofHours(1), Set.of()), step.user());
        client.evaluateChallenge(step.response().getBytes(UTF_8));
        assertEquals(true, client.isComplete());
    }

    @Test
    void longMessagesDoNotOverflowTheStack() {
        var longName = "n,a=" + "a".repeat(50_000) + ",\1auth=Bearer good\1\1";
        var manyFields = "n,,\1auth=Bearer good\1" + "x=y\1".repeat(15_000) + "\1";
        for (var message : List.of(longName, manyFields))
            assertInstanceOf(LoginStep.Refuse.class, exchange.respond(message.getBytes(UTF_8)));
        var longToken = "n,,\1auth=Bearer " + "t".repeat(60_000) + "\1\1";
        assertInstanceOf(LoginStep.Continue.class, exchange.respond(longToken.getBytes(UTF_8)));
    }

    @Test
    void anotherSchemeIsRefused() {
        assertInstanceOf(LoginStep.Refuse.class, exchange.respond("n,,\1auth=Basic good\1\1".getBytes(UTF_8)));
    }

    @Test
    void aRefusalIsConfirmedByTheClient() throws SaslException {
        var client = new OAuthBearerSaslClient(new Token("stolen"));
        var step = assertInstanceOf(LoginStep.Continue.class, exchange.respond(client.evaluateChallenge(new byte[0])));
        var refused = assertInstanceOf(
                LoginStep.Refuse.class,
                exchange.respond(client.evaluateChallenge(step.response().getBytes(UTF_8))));
        assertEquals("a token was refused: bad", refused.reason());
    }
}
