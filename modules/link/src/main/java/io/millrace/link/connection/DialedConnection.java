package io.millrace.link.connection;

import io.millrace.config.HostPort;
import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.net.Loop;
import java.time.Duration;
import java.util.ArrayDeque;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Queues the calls to one broker, and sends them over one [BrokerSocket] after another.
///
/// A call is in `waiting`, `sent` or `failed` until it has its reply. The code that removes it completes it, so
/// each is completed exactly once. A timeout or a lost connection fails all pending calls: a call must not reach
/// the broker after an earlier one that was pending with it has been lost.
final class DialedConnection implements SourceConnection {

    /// Further calls fail.
    static final int MAX_WAITING = 16_384;

    /// At either limit, further calls wait for responses.
    static final int MAX_IN_FLIGHT = 128;

    private static final long MAX_IN_FLIGHT_BYTES = 32 << 20;

    private record FailedCall(PendingCall<?> pending, String reason) {}

    private final DialContext context;
    private final HostPort broker;
    private final Loop loop;
    private final ArrayDeque<PendingCall<?>> waiting = new ArrayDeque<>();
    private final ArrayDeque<PendingCall<?>> sent = new ArrayDeque<>();
    private final ArrayDeque<FailedCall> failed = new ArrayDeque<>();

    private @Nullable BrokerSocket socket;

    /// Null while calls have to wait for a login.
    private BrokerLogin.@Nullable Session session;

    private long inFlightBytes;
    private boolean isClosed;

    DialedConnection(DialContext context, HostPort broker, Loop loop) {
        this.context = context;
        this.broker = broker;
        this.loop = loop;
    }

    @Override
    public <R extends ApiMessage> Task<R> send(Call<R> call, Duration timeout) {
        var pending = new PendingCall<>(call);
        if (isClosed) {
            failLater(pending, closedReason(), Failure.Kind.UNAVAILABLE);
        } else if (waiting.size() >= MAX_WAITING) {
            var reason = "%d requests wait for %s already".formatted(MAX_WAITING, broker);
            failLater(pending, reason, Failure.Kind.UNAVAILABLE);
        } else {
            // At the end of the iteration: the response may have arrived while the loop was busy.
            pending.deadline =
                    loop.schedule(timeout.toNanos(), () -> loop.atIterationEnd(() -> onDeadline(pending, timeout)));
            waiting.add(pending);
            if (socket == null) connect();
            else sendWaiting();
        }
        return pending.task;
    }

    @Override
    public void close() {
        isClosed = true;
        if (socket != null) socket.close(closedReason());
    }

    private String closedReason() {
        return "the link has closed its connection to " + broker;
    }

    private void connect() {
        var newSocket =
                new BrokerSocket(context, broker, loop, opened -> login(opened).start(), this::onSocketFailed);
        socket = newSocket;
        loop.schedule(0, newSocket::connect); // it may fail at once
    }

    private BrokerLogin login(BrokerSocket opened) {
        return new BrokerLogin(context, opened, loop, newSession -> {
            session = newSession;
            sendWaiting();
        });
    }

    private void sendWaiting() {
        while (socket != null
                && session != null
                && !waiting.isEmpty()
                && sent.size() < MAX_IN_FLIGHT
                && inFlightBytes < MAX_IN_FLIGHT_BYTES) {
            if (context.clock().monotonicNs() - session.renewalNs() >= 0) {
                if (sent.isEmpty()) renewSession(socket, session.versions());
                return;
            }
            var pending = waiting.element();
            switch (session.versions().choose(pending.call)) {
                case Result.Success<Short>(var version) -> transmit(pending, version, socket);
                case Result.Failed<Short> failure -> failLater(pending, failure.problem(), Failure.Kind.UNSUPPORTED);
            }
            waiting.remove(); // only now, so that its deadline still finds a call that throws
        }
    }

    private void renewSession(BrokerSocket open, BrokerVersions versions) {
        session = null;
        login(open).logIn(versions);
    }

    private void transmit(PendingCall<?> pending, short version, BrokerSocket open) {
        try {
            pending.sizeBytes = open.send(
                    pending.call.api(), version, pending.call.request().apply(version), this::onResponse);
            inFlightBytes += pending.sizeBytes;
            sent.add(pending);
        } catch (UnsupportedVersionException e) {
            failLater(
                    pending,
                    "the source is too old for this %s request: %s".formatted(pending.call.api().name, e.getMessage()),
                    Failure.Kind.UNSUPPORTED);
        }
    }

    private void onResponse(ApiMessage response) {
        var pending = sent.remove();
        inFlightBytes -= pending.sizeBytes;
        pending.answer(response);
        sendWaiting();
    }

    private void onDeadline(PendingCall<?> pending, Duration timeout) {
        if (socket != null && (sent.contains(pending) || waiting.contains(pending)))
            socket.fail("did not answer within " + timeout.toMillis() + " ms");
    }

    private void onSocketFailed(String reason) {
        socket = null;
        session = null;
        inFlightBytes = 0;
        while (!sent.isEmpty()) failed.add(new FailedCall(sent.remove(), reason));
        while (!waiting.isEmpty()) failed.add(new FailedCall(waiting.remove(), reason));
        completeFailed();
    }

    private void completeFailed() {
        try {
            for (var next = failed.poll(); next != null; next = failed.poll())
                next.pending().fail(next.reason(), Failure.Kind.UNAVAILABLE);
        } finally {
            if (!failed.isEmpty()) loop.schedule(0, this::completeFailed); // a callback has thrown
        }
    }

    private void failLater(PendingCall<?> pending, String reason, Failure.Kind kind) {
        loop.schedule(0, () -> pending.fail(reason, kind));
    }
}
