package io.millrace.tiering.read;

import io.millrace.log.read.LogSlice;
import io.millrace.replica.RemoteReader;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.tiering.format.Chunk;
import io.millrace.tiering.format.ChunkLocation;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The downloaded chunks of one event loop, within its share of `object.store.cache.bytes`.
///
/// A chunk that a reader waits for, or is advancing in, is not evicted for another chunk. So every download that a
/// reader has asked for is of use, however small the cache is; other readers wait. They do not wait for a chunk
/// that was only read ahead, or that is read again and again. Nothing is kept for long, or over a restart.
final class ChunkCache {

    /// For how long a new chunk waits for its first read.
    private static final long FIRST_READ_NS = TimeUnit.SECONDS.toNanos(1);

    /// For how long it waits for each further read. A slower reader downloads it again if the cache is short.
    private static final long NEXT_READ_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /// Less than the kernel waits before it writes a file to the disk.
    private static final long KEEP_NS = TimeUnit.SECONDS.toNanos(20);

    /// A small chunk counts as this part of a full chunk, which limits the number of open files.
    private static final int SMALLEST_PART = 4;

    /// Aborted transactions are on the heap. So many count as a full chunk, which limits their heap to a fortieth
    /// of the cache's size.
    private static final int ABORTED_PER_CHUNK = 2_048;

    /// A single reader leaves this part of the cache behind it.
    private static final int FINISHED_PART = 16;

    /// Beyond this part of the cache, chunks are written to the disk at its pace, before the kernel does so at
    /// once.
    private static final int UNWRITTEN_PART = 4;

    private static final class Entry {

        private final CachedChunk chunk;
        private long usedNs;

        /// How far any reader has got, and until when the chunk is not evicted for another chunk.
        private long readBytes;

        private long heldUntilNs;

        /// Whether no reader has asked for it yet.
        private boolean isReadAhead;

        Entry(CachedChunk chunk, boolean isReadAhead, long nowNs) {
            this.isReadAhead = isReadAhead;
            this.chunk = chunk;
            this.usedNs = nowNs;
            this.heldUntilNs = nowNs + FIRST_READ_NS;
        }
    }

    private final StoreAccess access;
    private final long maxBytes;
    private final FinishedChunks<ChunkLocation> finished;
    private final LinkedHashMap<ChunkLocation, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    /// The chunks that are being read ahead, and that no reader waits for.
    private final Set<ChunkLocation> unwanted = new HashSet<>();

    /// Includes what is reserved for downloads. Written by the loop, read by the thread that collects metrics.
    private volatile long usedBytes;

    /// @param maxBytes a single chunk may exceed it
    ChunkCache(StoreAccess access, long maxBytes) {
        this.access = access;
        this.maxBytes = maxBytes;
        int chunks = Math.clamp(maxBytes / access.config().sizes().chunkBytes(), 1, Integer.MAX_VALUE);
        this.finished = new FinishedChunks<>(Math.max(2, chunks / FINISHED_PART), chunks, access.nowNs());
    }

    boolean contains(ChunkLocation location) {
        return entries.containsKey(location);
    }

    /// See [CachedChunk#slice]; the cache must contain the chunk. A chunk that cannot be read is removed.
    @Nullable
    LogSlice read(ChunkLocation location, RemoteReader.Request request) throws IOException {
        var entry = Objects.requireNonNull(entries.get(location));
        try {
            var slice = entry.chunk.slice(request);
            entry.usedNs = access.nowNs();
            entry.isReadAhead = false;
            long end = slice == null
                    ? 0
                    : slice.fileSlice().positionBytes() + slice.fileSlice().remainingBytes();
            if (end > entry.readBytes || entry.readBytes == 0) {
                entry.readBytes = Math.max(1, end);
                entry.heldUntilNs = entry.usedNs + (end == location.chunk().recordBytes() ? 0 : NEXT_READ_NS);
            }
            finished.onNeeded(location, entry.usedNs);
            if (end == location.chunk().recordBytes()) onFinished(location);
            return slice;
        } catch (IOException e) {
            entries.remove(location);
            evict(location, entry);
            throw e;
        }
    }

