package io.millrace.log;

import io.millrace.disk.DiskFullException;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentTable;
import io.millrace.log.segment.SegmentTableFile;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `segment-checkpoint` of a log: which segments it had at its last flush, and checksums of what is derived
/// from each. Kafka's formats of indexes and leader epochs have no checksums, and do not show that a file is missing.
///
/// Recovery compares the files with it, and reads the batches of a segment where they differ. So a checkpoint that is
/// out of date only costs time.
///
/// The log's loop captures the entries, and the thread that flushes the log writes them.
public final class SegmentCheckpoint {

    private static final int FIELDS = 7;

    /// Reading the batch headers of a log up to this size costs less than writing and syncing its derived files.
    public static final int MAX_SMALL_BYTES = 32 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(SegmentCheckpoint.class);

    /// One segment, up to `endOffset`.
    ///
    /// @param timeEntries     the number of entries in its time index
    /// @param timeChecksum    of the last of these entries; the others are checked when they are used
    /// @param abortedChecksum of all entries in its transaction index
    /// @param epochChecksum   of its leader epochs
    public record Entry(
            long baseOffset,
            long endOffset,
            long sizeBytes,
            long timeEntries,
            long timeChecksum,
            long abortedChecksum,
            long epochChecksum)
            implements SegmentTable.Row {

        private static Entry of(Segment segment, EpochHistory epochs) {
            return new Entry(
                    segment.baseOffset(),
                    segment.endOffset(),
                    segment.sizeBytes(),
                    segment.timeIndex().count(),
                    segment.timeIndex().lastEntryChecksum(),
                    segment.transactionIndex().checksum(),
                    epochs.checksum(segment.baseOffset(), segment.endOffset()));
        }

        /// Whether the records and the time index of a closed segment are as they were.
        public boolean describes(Segment segment) throws IOException {
            var times = segment.timeIndex();
            times.loadLastEntry();
            return sizeBytes == segment.sizeBytes()
                    && timeEntries == times.count()
                    && timeChecksum == times.lastEntryChecksum();
        }

        private static Entry parse(String[] fields) {
            long[] numbers = Stream.of(fields).mapToLong(Long::parseLong).toArray();
            return new Entry(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4], numbers[5], numbers[6]);
        }

        private Entry withoutTime() {
            return new Entry(baseOffset, endOffset, sizeBytes, 0, 0, abortedChecksum, epochChecksum);
        }

        @Override
        public String format() {
            return LongStream.of(
                            baseOffset, endOffset, sizeBytes, timeEntries, timeChecksum, abortedChecksum, epochChecksum)
                    .mapToObj(Long::toString)
                    .collect(Collectors.joining(" "));
        }
    }

    private final SegmentTableFile<Entry> file;
    // both are shared by the log's loop and the sync thread
    private volatile SegmentTable<Entry> captured;
    private volatile SegmentTable<Entry> written;

    /// Reads the file. If it is missing or corrupt, there are no entries.
    ///
    /// @param files the names of the files in the partition directory
    public SegmentCheckpoint(PartitionDir partitionDir, List<String> files) throws IOException {
        this.file = new SegmentTableFile<>(partitionDir, LogFileNames.SEGMENT_CHECKPOINT, FIELDS, true, files);
        var stored = files.contains(LogFileNames.SEGMENT_CHECKPOINT) ? file.read() : List.<String[]>of();
        this.written = SegmentTable.of(stored.stream().map(Entry::parse).toList());
        this.captured = written;
    }

    /// The entries in the file, in the order of their offsets.
    public List<Entry> entries() {
        return written;
    }

    /// Whether a log is so small that it does without this file, and without the derived files that it describes.
    /// Once the file exists it has to be kept up to date: after a truncation it could describe other records.
    public boolean isUnneeded(List<Segment> segments) {
        var last = segments.getLast();
        return written.isEmpty()
                && last.baseOffset() == 0
                && last.sizeBytes() <= MAX_SMALL_BYTES
                && last.transactionIndex().isEmpty();
    }

    /// Takes all entries for the next [#write] from memory. Every release can read them afterwards.
    public void captureAll(List<Segment> segments, EpochHistory epochs) {
        captured = SegmentTable.of(
                segments.stream().map(segment -> Entry.of(segment, epochs)).toList());
    }

    /// Takes only the entries that may have changed.
    void capture(Segments segments, EpochHistory epochs) {
        long version = (long) segments.rewrites() + epochs.removals();
        captured = captured.next(segments.all(), version, segment -> Entry.of(segment, epochs));
    }

    /// Whether one file has the captured entries, or those from before a restart. Closing a log adds an entry to its
    /// last time index, which recovery may leave out of the index in memory.
    public boolean isWritten() {
        return !file.isSplit() && withoutLastTime(captured).equals(withoutLastTime(written));
    }

    private static List<Entry> withoutLastTime(List<Entry> entries) {
        var all = new ArrayList<>(entries);
        if (!all.isEmpty()) all.add(all.removeLast().withoutTime());
        return all;
    }

    /// Writes the captured entries if they have changed, and waits until they are on the disk. One thread at a time.
    public void write() throws IOException {
        var entries = captured;
        try {
            if (!entries.hasSameRows(written) || (file.isSplit() && !entries.isSplit())) file.write(entries);
            written = entries;
        } catch (DiskFullException e) {
            // retention frees space only in a log that can be opened and flushed
            LOG.debug("{} is written with the next flush", file, e);
        }
    }

    /// Deletes the file, before segments are deleted that the start offset on the disk has not passed. Otherwise
    /// recovery would take them for lost.
    void delete() throws IOException {
        captured = SegmentTable.of(List.of());
        written = captured;
        file.delete();
    }
}
