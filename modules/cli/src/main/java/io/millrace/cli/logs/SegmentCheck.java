package io.millrace.cli.logs;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// Verifies one segment in one pass: the checksum and offsets of every batch, and both indexes against the log.
///
/// The indexes are read before the log. A running broker writes them after the log, so they cannot refer to
/// bytes that this check has not seen.
final class SegmentCheck implements SegmentScanner.Listener {

    private final Path segment;
    private final long baseOffset;
    private final long nextBaseOffset;
    private final long durableEnd;
    private final OffsetGaps offsetGaps;
    private final boolean withRecords;
    private final List<Finding> findings = new ArrayList<>();
    private final IndexEntries offsetIndex;
    private final IndexEntries timeIndex;

    private long batches;
    private long records;
    private long end;
    private long validBytes;
    private long maxTimestampMs = -1;
    private int epoch = -1;
    private long coveredEnd;
    private boolean sawDamage;
    private boolean isAfterDamage;
    private int nextOffsetEntry;
    private int nextTimeEntry;

    /// @param nextBaseOffset of the next segment; [SegmentScanner#UNKNOWN] for the newest one, which a broker may
    ///                       be writing to
    /// @param durableEnd     records before this offset were reported as durable
    /// @param withRecords    whether to read every record
    /// @param offsetGaps     classifies missing offsets
    SegmentCheck(Path segment, long nextBaseOffset, long durableEnd, boolean withRecords, OffsetGaps offsetGaps)
            throws CommandException, IOException {
        this.segment = segment;
        this.nextBaseOffset = nextBaseOffset;
        this.durableEnd = durableEnd;
        this.withRecords = withRecords;
        this.offsetGaps = offsetGaps;
        baseOffset = PartitionDir.baseOffset(segment);
        end = baseOffset;
        coveredEnd = baseOffset;
        offsetIndex = readIndex(PartitionDir.sibling(segment, ".index"), true);
        timeIndex = readIndex(PartitionDir.sibling(segment, ".timeindex"), false);
    }

    long batches() {
        return batches;
    }

    long records() {
        return records;
    }

    long bytes() {
        return validBytes;
    }

    long baseOffset() {
        return baseOffset;
    }

    /// One past the last offset of the last valid batch.
    long end() {
        return end;
    }

    /// Like [#end], but includes offsets lost by damage at the end of the segment.
    long coveredEnd() {
        return coveredEnd;
    }

    int epoch() {
        return epoch;
    }

    /// Checks the file and returns the findings.
    ///
    /// @param epochBefore the leader epoch at the end of the previous segment
    List<Finding> run(int epochBefore) throws IOException {
        epoch = epochBefore;
        try (var log = FileRecords.open(segment.toFile(), false)) {
            new SegmentScanner(log, baseOffset, nextBaseOffset, this).run();
        }
        checkRemainingEntries();
        return findings;
    }

