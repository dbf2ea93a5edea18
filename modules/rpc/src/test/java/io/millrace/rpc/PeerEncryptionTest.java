package io.millrace.rpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.rpc.Handshake.Side;
import io.millrace.rpc.RpcResult.FailureKind;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// Nodes encrypt the connections between them, unless one of them is of a release that cannot.
class PeerEncryptionTest {

    private static final int LEVEL_WITH_TLS = 3;

    @Test
    void nobodyOnTheWayCanReadRequests() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2);
                var wire = new Wire(two, data -> data)) {
            assertEquals("a secret", TestNode.responseText(TestNode.send(one.channelTo(wire.address()), "a secret")));
            assertTrue(wire.transported().contains("127.0.0.1"), "the handshake is in plain text");
            assertFalse(wire.transported().contains("secret"));
        }
    }

    @Test
    void nobodyOnTheWayCanPreventEncryption() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2);
                var wire = new Wire(two, data -> data.replace("with TLS", "no TLS!!"))) {
            TestNode.failure(FailureKind.HANDSHAKE_REFUSED, TestNode.send(one.channelTo(wire.address()), "a secret"));
            assertTrue(two.authenticated.isEmpty());
        }
    }

    @Test
    void aReleaseWithoutEncryptionIsServedUntilTheClusterIsUpgraded() throws Exception {
        try (var node = new TestNode(1)) {
            try (var old =
                    new Socket(InetAddress.getLoopbackAddress(), node.address().port())) {
                assertEquals("", connectWithoutTls(old));
            }
            node.server.requireLevel(LEVEL_WITH_TLS);
            try (var old =
                    new Socket(InetAddress.getLoopbackAddress(), node.address().port())) {
                var refusal = connectWithoutTls(old);
                assertTrue(refusal.contains("older release"), refusal);
            }
        }
    }

    @Test
    void aReleaseWithoutEncryptionIsAskedUntilTheClusterIsUpgraded() throws Exception {
        try (var node = new TestNode(1);
                var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var address = new HostPort("127.0.0.1", listener.getLocalPort());
            var served = threads.submit(() -> serveWithoutTls(listener));
            assertEquals("hello", TestNode.responseText(TestNode.send(node.channelTo(address), "hello")));
            assertEquals(address, served.get());
            node.channelFactory.requireLevel(LEVEL_WITH_TLS);
            var refused = threads.submit(() -> serveWithoutTls(listener));
            TestNode.failure(FailureKind.HANDSHAKE_REFUSED, TestNode.send(node.channelTo(address), "hello"));
            assertThrows(ExecutionException.class, refused::get);
        }
    }

    /// Performs the handshake of a client of release 0.1. Returns the refusal of the server, empty if there is
    /// none.
    private static String connectWithoutTls(Socket socket) throws IOException {
        var client = ofReleaseWithoutTls(new HostPort("127.0.0.1", 1));
        var request = RpcHeader.newRequest(PeerApi.HANDSHAKE, client.sizeBytes());
        client.write(request);
        var response = exchange(socket, request);
        var refusal = Handshake.readText(response);
        if (!refusal.isEmpty()) return refusal;
        var server = Handshake.read(response);
        var proof = Handshake.proof(TestNode.KEY, Side.CLIENT, client, server, Handshake.NOT_ENCRYPTED);
        return Handshake.readText(exchange(
                socket, RpcHeader.newRequest(PeerApi.AUTHENTICATE, proof.length).put(proof)));
    }

    private static ByteBuffer exchange(Socket socket, ByteBuffer request) throws IOException {
        var frame = new byte[request.capacity()];
        request.rewind().get(frame);
        socket.getOutputStream().write(frame);
        var in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt())).position(Integer.BYTES);
    }

    /// Serves one request as a node of release 0.1: responds with its body. Returns the address of this node.
    private static HostPort serveWithoutTls(ServerSocket listener) throws IOException {
        try (var socket = listener.accept()) {
            var in = new DataInputStream(socket.getInputStream());
            var out = new DataOutputStream(socket.getOutputStream());
            var address = new HostPort("127.0.0.1", listener.getLocalPort());
            var server = ofReleaseWithoutTls(address);
            var hello = readFrame(in);
            int helloId = RpcHeader.readHeader(hello);
            var client = Handshake.read(hello);
            var greeting = ByteBuffer.allocate(Handshake.textSizeBytes("") + server.sizeBytes());
            Handshake.writeText("", greeting);
            server.write(greeting);
            respond(out, helloId, greeting.flip());
            var authenticate = readFrame(in);
            int proofId = RpcHeader.readHeader(authenticate);
            var expected = Handshake.proof(TestNode.KEY, Side.CLIENT, client, server, Handshake.NOT_ENCRYPTED);
            var proof = new byte[ClusterKey.PROOF_BYTES];
            authenticate.get(proof);
            assertArrayEquals(expected, proof);
            var ours = ByteBuffer.allocate(Handshake.textSizeBytes("") + proof.length);
            Handshake.writeText("", ours);
            ours.put(Handshake.proof(TestNode.KEY, Side.SERVER, client, server, Handshake.NOT_ENCRYPTED));
            respond(out, proofId, ours.flip());
            var request = readFrame(in);
            respond(out, RpcHeader.readHeader(request), request);
            return address;
        }
    }

    private static ByteBuffer readFrame(DataInputStream in) throws IOException {
        var frame = new byte[in.readInt()];
        in.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    private static void respond(DataOutputStream out, int correlationId, ByteBuffer body) throws IOException {
        out.writeInt(Integer.BYTES + body.remaining());
        out.writeInt(correlationId);
        var bytes = new byte[body.remaining()];
        body.get(bytes);
        out.write(bytes);
    }

    /// It says that it supports the level all the same, as somebody on the way could make it say.
    private static Handshake ofReleaseWithoutTls(HostPort address) {
        var nonce = new byte[Handshake.NONCE_BYTES];
        new SecureRandom().nextBytes(nonce);
        return new Handshake(new PeerIdentity(9, "one", address, LEVEL_WITH_TLS), ByteBuffer.wrap(nonce));
    }

    /// The network between a client and a node, for one connection: it sees all data, and can change it.
    private static final class Wire implements AutoCloseable {

        private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        private final Queue<String> transported = new ConcurrentLinkedQueue<>();
        private final UnaryOperator<String> change;

        Wire(TestNode server, UnaryOperator<String> change) throws IOException {
            this.change = change;
            threads.execute(() -> forward(server));
        }

        HostPort address() {
            return new HostPort("127.0.0.1", listener.getLocalPort());
        }

        String transported() {
            return String.join("", transported);
        }

        private void forward(TestNode node) {
            try (var client = listener.accept();
                    var server = new Socket(
                            InetAddress.getLoopbackAddress(), node.address().port())) {
                var responses = threads.submit(() -> copy(server.getInputStream(), client.getOutputStream()));
                copy(client.getInputStream(), server.getOutputStream());
                server.shutdownOutput();
                responses.get();
            } catch (IOException | InterruptedException | ExecutionException e) {
                transported.add(e.toString()); // one of the two has closed the connection
            }
        }

        private int copy(InputStream in, OutputStream out) throws IOException {
            var buffer = new byte[64 << 10];
            int total = 0;
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                var data = change.apply(new String(buffer, 0, read, ISO_8859_1));
                transported.add(data);
                out.write(data.getBytes(ISO_8859_1));
                total += read;
            }
            return total;
        }

        @Override
        public void close() throws IOException {
            listener.close();
            threads.shutdownNow();
        }
    }
}