    private void onFinished(ChunkLocation location) {
        var unneeded = finished.onFinished(location, access.nowNs());
        if (unneeded == null) return;
        var entry = entries.remove(unneeded);
        if (entry != null) evict(unneeded, entry);
    }

    /// Makes room for a chunk. Then either [#add] or [#cancel] has to follow.
    ///
    /// @param isReadAhead no reader waits for the chunk, so half of the cache is left to other chunks
    /// @return false if there is no room now
    boolean reserve(ChunkLocation location, boolean isReadAhead) {
        long bytes = weight(location);
        long nowNs = access.nowNs();
        finished.onNeeded(location, nowNs);
        if (isReadAhead && bytesInUse(nowNs) + bytes > maxBytes / 2) return false;
        makeRoom(bytes, entry -> !isInUse(entry, nowNs));
        if (!isReadAhead) makeRoom(bytes, entry -> entry.isReadAhead);
        if (usedBytes > 0 && usedBytes + bytes > maxBytes) return false;
        count(bytes);
        if (isReadAhead) unwanted.add(location);
        return true;
    }

    private void makeRoom(long bytes, Predicate<Entry> mayGo) {
        for (var all = entries.entrySet().iterator(); usedBytes + bytes > maxBytes && all.hasNext(); ) {
            var oldest = all.next();
            if (!mayGo.test(oldest.getValue())) continue;
            all.remove();
            evict(oldest.getKey(), oldest.getValue());
        }
    }

    /// A reader waits for a chunk, which may be on its way because it is read ahead.
    void onWanted(ChunkLocation location) {
        unwanted.remove(location);
    }

    private long bytesInUse(long nowNs) {
        long bytes = usedBytes;
        for (var entry : entries.entrySet()) if (!isInUse(entry.getValue(), nowNs)) bytes -= weight(entry.getKey());
        return bytes;
    }

    private static boolean isInUse(Entry entry, long nowNs) {
        return nowNs - entry.heldUntilNs < 0;
    }

    void add(ChunkLocation location, CachedChunk chunk) {
        entries.put(location, new Entry(chunk, unwanted.remove(location), access.nowNs()));
    }

    void cancel(ChunkLocation location) {
        unwanted.remove(location);
        count(-weight(location));
    }

    /// Evicts the chunks that have not been read for a while, and has the older of the rest written back.
    void expire() {
        long nowNs = access.nowNs();
        evictIf(entry -> nowNs - entry.usedNs >= KEEP_NS);
        long newerBytes = 0;
        for (var entry : entries.sequencedEntrySet().reversed()) {
            if (newerBytes > maxBytes / UNWRITTEN_PART) entry.getValue().chunk.writeBack();
            newerBytes += entry.getKey().chunk().recordBytes();
        }
    }

    void clear() {
        evictIf(_ -> true);
    }

    private void evictIf(Predicate<Entry> condition) {
        entries.entrySet().removeIf(entry -> {
            boolean isEvicted = condition.test(entry.getValue());
            if (isEvicted) evict(entry.getKey(), entry.getValue());
            return isEvicted;
        });
    }

    private void evict(ChunkLocation location, Entry entry) {
        entry.chunk.release();
        count(-weight(location));
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the loop writes
    private void count(long bytes) {
        usedBytes += bytes;
    }

    private long weight(ChunkLocation location) {
        return weight(location.chunk(), access.config().sizes());
    }

    /// How much of the cache a chunk takes.
    static long weight(Chunk chunk, TieringConfig.Sizes sizes) {
        long ofAborted = (long) chunk.abortedCount() * sizes.chunkBytes() / ABORTED_PER_CHUNK;
        return Math.max(Math.max(chunk.sizeBytes(), ofAborted), sizes.chunkBytes() / SMALLEST_PART);
    }

    /// Any thread.
    long usedBytes() {
        return usedBytes;
    }
}
