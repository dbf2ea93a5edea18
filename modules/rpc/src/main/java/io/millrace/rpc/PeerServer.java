package io.millrace.rpc;

import static java.util.Objects.requireNonNull;

import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server for connections from other nodes: authenticates them, then passes each request to the handler of its
/// API.
///
/// Before the other side has proved that it knows the cluster key, only [Handshake] requests are accepted.
public final class PeerServer implements FrameHandler {

    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
    private static final Promise<OutboundFrame> NO_RESPONSE = Promise.completed(OutboundFrame.NONE);

    private final KeyRing keys;
    private final Supplier<PeerIdentity> localIdentity;
    private final FrameHandler kafkaHandler;
    private final PeerAuthenticationListener authenticationListener;
    private final Map<PeerApi, PeerHandler> handlers = new ConcurrentHashMap<>();
    private final Map<PeerConnection, ServerHandshake> authenticated = new ConcurrentHashMap<>();
    private final SecureRandom random = new SecureRandom();
    private final RefusalLogLimiter refusalLog = new RefusalLogLimiter(LOG::warn);
    private volatile int clusterLevel = PeerIdentity.INITIAL_LEVEL;

    /// @param keys                   the cluster keys, of which both sides must know one
    /// @param localIdentity          the identity of this node, read for each connection
    /// @param kafkaHandler           serves Kafka's own APIs; its connections are [PeerConnection]s
    /// @param authenticationListener notified of each node that has authenticated itself
    public PeerServer(
            KeyRing keys,
            Supplier<PeerIdentity> localIdentity,
            FrameHandler kafkaHandler,
            PeerAuthenticationListener authenticationListener) {
        this.keys = keys;
        this.localIdentity = localIdentity;
        this.kafkaHandler = kafkaHandler;
        this.authenticationListener = authenticationListener;
        keys.addListener(() -> authenticated.values().forEach(ServerHandshake::onKeysChanged));
    }

    /// Sets the handler of `api`. Thread-safe. A request for an API that has no handler yet closes its connection.
    public void registerHandler(PeerApi api, PeerHandler handler) {
        handlers.put(api, handler);
    }

    /// The keys that it accepts.
    public KeyRing keys() {
        return keys;
    }

    /// From now on, only nodes that support this feature level of the cluster are served. Thread-safe.
    public void requireLevel(int level) {
        clusterLevel = level;
    }

    @Override
    public void onOpened(Connection connection) {
        connection.setMaxFrameBytes(Handshake.MAX_FRAME_BYTES);
        connection.attach(new ServerHandshake(keys, connection));
    }

    @Override
    public OptionalInt chooseLoop(ByteBuffer firstFrame, int loopCount) {
        if (RpcHeader.apiKey(firstFrame) != PeerApi.HANDSHAKE.key()) return OptionalInt.empty();
        try {
            RpcHeader.readHeader(firstFrame);
            Handshake.read(firstFrame);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the handshake is truncated", e);
        }
        return LoopAffinity.chooseLoop(firstFrame, loopCount);
    }

    @Override
    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        if (connection.attachment() instanceof PeerConnection peer) {
            if (peer.identity().maxLevel() < clusterLevel) return refuseOutdated(peer, frame);
            return PeerApi.isPeerApi(RpcHeader.apiKey(frame.bytes()))
                    ? handleRequest(peer, frame)
                    : kafkaHandler.onFrame(peer, frame);
        }
        try {
            return handleHandshake(connection, frame.bytes());
        } finally {
            frame.release();
        }
    }

    @Override
    public void onClosed(Connection connection) {
        switch (connection.attachment()) {
            case PeerConnection peer -> {
                authenticated.remove(peer);
                peer.onClosed();
                kafkaHandler.onClosed(peer);
            }
            case ServerHandshake handshake -> handshake.onClosed();
            case null, default -> throw new IllegalStateException("unknown connection: " + connection);
        }
    }

    /// The node connected before this one knew the level of the cluster. Its next connection will be refused.
    private Promise<OutboundFrame> refuseOutdated(PeerConnection peer, Frame frame) {
        frame.release();
        var why = Handshake.outdatedRelease(peer.identity(), localIdentity.get(), clusterLevel);
        logRefusal(peer, why);
        peer.close(why);
        return NO_RESPONSE;
    }

    private Promise<OutboundFrame> handleRequest(PeerConnection peer, Frame frame) {
        try {
            var request = frame.bytes();
            var api = PeerApi.forKey(RpcHeader.apiKey(request));
            peer.loop().startActivity(api.name());
            int correlationId = RpcHeader.readHeader(request);
            if (api == PeerApi.NEW_PROOFS) {
                var handshake = requireNonNull(authenticated.get(peer));
                handshake.onProofs(request);
                handshake.closeUnlessProved();
                return NO_RESPONSE;
            }
            var handler = handlers.get(api);
            if (handler == null) {
                peer.close("no handler for " + api + " yet");
                return NO_RESPONSE;
            }
            var response = handler.handle(peer.caller(), request);
            return correlationId == RpcHeader.ONE_WAY_CORRELATION_ID
                    ? NO_RESPONSE
                    : response.map(body -> RpcHeader.newResponse(correlationId, body));
        } finally {
            frame.release();
        }
    }

    private Promise<OutboundFrame> handleHandshake(Connection connection, ByteBuffer request) {
        if (!(connection.attachment() instanceof ServerHandshake handshake)) {
            throw new IllegalStateException("unknown connection: " + connection);
        }
        short apiKey = RpcHeader.apiKey(request);
        int correlationId = RpcHeader.readHeader(request);
        var response = handshakeResponse(handshake, apiKey, request);
        if (!handshake.refusal().isEmpty()) logRefusal(connection, handshake.refusal());
        if (handshake.nodeOfOtherCluster() != null)
            authenticationListener.onOtherCluster(handshake.nodeOfOtherCluster());
        if (handshake.authenticatedPeer() != null)
            onAuthenticated(connection, handshake, handshake.authenticatedPeer());
        return Promise.completed(RpcHeader.newResponse(correlationId, response));
    }

    private ByteBuffer handshakeResponse(ServerHandshake handshake, short apiKey, ByteBuffer body) {
        try {
            if (apiKey == PeerApi.HANDSHAKE.key())
                return handshake.onHandshake(body, Handshake.of(localIdentity.get(), random), clusterLevel);
            if (apiKey == PeerApi.AUTHENTICATE.key()) return handshake.onAuthenticate(body);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the handshake is truncated", e);
        }
        throw new IllegalArgumentException("a request with API key " + apiKey + " before authentication");
    }

    private void onAuthenticated(Connection connection, ServerHandshake handshake, PeerIdentity identity) {
        var peer = new PeerConnection(connection, identity);
        connection.attach(peer);
        connection.setMaxFrameBytes(Integer.MAX_VALUE);
        kafkaHandler.onOpened(peer);
        authenticationListener.onAuthenticated(identity.nodeId(), identity.clusterAddress());
        authenticated.put(peer, handshake);
        // the keys may have changed since the proof was checked, and before the connection was registered
        handshake.closeUnlessProved();
    }

    /// The response says why, and the client closes the connection. If it does not, the handshake timeout does.
    private void logRefusal(Connection connection, String why) {
        var address = connection.remoteAddress().getAddress().getHostAddress();
        refusalLog.logOncePerPeriod(address, "refused the connection from " + address + ": " + why, connection.loop());
    }
}
