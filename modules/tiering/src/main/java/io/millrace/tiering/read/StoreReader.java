package io.millrace.tiering.read;

import io.millrace.log.EpochEnd;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Partition;
import io.millrace.replica.RemoteReader;
import io.millrace.replica.read.LoadOutcome;
import io.millrace.replica.read.ReadResult;
import io.millrace.replica.read.TimeResult;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.format.ChunkLocation;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves reads of the records that only the object store has, for the partitions of one event loop. A read
/// returns batches from the cache, or says what it has begun to download: a part of the manifest, or a chunk.
public final class StoreReader implements RemoteReader {

    private static final Logger LOG = LoggerFactory.getLogger(StoreReader.class);

    /// How many chunks are downloaded ahead of a reader that has come from the previous chunk.
    private static final int READ_AHEAD_CHUNKS = 6;

    private static final long SEARCH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    /// Short, because the same request may have partitions that are read from the disk.
    private static final long EPOCH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final StoreAccess access;
    private final Manifests manifests;
    private final ChunkLocationCache excerpts;
    private final Downloads downloads;
    private final ChunkCache cache;
    private final PendingLoads pending;
    private final TimedSearches<TimeResult> timeSearches;
    private final TimedSearches<Optional<EpochEnd>> epochSearches;

    /// @param loopCount the number of event loops, which share the cache equally
    public StoreReader(StoreAccess access, Manifests manifests, Downloads downloads, int loopCount) {
        this.access = access;
        this.manifests = manifests;
        this.excerpts = new ChunkLocationCache(access, manifests);
        this.downloads = downloads;
        this.cache = new ChunkCache(access, access.config().limits().cacheBytes() / loopCount);
        this.pending = new PendingLoads(access);
        this.timeSearches = new TimedSearches<>(access, SEARCH_TIMEOUT_NS, TimeResult.UNAVAILABLE);
        this.epochSearches = new TimedSearches<>(access, EPOCH_TIMEOUT_NS, Optional.empty());
    }

    @Override
    public Result read(Partition partition, Request request) {
        var summary = partition.tiers().remote().objects();
        long offset = request.offsets().first();
        if (summary == null || offset >= summary.offsets().end()) return new Result.End();
        var position = new ChunkLocationCache.Position(summary.manifest(), offset);
        var excerpt = excerpts.find(position);
        if (excerpt == null) {
            var loaded = awaitExcerpt(partition, position);
            excerpt = excerpts.find(position);
            if (excerpt == null) return missing(loaded, request);
        }
        if (excerpt.chunks().isEmpty()) return excerpt.isLost() ? new Result.Lost() : new Result.End();
        return read(partition, summary.manifest(), excerpt.chunks().getFirst(), request);
    }

    private Result read(Partition partition, ObjectRef manifest, ChunkLocation location, Request request) {
        if (request.maxBytes() < RecordBatch.HEADER_BYTES && !request.atLeastOneBatch())
            return new Result.Batches(null);
        if (!cache.contains(location)) return missing(awaitChunk(partition, location, false), request);
        try {
            var slice = cache.read(location, request);
            // a reader at the start of a chunk has probably read the chunk before it; others may only take a look
            boolean isSequential = request.offsets().first() <= location.firstOffset();
            if (slice != null && (isSequential || slice.endsEarly()))
                readAhead(partition, manifest, location.chunk().endOffset());
            return new Result.Batches(slice);
        } catch (IOException e) {
            LOG.warn("partition {}: a downloaded chunk cannot be read, and is downloaded again", partition, e);
            return missing(Promise.completed(LoadOutcome.LATER), request);
        }
    }

    private static Result missing(Promise<LoadOutcome> outcome, Request request) {
        return new Result.Missing(new ReadResult.Download(outcome, request.maxBytes()));
    }

    private void readAhead(Partition partition, ObjectRef manifest, long offset) {
        if (!partition.takesRecords()) return;
        long next = offset;
        for (int count = 0;
                count < READ_AHEAD_CHUNKS && next < partition.tiers().localStartOffset();
                count++) {
            var position = new ChunkLocationCache.Position(manifest, next);
            if (excerpts.find(position) == null && !pending.contains(position)) awaitExcerpt(partition, position);
            var excerpt = excerpts.find(position);
            if (excerpt == null || excerpt.chunks().isEmpty()) return;
            var location = excerpt.chunks().getFirst();
            next = location.chunk().endOffset();
            if (cache.contains(location) || pending.contains(location)) continue;
            if (!downloads.hasRoomFor(location)) return;
            awaitChunk(partition, location, true);
        }
    }

    private Promise<LoadOutcome> awaitExcerpt(Partition partition, ChunkLocationCache.Position position) {
        return pending.await(partition, position, () -> Optional.of(excerpts.load(partition.id(), position)));
    }

    private Promise<LoadOutcome> awaitChunk(Partition partition, ChunkLocation location, boolean isReadAhead) {
        if (!isReadAhead) cache.onWanted(location);
        return pending.await(
                partition,
                location,
                () -> cache.reserve(location, isReadAhead)
                        ? Optional.of(download(partition, location))
                        : Optional.empty());
    }

    private Task<CachedChunk> download(Partition partition, ChunkLocation location) {
        var file = access.scratchFiles().next(partition);
        var pace = partition.tiers().local().pace();
        var download = downloads.download(
                partition.id(), location, content -> CachedChunk.write(location.chunk(), content, file.create(), pace));
        return download.onSuccess(chunk -> cache.add(location, chunk)).onFailure(_ -> cache.cancel(location));
    }

    @Override
    public Promise<TimeResult> findByTime(Partition partition, long timestampMs, OffsetRange offsets) {
        var summary = partition.tiers().remote().objects();
        if (summary == null) return Promise.completed(TimeResult.NONE);
        var reader = access.context().codecs().reader();
        var search = new RemoteTimeSearch(partition.id(), timestampMs, offsets, manifests, downloads, reader);
        return timeSearches.run(isWanted -> search.run(summary.manifest(), isWanted));
    }

    @Override
    public Promise<Optional<EpochEnd>> findEndOfEpoch(Partition partition, int epoch) {
        var summary = partition.tiers().remote().objects();
        if (summary == null || epoch >= summary.lastEpoch()) return Promise.completed(Optional.empty());
        return epochSearches.run(_ -> manifests
                .load(partition.id(), summary.manifest())
                .map(manifest -> manifest.endOfEpoch(epoch))
                .orElse(_ -> Optional.empty()));
    }

    @Override
    public boolean mayLackRecords(PartitionId partition) {
        return access.holds().mayLackRecords(partition);
    }

    @Override
    public boolean keepsHistory() {
        return !access.config().history().isZero();
    }

    @Override
    public boolean expectsUploads() {
        return access.isStarting()
                || (access.check().status().isUsable() && !access.holds().isBehind());
    }

    @Override
    public boolean isReadOnly() {
        return access.config().isReadOnly();
    }

    /// Frees what has not been used for a while. Call it every second or so.
    public void expire() {
        cache.expire();
        excerpts.expire();
        downloads.expire();
        pending.expire();
    }

    /// Closes the files of the cache.
    public void close() {
        cache.clear();
    }

    /// The disk space that the cache takes. Any thread.
    public long cacheBytes() {
        return cache.usedBytes();
    }
}
