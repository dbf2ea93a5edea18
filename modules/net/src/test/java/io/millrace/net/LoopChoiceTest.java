package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Each frame is the index of the loop that the client asks for, and each response that of the loop that has sent
/// it. The first connection is accepted by loop 0.
class LoopChoiceTest implements FrameHandler {

    private final TestServer server = new TestServer(3, TestLimits.wide(), (_, frame) -> TestServer.echo(frame));
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closesListener;
    private volatile Listener listener;
    private TestServer.Peer peer;

    @BeforeEach
    void connect() throws IOException {
        listener = server.loops.listen(TestServer.ANY, "nodes", this);
        peer = new TestServer.Peer(listener.address(), 0);
    }

    @AfterEach
    void nothingIsLeftAfterTheConnectionHasEnded() throws IOException {
        try (server) {
            peer.close();
            TestServer.await("the handler has seen the end", open::isEmpty);
            if (!closesListener)
                assertEquals(0, server.metrics.value("millrace_connections_open", "listener", "nodes"));
        }
    }

    @Test
    void theFirstFrameChoosesTheLoop() throws IOException {
        peer.send(2);
        assertEquals(2, peer.receiveNumber());
        peer.send(1);
        assertEquals(2, peer.receiveNumber());
        assertEquals(1, server.metrics.value("millrace_connections_open", "listener", "nodes"));
    }

    @Test
    void aConnectionStaysIfMoreThanItsFirstFrameHasArrived() throws IOException {
        peer.out.write(
                ByteBuffer.allocate(16).putInt(4).putInt(2).putInt(4).putInt(2).array());
        assertEquals(0, peer.receiveNumber());
        assertEquals(0, peer.receiveNumber());
    }

    @Test
    void aFirstFrameThatTheHandlerRejectsEndsTheConnection() throws IOException {
        peer.send(3);
        assertTrue(peer.isEnded());
        assertEquals(1, server.closedFor(CloseReason.BAD_REQUEST));
    }

    @Test
    void aConnectionEndsIfItsListenerClosesDuringTheMove() throws IOException {
        closesListener = true;
        peer.send(2);
        assertThrows(EOFException.class, peer::receiveNumber);
    }

    @Override
    public OptionalInt chooseLoop(ByteBuffer firstFrame, int loopCount) {
        if (closesListener) listener.close();
        int index = firstFrame.getInt();
        if (index >= loopCount) throw new IllegalArgumentException("no such loop");
        return OptionalInt.of(index);
    }

    @Override
    public void onOpened(Connection connection) {
        open.add(connection);
    }

    @Override
    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        assertTrue(connection.loop().inEventLoop() && open.contains(connection));
        assertEquals(Integer.BYTES, frame.bytes().remaining());
        frame.release();
        return Promise.completed(TestServer.response(connection.loop().index()));
    }

    @Override
    public void onClosed(Connection connection) {
        open.remove(connection);
    }
}
