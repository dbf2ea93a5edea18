package io.millrace.log.compaction;

import io.millrace.disk.CheckpointFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.SegmentAge;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Knows when the tombstones of a log expire, so that it is compacted then even if nothing is appended. Belongs to
/// the log's loop, apart from [#save].
///
/// `delete-horizon-checkpoint` has the offset where the last compaction ended, and that time. Without a file that
/// fits the log, a compaction is due at once, and finds the time. The horizons in the batches decide what it removes.
public final class DeleteHorizons {

    private static final Logger LOG = LoggerFactory.getLogger(DeleteHorizons.class);

    private final PartitionDir partitionDir;
    private long purgeDueMs;
    private CopiedHorizons copied = CopiedHorizons.NONE;

    /// Reads the file.
    public DeleteHorizons(PartitionDir partitionDir) {
        this.partitionDir = partitionDir;
        this.purgeDueMs = cleanedEnd() > 0 ? read() : Long.MAX_VALUE;
    }

    private long read() {
        var file = partitionDir.file(LogFileNames.DELETE_HORIZON_CHECKPOINT);
        try {
            for (var fields : ChecksummedCheckpointFile.read(partitionDir.disk(), file, 2)) {
                if (CheckpointFile.parseNumber(file, fields[0]) == cleanedEnd())
                    return CheckpointFile.parseNumber(file, fields[1]);
            }
        } catch (IOException e) {
            LOG.debug("{} cannot be read: the next compaction writes it again", file, e);
        }
        return 0;
    }

    /// Whether tombstones or markers in the compacted part of the log may have expired.
    public boolean isPurgeDue() {
        return nowMs() >= purgeDueMs;
    }

    /// The time until [#isPurgeDue].
    public long purgeDueInMs() {
        return purgeDueMs - nowMs();
    }

    /// Whether there are horizons that only this object can translate.
    public boolean hasCopied() {
        return !copied.equals(CopiedHorizons.NONE);
    }

    /// Writes the result of a compaction to the file, on the compaction's file thread.
    public void save(long cleanedEnd, long dueMs) throws IOException {
        var file = partitionDir.file(LogFileNames.DELETE_HORIZON_CHECKPOINT);
        ChecksummedCheckpointFile.replaceWithoutSync(partitionDir.disk(), file, List.of(cleanedEnd + " " + dueMs));
    }

    /// A compaction is complete; see [CleaningRules#purgeDueMs].
    public void onCompacted(long dueMs) {
        purgeDueMs = dueMs;
    }

    /// The time on the clock of the horizons before `end`; see [SegmentAge#horizonClockMs].
    public long clockMsBefore(long end) {
        return end <= cleanedEnd() ? nowMs() : SegmentAge.UNKNOWN_CLOCK;
    }

    /// A batch with a horizon of another log is appended.
    public void onCopied(RecordBatch batch, long sourceClockMs) {
        copied = sourceClockMs < 0 ? CopiedHorizons.NONE : copied.with(batch, nowMs() - sourceClockMs);
    }

    /// The horizons for a compaction up to `end`. Even if it fails, it may have translated some, so no later
    /// compaction gets them.
    public CopiedHorizons takeCopied(long end) {
        var taken = copied;
        copied = taken.from(end);
        return taken;
    }

    private long cleanedEnd() {
        return partitionDir.checkpoints().firstDirtyOffset(partitionDir.name());
    }

    private long nowMs() {
        return partitionDir.uptimeClock().timestampMs();
    }
}
