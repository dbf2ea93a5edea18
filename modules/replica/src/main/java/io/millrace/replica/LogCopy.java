package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.log.read.ColdLookup;
import io.millrace.log.read.LogReadResult;
import io.millrace.model.SegmentAge;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A copy of a partition's log in another log directory of the same node, which catches up with it like a follower
/// with its leader. Belongs to the event loop of both logs.
final class LogCopy {

    /// A larger batch is read whole.
    private static final int MAX_READ_BYTES = 1 << 20;

    /// Of [#copyRest], during which the partition is closed.
    private static final int MAX_LAST_STEPS = 8;

    /// How the copy differs from its source.
    sealed interface Difference {

        /// The copy has the beginning of the source, or all of it.
        record Behind() implements Difference {}

        /// From `end` on, the copy has records that the source does not have.
        record Truncate(long end) implements Difference {}

        /// The source has deleted the records that would follow in the copy, or begins earlier than the copy, because
        /// it was replaced by another replica's log.
        record Restart(long start) implements Difference {}
    }

    private final Log source;
    private final Log copy;

    LogCopy(Log source, Log copy) {
        this.source = source;
        this.copy = copy;
    }

    /// Compares the two logs by their leader epochs: an offset has the same record in every log that has it with
    /// the same epoch.
    Difference compare() {
        long end = copy.endOffset();
        if (end < source.firstStoredOffset() || copy.startOffset() > source.startOffset())
            return new Difference.Restart(source.firstStoredOffset());
        if (end == copy.startOffset()) return new Difference.Behind();
        int lastEpoch = copy.epochs().epochOf(end - 1);
        var common = source.epochs().endOffsetFor(lastEpoch, source.endOffset());
        if (common.epoch() == lastEpoch && common.endOffset() >= end) return new Difference.Behind();
        long commonEnd = common.epoch() == lastEpoch ? Math.min(end, common.endOffset()) : copy.startOffset();
        return new Difference.Truncate(Math.max(copy.startOffset(), commonEnd));
    }

    /// The result of copying some records.
    sealed interface Step {

        /// Records of this size were copied.
        record Copied(int bytes) implements Step {}

        /// The next records are not in memory: run the lookup on a file thread, and pass it to the source.
        record Cold(ColdLookup lookup) implements Step {}

        /// There is nothing that can be read.
        record Nothing() implements Step {}
    }

    /// Whether the copy has everything that was written to the source.
    boolean hasAllWritten() {
        return copy.endOffset() == source.writtenEnd();
    }

    /// Whether the copy has deleted what the source has deleted.
    boolean hasSameStart() {
        return copy.startOffset() == source.startOffset();
    }

    /// Copies some records, if they are in memory.
    Step copyNext() throws IOException {
        return switch (source.reader().read(copy.endOffset(), source.writtenEnd(), MAX_READ_BYTES, true)) {
            case LogReadResult.Nothing _ -> new Step.Nothing();
            case LogReadResult.Cold(var lookup) -> new Step.Cold(lookup);
            case LogReadResult.Bytes(var slice) -> {
                try {
                    var records = slice.fileSlice().readFully();
                    int bytes = records.remaining();
                    append(records, source.ages().at(slice.firstOffset()));
                    yield new Step.Copied(bytes);
                } finally {
                    slice.fileSlice().release();
                }
            }
        };
    }

    /// Copies everything up to the end of the source, if that is little and in memory.
    ///
    /// @return whether the copy is complete
    boolean copyRest() throws IOException {
        for (int i = 0; i < MAX_LAST_STEPS && !hasAllWritten(); i++) {
            switch (copyNext()) {
                case Step.Copied _ -> {}
                case Step.Cold(var lookup) -> {
                    lookup.release();
                    return false;
                }
                case Step.Nothing _ -> {
                    return false;
                }
            }
        }
        return hasAllWritten() && hasSameStart();
    }

    /// Appends records of the source. The last batch may be incomplete, and is read again.
    ///
    /// @throws IOException also when the source has corrupt records
    private void append(ByteBuffer bytes, SegmentAge age) throws IOException {
        int position = bytes.position();
        while (bytes.limit() - position >= RecordBatch.HEADER_BYTES) {
            var batch = new RecordBatch(bytes, position);
            int size = batch.sizeBytes();
            if (size < RecordBatch.HEADER_BYTES || bytes.limit() - position < size) break;
            var invalid = BatchParser.validateStored(batch);
            if (!invalid.isEmpty()) throw new IOException("%s has an invalid batch: %s".formatted(source, invalid));
            if (batch.baseOffset() >= copy.endOffset()) copy.appendAsFollower(batch, age);
            position += size;
        }
        copy.write();
    }

    /// Deletes what the source has deleted, as far as the copy is on the disk.
    void advanceStart() throws IOException {
        long start = Math.min(source.startOffset(), copy.durableEnd());
        if (start > copy.startOffset()) copy.advanceStartOffset(start);
    }

    /// How many offsets the copy lacks.
    long lag() {
        return Math.max(0, source.endOffset() - copy.endOffset());
    }

    Log copy() {
        return copy;
    }
}
