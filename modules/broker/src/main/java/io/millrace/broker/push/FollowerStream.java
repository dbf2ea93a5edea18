package io.millrace.broker.push;

import io.millrace.model.PartitionId;
import io.millrace.model.metrics.Metrics.Counter;
import io.millrace.net.Connection;
import io.millrace.net.OutboundFrame;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.rpc.replication.FollowerReport;
import io.millrace.rpc.replication.PushMessage;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/// The leader's end of a replication stream: passes the follower's reports to the loops that own their partitions,
/// and sends the frames of these loops. If both nodes have the same number of loops, that is only the connection's
/// own loop, to which the stream belongs.
final class FollowerStream {

    private record SentFrame(ShardPusher pusher, int windowBytes) {}

    private final Shards shards;
    private final Shard shard;
    private final Connection connection;
    private final int node;
    private final long brokerEpoch;
    private final Counter pushedBytes;
    private final Map<Shard, ShardPusher> byShard = new LinkedHashMap<>();
    private final Map<Long, ShardPusher> bySubscription = new HashMap<>();

    /// Limited by the windows of the pushers.
    private final ArrayDeque<SentFrame> unacknowledged = new ArrayDeque<>();

    /// @param brokerEpoch the epoch of the node's registration
    FollowerStream(Shards shards, Connection connection, int node, long brokerEpoch, Counter pushedBytes) {
        this.shards = shards;
        this.shard = shards.ofLoop(connection.loop());
        this.connection = connection;
        this.node = node;
        this.brokerEpoch = brokerEpoch;
        this.pushedBytes = pushedBytes;
    }

    void onReport(FollowerReport report) {
        if (report.receivedFrames() > unacknowledged.size())
            throw new IllegalArgumentException("node " + node + " acknowledges frames that were not sent");
        for (int i = 0; i < report.receivedFrames(); i++) {
            var frame = unacknowledged.remove();
            runOn(frame.pusher(), () -> frame.pusher().onAcknowledged(frame.windowBytes()));
        }
        for (var change : report.changes()) {
            var pusher = switch (change) {
                case FollowerReport.Subscribe(long number, var position) -> assign(number, position.partition());
                case FollowerReport.Progress(long number, long _, long _) -> bySubscription.get(number);
                case FollowerReport.Unsubscribe(long number) -> bySubscription.remove(number);
            };
            if (pusher == null) throw new IllegalArgumentException("unknown subscription in " + change);
            runOn(pusher, () -> pusher.apply(change));
        }
    }

    private ShardPusher assign(long subscription, PartitionId partition) {
        var pusher = byShard.computeIfAbsent(
                shards.owner(partition.topicId(), partition.index()),
                owner -> new ShardPusher(owner, this, node, brokerEpoch));
        if (bySubscription.putIfAbsent(subscription, pusher) != null)
            throw new IllegalArgumentException("subscription " + subscription + " exists already");
        return pusher;
    }

    /// Sends a frame. Called on the loop of `pusher`.
    ///
    /// @param contentBytes the size of its entries and records
    void send(ShardPusher pusher, OutboundFrame frame, int contentBytes) {
        if (pusher.owner() == shard) sendNow(pusher, frame, contentBytes);
        else Shards.execute(shard, () -> sendNow(pusher, frame, contentBytes));
    }

    private void sendNow(ShardPusher pusher, OutboundFrame frame, int contentBytes) {
        unacknowledged.add(new SentFrame(pusher, PushMessage.windowBytes(contentBytes)));
        pushedBytes.add(contentBytes);
        connection.send(frame);
    }

    /// Makes the follower fetch. Any thread.
    void disconnect(String reason) {
        connection.close(reason);
    }

    /// The connection has closed.
    void close() {
        for (var pusher : byShard.values()) runOn(pusher, pusher::close);
    }

    private void runOn(ShardPusher pusher, Runnable task) {
        if (pusher.owner() == shard) task.run();
        else Shards.execute(pusher.owner(), task);
    }
}