    @Override
    public void onBatch(FileChannelRecordBatch batch) {
        long batchPosition = batch.position();
        validBytes = batchPosition + batch.sizeInBytes();
        batches++;
        if (batch.magic() != RecordBatch.MAGIC_VALUE_V2) {
            warning(batchPosition, "a batch of message format " + batch.magic() + "; only its checksum is verified");
            end = Math.max(end, batch.lastOffset() + 1);
            coveredEnd = end;
            isAfterDamage = false;
            return;
        }
        checkOffsets(batch, batchPosition);
        checkOffsetIndex(batch, batchPosition);
        checkTimeIndex(batch);
        maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestamp());
        if (withRecords) readRecords(batch, batchPosition);
        Integer count = batch.countOrNull();
        records += count == null ? 0 : count;
    }

    private void checkOffsets(RecordBatch batch, long batchPosition) {
        boolean follows = batches > 1 && !isAfterDamage;
        if (follows)
            offsetGaps
                    .checkWithinSegment(end, batch.baseOffset(), segment, batchPosition)
                    .ifPresent(findings::add);
        isAfterDamage = false;
        end = batch.nextOffset();
        coveredEnd = end;
        if (batch.partitionLeaderEpoch() < epoch) {
            error(batchPosition, "leader epoch %d comes after %d".formatted(batch.partitionLeaderEpoch(), epoch));
        }
        // Compare the next batch with this one, so that one damaged epoch gives one finding.
        epoch = batch.partitionLeaderEpoch();
    }

    @Override
    public void onDamage(SegmentScanner.Damage damage) throws IOException {
        isAfterDamage = true;
        skipDamagedEntries(damage.fromBytes(), damage.toBytes());
        if (mayBeIncompleteWrite(damage)) {
            reportIncompleteWrite(damage);
            return;
        }
        sawDamage = true;
        validBytes = damage.toBytes();
        coveredEnd = Math.max(coveredEnd, damage.end());
        if (offsetGaps.isDeleted(damage.end())) return;
        error(damage.fromBytes(), describe(damage) + "; " + offsetGaps.describeLoss(damage.first(), damage.end()));
    }

    /// Whether an incomplete write may have left these bytes. Records that were reported as durable were written
    /// completely.
    private boolean mayBeIncompleteWrite(SegmentScanner.Damage damage) {
        boolean isTail = damage.isAtEnd() && !damage.isCompleteBatch() && nextBaseOffset == SegmentScanner.UNKNOWN;
        return isTail && !offsetGaps.isAnyRetained(damage.first(), durableEnd);
    }

    private static String describe(SegmentScanner.Damage damage) {
        if (damage.isCompleteBatch()) return "corrupt batch: " + damage.reason();
        var size = ByteSizeFormat.format(damage.sizeBytes());
        return damage.isAtEnd()
                ? size + " after the last valid batch: " + damage.reason()
                : size + " are not a batch: " + damage.reason();
    }

    /// An entry must point to the start of a batch whose base offset is not after the entry's offset.
    private void checkOffsetIndex(RecordBatch batch, long batchPosition) {
        while (nextOffsetEntry < offsetIndex.count() && offsetIndex.value(nextOffsetEntry) <= batchPosition) {
            long offset = offsetIndex.key(nextOffsetEntry);
            long position = offsetIndex.value(nextOffsetEntry);
            if (position < batchPosition) {
                var problem = "points to position %d, where no batch starts".formatted(position);
                indexError(offsetIndex, nextOffsetEntry, problem);
            } else if (offset < batch.baseOffset()) {
                indexError(
                        offsetIndex,
                        nextOffsetEntry,
                        "for offset %d points to the batch at offset %d".formatted(offset, batch.baseOffset()));
            }
            nextOffsetEntry++;
        }
    }

    /// Skips index entries that point into damaged bytes, since they cannot be checked.
    private void skipDamagedEntries(long fromBytes, long toBytes) {
        while (nextOffsetEntry < offsetIndex.count()
                && offsetIndex.value(nextOffsetEntry) >= fromBytes
                && offsetIndex.value(nextOffsetEntry) < toBytes) {
            nextOffsetEntry++;
        }
    }

    /// No record before an entry's offset may be newer than the entry's timestamp: a lookup by time would miss it.
    private void checkTimeIndex(RecordBatch batch) {
        while (nextTimeEntry < timeIndex.count() && timeIndex.value(nextTimeEntry) <= batch.lastOffset()) {
            long timestampMs = timeIndex.key(nextTimeEntry);
            if (maxTimestampMs > timestampMs && timeIndex.value(nextTimeEntry) >= batch.baseOffset()) {
                var problem = "has timestamp %d, but an earlier record has %d".formatted(timestampMs, maxTimestampMs);
                indexError(timeIndex, nextTimeEntry, problem);
            }
            nextTimeEntry++;
        }
    }

    private void readRecords(FileChannelRecordBatch batch, long batchPosition) {
        long previous = batch.baseOffset() - 1;
        long count = 0;
        try (var all = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            while (all.hasNext()) {
                long offset = all.next().offset();
                if (offset <= previous || offset > batch.lastOffset()) {
                    error(batchPosition, "record %d is out of order in its batch".formatted(offset));
                }
                previous = offset;
                count++;
            }
        } catch (RuntimeException e) {
            // Kafka's decoders may throw anything for damaged records.
            error(batchPosition, "cannot read the records: " + ErrorExplanation.messageOf(e));
            return;
        }
        Integer expected = batch.countOrNull();
        if (expected != null && expected != count)
            error(batchPosition, "contains %d records, but its header says %d".formatted(count, expected));
    }

    /// Reports bytes after the last valid batch of the newest segment as a warning.
    private void reportIncompleteWrite(SegmentScanner.Damage damage) throws IOException {
        var size = ByteSizeFormat.format(damage.sizeBytes());
        var message = isZero(damage.fromBytes(), damage.toBytes())
                ? size + " of zeros after the last batch, preallocated"
                : size + " after the last valid batch";
        warning(
                damage.fromBytes(),
                message + "; unless they were acknowledged, the broker truncates them when it starts");
    }

    private boolean isZero(long from, long until) throws IOException {
        var buffer = ByteBuffer.allocate(1 << 16);
        try (var channel = Files.newByteChannel(segment)) {
            channel.position(from);
            for (long at = from; at < until; ) {
                buffer.clear();
                int read = channel.read(buffer);
                if (read < 0) return true;
                for (int i = 0; i < read; i++) {
                    if (buffer.get(i) != 0) return false;
                }
                at += read;
            }
        }
        return true;
    }

    private IndexEntries readIndex(Path file, boolean byOffset) throws IOException {
        try {
            var entries = byOffset
                    ? IndexEntries.readOffsetIndex(file, baseOffset)
                    : IndexEntries.readTimeIndex(file, baseOffset);
            if (entries.trailingBytes() != 0)
                findings.add(Finding.error(file, -1, "its size is not a multiple of the entry size"));
            checkAscending(entries);
            return entries;
        } catch (NoSuchFileException _) {
            findings.add(Finding.warning(file, -1, "is missing; the broker rebuilds it when it starts"));
            return IndexEntries.empty(file);
        }
    }

    private void checkAscending(IndexEntries entries) {
        for (int i = 1; i < entries.count(); i++) {
            if (entries.key(i) <= entries.key(i - 1) || entries.value(i) < entries.value(i - 1)) {
                indexError(entries, i, "is not greater than the previous entry");
                return;
            }
        }
    }

    private void checkRemainingEntries() {
        if (sawDamage) return; // The entries may point into the damaged bytes.
        if (nextOffsetEntry < offsetIndex.count()) {
            indexError(
                    offsetIndex,
                    nextOffsetEntry,
                    "points to position %d, past the end of the log".formatted(offsetIndex.value(nextOffsetEntry)));
        }
        if (nextTimeEntry < timeIndex.count()) {
            var problem = "points to offset %d, past the end of the log".formatted(timeIndex.value(nextTimeEntry));
            indexError(timeIndex, nextTimeEntry, problem);
        }
        if (timeIndex.count() > 0 && timeIndex.key(timeIndex.count() - 1) > maxTimestampMs && batches > 0) {
            indexError(
                    timeIndex,
                    timeIndex.count() - 1,
                    "has timestamp %d, later than every record".formatted(timeIndex.key(timeIndex.count() - 1)));
        }
    }

    private void indexError(IndexEntries index, int entry, String message) {
        findings.add(Finding.error(index.file(), -1, "entry " + entry + " " + message));
    }

    private void error(long position, String message) {
        findings.add(Finding.error(segment, position, message));
    }

    private void warning(long position, String message) {
        findings.add(Finding.warning(segment, position, message));
    }
}
