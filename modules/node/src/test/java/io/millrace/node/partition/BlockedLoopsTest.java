package io.millrace.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Connection;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.NetLimits;
import io.millrace.net.OutboundFrame;
import io.millrace.node.startup.SystemClock;
import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class BlockedLoopsTest {

    /// So many checks take longer than an iteration may.
    private static final int ENOUGH_CHECKS = 6;

    private final Semaphore requests = new Semaphore(0);
    private final Semaphore disk = new Semaphore(0);
    private final Semaphore checks = new Semaphore(0);
    private final AtomicBoolean hasOtherBrokers = new AtomicBoolean();

    @Test
    void clientsAreDisconnectedOnlyIfThereIsAnotherBroker() throws Exception {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (var loops = EventLoopGroup.startWithControlLoop(1, new SystemClock(), NetLimits.defaults(), Metrics.NONE);
                var listener = loops.listen(address, "PLAINTEXT", new WaitingForTheDisk());
                var client = new Socket(address.getAddress(), listener.address().getPort())) {
            try {
                new DataOutputStream(client.getOutputStream()).writeLong(4L << Integer.SIZE);
                assertTrue(requests.tryAcquire(1, TimeUnit.MINUTES));
                BlockedLoops.watch(loops, this::stallReason, hasOtherBrokers::get);

                assertTrue(checks.tryAcquire(ENOUGH_CHECKS, 1, TimeUnit.MINUTES));
                client.setSoTimeout(1);
                assertThrows(SocketTimeoutException.class, client.getInputStream()::read);

                hasOtherBrokers.set(true);
                client.setSoTimeout(60_000);
                assertEquals(-1, client.getInputStream().read());
            } finally {
                disk.release();
            }
        }
    }

    private Optional<String> stallReason() {
        checks.release();
        return Optional.of("the disk does not respond");
    }

    private final class WaitingForTheDisk implements FrameHandler {

        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            frame.release();
            requests.release();
            disk.acquireUninterruptibly();
            return Promise.completed(OutboundFrame.NONE);
        }

        @Override
        public void onClosed(Connection connection) {}
    }
}
