package io.millrace.net;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Opens a connection and records its frames and its end. Uses the connection on its loop only.
final class TestClient implements DialHandler {

    static final Duration LIMIT = Duration.ofSeconds(20);

    final AtomicInteger opened = new AtomicInteger();
    final Queue<byte[]> received = new ConcurrentLinkedQueue<>();
    final Queue<EndReason> ends = new ConcurrentLinkedQueue<>();
    /// Called when the connection has ended, on the loop.
    Runnable endListener = () -> {};

    private final Loop loop;
    private @Nullable OutboundConnection connection;

    private TestClient(Loop loop) {
        this.loop = loop;
    }

    static TestClient dial(EventLoopGroup loops, int index, InetSocketAddress to) {
        var loop = loops.get(index);
        var caller = new TestClient(loop);
        loop.execute(() -> caller.connection = loops.dial(to, "test", loop, LIMIT, caller));
        return caller;
    }

    /// Runs `work` with the connection, on its loop.
    void onConnection(Consumer<OutboundConnection> work) {
        loop.execute(() -> {
            if (connection != null) work.accept(connection);
        });
    }

    void send(byte[] frame) {
        onConnection(to -> to.send(OutboundFrame.of(ByteBuffer.allocate(4 + frame.length)
                .putInt(frame.length)
                .put(frame)
                .flip())));
    }

    boolean isOpen() {
        return opened.get() == 1 && ends.isEmpty();
    }

    @Override
    public void onOpened() {
        if (!ends.isEmpty()) throw new IllegalStateException("opened after its end");
        opened.incrementAndGet();
    }

    @Override
    public void onFrame(Frame frame) {
        var bytes = new byte[frame.bytes().remaining()];
        frame.bytes().get(bytes);
        frame.release();
        received.add(bytes);
        if (bytes.length == 13) throw new ExpectedException();
    }

    @Override
    public void onEnded(EndReason reason, String details) {
        if (!loop.inEventLoop()) throw new IllegalStateException("called on another thread");
        ends.add(reason);
        endListener.run();
    }
}
