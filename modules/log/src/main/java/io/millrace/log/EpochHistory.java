package io.millrace.log;

import io.millrace.disk.CheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.log.index.RunningChecksum;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The start offset of each leader epoch of a log. Stored in Kafka's `leader-epoch-checkpoint`.
///
/// Epochs and start offsets increase from entry to entry. The file may lag behind: recovery restores missing
/// entries from the batches after the recovery point.
public final class EpochHistory {

    /// A leader epoch, and the offset at which it begins.
    public record Entry(int epoch, long startOffset) {}

    private final List<Entry> entries = new ArrayList<>();
    private boolean isDirty;
    private int removals;

    public EpochHistory() {}

    /// @param entries in order
    public static EpochHistory of(List<Entry> entries) {
        var history = new EpochHistory();
        history.entries.addAll(entries);
        return history;
    }

    /// Reads the checkpoint file.
    public static EpochHistory read(Disk disk, Path file) throws IOException {
        var history = new EpochHistory();
        for (var fields : CheckpointFile.read(disk, file, 2)) {
            long epoch = CheckpointFile.parseNumber(file, fields[0]);
            if (epoch != (int) epoch) throw new IOException(file + ": epoch " + epoch + " is too large");
            history.assign((int) epoch, CheckpointFile.parseNumber(file, fields[1]));
        }
        history.isDirty = false;
        return history;
    }

    /// Adds `epoch`, which begins at `startOffset`. An epoch that is already known keeps its start offset.
    /// Entries that contradict the new one are removed.
    public void assign(int epoch, long startOffset) {
        if (epoch < 0 || startOffset < 0) {
            throw new IllegalArgumentException("epoch %d from offset %d".formatted(epoch, startOffset));
        }
        if (epoch == latest()) return;
        isDirty = true;
        boolean isNext = entries.isEmpty()
                || (epoch > latest() && startOffset > entries.getLast().startOffset());
        if (!isNext)
            remove(entry -> entry.epoch() > epoch || (entry.epoch() < epoch && entry.startOffset() >= startOffset));
        if (epoch != latest()) entries.add(new Entry(epoch, startOffset));
    }

    private void remove(Predicate<Entry> condition) {
        if (!entries.removeIf(condition)) return;
        isDirty = true;
        removals++;
    }

    /// How often entries were removed from the end, which can change the [#checksum] of earlier offsets.
    int removals() {
        return removals;
    }

    /// The latest epoch; -1 when there is none.
    public int latest() {
        return entries.isEmpty() ? -1 : entries.getLast().epoch();
    }

    /// Whether `epoch` is older than every known epoch, because its records have been deleted.
    public boolean isBeforeFirstEpoch(int epoch) {
        return !entries.isEmpty() && epoch < entries.getFirst().epoch();
    }

    /// The start offset of the first known epoch; `Long.MAX_VALUE` when there is none.
    public long firstOffset() {
        return entries.isEmpty() ? Long.MAX_VALUE : entries.getFirst().startOffset();
    }

    /// The start offset of each epoch.
    Set<Long> startOffsets() {
        return entries.stream().map(Entry::startOffset).collect(Collectors.toUnmodifiableSet());
    }

    /// The epochs of these offsets, as far as they are known. None begins before the first offset.
    public List<Entry> within(OffsetRange offsets) {
        int first = Math.max(0, indexAt(offsets.first()));
        var copy = of(entries.subList(first, indexAt(offsets.end()) + 1));
        copy.truncateFromStart(offsets.first());
        copy.truncateFromEnd(offsets.end());
        return List.copyOf(copy.entries);
    }

    /// A checksum of the epochs from offset `first` on, including an epoch that begins at `end`.
    public long checksum(long first, long end) {
        long checksum = RunningChecksum.add(RunningChecksum.EMPTY, epochOf(first), first);
        for (var entry : entries.subList(indexAt(first) + 1, indexAt(Math.max(first, end)) + 1))
            checksum = RunningChecksum.add(checksum, entry.epoch(), entry.startOffset());
        return checksum;
    }

    /// Adds the entries of `later`.
    public void addAll(EpochHistory later) {
        later.entries.forEach(entry -> assign(entry.epoch(), entry.startOffset()));
    }

    /// The epoch of the record at `offset`, or of the next one to be appended there; -1 when unknown.
    public int epochOf(long offset) {
        int index = indexAt(offset);
        return index < 0 ? -1 : entries.get(index).epoch();
    }

    /// The last entry that begins at or before `offset`; -1 when there is none.
    private int indexAt(long offset) {
        int low = -1;
        int high = entries.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (entries.get(middle).startOffset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /// Where the records of `epoch` end, for a follower or consumer that checks whether its log has diverged:
    /// the largest known epoch at or before `epoch`, and the start offset of the epoch after it.
    ///
    /// @param logEnd end offset of the log, which is where the latest epoch ends
    public EpochEnd endOffsetFor(int epoch, long logEnd) {
        if (epoch < 0 || epoch > latest()) return EpochEnd.UNKNOWN;
        if (epoch == latest()) return new EpochEnd(epoch, logEnd);
        int previous = -1;
        for (var entry : entries) {
            if (entry.epoch() > epoch) return new EpochEnd(previous < 0 ? epoch : previous, entry.startOffset());
            previous = entry.epoch();
        }
        throw new AssertionError("no entry after epoch " + epoch + " before " + latest());
    }

    /// Removes the epochs that begin at or after `endOffset`.
    public void truncateFromEnd(long endOffset) {
        remove(entry -> entry.startOffset() >= endOffset);
    }

    /// Removes the epochs that end at or before `startOffset`; the first one left begins there at the earliest.
    void truncateFromStart(long startOffset) {
        while (entries.size() > 1 && entries.get(1).startOffset() <= startOffset) {
            entries.removeFirst();
            isDirty = true;
        }
        if (!entries.isEmpty() && entries.getFirst().startOffset() < startOffset) {
            entries.set(0, new Entry(entries.getFirst().epoch(), startOffset));
            isDirty = true;
        }
    }

    /// Whether there are changes that [#takeLines] has not returned yet.
    boolean isDirty() {
        return isDirty;
    }

    /// The content of the checkpoint file. The caller has to write it: [#isDirty] is false afterwards.
    List<String> takeLines() {
        isDirty = false;
        return entries.stream()
                .map(entry -> entry.epoch() + " " + entry.startOffset())
                .toList();
    }

    @Override
    public String toString() {
        return entries.toString();
    }
}
