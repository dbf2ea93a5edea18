package io.millrace.broker;

import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.system.SetupQueue;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.ConnectionState;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.login.DelegationTokenSecrets;
import io.millrace.request.login.LoginCheck;
import io.millrace.request.login.LoginStep;
import io.millrace.request.login.PasswordChecks;
import io.millrace.request.login.SaslLogin;
import io.millrace.wire.MalformedRequestException;
import io.millrace.wire.Request;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// The requests on a listener with SASL: SaslHandshake (versions 0 and 1) and SaslAuthenticate (versions 0 to 2).
/// Passes all others on to the [KafkaFrameHandler], but only when the client has logged in; ApiVersions always.
///
/// After a failed login the connection is closed. The client learns of it a little later, so that passwords cannot
/// be tried out quickly.
public final class SaslFrameHandler implements FrameHandler {

    /// Limits what clients cost that have not logged in.
    private static final int MAX_FRAME_BYTES = 64 << 10;

    private static final long FAILURE_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /// More than any client needs.
    private static final long MAX_PARSED_BYTES = 1 << 20;

    private final FrameHandler requests;
    private final Supplier<SaslLogin.Settings> settings;
    private final Shards shards;
    private final Consumer<Connection> onLogin;
    private final PasswordChecks checks;
    private final DelegationTokenSecrets tokenSecrets;
    private final Clock clock;
    private final Metrics.Counter logins;
    private final Metrics.Counter failedLogins;

    /// @param requests handles the requests of clients that have logged in
    /// @param settings supplies the current settings of the listener, on any loop
    /// @param onLogin  is called after each successful login
    public SaslFrameHandler(
            FrameHandler requests,
            Supplier<SaslLogin.Settings> settings,
            PasswordChecks checks,
            DelegationTokenSecrets tokenSecrets,
            Shards shards,
            ShardContext context,
            Consumer<Connection> onLogin) {
        this.onLogin = onLogin;
        this.requests = requests;
        this.settings = settings;
        this.shards = shards;
        this.checks = checks;
        this.tokenSecrets = tokenSecrets;
        this.clock = context.clock();
        this.logins = loginCounter(context.metrics(), "success");
        this.failedLogins = loginCounter(context.metrics(), "failure");
    }

    private static Metrics.Counter loginCounter(Metrics metrics, String result) {
        return metrics.counter("millrace_logins_total", "Logins of clients with SASL.", "result", result);
    }

    @Override
    public void onOpened(Connection connection) {
        connection.setMaxFrameBytes(MAX_FRAME_BYTES);
        var shard = shards.ofLoop(connection.loop());
        var login = new SaslLogin(
                settings,
                () -> shard.image().accessControl(),
                checks,
                tokenSecrets,
                clock,
                work -> compute(connection, shard, work));
        var check = new LoginCheck(connection, login, clock);
        check.start();
        var state = ConnectionState.of(connection);
        state.setLogin(login);
        state.addCleanup(check::stop);
    }

    /// Computes the next step of a login on a thread for password checks. If that is dropped, the connection is
    /// closed without a response, so that the client tries again.
    private Promise<LoginStep> compute(Connection connection, Shard shard, Supplier<LoginStep> work) {
        Runnable close = () -> connection.close("too many clients log in at the same time");
        var workers = new FileTaskRunner(task -> checks.executor()
                .execute(new SetupQueue.FirstStep(task, connection::hasEnded, () -> Shards.execute(shard, close))));
        return workers.submit(shard, work, () -> new LoginStep.Refuse("the login has failed", ""), _ -> {})
                .orElseGet(() -> {
                    close.run();
                    return new Promise<>();
                });
    }

    @Override
    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        var login = ConnectionState.of(connection).login();
        if (login.expectsBareMessage()) return onBareMessage(connection, login, frame);
        var bytes = frame.bytes();
        short api = bytes.remaining() < Short.BYTES ? -1 : bytes.getShort(bytes.position());
        if (api == ApiKeys.SASL_HANDSHAKE.id || api == ApiKeys.SASL_AUTHENTICATE.id)
            return onLoginRequest(connection, login, frame);
        if (api != ApiKeys.API_VERSIONS.id) {
            var refusal = login.refusal(clock.monotonicNs());
            if (!refusal.isEmpty())
                throw new MalformedRequestException(
                        "listener %s needs a login with SASL, and %s".formatted(connection.listenerName(), refusal));
        }
        return requests.onFrame(connection, frame);
    }

    private Promise<OutboundFrame> onLoginRequest(Connection connection, SaslLogin login, Frame frame) {
        try {
            var request = Request.read(frame.bytes());
            var body = request.parse(MAX_PARSED_BYTES, clock::monotonicNs).message();
            return switch (body) {
                case SaslHandshakeRequestData handshake -> {
                    var response = login.start(handshake.mechanism(), request.version() == 0);
                    yield respond(connection, login, KafkaFrameHandler.encode(request, response), response.errorCode());
                }
                case SaslAuthenticateRequestData message ->
                    login.respond(message.authBytes())
                            .flatMap(response -> respond(
                                    connection,
                                    login,
                                    KafkaFrameHandler.encode(request, response),
                                    response.errorCode()));
                default -> throw new IllegalStateException("not a login request: " + request.api());
            };
        } finally {
            frame.release();
        }
    }

    /// The connection is closed without a response if the login fails: there is none for that.
    private Promise<OutboundFrame> onBareMessage(Connection connection, SaslLogin login, Frame frame) {
        byte[] message = new byte[frame.bytes().remaining()];
        frame.bytes().get(message);
        frame.release();
        return login.respond(message).flatMap(response -> {
            boolean hasFailed = response.errorCode() != Errors.NONE.code();
            var reply = hasFailed || login.hasEndedWithoutMessage()
                    ? OutboundFrame.NONE
                    : bareMessage(response.authBytes());
            return respond(connection, login, reply, response.errorCode());
        });
    }

    private static OutboundFrame bareMessage(byte[] content) {
        return OutboundFrame.of(ByteBuffer.allocate(Integer.BYTES + content.length)
                .putInt(content.length)
                .put(content)
                .flip());
    }

    private Promise<OutboundFrame> respond(
            Connection connection, SaslLogin login, OutboundFrame response, short errorCode) {
        if (errorCode == Errors.NONE.code()) {
            if (login.isComplete()) onLoggedIn(connection, login);
            return Promise.completed(response);
        }
        failedLogins.add(1);
        var delayed = new Promise<OutboundFrame>();
        connection.loop().schedule(FAILURE_DELAY_NS, () -> {
            connection.closeAfterResponses(login.failure());
            delayed.complete(login.hasResponse() ? response : OutboundFrame.NONE);
        });
        return delayed;
    }

    private void onLoggedIn(Connection connection, SaslLogin login) {
        logins.add(1);
        var state = ConnectionState.of(connection);
        state.setPrincipal(login.principal());
        state.setUserGroups(login.userGroups());
        connection.setClient(login.principal());
        connection.setMaxFrameBytes(Integer.MAX_VALUE);
        onLogin.accept(connection);
    }

    @Override
    public int pipelineOf(ByteBuffer frameStart) {
        return requests.pipelineOf(frameStart);
    }

    @Override
    public void onClosed(Connection connection) {
        requests.onClosed(connection);
    }
}
