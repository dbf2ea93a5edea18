package io.millrace.sim.host;

import io.millrace.net.DialHandler;
import io.millrace.net.DialHandler.EndReason;
import io.millrace.net.Dialer;
import io.millrace.net.FrameHandler;
import io.millrace.net.Loop;
import io.millrace.net.OutboundConnection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// The simulated network between hosts, with TCP connections. Frames of a connection arrive in order and with a
/// delay. When a connection breaks, the last frames may be lost, and the sender does not know which.
///
/// Frames across a partition are held back until it is healed, because TCP retransmits them. When a process is
/// killed, its connections are closed; when a host loses power, its peers are not notified.
public final class HostNetwork {

    private static final int PACKETS_PER_DELAY = 300;

    /// The maximum time between closing the connections of a killed process and closing its listening sockets.
    private static final int MAX_SOCKET_CLOSE_MS = 100;

    /// TCP sends a lost packet again after this time, and doubles the time with each further loss.
    private static final long RETRANSMISSION_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final int MAX_RETRANSMISSIONS = 5;

    /// A listening socket.
    ///
    /// @param listener the listener name of its connections
    private record ServerSocket(HostProcess process, String listener, FrameHandler handler) {}

    /// One direction between two hosts.
    private record Direction(int from, int to) {}

    private final SimulationContext simulation;
    private final RandomGenerator random;
    private final Map<InetSocketAddress, ServerSocket> serverSockets = new HashMap<>();
    private final Set<SimConnection> connections = new LinkedHashSet<>();
    private final Set<Direction> cutDirections = new HashSet<>();
    private final Set<Direction> blockedDirections = new HashSet<>();
    private final Map<Direction, Integer> lossPercents = new HashMap<>();
    private final Map<Direction, Long> distancesNs = new HashMap<>();
    private long connectionCount;

    HostNetwork(SimulationContext simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
    }

    SimulationContext simulation() {
        return simulation;
    }

    /// Opens a port of the process's host for connections.
    public void listen(HostProcess process, int port, String listener, FrameHandler handler) {
        serverSockets.put(process.host().address(port), new ServerSocket(process, listener, handler));
    }

    /// Closes a port. Its connections stay open.
    public void stopListening(HostProcess process, int port) {
        serverSockets.remove(process.host().address(port));
    }

    /// The dialer that a process uses to connect to others.
    public Dialer dialerOf(HostProcess process) {
        return (address, purpose, loop, timeout, handler) -> dial(process, address, loop, timeout, handler);
    }

    private OutboundConnection dial(
            HostProcess from, InetSocketAddress address, Loop loop, Duration timeout, DialHandler handler) {
        var outbound = new OutboundSimConnection(from, address, loop, handler);
        var deadline =
                loop.schedule(timeout.toNanos(), () -> outbound.fail(EndReason.UNREACHABLE, "no answer in " + timeout));
        outbound.onConnectOutcome(deadline::cancel);
        int toHost = hostNumber(address);
        int toSite = address.getAddress().getAddress()[2];
        int fromHost = from.host().number();
        var wideArea = simulation.wideArea();
        boolean isLocal = toSite == simulation.site();
        simulation.eventQueue().schedule(latencyNs() + (isLocal ? extraRoundTripNs(fromHost, toHost) : 0), () -> {
            if (isLocal && isBlocked(fromHost, toHost)) return;
            // the operating system accepts connections even if the process is paused
            if (toSite >= wideArea.sites().size()
                    || wideArea.isCut(simulation.site(), fromHost, toSite, toHost)
                    || wideArea.isCut(toSite, toHost, simulation.site(), fromHost)) return;
            var target = wideArea.sites().get(toSite);
            var socket = target.serverSockets.get(address);
            if (from.hasEnded()) return;
            if (socket == null) loop.execute(() -> outbound.fail(EndReason.REFUSED, "nobody listens"));
            else if (socket.process().hasEnded()) acceptAndReset(outbound, loop);
            else target.connect(outbound, socket);
        });
        return outbound;
    }

    /// The process has ended, but its listening socket is still open: the operating system accepts the connection,
    /// and resets it when it closes the socket.
    private void acceptAndReset(OutboundSimConnection outbound, Loop loop) {
        simulation.eventQueue().schedule(latencyNs(), () -> {
            if (!outbound.process().hasEnded())
                loop.execute(() -> outbound.fail(EndReason.CLOSED, "the connection was reset"));
        });
    }

    private void connect(OutboundSimConnection outbound, ServerSocket socket) {
        long id = ++connectionCount;
        var process = socket.process();
        var loop = process.loops().get((int) (id % process.loops().size()));
        var connection = new SimConnection(this, id, outbound.process(), process);
        var inbound = new InboundSimConnection(
                id, connection, process, loop, socket.listener(), outbound.localAddress(), socket.handler());
        connections.add(connection);
        connection.setEnds(outbound, inbound);
        loop.execute(inbound::open);
        outbound.loop().execute(() -> outbound.open(connection));
    }

