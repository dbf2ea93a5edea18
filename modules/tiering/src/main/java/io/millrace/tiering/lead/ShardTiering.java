package io.millrace.tiering.lead;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.model.storage.UploadProgress;
import io.millrace.replica.ByteRateLimiter;
import io.millrace.replica.Partition;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.Permits;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.read.Downloads;
import io.millrace.tiering.read.Manifests;
import io.millrace.tiering.read.StoreReader;
import io.millrace.tiering.write.Garbage;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ObjectIds;
import io.millrace.tiering.write.ObjectWriter;
import io.millrace.tiering.write.WriteContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/// The tiering of the partitions of one event loop: looks at each of them every second.
public final class ShardTiering {

    private static final Duration MAX_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_CHANGES = 16;
    private static final int MAX_TRANSFERRED_OBJECTS = 3;

    /// What the loops of a node share.
    ///
    /// @param isCompacting a compaction takes much memory, so the node runs one at a time
    public record Shared(
            int loopCount, ByteRateLimiter uploadRate, ByteRateLimiter downloadRate, AtomicBoolean isCompacting) {

        public Shared(int loopCount) {
            this(loopCount, new ByteRateLimiter(), new ByteRateLimiter(), new AtomicBoolean());
        }
    }

    private final StoreAccess access;
    private final WriteContext context;
    private final StoreReader reader;
    private final PartitionLeader.Turns turns;
    private final DiskRelief diskRelief = new DiskRelief();
    private final Map<PartitionId, PartitionLeader> leaders = new LinkedHashMap<>();
    private boolean isClosed;

    // written by the loop, read by the thread that collects metrics
    private volatile long remoteBytes;
    private volatile long uploadLagMs;

    public ShardTiering(StoreAccess access, Shared shared) {
        var manifests = new Manifests(access, shared.loopCount());
        var downloads = new Downloads(access, shared.downloadRate(), shared.loopCount());
        this.access = access;
        this.context = new WriteContext(
                access, manifests, downloads, new ObjectWriter(access, shared.uploadRate()), new Garbage(access));
        this.reader = new StoreReader(access, manifests, downloads, shared.loopCount());
        this.turns = new PartitionLeader.Turns(
                new Permits(MAX_CHANGES),
                new Permits(
                        (long) MAX_TRANSFERRED_OBJECTS * access.config().sizes().objectBytes()),
                new Permits(1),
                shared.isCompacting());
    }

    /// Runs on the loop, once.
    public void start() {
        access.loop()
                .schedule(
                        Math.min(MAX_INTERVAL.toNanos(), access.config().tick().toNanos()), () -> {
                            if (isClosed) return;
                            start();
                            run();
                        });
    }

    private void run() {
        access.loop().startActivity("tiering");
        reader.expire();
        if (access.config().isReadOnly()) return;
        leaders.values().removeIf(leader -> leader.leadership().isOver());
        var tiered = access.shard().partitions().stream()
                .filter(partition -> partition.tiers().isTiered()
                        || partition.tiers().remote().version() > 0)
                .toList();
        tiered.forEach(partition -> partition.tiers().applyRetention());
        // a partition that is not tiered is swept too: tiering may have been switched off during its first upload
        for (var partition : access.shard().partitions())
            if (partition.isLeader() && partition.tiers().mayBeTiered())
                leaders.computeIfAbsent(partition.id(), _ -> newLeader(partition));
        diskRelief.run(tiered, access.nowNs());
        tiered.forEach(partition -> partition.tiers().deleteSegments());
        leaders.values().forEach(PartitionLeader::poll);
        context.garbage().deleteDue();
        remoteBytes = leaders.values().stream()
                .mapToLong(leader -> leader.leadership().remote().bytes())
                .sum();
        uploadLagMs = leaders.values().stream()
                .mapToLong(PartitionLeader::uploadLagMs)
                .max()
                .orElse(0);
    }

    /// Starts the uploads of a flush, for those of `targets` that this loop leads.
    public List<UploadProgress> flush(List<StorageQuery.Upload.Target> targets) {
        var endOffsets = new HashMap<PartitionId, Long>();
        targets.forEach(target -> endOffsets.put(target.partition(), target.endOffset()));
        leaders.values().removeIf(leader -> leader.leadership().isOver());
        var progress = new ArrayList<UploadProgress>();
        for (var partition : List.copyOf(access.shard().partitions())) {
            var endOffset = endOffsets.get(partition.id());
            if (endOffset != null
                    && !isClosed
                    && partition.isLeader()
                    && partition.tiers().mayBeTiered())
                progress.add(leaders.computeIfAbsent(partition.id(), _ -> newLeader(partition))
                        .flush(partition, endOffset));
        }
        return progress;
    }

    private PartitionLeader newLeader(Partition partition) {
        var ids = new ObjectIds(partition.state().leaderEpoch(), access.randomNumber());
        return new PartitionLeader(context, new Leadership(access.shard(), partition.id(), ids), turns);
    }

    /// Discards objects in the partitions of a topic that this loop leads. Runs on the loop.
    public List<Promise<StoreResult<StorageAnswer.Discarded>>> discard(StorageQuery.Discard query) {
        leaders.values().removeIf(leader -> leader.leadership().isOver());
        return access.shard().partitions().stream()
                .filter(partition -> partition.isLeader()
                        && partition.tiers().mayBeTiered()
                        && partition.topic().equals(query.topic()))
                .map(partition -> leaders.computeIfAbsent(partition.id(), _ -> newLeader(partition))
                        .discard(query))
                .toList();
    }

    /// Runs on the loop. Uploads that are under way are abandoned.
    public void close() {
        isClosed = true;
        reader.close();
    }

    public WriteContext context() {
        return context;
    }

    public StoreReader reader() {
        return reader;
    }

    /// The size of the batches that the partitions led by this loop have in the store. Any thread.
    public long remoteBytes() {
        return remoteBytes;
    }

    /// For how long the oldest record has waited for its upload. Any thread.
    public long uploadLagMs() {
        return uploadLagMs;
    }

    /// The same for one partition; 0 if this loop does not lead it.
    public long uploadLagMs(PartitionId partition) {
        var leader = leaders.get(partition);
        return leader == null ? 0 : leader.uploadLagMs();
    }
}
