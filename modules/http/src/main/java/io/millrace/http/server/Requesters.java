package io.millrace.http.server;

import io.millrace.model.Requester;
import io.millrace.model.system.ClientSocket;
import io.millrace.model.system.Interruptions;
import java.nio.channels.Channel;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// Gives each request its [Requester]. Thread-safe.
final class Requesters {

    /// A client of HTTP/2 gives up with a frame behind its request. Jetty has this time to read that frame.
    private static final Duration RESET_WAIT = Duration.ofMillis(200);

    private final Supplier<@Nullable Interruptions> interruptions;

    /// By socket, for the open connections.
    private final Map<Object, ClientSocket> sockets = new ConcurrentHashMap<>();

    /// @param interruptions null while the node starts
    Requesters(Supplier<@Nullable Interruptions> interruptions) {
        this.interruptions = interruptions;
    }

    /// Call it as soon as the request is read. The first question to the result may block for [#RESET_WAIT].
    Requester of(Request request) {
        var ofNode = interruptions.get();
        if (ofNode == null) return Requester.NODE;
        var endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        while (endPoint instanceof EndPoint.Wrapper wrapper) endPoint = wrapper.unwrap();
        if (!(endPoint.getTransport() instanceof Channel channel)) return Requester.NODE;
        var socket = sockets.getOrDefault(channel, new ClientSocket(channel, ofNode));
        long sinceNs = socket.onRequest(true);
        if (request.getConnectionMetaData().getHttpVersion() != HttpVersion.HTTP_2) return socket.requester(sinceNs);
        var reset = new CompletableFuture<Boolean>();
        request.addFailureListener(_ -> reset.complete(true));
        var resetAtOnce = ofNode.hasOccurredSince(sinceNs)
                ? reset.copy().completeOnTimeout(false, RESET_WAIT.toNanos(), TimeUnit.NANOSECONDS)
                : CompletableFuture.completedFuture(false);
        return () -> ofNode.hasOccurredSince(sinceNs) && (resetAtOnce.join() || reset.isDone() || socket.hasEnded());
    }

    void onOpened(EndPoint endPoint) {
        var ofNode = interruptions.get();
        if (ofNode != null && endPoint.getTransport() instanceof Channel channel)
            sockets.put(channel, new ClientSocket(channel, ofNode));
    }

    void onClosed(EndPoint endPoint) {
        sockets.remove(endPoint.getTransport());
    }
}
