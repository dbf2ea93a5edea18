package io.millrace.broker;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.system.SetupQueue;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import io.millrace.request.ConnectionState;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.request.login.PasswordChecks;
import io.millrace.request.login.SaslLogin;
import io.millrace.request.login.TestUser;
import io.millrace.request.login.TokenVerifier;
import io.millrace.wire.MalformedRequestException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SaslFrameHandlerTest {

    private static final TestUser ADA = new TestUser("ada", "secret", "SCRAM-SHA-512");

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private TestConnection client;

    @SuppressWarnings("NullAway.Init")
    private SaslFrameHandler handler;

    private Executor passwordThreads = Runnable::run;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 1);
        fixture.applyRecords(ADA.record());
        client = new TestConnection(fixture.loops.getFirst());
        handler = handler(fixture.clock);
        handler.onOpened(client);
    }

    private SaslFrameHandler handler(Clock clock) throws IOException {
        var requests = new KafkaFrameHandler(fixture.table(), fixture.shards, clock, fixture.metrics, fixture.memory);
        var sessions = Map.of(ADA.mechanism(), Duration.ZERO, "OAUTHBEARER", Duration.ZERO, "PLAIN", Duration.ZERO);
        var settings =
                new SaslLogin.Settings(sessions, Map.of(), _ -> new TokenVerifier.Result.Unknown("there are no keys"));
        return new SaslFrameHandler(
                requests,
                () -> settings,
                new PasswordChecks(task -> passwordThreads.execute(task), new byte[32]),
                BrokerFixture.TOKEN_SECRETS,
                fixture.shards,
                fixture.shardContext,
                _ -> {});
    }

    private Promise<OutboundFrame> send(TestFrame frame) {
        var response = handler.onFrame(client, frame);
        assertTrue(frame.isReleased());
        return response;
    }

    private Promise<OutboundFrame> send(ApiKeys api, int version, ApiMessage body) {
        return send(TestFrame.of(api, version, body));
    }

    /// The bytes after the size.
    private static ByteBuffer bytes(Promise<OutboundFrame> response) {
        var part = response.value().parts().getFirst();
        if (!(part instanceof OutboundFrame.Bytes(ByteBuffer bytes))) throw new AssertionError(part);
        return bytes.duplicate().position(Integer.BYTES);
    }

    private static ByteBufferAccessor body(Promise<OutboundFrame> response, int headerBytes) {
        var bytes = bytes(response);
        return new ByteBufferAccessor(bytes.position(bytes.position() + headerBytes));
    }

    @Test
    void onlyLoginsAreAnsweredBeforeALogin() {
        assertTrue(send(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData()).isDone());
        var metadata = TestFrame.of(ApiKeys.METADATA, 12, new MetadataRequestData());
        var refused = assertThrows(MalformedRequestException.class, () -> handler.onFrame(client, metadata));
        assertEquals(
                "listener CLIENTS needs a login with SASL, and the client has not logged in", refused.getMessage());
    }

    @Test
    void aPasswordWaitsAsAFirstStepWhoseDropClosesTheConnection() {
        var waiting = new ArrayDeque<Runnable>();
        passwordThreads = waiting::add;
        send(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
        var login = new SaslAuthenticateRequestData().setAuthBytes("\0ada\0guess".getBytes(StandardCharsets.UTF_8));
        send(ApiKeys.SASL_AUTHENTICATE, 2, login);

        assertInstanceOf(SetupQueue.FirstStep.class, waiting.remove())
                .onDropped()
                .run();
        fixture.advanceTime(1);
        assertEquals("too many clients log in at the same time", client.closeReason);
    }

    @Test
    void aClientThatDoesNotLogInIsDisconnected() {
        fixture.advanceTime(59_000);
        assertEquals("", client.closeReason);
        fixture.advanceTime(2_000);
        assertEquals("the client has not logged in for a minute", client.closeReason);
    }

    @Test
    void aSilentClientIsDisconnectedWhenItsUserIsDeleted() throws SaslException {
        logIn();
        fixture.advanceTime(100_000);
        assertEquals("", client.closeReason);
        fixture.applyRecords(new ScramUnset(new ScramUser(ADA.name(), ADA.mechanism())));
        fixture.advanceTime(2_000);
        assertEquals("user 'ada' was deleted", client.closeReason);
    }

    @Test
    void afterTheLoginAllRequestsAreAnswered() throws SaslException {
        logIn();
        assertEquals(1, fixture.metrics.value("millrace_logins_total", "result", "success"));
        assertEquals("User:ada", ConnectionState.of(client).principal().toString());
        assertTrue(send(ApiKeys.METADATA, 12, new MetadataRequestData()).isDone());
    }

    /// Clients of librdkafka send ApiVersions only before the login.
    @Test
    void aConnectionSharesTheTurnsOfItsUser() throws SaslException {
        send(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
        assertNull(client.client);
        logIn();
        assertEquals(new KafkaPrincipal("User", ADA.name()), client.client);
    }

    /// Otherwise clients that connect at the same time would delay each other's logins.
    @Test
    void loginsHaveNoQuota() throws IOException {
        var anyUser = QuotaEntity.ofClient(QuotaEntity.DEFAULT, null);
        fixture.applyRecords(new QuotaSet(anyUser, "request_percentage", 0.1));
        handler = handler(new SlowClock(fixture.clock));
        send(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
        assertEquals(0, client.pauseNs);
    }

    private void logIn() throws SaslException {
        var handshake = send(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism(ADA.mechanism()));
        assertEquals(Errors.NONE.code(), new SaslHandshakeResponseData(body(handshake, 4), (short) 1).errorCode());
        var scram = ADA.client();
        byte[] message = scram.evaluateChallenge(new byte[0]);
        while (!scram.isComplete()) {
            var response = send(ApiKeys.SASL_AUTHENTICATE, 2, new SaslAuthenticateRequestData().setAuthBytes(message));
            message =
                    scram.evaluateChallenge(new SaslAuthenticateResponseData(body(response, 5), (short) 2).authBytes());
        }
    }

    /// As clients do that were written before SaslAuthenticate existed.
    @Test
    void messagesWithoutHeadersAreUnderstoodAfterTheFirstVersionOfTheHandshake() throws SaslException {
        send(ApiKeys.SASL_HANDSHAKE, 0, new SaslHandshakeRequestData().setMechanism(ADA.mechanism()));
        var scram = ADA.client();
        byte[] message = scram.evaluateChallenge(new byte[0]);
        while (!scram.isComplete()) {
            var response = bytes(send(new TestFrame(ByteBuffer.wrap(message))));
            message = new byte[response.remaining()];
            response.get(message);
            message = scram.evaluateChallenge(message);
        }
        assertTrue(send(ApiKeys.METADATA, 12, new MetadataRequestData()).isDone());
    }

    /// Clients give up after an error code.
    @Test
    void aClientWhoseTokenCannotBeCheckedNowGetsNoErrorCode() {
        send(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"));
        var token = "n,,\u0001auth=Bearer token\u0001\u0001".getBytes(US_ASCII);
        var response = send(ApiKeys.SASL_AUTHENTICATE, 2, new SaslAuthenticateRequestData().setAuthBytes(token));
        fixture.advanceTime(100);
        assertEquals(OutboundFrame.NONE, response.value());
        assertEquals("a token cannot be checked now: there are no keys", client.closeAfterResponsesReason);
    }

    @Test
    void aFailedLoginIsAnsweredLateAndClosesTheConnection() {
        send(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism(ADA.mechanism()));
        var noise = new SaslAuthenticateRequestData().setAuthBytes(new byte[20]);
        var response = send(ApiKeys.SASL_AUTHENTICATE, 2, noise);
        fixture.advanceTime(99);
        assertFalse(response.isDone());
        fixture.advanceTime(1);
        assertEquals(
                Errors.SASL_AUTHENTICATION_FAILED.code(),
                new SaslAuthenticateResponseData(body(response, 5), (short) 2).errorCode());
        assertFalse(client.closeAfterResponsesReason.isEmpty());
        assertEquals(1, fixture.metrics.value("millrace_logins_total", "result", "failure"));
    }

    @Test
    void onlyProduceRequestsAndOffsetCommitsOverlapOnSecuredListenersToo() {
        for (var secured :
                List.of(handler, new CertificateFrameHandler(handler, _ -> KafkaPrincipal.ANONYMOUS, _ -> false))) {
            for (var api : ApiKeys.values()) {
                boolean overlaps = api == ApiKeys.PRODUCE || api == ApiKeys.OFFSET_COMMIT;
                assertEquals(
                        overlaps ? api.id : FrameHandler.NO_PIPELINE,
                        secured.pipelineOf(ByteBuffer.allocate(2).putShort(0, api.id)),
                        api.name);
            }
            assertEquals(FrameHandler.NO_PIPELINE, secured.pipelineOf(ByteBuffer.allocate(1)));
        }
    }
}
