package io.millrace.sim.scenario;

import io.millrace.model.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// The connections between the nodes of a simulated cluster. Messages on one connection arrive in order and
/// with a delay. A connection can break; then pending messages are lost, and both ends are notified.
final class SimNetwork {

    /// A connection between two nodes.
    final class Connection {
        private final SimReplicaNode client;
        private final SimReplicaNode server;
        private final ArrayDeque<Runnable> toServer = new ArrayDeque<>();
        private final ArrayDeque<Runnable> toClient = new ArrayDeque<>();
        private Runnable onClientDisconnect = () -> {};
        private Runnable onServerDisconnect = () -> {};
        private boolean isBroken;

        private Connection(SimReplicaNode client, SimReplicaNode server) {
            this.client = client;
            this.server = server;
        }

        void sendToServer(Runnable message) {
            if (!isBroken) toServer.add(message);
        }

        void sendToClient(Runnable message) {
            if (!isBroken) toClient.add(message);
        }

        boolean isBroken() {
            return isBroken;
        }

        /// Sets what runs on the client when the connection breaks.
        void onClientDisconnect(Runnable onClientDisconnect) {
            this.onClientDisconnect = onClientDisconnect;
        }

        /// Sets what runs on the server when the connection breaks.
        void onServerDisconnect(Runnable onServerDisconnect) {
            this.onServerDisconnect = onServerDisconnect;
        }

        /// Breaks the connection. Pending messages are lost.
        void disconnect() {
            if (isBroken) return;
            isBroken = true;
            connections.remove(this);
            toServer.clear();
            toClient.clear();
            client.execute(onClientDisconnect);
            server.execute(onServerDisconnect);
        }

        private boolean isReachable() {
            return !client.isDisconnectedFrom(server);
        }
    }

    private final RandomGenerator random;
    private final List<Connection> connections = new ArrayList<>();
    private boolean mayCorrupt = true;

    SimNetwork(RandomGenerator random) {
        this.random = random;
    }

    Connection connect(SimReplicaNode client, SimReplicaNode server) {
        var connection = new Connection(client, server);
        connections.add(connection);
        if (!server.isAlive()) connection.disconnect();
        return connection;
    }

    /// Delivers one message; false when none can be delivered.
    boolean step() {
        var busy = new ArrayList<Connection>();
        for (var connection : connections) {
            if (connection.isReachable() && !(connection.toServer.isEmpty() && connection.toClient.isEmpty()))
                busy.add(connection);
        }
        if (busy.isEmpty()) return false;
        var connection = busy.get(random.nextInt(busy.size()));
        boolean isToServer = !connection.toServer.isEmpty() && (connection.toClient.isEmpty() || random.nextBoolean());
        if (isToServer) connection.server.execute(connection.toServer.remove());
        else connection.client.execute(connection.toClient.remove());
        return true;
    }

    /// Whether to corrupt the message that is being delivered.
    boolean corruptsMessage() {
        return mayCorrupt && random.nextInt(50) == 0;
    }

    /// Stops corrupting messages.
    void heal() {
        mayCorrupt = false;
    }

    /// Flips one bit of a batch, but not in its base offset, which no checksum covers.
    void flipBit(ByteBuffer batch) {
        int first = Long.BYTES;
        int at = first + random.nextInt(new RecordBatch(batch, 0).sizeBytes() - first);
        batch.put(at, (byte) (batch.get(at) ^ 1 << random.nextInt(Byte.SIZE)));
    }

    /// Breaks a random connection.
    void breakRandomConnection() {
        if (!connections.isEmpty())
            connections.get(random.nextInt(connections.size())).disconnect();
    }

    /// Breaks all connections of a node that has stopped.
    void disconnectAll(SimReplicaNode node) {
        for (var connection : List.copyOf(connections)) {
            if (connection.client == node || connection.server == node) connection.disconnect();
        }
    }
}
