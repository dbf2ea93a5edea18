package io.millrace.log.segment;

import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The times of the first and the last append to each segment of a log. They are saved in
/// `append-time-checkpoint` in the partition directory, so that a segment's age survives a restart. The file has
/// a line for each segment: base offset, size, and both times on the `UptimeClock`. They are negative for
/// copied records that are older than the log directory.
///
/// A line is valid only if the segment still has exactly that size. If the segment was appended to since, or
/// became shorter in a crash, it counts as appended to just now. So does every segment when the file is missing
/// or corrupt. A log that nothing is appended to does not write the file.
///
/// Belongs to the loop of its log; before that, to the thread that recovers the log. The file is written on the
/// sync thread.
public final class AppendTimes {

    private static final Logger LOG = LoggerFactory.getLogger(AppendTimes.class);

    private static final int FIELDS = 4;

    private record Line(long baseOffset, int sizeBytes, long firstMs, long lastMs) implements SegmentTable.Row {

        @Override
        public String format() {
            return baseOffset + " " + sizeBytes + " " + firstMs + " " + lastMs;
        }
    }

    private final PartitionDir partitionDir;
    private final SegmentTableFile<Line> file;

    /// What the file had when the log was opened; empty after recovery.
    private Map<Long, Line> checkpointedLines = new HashMap<>();

    private SegmentTable<Line> latestLines = SegmentTable.of(List.of());
    private long writtenHash;

    /// Whether some of `checkpointedLines` are not in the file.
    private boolean lacksLines;

    /// Id of the latest write request or cancellation; older requests are void. Guarded by this object.
    private long latestWriteId;

    /// Reads the checkpoint file.
    ///
    /// @param files the names of the files in the partition directory
    public AppendTimes(PartitionDir partitionDir, List<String> files) throws TransientDiskException {
        this.partitionDir = partitionDir;
        this.file = new SegmentTableFile<>(partitionDir, LogFileNames.APPEND_TIME_CHECKPOINT, FIELDS, false, files);
        if (files.contains(LogFileNames.APPEND_TIME_CHECKPOINT)) read();
    }

    private void read() throws TransientDiskException {
        try {
            for (var fields : file.read()) {
                var line = new Line(
                        Long.parseLong(fields[0]),
                        Integer.parseInt(fields[1]),
                        Long.parseLong(fields[2]),
                        Long.parseLong(fields[3]));
                checkpointedLines.put(line.baseOffset(), line);
            }
        } catch (NumberFormatException e) {
            LOG.warn("{} cannot be read: its segments count as appended to just now", file, e);
            checkpointedLines.clear();
        }
    }

    /// Sets the append times of the segments whose lines are valid.
    public void restore(List<Segment> segments) {
        addLinesOfSummary(segments);
        var uptimeClock = partitionDir.uptimeClock();
        for (var segment : segments) {
            var line = checkpointedLines.get(segment.baseOffset());
            if (line != null && line.sizeBytes() == segment.sizeBytes())
                segment.setAppendTimes(
                        uptimeClock.monotonicNsAt(line.firstMs()), uptimeClock.monotonicNsAt(line.lastMs()));
        }
    }

    /// A dormant log must not get younger when it wakes. Its summary has the times of the first segment, and a limit
    /// for the others.
    private void addLinesOfSummary(List<Segment> segments) {
        var entry = partitionDir.checkpoints().dormantEntry(partitionDir.name());
        if (entry == null
                || entry.summary().sizeBytes()
                        != segments.stream().mapToLong(Segment::sizeBytes).sum()) return;
        var oldest = entry.summary().oldest();
        long lastMs = entry.summary().lastAppendMs();
        for (var segment : segments) {
            var line = checkpointedLines.get(segment.baseOffset());
            if (line != null && line.sizeBytes() >= segment.sizeBytes()) continue;
            checkpointedLines.put(
                    segment.baseOffset(),
                    segment == segments.getFirst()
                            ? new Line(
                                    segment.baseOffset(),
                                    segment.sizeBytes(),
                                    oldest.firstAppendMs(),
                                    oldest.lastAppendMs())
                            : new Line(segment.baseOffset(), segment.sizeBytes(), lastMs, lastMs));
            lacksLines = true;
        }
    }

