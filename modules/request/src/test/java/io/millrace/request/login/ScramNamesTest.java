package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.request.ManualClock;
import io.millrace.request.ShardFixture;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.security.sasl.SaslException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Names and passwords in SCRAM, with Kafka's own client.
class ScramNamesTest {

    private static final String MECHANISM = "SCRAM-SHA-512";

    private static ScramExchange exchange(TestUser user) {
        var image = ClusterImage.EMPTY.after(List.of(user.record()), 1);
        return new ScramExchange(
                MECHANISM, Map.of(), image::accessControl, ShardFixture.TOKEN_SECRETS, new ManualClock());
    }

    @ParameterizedTest
    @ValueSource(strings = {"jörg", "山田 太郎", "🙂", "CN=ada,O=shop", "=2C", "a=3D,=", "ada:1", "a\nb"})
    void aUserLogsInWhateverItsNameAndPasswordAre(String name) throws SaslException {
        var user = new TestUser(name, "päss,=" + name, MECHANISM);
        var server = exchange(user);
        var client = user.client();
        var challenge = server.respond(client.evaluateChallenge(new byte[0]));
        if (!(challenge instanceof LoginStep.Continue(String first))) throw new AssertionError(challenge);
        var result = server.respond(client.evaluateChallenge(first.getBytes(UTF_8)));
        if (!(result instanceof LoginStep.Accept(var loggedIn, String last))) throw new AssertionError(result);
        assertEquals(name, loggedIn.name());
        client.evaluateChallenge(last.getBytes(UTF_8));
        assertTrue(client.isComplete(), "the client has verified the server");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "n,,n=ada",
                "n,,n=,r=1",
                "n,,n=ada,r=",
                "n,,n=a=da,r=1",
                "n,a=bob,n=ada,r=1",
                "p=tls,,n=ada,r=1"
            })
    void anInvalidFirstMessageIsRefused(String message) {
        var server = exchange(new TestUser("ada", "secret", MECHANISM));
        assertInstanceOf(LoginStep.Refuse.class, server.respond(message.getBytes(UTF_8)));
    }

    @Test
    void longMessagesDoNotOverflowTheStack() {
        var user = new TestUser("ada", "secret", MECHANISM);
        var extensions = ",x=y".repeat(15_000);
        var longName = "n,,n=" + "a=2C".repeat(15_000) + ",r=1";
        assertInstanceOf(LoginStep.Refuse.class, exchange(user).respond(longName.getBytes(UTF_8)));
        var server = exchange(user);
        assertInstanceOf(LoginStep.Continue.class, server.respond(("n,,n=ada,r=1" + extensions).getBytes(UTF_8)));
        var answer = "c=biws,r=1" + extensions + ",p=AAAA";
        assertInstanceOf(LoginStep.Refuse.class, server.respond(answer.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 64, 66})
    void aWrongProofIsRefusedWhateverItsLength(int bytes) {
        var server = exchange(new TestUser("ada", "secret", MECHANISM));
        var step = server.respond("n,a=ada,n=ada,r=1".getBytes(UTF_8));
        if (!(step instanceof LoginStep.Continue(String first))) throw new AssertionError(step);
        var proof = Base64.getEncoder().encodeToString(new byte[bytes]);
        var answer = "c=biws,%s,p=%s".formatted(first.substring(0, first.indexOf(',')), proof);
        assertInstanceOf(LoginStep.Refuse.class, server.respond(answer.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",p=AAAA", ",p=!"})
    void manyExtensionsDoNotOverflowTheStack(String end) {
        var many = ",x=y".repeat(50_000);
        var server = exchange(new TestUser("ada", "secret", MECHANISM));
        var step = server.respond(("n,,n=ada,r=1" + many).getBytes(UTF_8));
        if (!(step instanceof LoginStep.Continue(String first))) throw new AssertionError(step);
        var answer = "c=biws," + first.substring(0, first.indexOf(',')) + many + end;
        assertInstanceOf(LoginStep.Refuse.class, server.respond(answer.getBytes(UTF_8)));
    }
}
