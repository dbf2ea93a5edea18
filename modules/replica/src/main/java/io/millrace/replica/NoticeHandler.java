package io.millrace.replica;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Promise;
import io.millrace.replica.context.ShardContext;
import io.millrace.rpc.PeerHandler;
import io.millrace.rpc.RpcCaller;
import io.millrace.rpc.replication.LeaderNotice;
import io.millrace.rpc.replication.LeaderNotice.Answer;
import java.nio.ByteBuffer;

/// Answers [LeaderNotices] on a follower, each on the loop of its partition.
public final class NoticeHandler implements PeerHandler {

    private final Shards shards;
    private final ShardContext context;

    public NoticeHandler(Shards shards, ShardContext context) {
        this.shards = shards;
        this.context = context;
    }

    @Override
    public Promise<ByteBuffer> handle(RpcCaller caller, ByteBuffer body) {
        var current = shards.ofLoop(caller.connection().loop());
        var answers = LeaderNotice.decode(body).stream()
                .map(notice -> shards.call(
                        shards.owner(
                                notice.partition().topicId(), notice.partition().index()),
                        current,
                        owner -> Promise.completed(answer(owner, caller.nodeId(), notice)),
                        () -> Answer.LATER))
                .toList();
        return Promise.allOf(answers).map(Answer::encode);
    }

    private Answer answer(Shard shard, int leader, LeaderNotice notice) {
        var id = notice.partition();
        var replica = shard.replica(id.topicId(), id.index());
        if (notice instanceof LeaderNotice.Dormant dormant)
            return replica != null && isCurrent(shard.image(), replica, leader, dormant)
                    ? compare(replica, dormant)
                    : Answer.LATER;
        if (replica instanceof Partition partition) partition.role().onLeaderAwake();
        return shard.wake(id) ? Answer.AGREED : Answer.LATER;
    }

    /// Whether the notice is from the replica's leader, and meant for this process.
    private boolean isCurrent(ClusterImage image, Replica replica, int leader, LeaderNotice.Dormant notice) {
        return replica.state().leader() == leader
                && replica.state().leaderEpoch() == notice.leaderEpoch()
                && image.node(context.nodeId())
                        .filter(node -> node.epoch() == notice.brokerEpoch()
                                && node.incarnation().equals(context.incarnation()))
                        .isPresent();
    }

    private Answer compare(Replica replica, LeaderNotice.Dormant notice) {
        boolean matches = switch (replica) {
            case Partition partition -> partition.role().onLeaderDormant(notice);
            case DormantReplica dormant ->
                notice.matches(
                        dormant.summary().offsets().first(),
                        dormant.logEndOffset(),
                        dormant.summary().lastEpoch());
        };
        if (!matches) return Answer.DIFFERS;
        // in the ISR, a replica on a full disk would hold up the next commit
        return replica.takesRecords() || replica.state().inSync().contains(context.nodeId())
                ? Answer.AGREED
                : Answer.LATER;
    }
}
