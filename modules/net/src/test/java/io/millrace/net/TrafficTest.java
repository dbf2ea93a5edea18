package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Nodes exchange large frames while slow uploads occupy all memory of clients.
class TrafficTest {

    private static final int CLIENT_FRAME_BYTES = 100_000;
    private static final int NODE_FRAME_BYTES = 4 * CLIENT_FRAME_BYTES;
    private static final long MEMORY_BYTES = NetLimits.MIN_REQUEST_BYTES_TOTAL;

    private final TestServer server = new TestServer(
            1,
            new NetLimits(CLIENT_FRAME_BYTES, 100, 100, 10, MEMORY_BYTES, 1 << 20, Duration.ofMinutes(1)),
            (_, frame) -> TestServer.echo(frame));
    private final List<TestServer.Peer> uploads = new ArrayList<>();

    @BeforeEach
    void startUploads() throws IOException {
        for (int i = 0; i < 60; i++) {
            var upload = server.connect();
            uploads.add(upload);
            upload.out.writeInt(CLIENT_FRAME_BYTES);
            upload.out.write(new byte[CLIENT_FRAME_BYTES / 2]);
        }
        TestServer.await("the limit", () -> server.requestMemory() > MEMORY_BYTES * 3 / 4);
    }

    @AfterEach
    void close() throws IOException {
        for (var upload : uploads) upload.close();
        server.close();
    }

    @Test
    void theRequestOfANodeIsReceived() throws IOException {
        var listener = server.loops.listen(TestServer.ANY, "nodes", new TestServer.Echo());
        try (var node = new TestServer.Peer(listener.address(), 0)) {
            node.send(new byte[NODE_FRAME_BYTES]);
            assertArrayEquals(new byte[NODE_FRAME_BYTES], node.receive());
        }
    }

    @Test
    void theRecordsOfALeaderAreReceived() throws Exception {
        var follower = new Follower(new CompletableFuture<>());
        try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var address = (InetSocketAddress) port.getLocalSocketAddress();
            var loop = server.loops.get(0);
            loop.execute(() -> server.loops.dial(address, "replicas", loop, Duration.ofSeconds(20), follower));
            try (var leader = new TestServer.Peer(port.accept())) {
                leader.send(new byte[NODE_FRAME_BYTES]);
                assertEquals(NODE_FRAME_BYTES, follower.receivedBytes().get(20, TimeUnit.SECONDS));
            }
        }
    }

    private record Follower(CompletableFuture<Integer> receivedBytes) implements DialHandler {

        @Override
        public Traffic traffic() {
            return Traffic.REPLICATION;
        }

        @Override
        public void onOpened() {}

        @Override
        public void onFrame(Frame frame) {
            receivedBytes.complete(frame.bytes().remaining());
            frame.release();
        }

        @Override
        public void onEnded(EndReason reason, String details) {
            receivedBytes.completeExceptionally(new IOException(details));
        }
    }
}
