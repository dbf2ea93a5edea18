package io.millrace.disk;

import io.millrace.model.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures for how many milliseconds a log directory has been open, summed over all runs of the node.
/// Retention and everything else that deletes data by age uses this clock.
///
/// It advances with the monotonic clock only, so changes of the wall clock do not affect it. Its value is
/// written to `observed-time-checkpoint` periodically and at shutdown. It never runs ahead of real time: it
/// stops while the log directory is closed, loses the time since the last write in a crash, and restarts at 0
/// when the file is missing or corrupt. Each of these makes deletions later, never earlier.
///
/// Thread-safe.
public final class UptimeClock {

    static final String FILE = "observed-time-checkpoint";

    /// The interval of periodic writes.
    private static final long WRITE_INTERVAL_MS = 30_000;

    /// A higher value in the file cannot be right.
    private static final long MAX_UPTIME_MS = TimeUnit.DAYS.toMillis(365 * 100);

    private static final Logger LOG = LoggerFactory.getLogger(UptimeClock.class);

    private final Disk disk;
    private final Path file;
    private final Clock clock;
    private final FileIoExecutor fileIoExecutor;
    private final long openedNs;
    private final Checkpoint initialCheckpoint;

    /// The contents of the file.
    ///
    /// @param uptimeMs  for how long the log directory had been open
    /// @param createdMs the wall clock time when the log directory was created
    private record Checkpoint(long uptimeMs, long createdMs) {}

    /// Continues from the value in the file.
    public UptimeClock(Disk disk, Path dir, Clock clock, FileIoExecutor fileIoExecutor) throws IOException {
        this.disk = disk;
        this.file = dir.resolve(FILE);
        this.clock = clock;
        this.fileIoExecutor = fileIoExecutor;
        this.openedNs = clock.monotonicNs();
        this.initialCheckpoint = read();
    }

    private Checkpoint read() throws IOException {
        var initial = new Checkpoint(0, clock.wallMs());
        if (!disk.exists(file)) return initial;
        try {
            var lines = ChecksummedCheckpointFile.read(disk, file, 2);
            if (lines.size() != 1) throw new IOException("%s has %d lines".formatted(file, lines.size()));
            long uptimeMs = CheckpointFile.parseNumber(file, lines.getFirst()[0]);
            if (uptimeMs <= MAX_UPTIME_MS)
                return new Checkpoint(uptimeMs, CheckpointFile.parseNumber(file, lines.getFirst()[1]));
            throw new IOException("%s has an impossible uptime of %d ms".formatted(file, uptimeMs));
        } catch (TransientDiskException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn("{} cannot be used; data is deleted later than its retention time demands", file, e);
            return initial;
        }
    }

    /// Starts the periodic writes.
    public void startPeriodicWrites() {
        fileIoExecutor.runOnSyncThreadLater(WRITE_INTERVAL_MS, () -> {
            try {
                write();
            } catch (IOException e) {
                LOG.warn("{} could not be written; retrying later", file, e);
            }
            startPeriodicWrites();
        });
    }

    /// Writes the file, and waits until it is on the disk.
    public void write() throws IOException {
        ChecksummedCheckpointFile.replace(disk, file, List.of(nowMs() + " " + initialCheckpoint.createdMs()));
    }

    /// The uptime now.
    public long nowMs() {
        return uptimeMsAt(clock.monotonicNs());
    }

    /// The uptime as a timestamp: the wall clock time when the log directory was created, plus the uptime. For
    /// times in records that are shown to users. It lags behind the wall clock by the time for which the log
    /// directory was closed.
    public long timestampMs() {
        return initialCheckpoint.createdMs() + nowMs();
    }

    /// The uptime at a time of the monotonic clock, past or future.
    public long uptimeMsAt(long monotonicNs) {
        return initialCheckpoint.uptimeMs() + TimeUnit.NANOSECONDS.toMillis(monotonicNs - openedNs);
    }

    /// The time of the monotonic clock at which the uptime was `uptimeMs`; never in the future.
    public long monotonicNsAt(long uptimeMs) {
        long nowNs = clock.monotonicNs();
        long agoMs = Math.clamp(uptimeMsAt(nowNs) - uptimeMs, 0, MAX_UPTIME_MS);
        return nowNs - TimeUnit.MILLISECONDS.toNanos(agoMs);
    }
}
