package io.millrace.replica.view;

import io.millrace.log.read.LogSlice;
import io.millrace.model.OffsetRange;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Partition;
import io.millrace.replica.PartitionExtension;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the records that views show of one partition. While a view is being read, the leader selects its records
/// when it validates a batch, and keeps the result in [RecentSelections]. Belongs to the partition's loop.
public final class PartitionViews implements PartitionExtension {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionViews.class);

    private final Host host;
    private final Partition partition;
    private final ShardContext context;
    private final RecentSelections selections;

    /// The last batch that was reported as unreadable, so that each is reported once. The file threads share it.
    private final AtomicLong reportedUnreadable = new AtomicLong(-1);

    private PartitionViews(Host host, ShardContext context, RecentSelections.Memory memory) {
        this.host = host;
        this.partition = host.partition();
        this.context = context;
        this.selections = new RecentSelections(memory);
    }

    /// Creates this extension for the partitions of a node. The partitions of a shard share their memory limit.
    public static Factory factory(ShardContext context, Shards shards) {
        var memory = new PerShard<>(shards, _ -> new RecentSelections.Memory());
        return host -> new PartitionViews(host, context, memory.of(host.shard()));
    }

    /// The extension of this partition.
    public static PartitionViews of(Partition partition) {
        return partition.extension(PartitionViews.class);
    }

    /// Where a consumer of a view goes on if it asks for `offset`. A deleted offset is no error: nobody can tell
    /// any more whether its records were hidden, and a reset to the end would skip the matches that are left.
    public long resumeOffset(long offset) {
        return offset < 0 ? offset : Math.max(offset, partition.logStartOffset());
    }

    /// A consumer reads through a filter. From now on, the leader selects records for it when it checks batches.
    public void onConsumerRead(FilteredRead read) {
        read.skipTo(resumeOffset(read.nextOffset()));
        onRead(read);
    }

    /// The same for any reader, which has to deal with deleted records itself.
    public void onRead(FilteredRead read) {
        if (partition.isLeader())
            selections.onRead(read.filter(), context.clock().monotonicNs());
    }

    /// Adds what is known of a slice without a look at its records: the leader remembers that for the last
    /// batches.
    ///
    /// @return whether that was anything; otherwise [#scan] has to look at the records
    public boolean addKnown(FilteredRead read, LogSlice slice, FilteredRead.Limit limit) throws IOException {
        return partition.isLeader() && read.addKnown(slice, limit, selections);
    }

    /// The end of the records from `offset` on of which a view certainly shows none.
    public long endOfUnselected(HeaderFilter filter, long offset) {
        if (!partition.isLeader()) return offset;
        return selections.endOfUnselected(
                filter, offset, partition.leaderEpoch().orElseThrow());
    }

    /// A task that looks for matching records in a slice. It blocks, and returns the result of
    /// [FilteredRead#scan].
    public Supplier<Errors> scan(FilteredRead read, LogSlice slice, FilteredRead.Limit limit) {
        var codecs = context.codecs();
        var config = host.config();
        return () -> {
            var result = read.scan(slice, limit, codecs, config);
            var unreadable = read.unreadable();
            if (unreadable != null) report(unreadable);
            return result;
        };
    }

    private void report(FilteredRead.UnreadableBatches batches) {
        long last = batches.lastOffset();
        if (reportedUnreadable.getAndAccumulate(last, Math::max) >= last) return;
        LOG.warn(
                "partition {}: views do not show {} of the batches from offset {} to {}; the last of them because {}",
                partition,
                batches.count(),
                batches.firstOffset(),
                last,
                batches.reason());
    }

    @Override
    public List<HeaderFilter> filters() {
        return selections.filters();
    }

    @Override
    public void onAppend(RecordBatch batch, OffsetRange offsets, long nowNs) {
        selections.onAppend(batch, offsets, nowNs);
    }

    @Override
    public void close() {
        selections.clear();
    }
}
