package io.millrace.broker.push;

import io.millrace.broker.fetch.LogFileRegion;
import io.millrace.net.OutboundFrame.FileRegion;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.FollowerReport;
import io.millrace.rpc.replication.PushedPartition;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Where a follower's log of one partition ends once it has appended all that was pushed. Belongs to the
/// partition's loop.
///
/// Each push is the read that a fetch from this position would be, with the same checks of epochs. A subscription
/// lasts for one opening of the leader's log: the next opening does not know the follower's durable offset.
final class Subscription {

    private final Shard owner;
    private final long number;
    private final @Nullable Partition partition;
    private final int maxBytes;
    private final Runnable listener;
    private ReadContext.Follower follower;
    private long offset;
    private long followerLogStart;
    private long sentHighWatermark = -1;

    /// @param listener notified once after each [#next], when there is more to push
    Subscription(
            Shard owner,
            int node,
            long brokerEpoch,
            FollowerReport.Subscribe request,
            Consumer<Subscription> listener) {
        var position = request.position();
        this.owner = owner;
        this.number = request.subscription();
        this.partition = owner.partitionIfOpen(
                position.partition().topicId(), position.partition().index());
        this.maxBytes = position.maxBytes();
        this.follower = new ReadContext.Follower(node, brokerEpoch, position.leaderEpoch(), position.lastEpoch());
        this.offset = position.offset();
        this.followerLogStart = position.logStartOffset();
        this.listener = () -> listener.accept(this);
    }

    /// What to push now. The position moves past it.
    PushedPartition<FileRegion> next() {
        if (partition == null || !follower.isRegisteredIn(owner.image())) return new PushedPartition.Ended<>(number);
        var result = partition.read(follower, offset, maxBytes, true);
        if (result instanceof ReadResult.Load load) load.release();
        if (!(result instanceof ReadResult.Records records)) return new PushedPartition.Ended<>(number);
        var slice = records.slice();
        if (slice != null && slice.endOffset() != partition.reader().writtenEnd()) {
            slice.fileSlice().release();
            return new PushedPartition.Ended<>(number);
        }
        if (slice != null) advance(partition, slice.endOffset());
        partition.addListener(follower, listener);
        if (sentHighWatermark < 0) reportLogStart(partition);
        sentHighWatermark = records.highWatermark();
        var region = slice == null ? null : new LogFileRegion(slice.fileSlice());
        return new PushedPartition.Records<FileRegion>(
                number, region, offset, sentHighWatermark, records.logStartOffset(), records.purgePoint());
    }

    private void advance(Partition leader, long endOffset) {
        offset = endOffset;
        int lastEpoch = leader.reader().epochOf(endOffset - 1);
        follower = new ReadContext.Follower(follower.node(), follower.brokerEpoch(), follower.leaderEpoch(), lastEpoch);
    }

    void onProgress(FollowerReport.Progress progress) {
        if (partition == null || partition.checkLeaderEpoch(follower.leaderEpoch()) != Errors.NONE) return;
        if (progress.logStartOffset() != followerLogStart) {
            followerLogStart = progress.logStartOffset();
            reportLogStart(partition);
        }
        if (progress.durableEnd() < 0) return;
        var durable = new DurableOffset(partition.id(), follower.leaderEpoch(), progress.durableEnd());
        partition.onReplicaDurable(follower.node(), follower.brokerEpoch(), durable);
    }

    private void reportLogStart(Partition leader) {
        leader.deletions().onReplicaLogStart(follower.node(), follower.brokerEpoch(), followerLogStart);
    }

    boolean hasNewHighWatermark() {
        return partition != null && partition.highWatermark() != sentHighWatermark;
    }

    long number() {
        return number;
    }

    void close() {
        if (partition != null) partition.removeListener(listener);
    }
}
