package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Requests on a socket overlap only within a pipeline. A request consists of its pipeline, its number and
/// padding.
class RequestOrderTest implements FrameHandler {

    private final Queue<Runnable> inProgress = new ConcurrentLinkedQueue<>();

    @AutoClose
    private final TestServer server = new TestServer(1, TestLimits.wide(), this::onFrame);

    @Override
    public int pipelineOf(ByteBuffer frameStart) {
        return frameStart.hasRemaining() ? frameStart.get(0) : NO_PIPELINE;
    }

    @Override
    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        var response = TestServer.response(frame.bytes().getInt(1));
        frame.release();
        var promise = new Promise<OutboundFrame>();
        inProgress.add(() -> connection.loop().execute(() -> promise.complete(response)));
        return promise;
    }

    @Override
    public void onClosed(Connection connection) {
        server.closed.add(connection);
    }

    private TestServer.Peer connect() throws IOException {
        return new TestServer.Peer(
                server.loops.listen(TestServer.ANY, "ordered", this).address(), 0);
    }

    private static byte[] requests(int size, int first, int... pipelines) {
        var bytes = ByteBuffer.allocate(pipelines.length * (4 + size));
        for (int i = 0; i < pipelines.length; i++)
            bytes.position(i * (4 + size)).putInt(size).put((byte) pipelines[i]).putInt(first + i);
        return bytes.array();
    }

    private void assertInProgress(int count) throws InterruptedException {
        TestServer.await(count + " requests", () -> inProgress.size() >= count);
        server.runIterations();
        assertEquals(count, inProgress.size());
    }

    private void assertRuns(TestServer.Peer peer, int... lengths) throws Exception {
        int number = 0;
        for (int length : lengths) {
            for (int left = length; left > 0; left--) {
                assertInProgress(left);
                inProgress.remove().run();
                assertEquals(number++, peer.receiveNumber());
            }
        }
    }

    @Test
    void onlyConsecutiveRequestsOfAPipelineOverlap() throws Exception {
        try (var peer = connect()) {
            peer.out.write(requests(5, 0, NO_PIPELINE, NO_PIPELINE, 0, 0, 0, 0, 0, 8, 8, NO_PIPELINE, 0));
            assertRuns(peer, 1, 1, 5, 2, 1, 1);
        }
    }

    @Test
    void aLargeRequestThatWaitsIsNotOvertaken() throws Exception {
        try (var peer = connect()) {
            peer.out.write(requests(5, 0, 0));
            var bytes = requests(20_000, 1, NO_PIPELINE, 0);
            peer.out.write(bytes, 0, 19_000);
            TestServer.await("the first part", () -> server.received() == 19_009);
            peer.out.write(bytes, 19_000, bytes.length - 19_000);
            assertRuns(peer, 1, 1, 1);
        }
    }

    @Test
    void aRequestBehindAnExclusiveRequestStaysInTheSocket() throws Exception {
        try (var peer = connect()) {
            peer.out.write(requests(5, 0, NO_PIPELINE));
            assertInProgress(1);
            peer.out.write(requests(20_000, 1, 0));
            TestServer.await("the size", () -> server.received() > 9);
            server.runIterations();
            assertEquals(9 + 4, server.received());
            assertRuns(peer, 1, 1);
        }
    }

    @Test
    void aClientThatLeavesDuringAnExclusiveRequestIsNoticed() throws Exception {
        try (var peer = connect()) {
            peer.out.write(requests(5, 0, NO_PIPELINE));
            assertInProgress(1);
        }
        TestServer.await("the end", () -> server.closed.size() == 1);
    }
}
