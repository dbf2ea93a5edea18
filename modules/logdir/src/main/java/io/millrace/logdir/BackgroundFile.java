package io.millrace.logdir;

import io.millrace.disk.DiskFile;
import io.millrace.disk.ForwardingDisk;
import io.millrace.model.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/// A file that a background task reads. Reads that go to the disk give way to commits, see [CommitPriority].
/// Reads from the page cache do not wait, so a task that follows the end of a log keeps up with its producers.
/// Any thread but event loops.
public final class BackgroundFile extends ForwardingDisk.ForwardingFile {

    /// A faster read has not kept the disk busy.
    private static final long MIN_DISK_READ_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private final CommitPriority priority;
    private final Clock clock;

    public BackgroundFile(DiskFile file, CommitPriority priority, Clock clock) {
        super(file);
        this.priority = priority;
        this.clock = clock;
    }

    @Override
    public int read(ByteBuffer target, long positionBytes) throws IOException {
        long startNs = clock.monotonicNs();
        if (priority.isIdle(startNs) || isInPageCache(positionBytes, target.remaining()))
            return super.read(target, positionBytes);
        suppressReadahead(positionBytes, target.remaining());
        int count = super.read(target, positionBytes);
        // not every system tells what is in its page cache
        if (clock.monotonicNs() - startNs >= MIN_DISK_READ_NS) priority.awaitCommit();
        return count;
    }
}
