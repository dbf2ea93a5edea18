package io.millrace.tiering.read;

import java.util.LinkedHashSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides which chunks stay cached after they were read to their end. A single reader would fill the cache with
/// pages that nobody needs, and that the kernel may write to the disk all at once. So only the last few stay,
/// until a second reader shows that the others are needed too. Belongs to one event loop.
///
/// @param <K> identifies a chunk
final class FinishedChunks<K> {
    /// All chunks stay for this long after a second reader has needed one.
    static final long SHARING_NS = TimeUnit.SECONDS.toNanos(20);

    private final int keptChunks;
    private final int cacheChunks;
    private final LinkedHashSet<K> kept = new LinkedHashSet<>();

    /// The chunks before `kept` that a full cache would still have.
    private final LinkedHashSet<K> earlier = new LinkedHashSet<>();

    private long sharingEndNs;

    /// @param cacheChunks how many chunks the cache can hold
    FinishedChunks(int keptChunks, int cacheChunks, long nowNs) {
        this.keptChunks = keptChunks;
        this.cacheChunks = cacheChunks;
        this.sharingEndNs = nowNs;
    }

    /// A reader needs a chunk, which may not be cached.
    void onNeeded(K chunk, long nowNs) {
        kept.remove(chunk);
        if (earlier.remove(chunk)) sharingEndNs = nowNs + SHARING_NS;
    }

    /// A reader has reached the end of a chunk. Returns the chunk to evict; null for none.
    @Nullable
    K onFinished(K chunk, long nowNs) {
        kept.add(chunk);
        if (kept.size() <= keptChunks) return null;
        var oldest = kept.removeFirst();
        earlier.add(oldest);
        if (earlier.size() > cacheChunks) earlier.removeFirst();
        return nowNs - sharingEndNs < 0 ? null : oldest;
    }
}
