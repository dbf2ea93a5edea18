package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.InFlightRecords;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A partition as one share group reads it. Belongs to the loop of the partition.
final class DeliverySource {
    private final SharePartition key;

    private final DeliveryLoop loop;
    private final VisibleRecords visible;
    private final HeaderMonitor headers = new HeaderMonitor(this);

    /// What the group consumes; null if that is the topic itself.
    private final @Nullable TopicView view;

    private Partition partition;

    DeliverySource(SharePartition key, Partition partition, DeliveryLoop loop) {
        this.key = key;
        this.partition = partition;
        this.loop = loop;
        this.view = loop.shard().image().view(key.topicId()).orElse(null);
        var slices = new SliceReader(this);
        this.visible = new VisibleRecords(this, slices);
    }

    SharePartition key() {
        return key;
    }

    Partition partition() {
        if (isReopening())
            partition = Objects.requireNonNullElse(
                    shard().partitionIfOpen(partition.topicId(), key.partition()), partition);
        return partition;
    }

    /// Whether this node leads the partition in this epoch, and has all records that it had when the epoch began.
    boolean isLedIn(int leaderEpoch) {
        if (partition().isLeader()) return partition.state().leaderEpoch() == leaderEpoch;
        return isReopening()
                && shard().image()
                        .partition(partition.id())
                        .filter(state -> state.leaderEpoch() == leaderEpoch)
                        .isPresent();
    }

    /// A read-only cluster opens a partition again whenever it has grown. Its records are in the object store, so the
    /// locks on them stay valid.
    boolean isReopening() {
        return partition.isOffline() && shard().image().remoteLogs().followed().contains(partition.topicId());
    }

    Shard shard() {
        return loop.shard();
    }

    DeliveryContext context() {
        return loop.context();
    }

    LookaheadMemory memory() {
        return loop.memory();
    }

    ParsedBatches parsedBatches() {
        return loop.parsedBatches();
    }

    HeaderMonitor headers() {
        return headers;
    }

    VisibleRecords visible() {
        return visible;
    }

    /// Null if the group consumes the topic itself.
    @Nullable
    HeaderFilter filter() {
        return view == null ? null : view.filter();
    }

    /// The name of the topic or view that the group consumes.
    String topic() {
        return view == null ? partition.topic() : view.name();
    }

    /// Whether the view that the group consumes was deleted.
    boolean isDeleted() {
        return view != null && shard().image().view(view.id()).isEmpty();
    }

    /// They may change at any time.
    DeliverySettings settings() {
        return loop.settings().of(key.group(), partition.topic());
    }

    DeliveryMetrics.Counters counters() {
        return loop.metrics().of(key.group(), topic());
    }

    /// One past the last offset that the group may get.
    long endOffset() {
        return settings().isReadCommitted()
                ? partition().lastStableOffset()
                : partition().highWatermark();
    }

    /// Whether no record from `offset` on was written so far. A copy of another cluster's topic may only lag.
    boolean endsBy(long offset) {
        return offset >= partition().logEndOffset()
                && partition.hasAllCommittedRecords()
                && !shard().image().isCopy(partition.topicId());
    }

    /// Ends the records that the log has deleted.
    void endDeleted(InFlightRecords records) {
        long start = partition().logStartOffset();
        if (start <= records.startOffset()) return;
        if (isConsumedElsewhere()) records.advanceStart(start);
        else
            records.advanceStart(
                    start, partition.deletedOnRequest(), context().clock().wallMs());
    }

    /// The source of a mirror may delete finished records before the link has copied the progress of their group.
    private boolean isConsumedElsewhere() {
        var image = shard().image();
        return image.links().isReadOnly(partition.topicId())
                && !image.ownPolicy(partition.topic()).consumers().isEmpty();
    }

    /// Whether many offsets may have no record for the group.
    boolean hasGaps() {
        return view != null || shard().image().ownPolicy(partition.topic()).allowsDelays();
    }

    /// Whether there may be a record for the group from `offset` on.
    boolean hasRecordsFrom(long offset) {
        long end = endOffset();
        return offset < end && !visible.isNothingBetween(offset, end);
    }
}
