package io.millrace.log.recovery;

import io.millrace.log.EpochHistory;
import io.millrace.log.LogComponents;
import io.millrace.log.RecoveredLog;
import io.millrace.log.SegmentCheckpoint;
import io.millrace.log.Segments;
import io.millrace.log.config.LogConfig;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.quarantine.Quarantine;
import io.millrace.log.segment.AppendTimes;
import io.millrace.log.segment.BatchCursor;
import io.millrace.log.segment.Segment;
import io.millrace.logdir.DormantEntry;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.LogSummary;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Opens the logs that have nothing to recover: new logs, and dormant logs without derived files whose batches are
/// as their summary says. It repairs nothing: any other log is left to [LogRecovery].
public final class SmallLogs {

    /// Sorted, and without the backup of the topic id, which comes last.
    private static final List<String> FILES = List.of(
            LogFileNames.name(0, LogFileNames.OFFSET_INDEX_SUFFIX),
            LogFileNames.name(0, LogFileNames.LOG_SUFFIX),
            LogFileNames.name(0, LogFileNames.TIME_INDEX_SUFFIX),
            LogFileNames.PARTITION_METADATA);

    private SmallLogs() {}

    /// Null if the log has to be recovered.
    ///
    /// @param files the sorted names in the directory; none if it is new
    static @Nullable RecoveredLog open(PartitionDir dir, LogConfig config, List<String> files) throws IOException {
        if (files.isEmpty()) return dir.checkpoints().contains(dir.name()) ? null : create(dir, config);
        var entry = dir.checkpoints().dormantEntry(dir.name());
        if (entry == null || !entry.isOf(dir.topicId()) || !isSmall(entry)) return null;
        boolean isComplete = files.subList(0, files.size() - 1).equals(FILES)
                && files.getLast().equals(LogFileNames.TOPIC_ID_PREFIX + dir.topicId())
                && entry.summary().offsets().first() == 0
                && entry.summary().offsets().end() == dir.checkpoints().recoveryPoint(dir.name());
        return isComplete ? wake(dir, config, entry.summary()) : null;
    }

    /// Whether a log is dormant, and takes next to no time to open.
    public static boolean isSmall(@Nullable DormantEntry entry) {
        return entry != null && entry.summary().sizeBytes() <= SegmentCheckpoint.MAX_SMALL_BYTES;
    }

    private static RecoveredLog create(PartitionDir dir, LogConfig config) throws IOException {
        for (var name : FILES.subList(0, FILES.size() - 1))
            dir.disk().openToAppend(dir.file(name)).close();
        var log = emptyComponents(dir, config);
        long nowNs = dir.clock().monotonicNs();
        log.segments().active().onAppend(nowNs, nowNs, nowNs);
        log.segments().active().openForAppends();
        return new RecoveredLog(log, 0, 0, 0);
    }

    private static @Nullable RecoveredLog wake(PartitionDir dir, LogConfig config, LogSummary summary)
            throws IOException {
        var log = emptyComponents(dir, config);
        var segment = log.segments().active();
        var uptime = dir.uptimeClock();
        segment.setAppendTimes(
                uptime.monotonicNsAt(summary.oldest().firstAppendMs()),
                uptime.monotonicNsAt(summary.oldest().lastAppendMs()));

        boolean isIntact = false;
        try {
            isIntact = readHeaders(log, summary);
        } finally {
            segment.openForAppends();
            if (!isIntact) log.producers().releaseBudget();
        }
        long end = summary.offsets().end();
        return isIntact ? new RecoveredLog(log, 0, end, end) : null;
    }

    /// Rebuilds indexes, epochs and producer state. False if the batches differ from the summary, or have a
    /// marker.
    private static boolean readHeaders(LogComponents log, LogSummary summary) throws IOException {
        var segment = log.segments().active();
        var file = segment.files().openFile().file();
        if (file.sizeBytes() != summary.sizeBytes() || summary.lastEpoch() < 0) return false;
        var cursor = BatchCursor.headers(file, 0, summary.sizeBytes(), 0);
        while (cursor.next()) {
            var batch = cursor.header();
            if (batch.isMarker()
                    || batch.baseOffset() != segment.endOffset()
                    || batch.endOffset() > summary.offsets().end()
                    || batch.partitionLeaderEpoch() != summary.lastEpoch()) return false;
            segment.addBatch(batch);
            log.producers().onAppended(batch, segment.lastAppendNs());
        }
        if (!cursor.problem().isEmpty()
                || segment.endOffset() != summary.offsets().end()) return false;
        if (segment.offsetIndexBytes() > 0) segment.finishRebuiltIndexes();
        // their checksums were not verified
        segment.forgetRecentBatches();
        log.epochs().assign(summary.lastEpoch(), 0);
        log.segmentCheckpoint().captureAll(List.of(segment), log.epochs());
        return true;
    }

    private static LogComponents emptyComponents(PartitionDir dir, LogConfig config) throws IOException {
        var segment = Segment.empty(dir.disk(), dir.path(), 0, config.indexIntervalBytes());
        return new LogComponents(
                dir,
                new Segments(new ArrayList<>(List.of(segment))),
                new ProducerStateTable(dir.clock(), dir.logDir().producerBudget()),
                new EpochHistory(),
                Quarantine.empty(dir),
                new AppendTimes(dir, List.of()),
                new SegmentCheckpoint(dir, List.of()));
    }
}
