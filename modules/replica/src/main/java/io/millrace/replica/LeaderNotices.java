package io.millrace.replica;

import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.model.PartitionId;
import io.millrace.replica.context.Peers;
import io.millrace.replica.leader.LeaderState;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcResult;
import io.millrace.rpc.replication.LeaderNotice;
import io.millrace.rpc.replication.LeaderNotice.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells followers whether the partitions that a shard leads are awake or dormant, many in one request. Belongs to
/// the shard's loop.
///
/// Notices that are lost or late cost time, never records: commits depend on the reports of followers alone, and a
/// leader that is awake repeats its notice while a follower is behind.
final class LeaderNotices {

    /// A producer may wait for the next request.
    private static final int MAX_NOTICES_PER_REQUEST = 500;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long AWAKE_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long DORMANT_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long RETRY_PER_NOTICE_NS = TimeUnit.MILLISECONDS.toNanos(3);
    private static final Logger LOG = LoggerFactory.getLogger(LeaderNotices.class);

    private final ShardReplication replication;
    private final Peers peers;
    private final IsrUpdater isrUpdater;
    private final Map<Integer, Follower> followers = new TreeMap<>();

    LeaderNotices(ShardReplication replication, Peers peers, IsrUpdater isrUpdater) {
        this.replication = replication;
        this.peers = peers;
        this.isrUpdater = isrUpdater;
    }

    /// Tells all followers of a partition what state it is in.
    void sendToAll(Replica replica) {
        for (int node : replica.state().replicas()) send(node, replica.id());
    }

    /// Tells one follower. Does nothing unless this node leads the partition, and the follower is up.
    void send(int node, PartitionId id) {
        if (!peers.knowsDormancy()) return;
        var replica = findLed(node, id);
        if (replica != null) followers.computeIfAbsent(node, Follower::new).add(replica);
    }

    private @Nullable Replica findLed(int node, PartitionId id) {
        var replica = replication.shard().replica(id.topicId(), id.index());
        if (replica == null || !replica.isLeader() || !replication.isUp(node)) return null;
        return node != replica.state().leader() && replica.state().replicas().contains(node) ? replica : null;
    }

    /// Closes the connections to nodes that are down.
    void onNodesChanged() {
        for (int node : List.copyOf(followers.keySet()))
            if (!replication.isUp(node))
                Objects.requireNonNull(followers.remove(node)).channel.close();
    }

    /// @param replica as it was when the notice was sent
    private record Sent(Replica replica, LeaderNotice notice) {}

    /// The notices for one node.
    private final class Follower {
        private final int node;
        private final RpcChannel channel;

        /// Sent before the notices of dormant partitions.
        private final SequencedSet<PartitionId> awake = new LinkedHashSet<>();

        private final SequencedSet<PartitionId> dormant = new LinkedHashSet<>();
        private boolean isSending;

        Follower(int node) {
            this.node = node;
            this.channel = peers.channel(node, replication.loop(), "notices");
        }

        void add(Replica replica) {
            (replica instanceof Partition ? awake : dormant).add(replica.id());
            if (!isSending) replication.loop().atIterationEnd(this::sendNext);
            isSending = true;
        }

        private void sendNext() {
            var batch = new ArrayList<Sent>();
            for (var queue : List.of(awake, dormant)) {
                while (!queue.isEmpty() && batch.size() < MAX_NOTICES_PER_REQUEST) {
                    var replica = findLed(node, queue.removeFirst());
                    if (replica != null) batch.add(new Sent(replica, noticeOf(replica)));
                }
            }
            isSending = !batch.isEmpty();
            if (!isSending) return;
            var body = LeaderNotice.encode(batch.stream().map(Sent::notice).toList());
            channel.send(PeerApi.LEADER_NOTICES, body, TIMEOUT).thenAccept(result -> {
                replication.executeOnLoop(this::sendNext);
                onResult(batch, result);
            });
        }

        private LeaderNotice noticeOf(Replica replica) {
            if (!(replica instanceof DormantReplica asleep)) return new LeaderNotice.Awake(replica.id());
            return new LeaderNotice.Dormant(
                    replica.id(),
                    replica.state().leaderEpoch(),
                    LeaderState.member(replication.image(), node).epoch(),
                    asleep.summary().offsets(),
                    asleep.summary().lastEpoch());
        }

        private void onResult(List<Sent> batch, RpcResult result) {
            if (!(result instanceof RpcResult.Response response)) {
                LOG.debug("node {} has not answered {} notices: {}", node, batch.size(), result);
                repeat(batch, DORMANT_RETRY_NS);
                return;
            }
            var answers = Answer.decode(response.body()).iterator();
            var laterAwake = new ArrayList<Sent>();
            var laterDormant = new ArrayList<Sent>();
            for (var sent : batch) {
                switch (answers.next()) {
                    case AGREED -> onAgreed(sent);
                    case DIFFERS -> replication.shard().wakeSoon(sent.replica().id());
                    case LATER -> (sent.replica() instanceof Partition ? laterAwake : laterDormant).add(sent);
                }
            }
            repeat(laterAwake, AWAKE_RETRY_NS);
            // a node that has just started takes seconds to find many logs
            repeat(laterDormant, DORMANT_RETRY_NS + laterDormant.size() * RETRY_PER_NOTICE_NS);
        }

        /// The follower may join the ISR if the leader's log has not been open since the notice.
        private void onAgreed(Sent sent) {
            if (sent.notice() instanceof LeaderNotice.Dormant notice
                    && findLed(node, notice.partition()) instanceof DormantReplica replica
                    && replica.equals(sent.replica())
                    && replica.leadership().isOfEpoch(notice.leaderEpoch()))
                isrUpdater.addToIsr(replica, new IsrMember(node, notice.brokerEpoch()));
        }

        private void repeat(List<Sent> batch, long delayNs) {
            if (!batch.isEmpty())
                replication
                        .loop()
                        .schedule(
                                delayNs,
                                () -> batch.forEach(
                                        sent -> send(node, sent.replica().id())));
        }
    }
}
