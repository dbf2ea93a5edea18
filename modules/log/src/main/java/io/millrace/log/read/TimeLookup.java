package io.millrace.log.read;

import io.millrace.disk.DiskFile;
import io.millrace.log.segment.BatchCursor;
import io.millrace.log.segment.FinalMaxTimestamp;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentView;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds a record by its timestamp, for `ListOffsets`, in a snapshot of a log.
///
/// Reads index files and batch headers, and decodes one or a few batches. Blocks, so it runs on a file thread
/// (`LogDirectory.runOnFileThread`). One thread, once.
///
/// It reads a limited number of segments. If it does not get to the end, another lookup has to go on at
/// [#searchedEnd].
public final class TimeLookup {

    /// The record that was found.
    ///
    /// @param offset      its offset
    /// @param timestampMs its timestamp
    /// @param leaderEpoch the leader epoch in which it was appended
    public record Result(long offset, long timestampMs, int leaderEpoch) {}

    /// Stands for the largest timestamp of the log.
    public static final long MAX_TIMESTAMP = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(TimeLookup.class);

    private interface Search {
        Optional<Result> find() throws IOException, MalformedRecords;
    }

    /// The batch with the largest timestamp so far.
    ///
    /// @param record the record itself, if the batch had to be decoded to find the timestamp
    private record Newest(
            SegmentView segment,
            long lastOffset,
            long timestampMs,
            @Nullable Result record) {}

    /// A segment to read.
    ///
    /// @param maxTimestamp the search sets it if it has compared the time index with the batches
    private record Candidate(SegmentView view, FinalMaxTimestamp maxTimestamp) {}

    /// A segment is removed when it is read, which frees the pages of its indexes.
    private final ArrayDeque<Candidate> unread = new ArrayDeque<>();

    private final long startOffset;
    private final long endOffset;
    private final RecordReader reader;
    private final Search search;
    private long searchedEnd;

    /// On the log's loop.
    ///
    /// @param timestampMs the least timestamp to search for; [#MAX_TIMESTAMP] to search for the largest timestamp
    /// @param segments    the segments of `offsets`
    /// @param viewOf      takes the snapshot of a segment that will be read
    public TimeLookup(
            long timestampMs,
            OffsetRange offsets,
            List<Segment> segments,
            Function<Segment, SegmentView> viewOf,
            RecordReader reader) {
        this.startOffset = offsets.first();
        this.endOffset = offsets.end();
        this.reader = reader;
        this.search = timestampMs == MAX_TIMESTAMP ? this::maxTimestamp : () -> firstAtOrAfter(timestampMs);
        var candidates = timestampMs == MAX_TIMESTAMP
                ? TimeCandidates.withMaxTimestamp(startOffset, endOffset, segments)
                : TimeCandidates.atOrAfter(timestampMs, segments);
        this.searchedEnd = candidates.searchedEnd();
        for (var segment : candidates.segments())
            unread.add(new Candidate(viewOf.apply(segment), segment.finalMaxTimestamp()));
    }

    /// After [#find]: its result holds for the records before this offset; `Long.MAX_VALUE` if for all records.
    public long searchedEnd() {
        return searchedEnd;
    }

    /// Runs the search; empty when there is no such record.
    ///
    /// @throws MalformedRecords when the records of a batch cannot be decoded
    public Optional<Result> find() throws IOException, MalformedRecords {
        return search.find();
    }

    private Optional<Result> firstAtOrAfter(long timestampMs) throws IOException, MalformedRecords {
        for (var candidate = unread.poll(); candidate != null; candidate = unread.poll()) {
            var segment = candidate.view();
            try (var file = segment.open()) {
                var found = firstIn(candidate, file, timestampMs);
                if (found.isPresent()) return found;
            } catch (NoSuchFileException e) {
                LOG.debug("{} was deleted during the lookup; the log starts after it", segment.path(), e);
            }
        }
        return Optional.empty();
    }

    private Optional<Result> firstIn(Candidate candidate, DiskFile file, long timestampMs)
            throws IOException, MalformedRecords {
        var segment = candidate.view();
        long from = Math.max(startOffset, segment.baseOffset());
        if (segment.disk().exists(segment.timeIndex().path())) {
            var times = segment.timeIndex();
            if (times.lastTimestampMs() < timestampMs && hasMaxTimestamp(candidate, file)) return Optional.empty();
            int entry = times.floor(timestampMs - 1);
            if (entry >= 0 && segment.isTimeEntryRight(file, entry)) from = Math.max(from, times.offset(entry));
        }
        var cursor = segment.cursorAtOrBefore(file, from);
        while (cursor.next()) {
            var batch = cursor.header();
            if (batch.baseOffset() >= endOffset) return Optional.empty();
            if (batch.maxTimestampMs() < timestampMs || batch.endOffset() <= startOffset) continue;
            var whole = SegmentView.readBatch(file, cursor);
            var found = firstIn(whole, timestampMs);
            if (found.isPresent()) return found;
        }
        ensureValid(segment, cursor);
        return Optional.empty();
    }

