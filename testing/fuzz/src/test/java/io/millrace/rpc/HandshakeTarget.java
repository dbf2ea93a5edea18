package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.fuzz.FuzzTarget;
import io.millrace.fuzz.IdleLoop;
import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.Loop;
import io.millrace.net.OutboundFrame;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The handshake between nodes. An input is the frames of somebody who does not know the cluster key, each after its
/// size in 16 bits.
public final class HandshakeTarget implements FuzzTarget {

    private static final int LOOPS = 4;
    private static final int CLUSTER_LEVEL = 2;
    private static final int HEADER_BYTES = 10;
    private static final byte[] KEYING_MATERIAL = {1, 2, 3};
    private static final PeerIdentity SERVER = new PeerIdentity(1, "cluster", new HostPort("one", 9093), 10);

    private final ClusterKey key = ClusterKey.parse("ab".repeat(32));
    private final Handshake serverHandshake = Handshake.of(SERVER, new SecureRandom());
    private final PeerServer server = new PeerServer(KeyRing.of(key), () -> SERVER, new Unreachable(), (_, _) -> {
        throw new AssertionError("a node was authenticated without the key");
    });

    public HandshakeTarget() {
        server.requireLevel(CLUSTER_LEVEL);
    }

    @Override
    public void check(byte[] input) {
        serve(ByteBuffer.wrap(input));
        int bodyStart = Math.min(input.length, Short.BYTES + HEADER_BYTES);
        checkHandshake(ByteBuffer.wrap(input).position(bodyStart).slice());
    }

    /// Only an `IllegalArgumentException` closes a connection without a stack trace in the log.
    private void serve(ByteBuffer frames) {
        var connection = new Inbound();
        server.onOpened(connection);
        try {
            for (boolean isFirst = true; frames.remaining() >= Short.BYTES; isFirst = false) {
                int size = Math.min(Short.toUnsignedInt(frames.getShort()), frames.remaining());
                var frame = frames.slice(frames.position(), size);
                frames.position(frames.position() + size);
                if (isFirst)
                    assertTrue(server.chooseLoop(frame.duplicate(), LOOPS).orElse(0) < LOOPS);
                assertTrue(server.onFrame(connection, new Received(frame)).isDone());
            }
        } catch (IllegalArgumentException e) {
            assertNotNull(e.getMessage());
        }
        server.onClosed(connection);
    }

    /// A handshake that can be read can be written, and its sender can read the response. With the key, the sender
    /// is either refused with a reason or authenticated.
    private void checkHandshake(ByteBuffer bytes) {
        Handshake client;
        try {
            client = Handshake.read(bytes.duplicate());
        } catch (IllegalArgumentException | BufferUnderflowException _) {
            return; // serve has checked how that is reported
        }
        var written = ByteBuffer.allocate(client.sizeBytes());
        client.write(written);
        assertEquals(client, Handshake.read(written.flip()));

        var handshake = new ServerHandshake(KeyRing.of(key), new Inbound());
        var response = handshake.onHandshake(bytes, serverHandshake, CLUSTER_LEVEL);
        assertEquals(handshake.refusal(), Handshake.readText(response));
        assertEquals(serverHandshake, Handshake.read(response));
        assertFalse(Handshake.otherNode(-2, SERVER, client.identity()).isEmpty());
        if (!handshake.refusal().isEmpty()) return;
        var material = client.encrypts() ? KEYING_MATERIAL : Handshake.NOT_ENCRYPTED;
        var proof = Handshake.proof(key, Handshake.Side.CLIENT, client, serverHandshake, material);
        assertEquals("", Handshake.readText(handshake.onAuthenticate(ByteBuffer.wrap(proof))));
        assertEquals(client.identity(), handshake.authenticatedPeer());
    }

    @Override
    public List<byte[]> seeds() {
        var nonce = ByteBuffer.allocate(Handshake.NONCE_BYTES).put(0, serverHandshake.nonce(), 0, Long.BYTES);
        var withoutTls = ByteBuffer.allocate(Handshake.NONCE_BYTES);
        return List.of(
                seed(new Handshake(new PeerIdentity(2, "cluster", new HostPort("two", 9093), 10), nonce)),
                seed(new Handshake(new PeerIdentity(-1, "", new HostPort("", 0), 2), withoutTls)),
                seed(new Handshake(new PeerIdentity(1, "cluster", new HostPort("::1", 1), 10), nonce)),
                seed(new Handshake(new PeerIdentity(3, "other", new HostPort("127.0.0.1", 1), 1), nonce)));
    }

    /// The handshake, a wrong proof, and a request.
    private static byte[] seed(Handshake handshake) {
        var first = RpcHeader.newRequest(PeerApi.HANDSHAKE, handshake.sizeBytes() + LoopAffinity.SIZE_BYTES);
        handshake.write(first);
        LoopAffinity.write(1, LOOPS, first);
        var proof = RpcHeader.newRequest(PeerApi.AUTHENTICATE, ClusterKey.PROOF_BYTES);
        var frames = ByteBuffer.allocate(1 << 10);
        for (var frame : List.of(first, proof, RpcHeader.newRequest(PeerApi.HEARTBEAT, 0)))
            frames.put(frame.position(Integer.BYTES - Short.BYTES));
        return Arrays.copyOf(frames.array(), frames.position());
    }

    /// The handler of the requests of authenticated nodes.
    private static final class Unreachable implements FrameHandler {

        @Override
        public void onOpened(Connection connection) {
            throw new AssertionError("a connection was opened without the key");
        }

        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            throw new AssertionError("a request was served without the key");
        }

        @Override
        public void onClosed(Connection connection) {
            throw new AssertionError("a connection was open without the key");
        }
    }

    private record Received(ByteBuffer bytes) implements Frame {

        @Override
        public void release() {}
    }

    /// A connection without a socket.
    private static final class Inbound implements Connection {

        private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

        private boolean isEncrypted;
        private @Nullable Object attachment;

        @Override
        public long id() {
            return 1;
        }

        @Override
        public Loop loop() {
            return new IdleLoop();
        }

        @Override
        public InetSocketAddress remoteAddress() {
            return ADDRESS;
        }

        @Override
        public InetSocketAddress localAddress() {
            return ADDRESS;
        }

        @Override
        public String listenerName() {
            return "cluster";
        }

        @Override
        public @Nullable Object attachment() {
            return attachment;
        }

        @Override
        public void attach(Object attachment) {
            this.attachment = attachment;
        }

        @Override
        public void encrypt() {
            assertFalse(isEncrypted);
            isEncrypted = true;
        }

        @Override
        public byte[] keyingMaterial() {
            assertTrue(isEncrypted);
            return KEYING_MATERIAL;
        }

        @Override
        public void setMaxFrameBytes(int maxBytes) {
            assertEquals(Handshake.MAX_FRAME_BYTES, maxBytes);
        }

        @Override
        public void closeAfterResponses(String details) {}

        @Override
        public void close(String details) {}
    }
}
