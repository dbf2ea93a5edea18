package io.millrace.link.connection;

import static io.millrace.link.connection.SourceFixture.assertFails;
import static io.millrace.link.connection.SourceFixture.assertServed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.millrace.model.Result;
import io.millrace.model.link.NamePatterns;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// SASL logins, their renewal, and their settings.
class BrokerLoginTest {

    @RegisterExtension
    final SourceFixture source = new SourceFixture();

    private static final String SASL = "security.protocol=SASL_PLAINTEXT";
    private static final String STRIMZI = "sasl.mechanism=OAUTHBEARER&sasl.login.callback.handler.class="
            + "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler&sasl.jaas.config=M required ";
    private static final String KAFKA_CLIENT = "sasl.mechanism=OAUTHBEARER&sasl.oauthbearer.token.endpoint.url=URL"
            + "&sasl.jaas.config=M required clientId=a clientSecret=b scope=read extension_pool=p;";
    private static final String STRIMZI_CLIENT = STRIMZI + "oauth.token.endpoint.uri=\"URL\" oauth.client.id=a"
            + " oauth.client.secret=b oauth.scope=read oauth.audience=kafka oauth.sasl.extension.pool=p;";
    private static final String LIBRDKAFKA_CLIENT = "sasl.mechanism=OAUTHBEARER&sasl.oauthbearer.method=OIDC"
            + "&sasl.oauthbearer.token.endpoint.url=URL&sasl.oauthbearer.client.id=a&sasl.oauthbearer.client.secret=b"
            + "&sasl.oauthbearer.scope=read&sasl.oauthbearer.extensions=pool=p";
    private static final String JAAS = "sasl.jaas.config=no.such.Module required username=\"ann\" password=\"secret\";";

    @Test
    void aSessionIsRenewedBeforeItExpiresAndAfterTheRequestsInFlight() throws Exception {
        var first = ask("PLAIN");
        var broker = source.accept().greet();
        var login = handshake(broker);
        assertEquals("\0ann\0secret", text(login));
        broker.answer(login, new SaslAuthenticateResponseData().setSessionLifetimeMs(10_000));
        var inFlight = broker.expect(ApiKeys.METADATA);
        source.skipSeconds(8);
        var second = source.ask();
        broker.answer(inFlight, new MetadataResponseData().setClusterId("source"));
        broker.answer(handshake(broker), new SaslAuthenticateResponseData());
        broker.serve();
        assertServed(first);
        assertServed(second);
    }

    @Test
    void aRefusalIsQuotedWithoutControlCharacters() throws Exception {
        var reply = ask("PLAIN");
        var broker = source.accept().greet();
        broker.answer(
                handshake(broker),
                new SaslAuthenticateResponseData()
                        .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                        .setErrorMessage("wrong\npassword" + "!".repeat(9_000)));
        assertFails(reply, "refused the login: wrong\\u000apassword", "!...; check the credentials");
    }

    @Test
    void theMechanismsOfTheBrokerAreListed() throws Exception {
        var reply = ask("PLAIN");
        var broker = source.accept().greet();
        broker.answer(
                broker.expect(ApiKeys.SASL_HANDSHAKE),
                new SaslHandshakeResponseData()
                        .setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code())
                        .setMechanisms(List.of("SCRAM-SHA-512")));
        assertFails(reply, "set sasl.mechanism to one of SCRAM-SHA-512");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512"})
    void kafkasScramServerAcceptsTheLogin(String name) throws Exception {
        var mechanism = ScramMechanism.forMechanismName(name);
        var credential = new ScramFormatter(mechanism).generateCredential("secret", 4096);
        var server = new ScramSaslServer(
                mechanism, Map.of(), callbacks -> ((ScramCredentialCallback) callbacks[1]).scramCredential(credential));
        var reply = ask(name);
        var broker = source.accept().greet();
        var first = handshake(broker);
        answer(broker, first, server.evaluateResponse(text(first).getBytes(UTF_8)));
        var last = broker.expect(ApiKeys.SASL_AUTHENTICATE);
        answer(broker, last, server.evaluateResponse(text(last).getBytes(UTF_8)));
        broker.serve();
        assertServed(reply);
        assertEquals("ann", server.getAuthorizationID());
    }