    private Optional<Result> maxTimestamp() throws IOException, MalformedRecords {
        Newest newest = null;
        for (var candidate = unread.poll(); candidate != null; candidate = unread.poll()) {
            var segment = candidate.view();
            try (var file = segment.open()) {
                var inSegment = maxTimestampIn(candidate, file);
                if (inSegment != null && (newest == null || inSegment.timestampMs() > newest.timestampMs()))
                    newest = inSegment;
            } catch (NoSuchFileException e) {
                LOG.debug("{} was deleted during the lookup; the log starts after it", segment.path(), e);
                // later segments were left out because of this segment's timestamp
                if (segment.isClosed()) {
                    searchedEnd = segment.endOffset();
                    break;
                }
            }
        }
        return newest == null ? Optional.empty() : resolve(newest);
    }

    private @Nullable Newest maxTimestampIn(Candidate candidate, DiskFile file) throws IOException, MalformedRecords {
        var segment = candidate.view();
        Newest newest = null;
        long from = Math.max(startOffset, segment.baseOffset());
        var times = segment.timeIndex();
        if (segment.baseOffset() >= startOffset && segment.disk().exists(times.path())) {
            int last = times.count() - 1;
            while (last >= 0 && times.offset(last) >= endOffset) last--;
            if (last >= 0 && segment.isTimeEntryRight(file, last))
                newest = new Newest(segment, times.offset(last), times.timestampMs(last), null);
            if (newest != null && segment.endOffset() <= endOffset && hasMaxTimestamp(candidate, file)) return newest;
            if (newest != null) from = newest.lastOffset();
        }
        var cursor = segment.cursorAtOrBefore(file, from);
        while (cursor.next()) {
            var batch = cursor.header();
            if (batch.endOffset() > endOffset) return newest;
            if (batch.endOffset() <= startOffset) continue;
            if (newest != null && batch.maxTimestampMs() <= newest.timestampMs()) continue;
            if (batch.baseOffset() >= startOffset) {
                newest = new Newest(segment, batch.lastOffset(), batch.maxTimestampMs(), null);
            } else {
                newest = maxTimestampOf(segment, SegmentView.readBatch(file, cursor));
            }
        }
        ensureValid(segment, cursor);
        return newest;
    }

    /// Whether the last entry of the time index has the largest timestamp. If so, later searches know it.
    private static boolean hasMaxTimestamp(Candidate candidate, DiskFile file) throws IOException {
        if (!candidate.view().hasMaxTimestamp(file)) return false;
        if (candidate.maxTimestamp().get() == FinalMaxTimestamp.UNKNOWN)
            candidate.maxTimestamp().set(candidate.view().timeIndex().lastTimestampMs());
        return true;
    }

    /// In a batch that begins before the log start offset, only the records after that count.
    private @Nullable Newest maxTimestampOf(SegmentView segment, RecordBatch batch) throws MalformedRecords {
        var newest = new Object() {
            @Nullable
            Result record;
        };
        reader.readTimestamps(batch, record -> {
            var previous = newest.record;
            if (record.offset() < startOffset) return;
            if (previous != null && record.timestampMs() <= previous.timestampMs()) return;
            newest.record = new Result(record.offset(), record.timestampMs(), batch.partitionLeaderEpoch());
        });
        var found = newest.record;
        return found == null ? null : new Newest(segment, batch.lastOffset(), found.timestampMs(), found);
    }

    private Optional<Result> resolve(Newest newest) throws IOException, MalformedRecords {
        if (newest.record() != null) return Optional.of(newest.record());
        var segment = newest.segment();
        try (var file = segment.open()) {
            var cursor = segment.cursorAtOrBefore(file, newest.lastOffset());
            while (cursor.next()) {
                if (cursor.header().endOffset() <= newest.lastOffset()) continue;
                return firstIn(SegmentView.readBatch(file, cursor), newest.timestampMs());
            }
            ensureValid(segment, cursor);
        }
        return Optional.empty();
    }

    /// The first record of a batch whose timestamp is `timestampMs` or later.
    private Optional<Result> firstIn(RecordBatch batch, long timestampMs) throws MalformedRecords {
        var found = new Object() {
            @Nullable
            Result result;
        };
        reader.readTimestamps(batch, record -> {
            boolean isInRange = record.offset() >= startOffset && record.offset() < endOffset;
            if (found.result == null && isInRange && record.timestampMs() >= timestampMs) {
                found.result = new Result(record.offset(), record.timestampMs(), batch.partitionLeaderEpoch());
            }
        });
        return Optional.ofNullable(found.result);
    }

    private static void ensureValid(SegmentView segment, BatchCursor cursor) throws IOException {
        if (cursor.problem().isEmpty()) return;
        throw new IOException("corrupt segment %s at position %d: %s"
                .formatted(segment.path(), cursor.positionBytes(), cursor.problem()));
    }
}
