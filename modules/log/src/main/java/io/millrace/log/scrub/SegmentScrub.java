package io.millrace.log.scrub;

import io.millrace.disk.BadSectorTolerantFile;
import io.millrace.log.Cleaner;
import io.millrace.log.RepairableLog;
import io.millrace.log.quarantine.IntegrityScan;
import io.millrace.log.segment.ClosedSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies one closed segment on the disk, and has it repaired if it is corrupt. Runs in bounded steps on file
/// threads, one at a time.
///
/// A corrupt range is read again after a delay, because a disk may misread. If it is still corrupt but intact in
/// the page cache, it is restored from there.
final class SegmentScrub {

    /// The delay before a corrupt range is read again.
    static final long REREAD_DELAY_MS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(SegmentScrub.class);
    private static final ScrubStep MORE = new ScrubStep.More();
    private static final ScrubStep INTACT = new ScrubStep.Done(ScrubStep.Verdict.INTACT);

    private final RepairableLog log;
    private final ClosedSegment segment;
    private final ScrubberMetrics metrics;
    private final IntegrityScan.Source diskSource;
    private final IntegrityScan.Source pageCacheSource;
    private final IntegrityScan scan;
    private @Nullable OnlineSegmentRepair repair;
    private boolean isScanned;

    SegmentScrub(RepairableLog log, ClosedSegment segment, ScrubberMetrics metrics) {
        this.log = log;
        this.segment = segment;
        this.metrics = metrics;
        var disk = log.partitionDir().disk();
        this.diskSource = () -> new BadSectorTolerantFile(disk.openToScrub(segment.path()));
        this.pageCacheSource = () -> new BadSectorTolerantFile(disk.openToRead(segment.path()));
        this.scan = IntegrityScan.of(segment, diskSource);
    }

    /// Runs the next step. After an exception only [#discard] may be called.
    ScrubStep step() throws IOException {
        if (repair != null) return repair.step();
        if (isScanned) return rereadCorruptRanges();
        if (scan.step(Cleaner.STEP_BYTES)) return MORE;
        isScanned = true;
        return areAllValid(scan.ranges()) ? INTACT : new ScrubStep.Later(REREAD_DELAY_MS);
    }

    private ScrubStep rereadCorruptRanges() throws IOException {
        var ranges = rescan(scan.ranges(), diskSource);
        if (areAllValid(ranges)) {
            metrics.misreadSegments().add(1);
            LOG.warn("{} was read wrongly once, and correctly the next time: the disk may be failing", segment.path());
            return INTACT;
        }
        ranges = rescan(ranges, pageCacheSource);
        if (areAllValid(ranges)) {
            LOG.error(
                    "{} is corrupt on the disk, but intact in the page cache: rewriting it from there", segment.path());
        }
        repair = new OnlineSegmentRepair(log, segment, ranges, metrics);
        return MORE;
    }

    private static List<IntegrityScan.ScannedRange> rescan(
            List<IntegrityScan.ScannedRange> ranges, IntegrityScan.Source source) throws IOException {
        var rescanned = new ArrayList<IntegrityScan.ScannedRange>();
        for (var range : ranges) {
            if (range.isValid()) {
                rescanned.add(range);
            } else {
                rescanned.addAll(IntegrityScan.of(range, source).scanAll());
            }
        }
        return rescanned;
    }

    private static boolean areAllValid(List<IntegrityScan.ScannedRange> ranges) {
        return ranges.stream().allMatch(IntegrityScan.ScannedRange::isValid);
    }

    /// Deletes unfinished files, and ends the repair. On the log's loop.
    void discard() throws IOException {
        if (repair != null) repair.discard();
    }

    ClosedSegment segment() {
        return segment;
    }

    /// The bytes verified so far.
    long verifiedBytes() {
        return scan.positionBytes();
    }
}