    @Test
    void theIterationsOfScramAreLimited() throws Exception {
        var reply = ask("SCRAM-SHA-256");
        challenge(source.accept().greet(), 16_385);
        assertFails(reply, "asks for 16385 iterations");
    }

    @Test
    void aBrokerThatDoesNotKnowThePasswordIsRefused() throws Exception {
        var reply = ask("SCRAM-SHA-256");
        var broker = source.accept().greet();
        challenge(broker, 4096);
        answer(broker, broker.expect(ApiKeys.SASL_AUTHENTICATE), "v=AAAA".getBytes(UTF_8));
        assertFails(reply, "Invalid server signature");
    }

    @Test
    void aLoginThatEarlierReleasesLackWaitsForTheUpgrade() {
        source.policy = new LoginPolicy(NamePatterns.NONE, () -> false);
        source.factory(SASL, JAAS, "sasl.mechanism=scram-sha-512");
        source.factory(settings(KAFKA_CLIENT, 1));
        for (var login : List.of(
                STRIMZI_CLIENT,
                LIBRDKAFKA_CLIENT,
                "sasl.mechanism=AWS_MSK_IAM",
                "sasl.kerberos.keytab.base64=BQI=&sasl.kerberos.principal=a")) {
            var refusal = assertThrows(IllegalArgumentException.class, () -> source.factory(settings(login, 1)));
            assertTrue(refusal.toString().contains("cluster upgrade"), refusal::toString);
        }
    }

    @Test
    void aCredentialIsRenewedEarlyAndOutlastsItsIssuerUntilItExpires() throws Exception {
        var credential = new CachedCredential<String>(source.clock);
        CachedCredential.Issuer<String> down = () -> {
            throw new IOException("down");
        };
        source.open();
        credential.get(() -> new CachedCredential.Issued<>("first", 600));
        source.skipSeconds(301);
        assertEquals("second", credential.get(() -> new CachedCredential.Issued<>("second", 600)));
        source.skipSeconds(301);
        assertEquals("second", credential.get(down));
        source.skipSeconds(301);
        assertThrows(IOException.class, () -> credential.get(down));
    }

