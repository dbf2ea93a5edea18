package io.millrace.log;

import io.millrace.log.segment.Segment;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Advances the log start offset, and deletes old segments by the retention settings, one at a time. Belongs to the
/// log's loop.
final class LogRetention {

    private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);

    /// A log that is always nearly empty takes up to this part of `segment.bytes`.
    private static final int ROLLED_PART = 8;

    private final Log log;
    private final LogComponents components;
    private final LogStart logStart;
    private final LogTail tail;
    private final FlushScheduler flushScheduler;
    private final SegmentReplacement segmentReplacement;

    LogRetention(
            Log log,
            LogComponents components,
            LogStart logStart,
            LogTail tail,
            FlushScheduler flushScheduler,
            SegmentReplacement segmentReplacement) {
        this.log = log;
        this.components = components;
        this.logStart = logStart;
        this.tail = tail;
        this.flushScheduler = flushScheduler;
        this.segmentReplacement = segmentReplacement;
    }

    /// See [Log#advanceStartOffset].
    void advanceStartOffset(long newStartOffset) throws IOException {
        if (newStartOffset <= logStart.offset()) return;
        if (newStartOffset > log.durableEnd()) {
            throw new IllegalArgumentException("start offset %d of log %s is past its durable end %d"
                    .formatted(newStartOffset, log.name(), log.durableEnd()));
        }
        log.lifecycle().ensureUsable();
        log.lifecycle().runOrFail(() -> log.deleteLater(logStart.moveTo(newStartOffset)));
        notifyWhenWritten();
        // frequent if records are deleted once they are consumed
        LOG.debug("start offset of {} advanced to {}", log.name(), newStartOffset);
    }

    /// Notifies the log's listener when the new start offset is on the disk.
    private void notifyWhenWritten() {
        components.partitionDir().checkpoints().writeSoon(tail::notifyOnLoop);
    }

    /// See [Log#applyRetention].
    long deleteNext(long safeOffset) throws IOException {
        var segments = components.segments();
        components.producers().expire(log.config().producerExpiryMs());
        components.writeAppendTimesLater();
        deleteRemovedFiles();
        long nowNs = components.partitionDir().clock().monotonicNs();
        long safeEnd = Math.min(safeOffset, log.writtenEnd());
        var verdict = RetentionPolicy.evaluate(segments.all(), log.config(), logStart.offset(), safeEnd, nowNs);
        if (verdict == RetentionPolicy.Verdict.KEEP) return 0;
        if (segments.oldest() == segments.active()) log.roll();
        return deleteOldest(verdict);
    }

    /// See [Log#deleteBeforeStart].
    boolean deleteBeforeStart() throws IOException {
        deleteRemovedFiles();
        var segments = components.segments();
        if (bytesBeforeStart(segments.active()) >= log.config().segmentBytes() / ROLLED_PART) log.roll();
        boolean isBeforeStart =
                segments.oldest() != segments.active() && segments.oldest().endOffset() <= logStart.offset();
        return isBeforeStart && deleteOldest(RetentionPolicy.Verdict.BEFORE_START) > 0;
    }

    /// About how many bytes of a segment are before the log start offset, if its records have similar sizes.
    private long bytesBeforeStart(Segment segment) {
        long before = Math.min(logStart.offset(), segment.endOffset()) - segment.baseOffset();
        return before <= 0 ? 0 : segment.sizeBytes() * before / (segment.endOffset() - segment.baseOffset());
    }

    private void deleteRemovedFiles() throws IOException {
        log.lifecycle().runOrFail(() -> {
            log.deleteLater(logStart.takeRemovedFiles());
            logStart.freeSpace(log.config());
        });
    }

    /// @return how many bytes were deleted; 0 if the segment is needed until something is flushed
    private long deleteOldest(RetentionPolicy.Verdict verdict) throws IOException {
        if (!flushScheduler.mayDeleteOldest()) return 0;
        var oldest = components.segments().oldest();
        long startBefore = logStart.offset();
        log.lifecycle().runOrFail(() -> {
            segmentReplacement.cancel();
            log.deleteLater(logStart.removeOldest());
            log.reader().releaseRemoved();
        });
        if (logStart.offset() > startBefore) notifyWhenWritten();
        components.partitionDir().metrics().deletedBytes().add(oldest.sizeBytes());
        LOG.info("deleted segment {}: {}", oldest, verdict.reason(log.config()));
        return oldest.sizeBytes();
    }
}
