package io.millrace.log;

import io.millrace.log.config.LogConfig;
import io.millrace.log.index.OffsetIndex;
import io.millrace.log.segment.Segment;
import io.millrace.model.SegmentAge;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Rolls a log: closes the active segment, and creates the next one at the log end offset. Belongs to the log's
/// loop.
final class LogRoller {

    /// Spreads nearby base offsets over all values.
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final Log log;
    private final LogComponents components;
    private final LogTail tail;
    private final FlushScheduler flushScheduler;

    LogRoller(Log log, LogComponents components, LogTail tail, FlushScheduler flushScheduler) {
        this.log = log;
        this.components = components;
        this.tail = tail;
        this.flushScheduler = flushScheduler;
    }

    /// Rolls the log before a batch is appended, if that is due by `segment.bytes`, `segment.ms`,
    /// `segment.index.bytes` or the largest offset delta.
    ///
    /// @param baseOffset the offset that the batch will get
    /// @param age        that of a copied batch; null if it is new
    /// @param nowNs      on the monotonic clock
    void rollIfDue(RecordBatch batch, long baseOffset, @Nullable SegmentAge age, long nowNs) throws IOException {
        if (isDue(components.segments().active(), batch, baseOffset, age, nowNs)) roll();
    }

    private boolean isDue(Segment active, RecordBatch batch, long baseOffset, @Nullable SegmentAge age, long nowNs) {
        var config = log.config();
        if (active.sizeBytes() == 0) return false;
        long sizeBytes = (long) active.sizeBytes() + batch.sizeBytes();
        if (sizeBytes > Integer.MAX_VALUE) return true;
        if (baseOffset + batch.lastOffsetDelta() - active.baseOffset() > Integer.MAX_VALUE) return true;
        // this marker follows offsets without records; consumers need both in one response, which has one segment
        if (batch.isMarker() && !batch.hasProducerId()) return false;
        if (sizeBytes > config.segmentBytes()) return true;
        if (active.offsetIndexBytes() + OffsetIndex.ENTRY_BYTES > config.segmentIndexBytes()) return true;
        // The source has applied segment.ms. In one segment, its older records would be kept as long as the newer.
        if (age != null) return active.baseOffset() < age.offsets().first();
        long ageMs = TimeUnit.NANOSECONDS.toMillis(nowNs - active.firstAppendNs());
        return ageMs >= config.segmentMs() - jitterMs(active, config);
    }

    /// The jitter of a segment is always the same, but differs between segments, so that they are not all
    /// rolled at once.
    private long jitterMs(Segment active, LogConfig config) {
        if (config.segmentJitterMs() == 0) return 0;
        long maxMs = Math.min(config.segmentJitterMs(), config.segmentMs() - 1);
        return Math.floorMod(31L * log.name().hashCode() + active.baseOffset() * GOLDEN_RATIO, maxMs + 1);
    }

    /// Rolls the active segment of a compacted log although nothing is appended, since only closed segments are
    /// compacted: when it has reached `max.compaction.lag.ms`, or the log is idle.
    void rollIfOverdue() throws IOException {
        var active = components.segments().active();
        var compaction = log.config().compaction();
        if (!compaction.isEnabled() || active.sizeBytes() == 0) return;
        long nowNs = components.partitionDir().clock().monotonicNs();
        long ageMs = TimeUnit.NANOSECONDS.toMillis(nowNs - active.firstAppendNs());
        if (ageMs > compaction.maxLagMs() || log.cleanableLog().isIdle()) roll();
    }

    /// See [Log#roll].
    void roll() throws IOException {
        log.write();
        log.lifecycle().runOrFail(() -> {
            var segments = components.segments();
            var partitionDir = components.partitionDir();
            flushScheduler.takeSnapshot(tail.writtenEnd());
            segments.active().closeForAppends();
            segments.addActive(Segment.create(
                    partitionDir.disk(),
                    partitionDir.path(),
                    log.endOffset(),
                    log.config().indexIntervalBytes(),
                    partitionDir.clock().monotonicNs()));
            tail.onFileUsed();
            flushScheduler.flushClosedSegments();
            components.writeAppendTimesLater();
        });
        components.partitionDir().metrics().rolledSegments().add(1);
    }
}
