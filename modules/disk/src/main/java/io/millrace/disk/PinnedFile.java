package io.millrace.disk;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A reference-counted segment file. It is closed when the segment and all [FileSlice]s that are being sent
/// have released it. The creator holds the first pin. Pins may be released on any thread.
public final class PinnedFile {

    private static final Logger LOG = LoggerFactory.getLogger(PinnedFile.class);

    private final DiskFile file;
    private final PageCacheResidency pageCacheResidency = new PageCacheResidency();
    private final AtomicInteger pins = new AtomicInteger(1);

    /// Set by the log's loop; read and cleared by any thread. If they race, the file is read instead.
    private volatile @Nullable WrittenBytes lastWrite;

    public PinnedFile(DiskFile file) {
        this.file = file;
    }

    public DiskFile file() {
        return file;
    }

    /// Keeps a copy of the last write, for the write-ahead log and the followers, until [#forgetWrite].
    public void rememberWrite(long positionBytes, byte[] bytes) {
        lastWrite = new WrittenBytes(positionBytes, bytes);
    }

    /// Drops the copy unless it extends beyond this position. That has to precede a truncation.
    public void forgetWrite(long toBytes) {
        var written = lastWrite;
        if (written != null && written.sizeBytes() <= toBytes) lastWrite = null;
    }

    /// Where to read this range, and nothing else: in memory if possible.
    public DiskFile sourceOf(long positionBytes, int lengthBytes) {
        var written = lastWrite;
        return written != null && written.contains(positionBytes, lengthBytes) ? written : file;
    }

    /// Which part of the file is probably in the page cache.
    public PageCacheResidency pageCacheResidency() {
        return pageCacheResidency;
    }

    public PinnedFile pin() {
        if (pins.getAndIncrement() <= 0) throw new IllegalStateException("the file is closed already");
        return this;
    }

    /// Like [#pin], but returns false if the file is closed.
    public boolean tryPin() {
        return pins.getAndUpdate(count -> count > 0 ? count + 1 : count) > 0;
    }

    public void unpin() {
        int remaining = pins.decrementAndGet();
        if (remaining < 0) throw new IllegalStateException("released more often than pinned");
        if (remaining > 0) return;
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("closing a segment file failed; its data was written before", e);
        }
    }
}
