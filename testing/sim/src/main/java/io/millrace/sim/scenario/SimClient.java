package io.millrace.sim.scenario;

import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.sim.scenario.SimProducer.SentBatch;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// An idempotent producer in a simulated cluster. It sends to the node that it takes for the leader. After an
/// error it connects to another node and resends all unacknowledged batches.
final class SimClient {

    private final SimCluster cluster;
    private final CommittedRecords committedRecords;
    private final RandomGenerator random;
    private final SimProducer producer;

    /// How many of ten connections go to a random node instead of the leader.
    private final int wrongLeaderInTen;

    private SimNetwork.@Nullable Connection connection;
    private @Nullable SimReplicaNode server;
    private boolean hasAcknowledgement;

    SimClient(SimCluster cluster, CommittedRecords committedRecords, RandomGenerator random, int id) {
        this.cluster = cluster;
        this.committedRecords = committedRecords;
        this.random = random;
        this.producer = new SimProducer(id, random);
        this.wrongLeaderInTen = 1 + random.nextInt(5);
    }

    /// Sends one batch, if there is any to send.
    ///
    /// @param maySendNew whether it may be a new batch; otherwise only batches that must be resent are sent
    void step(boolean maySendNew) {
        if (connection == null || connection.isBroken()) connect();
        var current = connection;
        var target = server;
        if (current == null || target == null) return;
        boolean mustWait = !hasAcknowledgement && producer.oldestUnacknowledged() != null && !producer.mustResend();
        if (mustWait || (!maySendNew && !producer.mustResend())) return;
        var sent = producer.next(cluster.clock().wallMs());
        current.sendToServer(() -> append(target, current, sent));
    }

    private void connect() {
        var leader = cluster.controller().leader();
        if (leader == null || random.nextInt(10) < wrongLeaderInTen) {
            leader = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        }
        if (!leader.isAlive()) return;
        server = leader;
        connection = cluster.network().connect(leader, leader);
        producer.onReconnect();
    }

    /// Runs on the server.
    private void append(SimReplicaNode target, SimNetwork.Connection sentOn, SentBatch sent) {
        var partition = target.partition();
        if (partition == null) {
            sentOn.sendToClient(() -> disconnect(sentOn));
            return;
        }
        int epoch = partition.state().leaderEpoch();
        var bytes = sent.copyBytes();
        partition.append(bytes, (short) -1, overwriteOnRelease(bytes)).thenAccept(result -> {
            if (result instanceof Appended appended)
                committedRecords.onAcknowledged(sent, appended.offsets(), target, epoch);
            sentOn.sendToClient(() -> onResponse(sentOn, sent, result));
        });
    }

    private static Runnable overwriteOnRelease(ByteBuffer bytes) {
        return () -> {
            for (int at = 0; at < bytes.limit(); at++) bytes.put(at, (byte) 0x55);
        };
    }

    private void onResponse(SimNetwork.Connection sentOn, SentBatch sent, AppendResult result) {
        if (sentOn != connection) return;
        switch (result) {
            case Appended _ -> {
                hasAcknowledgement = true;
                producer.onAcknowledged(sent);
            }
            case Refused(var code, var reason, var _, var _) -> {
                cluster.trace(() -> "refused %s: %s, %s".formatted(sent, code, reason));
                disconnect(sentOn);
            }
        }
    }

    private void disconnect(SimNetwork.Connection sentOn) {
        if (sentOn != connection) return;
        sentOn.disconnect();
        connection = null;
    }

    /// Gives up waiting, and connects again.
    void timeOut() {
        if (connection != null) disconnect(connection);
    }

    boolean isDone() {
        return producer.oldestUnacknowledged() == null;
    }

    @Override
    public String toString() {
        return "unacknowledged: " + producer.oldestUnacknowledged();
    }
}
