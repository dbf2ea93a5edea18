package io.millrace.link.connection;

import io.millrace.model.Result;
import io.millrace.net.Loop;
import io.millrace.wire.BuildInfo;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// The first requests on a connection: asks for the broker's versions, and logs in. A failure closes the socket.
final class BrokerLogin {

    /// The first version that names the client's software. Kafka has it from 2.4 on.
    private static final short API_VERSIONS_VERSION = 3;

    /// A session is renewed when this share of its lifetime has passed.
    private static final double RENEWAL_SHARE = 0.7;

    /// Kafka closes a connection that logs in twice within a second.
    private static final long MIN_RENEWAL_DELAY_MS = 1_100;

    private static final long MAX_RENEWAL_DELAY_MS = TimeUnit.DAYS.toMillis(3_650);
    private static final String CHECK_CREDENTIALS = "check the credentials in the link's source settings";

    /// @param renewalNs from when on requests have to wait for a new login, by the monotonic clock
    record Session(BrokerVersions versions, long renewalNs) {}

    private final DialContext context;
    private final BrokerSocket socket;
    private final Loop loop;
    private final Consumer<Session> onLoggedIn;

    BrokerLogin(DialContext context, BrokerSocket socket, Loop loop, Consumer<Session> onLoggedIn) {
        this.context = context;
        this.socket = socket;
        this.loop = loop;
        this.onLoggedIn = onLoggedIn;
    }

    void start() {
        askVersions(API_VERSIONS_VERSION);
    }

    private void askVersions(short version) {
        var request = new ApiVersionsRequestData()
                .setClientSoftwareName(BrokerSocket.CLIENT_ID)
                .setClientSoftwareVersion(BuildInfo.CURRENT.version());
        socket.send(ApiKeys.API_VERSIONS, version, request, message -> {
            var response = (ApiVersionsResponseData) message;
            var error = Errors.forCode(response.errorCode());
            if (error == Errors.NONE) logIn(new BrokerVersions(response));
            else if (error == Errors.UNSUPPORTED_VERSION && version > 0) askVersions((short) 0);
            else socket.fail("answered ApiVersions with " + error, "a source must be Millrace, or Kafka from 2.1 on");
        });
    }

    /// Logs in, for the first time or to renew a session. No request may be in flight.
    void logIn(BrokerVersions versions) {
        var sasl = context.security().sasl();
        if (sasl == null) {
            finish(versions, 0);
            return;
        }
        var request = new SaslHandshakeRequestData().setMechanism(sasl.mechanism());
        ask(versions, Call.of(request, 1, 1, SaslHandshakeResponseData.class), response -> {
            var error = Errors.forCode(response.errorCode());
            if (error == Errors.NONE) {
                var steps = sasl.newLogin().apply(socket.host());
                context.compute(
                        steps::first, loop, message -> authenticate(versions, steps, message), this::onStepFailed);
            } else if (error == Errors.UNSUPPORTED_SASL_MECHANISM
                    && !response.mechanisms().isEmpty()) {
                socket.fail(
                        "does not offer " + sasl.mechanism(),
                        "set sasl.mechanism to one of " + SourceText.excerpt(String.join(", ", response.mechanisms())));
            } else {
                socket.fail("does not expect a login (" + error + ")", "set security.protocol=SSL or PLAINTEXT");
            }
        });
    }

    private void authenticate(BrokerVersions versions, SaslSteps steps, byte[] message) {
        var request = new SaslAuthenticateRequestData().setAuthBytes(message);
        ask(versions, Call.of(request, 0, 2, SaslAuthenticateResponseData.class), response -> {
            if (response.errorCode() != Errors.NONE.code()) {
                socket.fail("refused the login: " + SourceText.excerpt(response.errorMessage()), CHECK_CREDENTIALS);
                return;
            }
            context.compute(
                    () -> steps.next(response.authBytes()),
                    loop,
                    next -> {
                        if (next.isPresent()) authenticate(versions, steps, next.get());
                        else finish(versions, response.sessionLifetimeMs());
                    },
                    this::onStepFailed);
        });
    }

    private <R extends ApiMessage> void ask(BrokerVersions versions, Call<R> call, Consumer<R> onResponse) {
        socket.setAdvice(CHECK_CREDENTIALS);
        switch (versions.choose(call)) {
            case Result.Success<Short>(var version) ->
                socket.send(
                        call.api(),
                        version,
                        call.request().apply(version),
                        response -> onResponse.accept(call.responseType().cast(response)));
            case Result.Failed<Short> failure ->
                socket.fail("allows no login: " + failure.problem(), "check security.protocol");
        }
    }

    private void onStepFailed(String reason) {
        socket.fail("did not complete the login: " + reason, CHECK_CREDENTIALS);
    }

    /// @param lifetimeMs 0 if the session does not expire
    private void finish(BrokerVersions versions, long lifetimeMs) {
        if (socket.isClosed()) return; // while a step was running
        long delayMs = lifetimeMs <= 0
                ? MAX_RENEWAL_DELAY_MS
                : Math.clamp((long) (lifetimeMs * RENEWAL_SHARE), MIN_RENEWAL_DELAY_MS, MAX_RENEWAL_DELAY_MS);
        socket.onLoggedIn();
        onLoggedIn.accept(
                new Session(versions, context.clock().monotonicNs() + TimeUnit.MILLISECONDS.toNanos(delayMs)));
    }
}
