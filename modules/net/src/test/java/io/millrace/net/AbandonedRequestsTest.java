package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.Requester;
import io.millrace.model.system.Interruptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// The only loop is held, so that requests and the end of their connection wait in the kernel. The clock stands
/// still unless the test moves it. A request is a number; those from [#WRITE] on form a pipeline.
@EnabledOnOs(OS.LINUX)
class AbandonedRequestsTest {

    private static final int WRITE = 100;

    private final AtomicLong nowNs = new AtomicLong();
    private final TestMetrics metrics = new TestMetrics();
    private final Queue<Integer> handled = new ConcurrentLinkedQueue<>();
    private final Queue<Requester> requesters = new ConcurrentLinkedQueue<>();
    private final Semaphore closed = new Semaphore(0);
    private final Semaphore release = new Semaphore(0);

    @AutoClose
    private final EventLoopGroup loops = EventLoopGroup.start(
            1,
            new Clock() {
                @Override
                public long monotonicNs() {
                    return nowNs.get();
                }

                @Override
                public long wallMs() {
                    return System.currentTimeMillis();
                }
            },
            TestLimits.wide(),
            metrics);

    private final Interruptions interruptions = loops.interruptions();

    private final FrameHandler handler = new FrameHandler() {
        @Override
        public int pipelineOf(ByteBuffer frameStart) {
            return frameStart.getInt(frameStart.position()) >= WRITE ? 0 : NO_PIPELINE;
        }

        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            handled.add(frame.bytes().getInt(frame.bytes().position()));
            requesters.add(connection.requester());
            return TestServer.echo(frame);
        }

        @Override
        public void onClosed(Connection connection) {
            closed.release();
        }
    };

    private InetSocketAddress address = TestServer.ANY;

    @BeforeEach
    void listen() throws IOException {
        address = loops.listenForClients(TestServer.ANY, "plain", handler, null, new ConnectionRates(1_000))
                .address();
        interruptions.onTick(false);
    }

    @Test
    void requestsThatHaveWaitedThroughAFreezeAreDroppedIfTheirClientHasGone() throws Exception {
        var known = served(connect());
        hold();
        leave(known, 1, WRITE, 2);
        leave(connect(), WRITE + 1, 3); // waits to be accepted
        thaw();
        assertEquals(List.of(), handledWhenClosed(2));
        assertEquals(2, metrics.value("millrace_connections_closed_total", "reason", "abandoned"));
    }

    @Test
    void theyAreDroppedWithTlsToo() throws Exception {
        var certificate = TestCertificate.create();
        var tls = loops.listenForClients(
                        TestServer.ANY, "tls", handler, certificate::serverEngine, new ConnectionRates(1_000))
                .address();
        var client = served(certificate.client(new Socket(tls.getAddress(), tls.getPort()), "TLSv1.3"));
        hold();
        client.send(1);
        client.socket.setSoTimeout(1); // the JDK reads before it closes
        client.close();
        thaw();
        assertEquals(List.of(), handledWhenClosed(1));
    }

    @Test
    void aClientThatStillWaitsIsServed() throws Exception {
        try (var client = served(connect())) {
            hold();
            client.send(1);
            client.send(2);
            thaw();
            assertEquals(1, client.receiveNumber());
            assertEquals(2, client.receiveNumber());
        }
    }

    @Test
    void aHealthyNodeCarriesOutWhatAClientHasSentBeforeItLeft() throws Exception {
        var client = served(connect());
        hold();
        leave(client, 1, WRITE);
        run(1, false);
        release.release();
        assertEquals(List.of(1, WRITE), handledWhenClosed(1));
        assertFalse(requesters.stream().anyMatch(Requester::hasGivenUp));
    }

    @Test
    void afterAnInterruptionOnlyTheFirstAwaitedRequestOfAnOlderConnectionMayBeLate() throws Exception {
        var late = served(connect());
        var writer = served(connect());
        var active = served(connect());
        run(1, true);
        run(60, false);
        served(active);
        hold();
        leave(late, 1);
        leave(writer, WRITE);
        leave(active, 2);
        leave(connect(), 3);
        release.release();
        assertEquals(List.of(2, 3, WRITE), handledWhenClosed(4));
    }

    @Test
    void aRequestInProgressLearnsThatItsClientHasGivenUpDuringAFencing() throws Exception {
        var client = served(connect());
        var requester = requesters.remove();
        run(1, true);
        assertFalse(requester.hasGivenUp());
        client.close();
        assertEquals(List.of(), handledWhenClosed(1));
        assertTrue(requester.hasGivenUp());
    }

    private TestServer.Peer connect() throws IOException {
        return new TestServer.Peer(address, 0);
    }

    private TestServer.Peer served(TestServer.Peer client) throws IOException {
        client.send(0);
        assertEquals(0, client.receiveNumber());
        handled.clear();
        return client;
    }

    private static void leave(TestServer.Peer client, int... requests) throws IOException {
        try (client) {
            for (int request : requests) client.send(request);
        }
    }

    private void hold() throws InterruptedException {
        var held = new Semaphore(0);
        loops.get(0).execute(() -> {
            held.release();
            release.acquireUninterruptibly();
        });
        held.acquire();
    }

    /// The loop runs before the next tick.
    private void thaw() {
        nowNs.addAndGet(Interruptions.MIN_FREEZE.toNanos());
        release.release();
    }

    private void run(int seconds, boolean isFenced) {
        for (int i = 0; i < seconds; i++) {
            nowNs.addAndGet(1_000_000_000);
            interruptions.onTick(isFenced);
        }
    }

    private List<Integer> handledWhenClosed(int connections) {
        TestServer.await("the end of the connections", () -> closed.availablePermits() == connections);
        return handled.stream().sorted().toList();
    }
}