    private static int hostNumber(InetSocketAddress address) {
        return address.getAddress().getAddress()[3];
    }

    /// Draws the delay of a packet.
    long latencyNs() {
        long usual = TimeUnit.MICROSECONDS.toNanos(40 + random.nextInt(400));
        return random.nextInt(PACKETS_PER_DELAY) > 0 ? usual : TimeUnit.MILLISECONDS.toNanos(1 + random.nextInt(250));
    }

    /// Draws the further delay of a packet on a link that is long or lossy.
    long extraDelayNs(int from, int to) {
        var direction = new Direction(from, to);
        long delayNs = distancesNs.getOrDefault(direction, 0L);
        int lossPercent = lossPercents.getOrDefault(direction, 0);
        for (int i = 0; lossPercent > 0 && i < MAX_RETRANSMISSIONS && random.nextInt(100) < lossPercent; i++)
            delayNs += RETRANSMISSION_NS << i;
        return delayNs;
    }

    long extraRoundTripNs(int one, int other) {
        return extraDelayNs(one, other) + extraDelayNs(other, one);
    }

    RandomGenerator random() {
        return random;
    }

    boolean isCut(int from, int to) {
        return from != to && cutDirections.contains(new Direction(from, to));
    }

    boolean isBlocked(int client, int server) {
        return client != server && blockedDirections.contains(new Direction(client, server));
    }

    /// Whether `one` gets responses to its requests to `other`.
    boolean areConnected(int one, int other) {
        return !isCut(one, other) && !isCut(other, one) && !isBlocked(one, other);
    }

    /// Drops the packets of all connections that `client` opens to `server`, like a firewall in front of a port. The
    /// connections that `server` opens still work.
    public void block(int client, int server) {
        blockedDirections.add(new Direction(client, server));
    }

    /// Loses a part of the packets in one direction.
    public void setLoss(int from, int to, int percent) {
        lossPercents.put(new Direction(from, to), percent);
    }

    /// Delays all packets in one direction.
    public void setDelay(int from, int to, Duration delay) {
        distancesNs.put(new Direction(from, to), delay.toNanos());
    }

    /// Starts a network partition in one direction.
    public void cut(int from, int to) {
        cutDirections.add(new Direction(from, to));
    }

    /// Ends all faults of the network, and delivers the frames that were held back.
    public void heal() {
        lossPercents.clear();
        distancesNs.clear();
        if (cutDirections.isEmpty() && blockedDirections.isEmpty()) return;
        blockedDirections.clear();
        cutDirections.clear();
        deliverHeldBackFrames();
    }

    void deliverHeldBackFrames() {
        List.copyOf(connections).forEach(SimConnection::onNetworkHealed);
    }

    /// Whether frames wait for a retransmission, which may come seconds after the end of a network partition.
    public boolean hasHeldBackFrames() {
        return connections.stream().anyMatch(SimConnection::hasHeldBackFrames);
    }

    /// Breaks a random connection.
    public void breakConnection() {
        if (!connections.isEmpty()) randomConnection().reset();
    }

    /// Partitions the two hosts of a random connection, in one or both directions. Mostly one of them is a client.
    public void cutConnectedHosts() {
        if (!connections.isEmpty()) randomConnection().cutHosts(random);
    }

    private SimConnection randomConnection() {
        return new ArrayList<>(connections).get(random.nextInt(connections.size()));
    }

    /// Whether the process listens on a port, so that it is a broker and not a client.
    boolean isListening(HostProcess process) {
        return process.host().simulation().network().serverSockets.values().stream()
                .anyMatch(socket -> socket.process() == process);
    }

    void remove(SimConnection connection) {
        connections.remove(connection);
    }

    /// The process has ended. Its operating system closes the connections, and a moment later the listening
    /// sockets.
    void onProcessEnd(HostProcess process) {
        simulation
                .eventQueue()
                .schedule(
                        TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_SOCKET_CLOSE_MS)),
                        () -> serverSockets.values().removeIf(socket -> socket.process() == process));
        for (var connection : connectionsOf(process)) connection.close(process);
    }

    /// The host lost power; its peers are not notified.
    void onPowerFailure(HostProcess process) {
        serverSockets.values().removeIf(socket -> socket.process() == process);
        for (var connection : connectionsOf(process)) connection.onPowerFailure(process);
    }

    /// A connection between two sites belongs to the network of its server.
    private List<SimConnection> connectionsOf(HostProcess process) {
        return simulation.wideArea().sites().stream()
                .flatMap(site -> site.connections.stream())
                .filter(connection -> connection.belongsTo(process))
                .toList();
    }
}
