package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import io.millrace.request.ManualClock;
import io.millrace.request.ManualLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/// A request of one byte is answered with that byte; 0 is malformed, and 1 is refused without a response.
class InProcessConnectionTest implements FrameHandler {

    private final ManualClock clock = new ManualClock();
    private final ManualLoop loop = new ManualLoop(0, clock);
    private final InProcessConnection connection = InProcessConnection.open(
            this,
            loop,
            new InProcessConnection.Client(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "", ""));

    @Override
    public Promise<OutboundFrame> onFrame(Connection from, Frame frame) {
        byte content = frame.bytes().get(0);
        if (content == 0) throw new IllegalArgumentException("malformed");
        if (content == 1) {
            from.onUnansweredRefusal("refused");
            return Promise.completed(OutboundFrame.NONE);
        }
        return Promise.completed(
                OutboundFrame.of(ByteBuffer.allocate(5).putInt(1).put(content).flip()));
    }

    @Override
    public void onClosed(Connection closed) {}

    private CompletableFuture<ByteBuffer> send(int content) {
        return connection.send(ByteBuffer.wrap(new byte[] {(byte) content}));
    }

    private void run() {
        while (loop.runTurn()) {}
    }

    @Test
    void requestsWaitUntilThePauseHasEnded() {
        loop.execute(() -> connection.pauseRequests(1_000_000));
        var response = send(7);
        run();
        assertFalse(response.isDone());
        clock.advance(1);
        run();
        assertEquals(ByteBuffer.wrap(new byte[] {7}), response.join());
    }

    @Test
    void aRefusalWithoutAResponseDoesNotAffectOtherRequests() {
        var refused = send(1);
        var later = send(7);
        run();
        assertEquals(0, refused.join().remaining());
        assertEquals(ByteBuffer.wrap(new byte[] {7}), later.join());
    }

    @Test
    void aMalformedRequestEndsTheOthersThatWaited() {
        loop.execute(() -> connection.pauseRequests(1_000_000));
        var malformed = send(0);
        var later = send(7);
        run();
        clock.advance(1);
        run();
        for (var response : List.of(malformed, later)) {
            var failure = assertThrows(CompletionException.class, response::join);
            assertInstanceOf(IOException.class, failure.getCause());
        }
    }
}
