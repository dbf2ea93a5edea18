package io.millrace.queue.delivery;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/// The deliveries to share groups on this node, by event loop.
public final class ShareDeliveries {

    /// Metrics that were not used for this long are removed.
    private static final long UNUSED_METRICS_NS = TimeUnit.HOURS.toNanos(1);

    private final Shards shards;
    private final DeliveryContext context;
    private final List<PartitionDeliveries> byLoop;

    public ShareDeliveries(Shards shards, DeliveryContext context, DeliveryMetrics metrics, LookaheadMemory memory) {
        this.shards = shards;
        this.context = context;
        var budget = new DeliveryBudget(metrics.memory());
        this.byLoop = shards.all().stream()
                .map(shard -> new PartitionDeliveries(
                        new DeliveryLoop(
                                shard,
                                context,
                                new DeliverySettingsCache(shard, context.configs()),
                                metrics,
                                memory,
                                new ParsedBatches(shard, context, shards.all().size())),
                        budget))
                .toList();
        shards.all().getFirst().loop().execute(() -> scheduleRemoval(metrics));
    }

    private void scheduleRemoval(DeliveryMetrics metrics) {
        shards.all().getFirst().loop().schedule(UNUSED_METRICS_NS, () -> {
            metrics.removeUnused();
            scheduleRemoval(metrics);
        });
    }

    /// Gives share sessions no more records, because this node is about to stop. Kafka's clients can acknowledge
    /// records only in the session in which they got them. Leases go on, since they hold at any leader.
    ///
    /// @return completes on the loop of `caller` when no session has records, and all acknowledgements are stored
    public Promise<Boolean> drain(Shard caller) {
        return Promise.allOf(
                        shards.all(),
                        shard -> shards.call(shard, caller, owner -> of(owner).drain(), () -> true))
                .map(_ -> true);
    }

    /// Those of the partitions of `shard`; on its loop only.
    public PartitionDeliveries of(Shard shard) {
        return byLoop.get(shard.loop().index());
    }

    public Shards shards() {
        return shards;
    }

    /// Nanoseconds on a clock that does not go back.
    public long nowNs() {
        return context.clock().monotonicNs();
    }

    /// The duration of a member's record locks. On the loop of `shard`.
    public int lockDurationMs(Shard shard, ShareSession session) {
        return (int)
                session.adjust(of(shard).settings().limitsOf(session.group())).lockDurationMs();
    }

    /// Extends the locks of a member, because this node holds it back between these times. Any thread.
    public void extendLocks(ShareSession session, long fromNs, long untilNs) {
        long addedMs = Math.ceilDiv(session.addDelay(fromNs, untilNs), TimeUnit.MILLISECONDS.toNanos(1));
        if (addedMs == 0) return;
        for (var shard : shards.all()) Shards.execute(shard, () -> of(shard).extendLocks(session, addedMs));
    }

    /// The member of a share session does not fetch from a partition any more. Any thread.
    public void leave(ShareSession session, Uuid topic, int partition) {
        var key = new SharePartition(session.group(), topic, partition);
        var member = session.member();
        // a view may be deleted, and then nothing says which loop had its partitions
        for (var shard : shards.all()) Shards.execute(shard, () -> of(shard).leave(key, member));
    }

    /// Releases what the member of a share session has. Any thread.
    ///
    /// @param hasClosed whether the member has ended it, and not failed
    public void endSession(long session, boolean hasClosed) {
        // the member may be at work, so its locks stay for the next leader
        if (!hasClosed && shards.isStopping()) return;
        for (var shard : shards.all()) Shards.execute(shard, () -> of(shard).endSession(session, hasClosed));
    }
}
