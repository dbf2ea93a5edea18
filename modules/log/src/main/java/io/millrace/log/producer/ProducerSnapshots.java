package io.millrace.log.producer;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.DiskFullException;
import io.millrace.log.segment.Segment;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes, restores and deletes the producer snapshots in a partition directory. They are identified by the
/// offset at which they were taken.
public final class ProducerSnapshots {

    /// Of larger snapshots, other replicas get the latest producers: 13,000 to 90,000.
    private static final int MAX_SENT_BYTES = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ProducerSnapshots.class);

    private final PartitionDir partitionDir;
    private final NavigableSet<Long> offsets = new TreeSet<>();

    public ProducerSnapshots(PartitionDir partitionDir) throws IOException {
        this(partitionDir, partitionDir.disk().list(partitionDir.path()));
    }

    /// @param files the names of the files in the partition directory
    public ProducerSnapshots(PartitionDir partitionDir, List<String> files) {
        this.partitionDir = partitionDir;
        for (var name : files) {
            LogFileNames.parseOffset(name, LogFileNames.PRODUCER_SNAPSHOT_SUFFIX)
                    .ifPresent(offsets::add);
        }
    }

    public static Path file(PartitionDir partitionDir, long offset) {
        return LogFileNames.of(partitionDir.path(), offset, LogFileNames.PRODUCER_SNAPSHOT_SUFFIX);
    }

    /// The snapshot at `offset`, to be sent to another replica; null if there is none, or it cannot be read. Any
    /// thread.
    public static @Nullable ByteBuffer readIfExists(PartitionDir partitionDir, long offset) {
        var file = file(partitionDir, offset);
        try {
            var bytes = AtomicTextFile.readBytes(partitionDir.disk(), file, Integer.MAX_VALUE);
            if (bytes.remaining() <= MAX_SENT_BYTES) return bytes;
            return ProducerSnapshot.encodeLatest(ProducerSnapshot.decode(bytes), MAX_SENT_BYTES);
        } catch (NoSuchFileException e) {
            LOG.debug("{} does not exist", file, e);
        } catch (IOException e) {
            LOG.warn("{} cannot be sent to another replica: {}", file, e.getMessage());
        }
        return null;
    }

    /// Makes the snapshot at `offset` durable. False if there is none, or it is invalid.
    public static boolean syncIfValid(PartitionDir partitionDir, long offset) throws IOException {
        var file = file(partitionDir, offset);
        if (!partitionDir.disk().exists(file)) return false;
        var bytes = AtomicTextFile.readBytes(partitionDir.disk(), file, Integer.MAX_VALUE);
        try {
            var _ = ProducerSnapshot.decode(bytes);
        } catch (IOException _) {
            return false;
        }
        try (var open = partitionDir.disk().openToRead(file)) {
            open.sync();
        }
        return true;
    }

    /// Restores `producers` from the latest valid snapshot at or before `offset`. Returns its offset: later
    /// batches have to be replayed by the caller. Without a snapshot the table is cleared, and the start of
    /// `segments` returned. Invalid snapshots are deleted.
    public long restore(ProducerStateTable producers, List<Segment> segments, long offset) throws IOException {
        long start = segments.getFirst().baseOffset();
        for (long snapshotOffset : List.copyOf(offsets.headSet(offset, true).descendingSet())) {
            if (snapshotOffset < start) break;
            var file = file(partitionDir, snapshotOffset);
            var bytes = AtomicTextFile.readBytes(partitionDir.disk(), file, Integer.MAX_VALUE);
            try {
                producers.restore(
                        ProducerSnapshot.decode(bytes), snapshotOffset, lastAppendNs(segments, snapshotOffset));
                return snapshotOffset;
            } catch (IOException e) {
                LOG.warn("{} is invalid and will be rebuilt: {}", file, e.getMessage());
                delete(snapshotOffset);
                offsets.remove(snapshotOffset);
            }
        }
        producers.clear();
        return start;
    }

    /// An upper bound for the time when the last record before `offset` was appended.
    private static long lastAppendNs(List<Segment> segments, long offset) {
        long lastNs = segments.getFirst().lastAppendNs();
        for (var segment : segments) {
            if (segment.baseOffset() < offset) lastNs = segment.lastAppendNs();
        }
        return lastNs;
    }

    public boolean hasSnapshotAt(long offset) {
        return offsets.contains(offset);
    }

    /// Deletes snapshots after `offset`: they are ahead of the log.
    public void deleteAfter(long offset) throws IOException {
        deleteAfter(offset, offset);
    }

    /// The same, except for the snapshot at `kept`.
    public void deleteAfter(long offset, long kept) throws IOException {
        for (long snapshotOffset : List.copyOf(offsets.tailSet(offset, false))) {
            if (snapshotOffset == kept) continue;
            delete(snapshotOffset);
            offsets.remove(snapshotOffset);
        }
    }

    /// Deletes snapshots that are neither at one of the offsets `kept` nor at the start of a segment.
    public void deleteUnneeded(List<Segment> segments, long... kept) throws IOException {
        var needed = new TreeSet<Long>();
        for (var segment : segments) needed.add(segment.baseOffset());
        for (long offset : kept) needed.add(offset);
        for (long snapshotOffset : offsets) {
            if (!needed.contains(snapshotOffset)) delete(snapshotOffset);
        }
        offsets.retainAll(needed);
    }

    private void delete(long snapshotOffset) throws IOException {
        partitionDir.disk().delete(file(partitionDir, snapshotOffset));
    }

    /// Writes a snapshot at `offset`, unless it exists.
    public void writeIfMissing(ProducerStateTable producers, long offset) throws IOException {
        if (!hasSnapshotAt(offset)) write(producers, offset);
    }

    /// Like [#rebuild], unless the snapshot exists.
    public void rebuildIfMissing(ProducerStateTable producers, long offset) throws IOException {
        if (!hasSnapshotAt(offset)) rebuild(producers, offset);
    }

    /// Like [#write], but leaves no snapshot on a full disk: consumers and retention need the log now. [#restore]
    /// then begins at an earlier snapshot, or with the first segment.
    public void rebuild(ProducerStateTable producers, long offset) throws IOException {
        try {
            write(producers, offset);
        } catch (DiskFullException e) {
            LOG.debug("there is no space for {}", file(partitionDir, offset), e);
            delete(offset);
            offsets.remove(offset);
        }
    }

    /// Writes a snapshot at `offset`, or replaces it.
    public void write(ProducerStateTable producers, long offset) throws IOException {
        offsets.add(offset);
        AtomicTextFile.overwrite(partitionDir.disk(), file(partitionDir, offset), producers.encodeSnapshot());
    }
}
