package io.millrace.logdir;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskPace;
import io.millrace.model.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes segments from the page cache to the disk as they grow, at the [DiskPace]. So a later sync has little
/// left to write, and the kernel has no reason to write gigabytes at once, or to stop an event loop for it. This
/// makes nothing durable. Thread-safe.
public final class WriteBack {
    /// A range is written when it is complete, so that no append has to wait for a page that is being written.
    static final int RANGE_BYTES = CommitPriority.CHUNK_BYTES;

    /// The ranges of each log are shifted by a multiple of this size, or logs that grow alike would be due
    /// together.
    private static final int SHIFT_BYTES = 16 << 10;

    /// From this backlog on there are no pauses, and a step writes another range for each multiple of it.
    private static final long URGENT_BYTES = 16 << 20;

    private static final int MAX_RANGES_PER_STEP = 16;

    /// After a longer step, the next has fewer ranges.
    private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /// A producer pauses for 1 ns per byte at half of the limit. Up to the limit, that doubles so many times.
    private static final int PAUSE_DOUBLINGS = 14;

    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(WriteBack.class);

    /// @param flushes they wait for this range
    private record Range(Path segment, long fromBytes, long toBytes, List<Runnable> flushes) {}

    private final Disk disk;
    private final Clock clock;
    private final DiskPace pace;
    private final long limitBytes;

    /// Includes the ranges that are being written. Guarded by this object.
    private final ArrayDeque<Range> ranges = new ArrayDeque<>();

    private volatile long backlogBytes;
    private boolean isStarted;

    /// Only for the sync thread.
    private int rangesPerStep = 1;

    /// @param disk reports a failed write-back like a failed sync
    /// @param limitBytes producers are slowed down so that the backlog stays below it
    public WriteBack(Disk disk, Clock clock, DiskPace pace, long limitBytes) {
        this.clock = clock;
        this.disk = disk;
        this.pace = pace;
        this.limitBytes = limitBytes;
    }

    /// A segment has grown from one size to another, and no commit syncs it. Does not block.
    public void onAppended(Path dir, long baseOffset, int fromBytes, int toBytes) {
        long shift = (long) Math.floorMod(dir.hashCode(), RANGE_BYTES / SHIFT_BYTES) * SHIFT_BYTES;
        long firstEnd = ((fromBytes + shift) / RANGE_BYTES + 1) * RANGE_BYTES - shift;
        for (long end = firstEnd; end <= toBytes; end += RANGE_BYTES)
            add(new Range(
                    LogFileNames.of(dir, baseOffset, LogFileNames.LOG_SUFFIX),
                    Math.max(0, end - RANGE_BYTES),
                    end,
                    new ArrayList<>()));
    }

    private synchronized void add(Range range) {
        ranges.add(range);
        backlogBytes = (long) ranges.size() * RANGE_BYTES;
        if (!isStarted) pace.start("write-back", new Steps());
        isStarted = true;
    }

    /// Queues a flush once the present backlog is written, which it would otherwise write all at once.
    public synchronized void thenFlush(Runnable flush) {
        if (ranges.isEmpty()) pace.flush(flush);
        else ranges.getLast().flushes().add(flush);
    }

    /// Writes the backlog of files that are about to be synced: without pauses, but in steps, between which
    /// commits
    /// get their turn. On the sync thread.
    public void writeNow(Set<Path> files) {
        List<Range> rest;
        synchronized (this) {
            rest = ranges.stream()
                    .filter(range -> files.contains(range.segment()))
                    .toList();
        }
        for (int done = 0; done < rest.size(); ) {
            var step = rest.subList(done, Math.min(rest.size(), done + rangesPerStep));
            write(step);
            done += step.size();
        }
    }

    /// How long a producer has to pause after a request. Small requests are the last to be slowed down.
    public long pauseNs(long requestBytes) {
        double excess = 2.0 * backlogBytes / limitBytes - 1;
        if (excess <= 0) return 0;
        long pauseNs = (long) (requestBytes * Math.pow(2, PAUSE_DOUBLINGS * excess));
        return pauseNs < MIN_PAUSE_NS ? 0 : Math.min(pauseNs, MAX_PAUSE_NS);
    }

    /// Whether a follower has to pause. If it only catches up, it leaves each producer some megabytes a second.
    public boolean pausesFollower(boolean isInSync) {
        return backlogBytes > (isInSync ? limitBytes : limitBytes / 4 * 3);
    }

    public long backlogBytes() {
        return backlogBytes;
    }

    private synchronized List<Range> nextRanges() {
        return ranges.stream()
                .limit(Math.clamp(backlogBytes / URGENT_BYTES, 1, rangesPerStep))
                .toList();
    }

    private synchronized void onWritten(int count) {
        for (int i = 0; i < count; i++) ranges.remove().flushes().forEach(pace::flush);
        backlogBytes = (long) ranges.size() * RANGE_BYTES;
    }

    private synchronized boolean continues() {
        isStarted = !ranges.isEmpty();
        return isStarted;
    }

    private void write(List<Range> step) {
        long startNs = clock.monotonicNs();
        if (step.size() > 1) for (var range : step) write(range, false);
        for (var range : step) write(range, true);
        boolean isLong = clock.monotonicNs() - startNs > MAX_STEP_NS;
        rangesPerStep = Math.clamp(isLong ? step.size() / 2L : step.size() + 1L, 1, MAX_RANGES_PER_STEP);
    }

    private void write(Range range, boolean waits) {
        try (var file = disk.openToRead(range.segment())) {
            file.writeBack(range.fromBytes(), range.toBytes() - range.fromBytes(), waits);
        } catch (IOException e) {
            // either the file cannot be opened, and its sync writes the range, or the log directory is offline now
            LOG.debug("{} is not written back", range.segment(), e);
        }
    }

    private final class Steps implements DiskPace.Work {
        @Override
        public boolean step() {
            var next = nextRanges();
            try {
                write(next);
            } finally {
                onWritten(next.size());
            }
            return continues();
        }

        @Override
        public double urgency() {
            return (double) backlogBytes / Math.min(URGENT_BYTES, limitBytes / 2);
        }
    }
}
