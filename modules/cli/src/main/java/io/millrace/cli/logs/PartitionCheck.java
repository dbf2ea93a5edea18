package io.millrace.cli.logs;

import io.millrace.cli.command.CommandException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Verifies one partition: each segment by a [SegmentCheck], and that their offsets are contiguous.
final class PartitionCheck {

    /// The totals of a partition.
    ///
    /// @param first       the first offset; null if all segments were deleted during the check
    /// @param end         one past the last offset of the last valid batch
    /// @param quarantined the number of quarantined offsets
    record Result(
            String partition,
            int segments,
            long batches,
            long records,
            long bytes,
            @Nullable Long first,
            long end,
            long quarantined,
            long errors,
            long warnings) {}

    private final PartitionDir partition;
    private final boolean withRecords;
    private final QuarantinedOffsets quarantine;
    private final OffsetGaps offsetGaps;
    private final long startOffset;
    private final long durableEnd;
    private final List<Finding> findings = new ArrayList<>();

    private long batches;
    private long records;
    private long bytes;
    private @Nullable Long first;
    private long end;

    /// One past the last offset of the segments so far, including damage at their end; [SegmentScanner#UNKNOWN]
    /// before the first segment.
    private long coveredEnd = SegmentScanner.UNKNOWN;

    private int epoch = -1;

    /// @param withRecords whether to read every record
    PartitionCheck(PartitionDir partition, CheckpointedOffsets offsets, boolean withRecords)
            throws CommandException, IOException {
        this.partition = partition;
        this.withRecords = withRecords;
        startOffset = offsets.startOffset(partition.name());
        durableEnd = offsets.durableEnd(partition.name());
        if (partition.segments().isEmpty()) first = 0L;
        boolean isAll = partition.selected().equals(partition.segments());
        long from = isAll ? 0 : PartitionDir.baseOffset(partition.selected().getFirst());
        long next = isAll
                ? SegmentScanner.UNKNOWN
                : partition.nextBaseOffset(partition.selected().getLast());
        long until = next == SegmentScanner.UNKNOWN ? Long.MAX_VALUE : next;
        quarantine = QuarantinedOffsets.read(partition.path(), Math.max(startOffset, from), until);
        offsetGaps = new OffsetGaps(quarantine, startOffset);
    }

    /// Checks the next segment. Returns the number of checked bytes.
    long check(Path segment) throws CommandException, IOException {
        SegmentCheck check;
        try {
            check = new SegmentCheck(segment, partition.nextBaseOffset(segment), durableEnd, withRecords, offsetGaps);
            var found = check.run(epoch);
            findings.addAll(found);
            offsetGaps.takeGapFinding(segment).ifPresent(findings::add);
        } catch (NoSuchFileException e) {
            // A running broker deletes old segments by retention.
            findings.add(Finding.warning(segment, -1, "was deleted during the check"));
            return 0;
        }
        checkContinuity(check, segment);
        if (first == null) first = Math.max(startOffset, check.baseOffset());
        end = Math.max(end, check.end());
        coveredEnd = Math.max(coveredEnd, check.coveredEnd());
        epoch = check.epoch();
        batches += check.batches();
        records += check.records();
        bytes += check.bytes();
        return check.bytes();
    }

    private void checkContinuity(SegmentCheck check, Path segment) {
        if (coveredEnd == SegmentScanner.UNKNOWN) return;
        if (check.baseOffset() < coveredEnd) {
            findings.add(Finding.error(segment, -1, "overlaps the previous segment, which ends at " + coveredEnd));
        } else if (check.baseOffset() > coveredEnd) {
            offsetGaps
                    .checkBetweenSegments(coveredEnd, check.baseOffset(), segment)
                    .ifPresent(findings::add);
        }
    }

    List<Finding> findings() {
        var all = new ArrayList<>(quarantine.findings());
        all.addAll(findings);
        return all;
    }

    Result result() {
        var all = findings();
        long errors = all.stream().filter(f -> f.severity() == Severity.ERROR).count();
        return new Result(
                partition.name(),
                partition.selected().size(),
                batches,
                records,
                bytes,
                first,
                end,
                quarantine.count(),
                errors,
                all.size() - errors);
    }
}
