package io.millrace.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.KafkaSession;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.security.KafkaSessions.Credentials;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Connection;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.NetLimits;
import io.millrace.net.OutboundFrame;
import io.millrace.node.listener.AnonymousHttpClients;
import io.millrace.request.ConnectionState;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Who has to log in, and who is recognized. The broker's part is here a table of logins that end with `secret`.
class HttpSessionsTest implements FrameHandler {

    private static final Duration IDLE = Duration.ofMinutes(1);

    private static final class SettableClock implements Clock {

        private final AtomicLong nowNs = new AtomicLong();

        @Override
        public long monotonicNs() {
            return nowNs.get();
        }

        @Override
        public long wallMs() {
            return nowNs.get() / 1_000_000;
        }
    }

    private final SettableClock clock = new SettableClock();

    private final AtomicReference<UnaryOperator<String>> mappingRules = new AtomicReference<>(name -> name);

    @AutoClose
    private final EventLoopGroup loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE);

    private final HttpSessions sessions = new HttpSessions(
            new HttpSessions.Handlers(
                    this,
                    this,
                    new AnonymousHttpClients(List.of(InetAddress.getLoopbackAddress()), true, true),
                    name -> new KafkaPrincipal("User", mappingRules.get().apply(name))),
            new HttpSession.Cluster(
                    1,
                    "PLAINTEXT",
                    () -> ClusterImage.EMPTY,
                    (_, _, _) -> {
                        throw new AssertionError("no request goes to another node");
                    },
                    (_, _, _) -> {
                        throw new AssertionError("no poll goes to another node");
                    },
                    () -> false,
                    clock),
            loops.all(),
            clock,
            new byte[32]);

    // These belong to the event loop, and are read when it has answered.
    private final List<String> logins = new ArrayList<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private String mechanism = "";

    /// Logins are answered when there are so many.
    private volatile int answeredTogether = 1;

    private final CountDownLatch closed = new CountDownLatch(1);

    @Override
    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        var header = RequestHeader.parse(frame.bytes());
        short version = header.apiVersion();
        var in = new ByteBufferAccessor(frame.bytes());
        if (header.apiKey() == ApiKeys.SASL_HANDSHAKE) {
            mechanism = new SaslHandshakeRequestData(in, version).mechanism();
            return Promise.completed(response(header, new SaslHandshakeResponseData()));
        }
        var login = new String(new SaslAuthenticateRequestData(in, version).authBytes(), UTF_8);
        logins.add(mechanism + " " + login.replace('\0', '|').replace('\u0001', '|'));
        if (login.contains("groups")) ConnectionState.of(connection).setUserGroups(Set.of("Group:sales"));
        if (login.contains("unknown-key")) return Promise.completed(OutboundFrame.NONE);
        var response = new SaslAuthenticateResponseData();
        if (!login.contains("secret"))
            response.setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code()).setErrorMessage("wrong password");
        var promise = new Promise<OutboundFrame>();
        waiting.add(() -> promise.complete(response(header, response)));
        if (waiting.size() >= answeredTogether) {
            waiting.forEach(Runnable::run);
            waiting.clear();
        }
        return promise;
    }

    private static OutboundFrame response(RequestHeader request, ApiMessage response) {
        var api = request.apiKey();
        short version = request.apiVersion();
        var header = MessageUtil.toByteBufferAccessor(
                        new ResponseHeaderData().setCorrelationId(request.correlationId()),
                        api.responseHeaderVersion(version))
                .buffer();
        var body = MessageUtil.toByteBufferAccessor(response, version).buffer();
        int size = header.remaining() + body.remaining();
        return OutboundFrame.of(
                ByteBuffer.allocate(4 + size).putInt(size).put(header).put(body).flip());
    }

    @Override
    public void onClosed(Connection connection) {
        closed.countDown();
    }

    private KafkaSession open(String address, String authorization) throws Problem, InterruptedException {
        return sessions.open(new Credentials(new InetSocketAddress(address, 5_000), authorization, ""));
    }

    private static String basic(String login) {
        return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
    }

    private void assertLoginRequired(String address, String authorization) {
        assertEquals(
                401,
                assertThrows(Problem.class, () -> open(address, authorization)).status());
    }

    @Test
    void aLoginWithGroupsIsRefusedUntilTheUpgradeIsFinished() {
        assertEquals(
                503,
                assertThrows(Problem.class, () -> open("10.0.0.1", "Bearer groups-secret"))
                        .status());
    }

    /// A node sends no response if it cannot check a token now.
    @Test
    void aLoginWithoutAResponseGetsNoSession() {
        assertEquals(
                503,
                assertThrows(Problem.class, () -> open("10.0.0.1", "Bearer unknown-key"))
                        .status());
    }

    @Test
    void clientsLogInAsKafkaClientsDo() throws Exception {
        open("10.0.0.1", basic("ada:secret:2"));
        open("10.0.0.1", "bearer token-secret");
        assertEquals(List.of("PLAIN |ada|secret:2", "OAUTHBEARER n,,|auth=Bearer token-secret||"), logins);
    }

    @Test
    void aClientIsRecognizedByItsAddressAndCredentials() throws Exception {
        var first = open("10.0.0.1", basic("ada:secret"));
        assertSame(first, open("10.0.0.1", basic("ada:secret")));
        assertNotSame(first, open("10.0.0.2", basic("ada:secret")));
        assertNotSame(first, open("10.0.0.1", basic("ada:secret2")));
        assertEquals(3, logins.size());
    }

    /// A route may ask who the client is before it sends anything.
    @Test
    void aClientWithACertificateIsItsUserFromTheBeginning() throws Exception {
        var session = sessions.open(new Credentials(new InetSocketAddress("10.0.0.1", 5_000), "", "CN=ada"));
        assertEquals("User:CN=ada", session.user());
    }

    @Test
    void theSessionOfACertificateEndsWhenTheRulesGiveItAnotherUserOrNone() throws Exception {
        var eve = new Credentials(new InetSocketAddress("10.0.0.1", 5_000), "", "CN=eve");
        mappingRules.set(_ -> "admin");
        var asAdmin = sessions.open(eve);
        assertSame(asAdmin, sessions.open(eve));

        mappingRules.set(_ -> "eve");
        clock.nowNs.addAndGet(Duration.ofSeconds(1).toNanos());
        assertEquals("User:eve", sessions.open(eve).user());
        assertFalse(asAdmin.isOpen());

        mappingRules.set(name -> {
            throw new IllegalArgumentException("no rule for " + name);
        });
        clock.nowNs.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThrows(Problem.class, () -> sessions.open(eve));
    }

    @Test
    void aRefusedLoginIsNotRemembered() throws Exception {
        assertLoginRequired("10.0.0.1", basic("ada:guess"));
        assertLoginRequired("10.0.0.1", basic("ada:guess"));
        assertEquals(2, logins.size());
        open("10.0.0.1", basic("ada:secret"));
    }

    @Test
    void otherClientsMustLogInUnlessTheirAddressMayBeAnonymous() throws Exception {
        assertSame(open("127.0.0.1", ""), open("127.0.0.1", ""));
        assertLoginRequired("10.0.0.1", "");
        assertLoginRequired("127.0.0.1", "Digest username=ada");
        assertLoginRequired("127.0.0.1", "Basic not-base64!");
        assertEquals(List.of(), logins);
    }

    /// As for a browser, which sends several requests at once.
    @Test
    void requestsThatComeTogetherShareOneSession() throws Exception {
        answeredTogether = 2;
        var opened = new ArrayList<CompletableFuture<KafkaSession>>();
        for (int i = 0; i < 2; i++) {
            var session = new CompletableFuture<KafkaSession>();
            opened.add(session);
            Thread.ofVirtual().start(() -> {
                try {
                    session.complete(open("10.0.0.1", basic("ada:secret")));
                } catch (Problem | InterruptedException e) {
                    session.completeExceptionally(e);
                }
            });
        }
        var first = opened.getFirst().get();
        assertSame(first, opened.getLast().get());
        assertSame(first, open("10.0.0.1", basic("ada:secret")));
        assertTrue(closed.await(20, TimeUnit.SECONDS), "the other connection is open");
        assertEquals(2, logins.size());
    }

    @Test
    void anIdleSessionIsClosed() throws Exception {
        var idle = open("10.0.0.1", basic("ada:secret"));
        clock.nowNs.addAndGet(IDLE.toNanos() + 1);
        open("10.0.0.2", basic("ada:secret"));
        assertTrue(closed.await(20, TimeUnit.SECONDS), "the idle session is open");
        assertNotSame(idle, open("10.0.0.1", basic("ada:secret")));
        assertEquals(3, logins.size());
    }

    @Test
    void aNameMayBeInUtf8OrInLatin1() throws Exception {
        open("10.0.0.1", basic("jörg:secret"));
        var latin1 = "jörg:secret".getBytes(StandardCharsets.ISO_8859_1);
        open("10.0.0.1", "Basic " + Base64.getEncoder().encodeToString(latin1));
        assertEquals(List.of("PLAIN |jörg|secret", "PLAIN |jörg|secret"), logins);
    }

    /// Of the workers that wait for a queue, only the first sends requests.
    @Test
    void theSessionOfAWaitingRequestIsNotIdle() throws Exception {
        var session = open("10.0.0.1", basic("ada:secret"));
        clock.nowNs.addAndGet(IDLE.toNanos() + 1);
        session.requireOpen();
        open("10.0.0.2", basic("ada:secret"));
        assertTrue(session.isOpen());
    }
}
