package io.millrace.sim.host;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A simulated TCP connection between two processes.
final class SimConnection {

    private static final long MAX_RETRANSMISSION_DELAY_NS = TimeUnit.SECONDS.toNanos(8);

    /// The time in which keep-alive detects that the other host has lost power.
    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(11);

    /// One end of the connection. It is called on its own event loop.
    interface End {

        /// Runs a task on the event loop of this end.
        void execute(Runnable work);

        /// A frame has arrived. Its bytes do not include the size prefix.
        void onFrame(byte[] frame);

        /// The connection has ended.
        void onClosed(String why);
    }

    /// One direction of the connection: delays its frames and finally its end, and delivers them in order.
    private final class Direction {
        private final HostProcess from;
        private final HostProcess to;
        private final Queue<Runnable> heldBack = new ArrayDeque<>();
        private @Nullable End receivingEnd;

        /// Whether the host of `from` lost power, and what it has sent with it.
        private boolean isSenderLost;

        private long lastArrivalNs;
        private long heldSinceNs;

        Direction(HostProcess from, HostProcess to) {
            this.from = from;
            this.to = to;
        }

        void send(Runnable arrival) {
            long distanceNs = siteOf(from) == siteOf(to)
                    ? network.extraDelayNs(from.host().number(), to.host().number())
                    : network.simulation().wideArea().delayNs();
            lastArrivalNs = Math.max(
                    lastArrivalNs + 1, network.simulation().eventQueue().nowNs() + network.latencyNs() + distanceNs);
            network.simulation()
                    .eventQueue()
                    .schedule(lastArrivalNs - network.simulation().eventQueue().nowNs(), () -> onArrival(arrival));
        }

        private void onArrival(Runnable arrival) {
            if (heldBack.isEmpty() && !isCut()) {
                arrival.run();
                return;
            }
            if (heldBack.isEmpty())
                heldSinceNs = network.simulation().eventQueue().nowNs();
            heldBack.add(arrival);
        }

        private boolean isCut() {
            if (siteOf(from) == siteOf(to)
                    && network.isBlocked(
                            toServer.from.host().number(), toServer.to.host().number())) return true;
            return network.simulation()
                    .wideArea()
                    .isCut(
                            siteOf(from),
                            from.host().number(),
                            siteOf(to),
                            to.host().number());
        }

        private void cut() {
            if (siteOf(from) == siteOf(to))
                network.cut(from.host().number(), to.host().number());
            else
                network.simulation()
                        .wideArea()
                        .cut(
                                siteOf(from),
                                from.host().number(),
                                siteOf(to),
                                to.host().number());
        }

        private static int siteOf(HostProcess process) {
            return process.host().simulation().site();
        }

        /// Delivers the frames that a network partition held back. Between brokers they may arrive after frames of
        /// a newer connection, because TCP backs off between retransmissions. Frames of clients arrive at once:
        /// before Kafka 4, a delayed EndTxn request would end the client's next transaction.
        void deliverHeldBackLater() {
            if (heldBack.isEmpty()) return;
            long heldNs = network.simulation().eventQueue().nowNs() - heldSinceNs;
            boolean isSlow = network.isListening(from) && network.isListening(to);
            long delayNs = isSlow ? network.random().nextLong(Math.min(heldNs, MAX_RETRANSMISSION_DELAY_NS) + 1) : 0;
            network.simulation().eventQueue().schedule(delayNs, this::deliverHeldBack);
        }

        private void deliverHeldBack() {
            while (!heldBack.isEmpty() && !isCut()) heldBack.remove().run();
        }

        void sendFrame(byte[] frame) {
            send(() -> {
                if (isClosed) return;
                if (to.hasEnded()) {
                    // the host has rebooted and does not know this connection
                    reset();
                } else if (receivingEnd != null && !isSenderLost) {
                    var receiver = receivingEnd;
                    receiver.execute(() -> receiver.onFrame(frame));
                }
            });
        }

        void sendClose(String why) {
            send(() -> {
                if (isClosed) return;
                markClosed();
                notifyClosed(why);
            });
        }

        void notifyClosed(String why) {
            var receiver = receivingEnd;
            if (receiver != null && !to.hasEnded()) receiver.execute(() -> receiver.onClosed(why));
        }
    }

    private final HostNetwork network;
    private final byte[] keyingMaterial;
    private final Direction toServer;
    private final Direction toClient;
    private boolean isClosed;

    /// @param id unique in this simulation
    SimConnection(HostNetwork network, long id, HostProcess client, HostProcess server) {
        this.network = network;
        this.keyingMaterial = ByteBuffer.allocate(Long.BYTES).putLong(id).array();
        this.toServer = new Direction(client, server);
        this.toClient = new Direction(server, client);
    }

    /// What only the two ends know.
    byte[] keyingMaterial() {
        return keyingMaterial;
    }

    void setEnds(End client, End server) {
        toServer.receivingEnd = server;
        toClient.receivingEnd = client;
    }

    /// Starts a network partition between the two hosts, in one or both directions.
    void cutHosts(RandomGenerator random) {
        int directions = 1 + random.nextInt(3);
        if ((directions & 1) != 0) toServer.cut();
        if ((directions & 2) != 0) toClient.cut();
    }

    boolean belongsTo(HostProcess process) {
        return toServer.from == process || toServer.to == process;
    }

    /// Sends a frame without its size prefix.
    void send(HostProcess from, byte[] frame) {
        if (isClosed) return;
        network.simulation().eventQueue().addToHash(frame.length);
        (from == toServer.from ? toServer : toClient).sendFrame(frame);
    }

    /// One end closes the connection. The other end is notified after it has received everything sent before.
    void close(HostProcess closer) {
        if (!isClosed) (closer == toServer.from ? toServer : toClient).sendClose("the other end closed it");
    }

    /// The host of one end lost power. The other end only finds out when it sends something, or by TCP keep-alive,
    /// which brokers use for the connections that they open.
    void onPowerFailure(HostProcess process) {
        (process == toServer.from ? toServer : toClient).isSenderLost = true;
        if (process == toServer.to && network.isListening(toServer.from))
            network.simulation().eventQueue().schedule(KEEP_ALIVE_NS, this::reset);
    }

    /// Breaks the connection for both ends. Frames in transit may be lost.
    void reset() {
        if (isClosed) return;
        long delayNs = network.random().nextLong(TimeUnit.MILLISECONDS.toNanos(2));
        network.simulation().eventQueue().schedule(delayNs, () -> {
            if (isClosed) return;
            markClosed();
            toServer.notifyClosed("connection reset");
            toClient.notifyClosed("connection reset");
        });
    }

    private void markClosed() {
        isClosed = true;
        network.remove(this);
    }

    /// Whether frames wait for a retransmission.
    boolean hasHeldBackFrames() {
        return !toServer.heldBack.isEmpty() || !toClient.heldBack.isEmpty();
    }

    /// A network partition has ended.
    void onNetworkHealed() {
        toServer.deliverHeldBackLater();
        toClient.deliverHeldBackLater();
    }
}