    @ParameterizedTest
    @CsvSource({KAFKA_CLIENT + ", ''", LIBRDKAFKA_CLIENT + ", ''", STRIMZI_CLIENT + ", &audience=kafka"})
    void aTokenIsRequestedWithTheClientCredentialsAndUsedAgain(String client, String audience) throws Exception {
        var asked = new CopyOnWriteArrayList<String>();
        var provider = openWithProvider(client, 200, "{\"access_token\":\"abc\",\"expires_in\":600}", asked);
        try {
            var refused = source.ask();
            var broker = source.accept().greet();
            answer(broker, handshake(broker), "invalid_token".getBytes(UTF_8));
            assertFails(refused, "invalid_token");
            var reply = source.ask();
            broker = source.accept().greet();
            var login = handshake(broker);
            assertEquals("n,,\1auth=Bearer abc\1pool=p\1\1", text(login));
            answer(broker, login, new byte[0]);
            broker.serve();
            assertServed(reply);
            assertEquals(List.of("Basic YTpi grant_type=client_credentials&scope=read" + audience), asked);
        } finally {
            provider.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "401, {}, 1, HTTP status 401",
        "200, {}, 1, without an access_token",
        "200, <, 1, with JSON",
        "200, x, 70000, cannot be read"
    })
    void aBadAnswerOfTheProviderIsReported(int status, String body, int times, String reason) throws Exception {
        var provider = openWithProvider(KAFKA_CLIENT, status, body.repeat(times), new ArrayList<>());
        try {
            var reply = source.ask();
            var broker = source.accept().greet();
            broker.answer(broker.expect(ApiKeys.SASL_HANDSHAKE), new SaslHandshakeResponseData());
            assertFails(reply, "sasl.oauthbearer.token.endpoint.url", reason);
        } finally {
            provider.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "TLS, supports only",
        "PLAINTEXT&sasl.mechanism=PLAIN, needs security.protocol=SASL_SSL",
        "PLAINTEXT&ssl.key.password=hunter2, needs security.protocol=SSL",
        "SSL&ssl.truststore.location=trust.jks, names a file",
        "SSL&ssl.engine.factory.class=a.B, does not support the setting",
        "SSL&ssl.keystore.key=hunter2, no PEM text",
        "SSL&ssl.keystore.key=-----BEGIN PRIVATE KEY-----, needs both",
        "SSL&ssl.enabled.protocols=TLSv1, must allow",
        "SASL_SSL, set sasl.mechanism",
        "SASL_SSL&sasl.mechanism=NTLM, supports only",
        "SASL_SSL&sasl.kerberos.keytab=link.keytab, the nodes read no file",
        "SASL_SSL&sasl.jaas.config=Krb5LoginModule required keyTab=link.keytab;, the nodes read no file",
        "SASL_SSL&sasl.jaas.config=Krb5LoginModule required useTicketCache=true;, needs a keytab",
        "SASL_SSL&sasl.kerberos.keytab.base64=hunter2, another kind of file",
        "SASL_SSL&sasl.kerberos.keytab.base64=BQI=, needs principal",
        "SASL_SSL&sasl.mechanism=AWS_MSK_IAM&sasl.jaas.config=M required awsSecretAccessKey=hunter2;, awsAccessKeyId",
        "SASL_SSL&sasl.mechanism=AWS_MSK_IAM&sasl.jaas.config=M required awsStsRegion=a.b;, is no region",
        "SASL_SSL&" + STRIMZI + "oauth.refresh.token=hunter2;, does not support oauth.refresh.token",
        "SASL_SSL&" + STRIMZI + "oauth.ssl.truststore.location=ca.p12;, names a file",
        "SASL_SSL&sasl.mechanism=PLAIN, needs the option username",
        "SASL_SSL&sasl.mechanism=PLAIN&sasl.jaas.config=M required hunter2;, is invalid",
        "SASL_SSL&sasl.mechanism=OAUTHBEARER&sasl.oauthbearer.token.endpoint.url=file:token, https://"
    })
    void anInvalidSettingIsRefusedWithoutQuotingSecrets(String settings, String reason) {
        var refusal = assertThrows(
                        IllegalArgumentException.class,
                        () -> source.factory(("security.protocol=" + settings).split("&")))
                .toString();
        assertTrue(refusal.contains(reason), refusal);
        assertFalse(refusal.contains("hunter2"), refusal);
    }

    private HttpServer openWithProvider(String client, int status, String body, List<String> asked) throws IOException {
        var provider =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", exchange -> {
                    try (exchange) {
                        asked.add(exchange.getRequestHeaders().getFirst("Authorization") + " "
                                + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                        exchange.sendResponseHeaders(status, 0);
                        exchange.getResponseBody().write(body.getBytes(UTF_8));
                    }
                });
        provider.start();
        source.open(settings(client, provider.getAddress().getPort()));
        return provider;
    }

    private static String[] settings(String client, int providerPort) {
        return (SASL + "&" + client.replace("URL", "http://127.0.0.1:" + providerPort)).split("&");
    }

    private CompletableFuture<Result<MetadataResponseData>> ask(String mechanism) throws IOException {
        source.open(SASL, JAAS, "sasl.mechanism=" + mechanism);
        return source.ask();
    }

    private static void challenge(MockBroker broker, int iterations) throws IOException {
        var first = handshake(broker);
        var nonce = text(first).substring(text(first).indexOf("r="));
        answer(broker, first, (nonce + "x,s=AAAA,i=" + iterations).getBytes(UTF_8));
    }

    /// Accepts the mechanism, and returns the first message of the login.
    static MockBroker.Received handshake(MockBroker broker) throws IOException {
        broker.answer(broker.expect(ApiKeys.SASL_HANDSHAKE), new SaslHandshakeResponseData());
        return broker.expect(ApiKeys.SASL_AUTHENTICATE);
    }

    static void answer(MockBroker broker, MockBroker.Received request, byte[] message) throws IOException {
        broker.answer(request, new SaslAuthenticateResponseData().setAuthBytes(message));
    }

    static String text(MockBroker.Received request) {
        return new String(((SaslAuthenticateRequestData) request.body()).authBytes(), UTF_8);
    }
}