    /// Called when recovery has finished. Segments whose size recovery changed count as appended to just now. If
    /// a line names a larger size than its segment has, the file is deleted: the line would become valid again
    /// when the segment grows to that size.
    public void onRecovered(List<Segment> segments) throws IOException {
        long nowNs = partitionDir.clock().monotonicNs();
        boolean isAnyLineTooLarge = false;
        for (var segment : segments) {
            var line = checkpointedLines.get(segment.baseOffset());
            if (line == null || line.sizeBytes() == segment.sizeBytes()) continue;
            segment.setAppendTimes(nowNs, nowNs);
            isAnyLineTooLarge |= line.sizeBytes() > segment.sizeBytes();
        }
        boolean isComplete = segments.stream().allMatch(this::isLineValid);
        checkpointedLines = Map.of();
        if (isAnyLineTooLarge) {
            deleteFile();
            partitionDir.disk().syncDirectory(partitionDir.path());
        }
        if (isComplete && !lacksLines) writtenHash = hashOf(segments);
    }

    private boolean isLineValid(Segment segment) {
        var line = checkpointedLines.get(segment.baseOffset());
        return line != null && line.sizeBytes() == segment.sizeBytes();
    }

    /// Deletes the file before the log is truncated: a line must not become valid again when the log has
    /// regrown.
    public synchronized void deleteFile() throws IOException {
        latestWriteId++;
        file.delete();
        writtenHash = 0;
    }

    /// Schedules a write of the file, unless it is up to date.
    ///
    /// @param version changes when closed segments are replaced or truncated
    public void writeLater(List<Segment> segments, int version) {
        long hash = hashOf(segments);
        if (hash == writtenHash || isEmpty(segments)) return;
        var lines = latestLines.next(segments, version, this::lineOf);
        latestLines = lines;
        long id = nextWriteId();
        try {
            partitionDir.fileIoExecutor().runOnSyncThread(() -> write(lines, id));
            writtenHash = hash;
        } catch (RejectedExecutionException e) {
            LOG.debug("{} is being closed: its append times are not written", partitionDir.path(), e);
        }
    }

    /// Writes all lines to one file immediately, unless that file is up to date. Every release can read them there.
    public void writeNow(List<Segment> segments) {
        long hash = hashOf(segments);
        boolean isSplit = latestLines.isSplit() || file.isSplit();
        if ((hash == writtenHash && !isSplit) || isEmpty(segments)) return;
        latestLines = SegmentTable.of(segments.stream().map(this::lineOf).toList());
        write(latestLines, nextWriteId());
        writtenHash = hash;
    }

    /// Cancels scheduled writes and allows no more: another log may soon use the directory.
    public synchronized void stopWriting() {
        latestWriteId++;
    }

    private synchronized long nextWriteId() {
        return ++latestWriteId;
    }

    private static boolean isEmpty(List<Segment> segments) {
        return segments.size() == 1 && segments.getFirst().sizeBytes() == 0;
    }

    private Line lineOf(Segment segment) {
        var uptimeClock = partitionDir.uptimeClock();
        return new Line(
                segment.baseOffset(),
                segment.sizeBytes(),
                uptimeClock.uptimeMsAt(segment.firstAppendNs()),
                uptimeClock.uptimeMsAt(segment.lastAppendNs()));
    }

    /// A failed write only means that segments are kept longer after a restart.
    private synchronized void write(SegmentTable<Line> lines, long id) {
        if (id != latestWriteId) return;
        try {
            file.write(lines);
        } catch (NoSuchFileException e) {
            LOG.debug("{} was deleted before its append times were written", partitionDir.path(), e);
        } catch (IOException e) {
            LOG.warn("{} could not be written: after a restart its segments may be kept longer", file, e);
        }
    }

    /// A hash of the lines to write, never 0.
    private static long hashOf(List<Segment> segments) {
        long hash = 17;
        for (var segment : segments) {
            hash = 31 * hash + segment.baseOffset();
            hash = 31 * hash + segment.sizeBytes();
            hash = 31 * hash + segment.lastAppendNs();
        }
        return hash | 1;
    }
}
