package io.millrace.disk;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A reference-counted segment file. It is closed when the segment and all [FileSlice]s that are being sent
/// have released it. The creator holds the first pin. Pins may be released on any thread.
public final class PinnedFile {

    private static final Logger LOG = LoggerFactory.getLogger(PinnedFile.class);

    private final DiskFile file;
    private final PageCacheResidency pageCacheResidency = new PageCacheResidency();
    private final AtomicInteger pins = new AtomicInteger(1);

    public PinnedFile(DiskFile file) {
        this.file = file;
    }

    public DiskFile file() {
        return file;
    }

    /// Which part of the file is probably in the page cache.
    public PageCacheResidency pageCacheResidency() {
        return pageCacheResidency;
    }

    public PinnedFile pin() {
        if (pins.getAndIncrement() <= 0) throw new IllegalStateException("the file is closed already");
        return this;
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
