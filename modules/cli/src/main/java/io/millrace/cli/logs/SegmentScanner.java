package io.millrace.cli.logs;

import io.millrace.cli.command.ErrorExplanation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Splits a segment file into valid batches and damaged bytes, by the same rules as a broker's recovery: after
/// damage it continues at the next valid batch.
///
/// The base offset of a batch is not covered by its checksum, and may itself be damaged. If a batch seems to
/// start before the end of the previous one, either offset may be wrong. The previous one is, if there is a gap
/// before it into which it would fit. So each batch is only reported once the next one is known.
final class SegmentScanner {

    /// Receives the contents of the file, in order.
    interface Listener {

        void onBatch(FileChannelRecordBatch batch) throws IOException;

        void onDamage(Damage damage) throws IOException;
    }

    /// Bytes that are not a valid batch.
    ///
    /// @param first           the first offset lost with them
    /// @param end             one past the last lost offset; [#UNKNOWN] if nothing follows
    /// @param isCompleteBatch whether they look like a complete batch, which an incomplete write cannot leave
    /// @param isAtEnd         whether no valid batch follows
    /// @param reason          the reason why no valid batch starts there
    record Damage(
            long fromBytes,
            long toBytes,
            long first,
            long end,
            boolean isCompleteBatch,
            boolean isAtEnd,
            String reason) {

        long sizeBytes() {
            return toBytes - fromBytes;
        }
    }

    /// Stands for an offset or position that does not exist.
    static final long UNKNOWN = -1;

    private static final int PREFIX_BYTES = 12;
    private static final int MIN_HEADER_BYTES = 17;
    private static final int LEGACY_HEADER_BYTES = 26;
    private static final int HEADER_BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
    private static final int LENGTH_AT = 8;
    private static final int MAGIC_AT = 16;
    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int WINDOW_BYTES = 256 << 10;

    private final FileRecords file;
    private final long size;
    private final long baseOffset;
    private final long nextBaseOffset;
    private final Listener listener;

    /// The current position in the file.
    private long position;

    /// The lowest possible offset there: one past the last valid batch.
    private long nextOffset;

    /// The previous batch, not reported yet: the next one may show that its base offset is damaged.
    private @Nullable ValidBatch pending;

    /// The lowest possible offset of [#pending]: one past the batch before it.
    private long pendingMinOffset;

    /// What was found at a position.
    private sealed interface ScanResult {}

    private record ValidBatch(FileChannelRecordBatch batch, long first, long end) implements ScanResult {

        long count() {
            return end - first;
        }

        int endBytes() {
            return batch.position() + batch.sizeInBytes();
        }
    }

    /// @param claimedEnd the end of the batch according to its length; [#UNKNOWN] if the header is implausible
    private record InvalidBytes(String reason, long claimedEnd) implements ScanResult {}

    /// @param baseOffset     of the segment
    /// @param nextBaseOffset of the next segment; [#UNKNOWN] if there is none
    SegmentScanner(FileRecords file, long baseOffset, long nextBaseOffset, Listener listener) {
        this.file = file;
        this.size = file.sizeInBytes();
        this.baseOffset = baseOffset;
        this.nextBaseOffset = nextBaseOffset;
        this.listener = listener;
        this.nextOffset = baseOffset;
    }

    /// Scans the whole file.
    void run() throws IOException {
        while (position < size) {
            switch (readBatch(position, nextOffset)) {
                case ValidBatch batch -> advance(batch);
                case InvalidBytes invalid -> skipDamage(invalid);
            }
        }
        if (isPendingDamaged(followingOffset(Optional.empty()))) reportPendingAsDamaged(size, nextBaseOffset);
        else reportPending();
    }

    private void advance(ValidBatch batch) throws IOException {
        reportPending();
        pending = batch;
        pendingMinOffset = nextOffset;
        position = batch.endBytes();
        nextOffset = batch.end();
    }

    private void skipDamage(InvalidBytes invalid) throws IOException {
        var next = findNextBatch(invalid);
        long resumesAt = next.map(batch -> (long) batch.batch().position()).orElse(size);
        long followingOffset = followingOffset(next);
        if (isPendingDamaged(followingOffset)) {
            reportPendingAsDamaged(resumesAt, followingOffset);
        } else {
            reportPending();
            long end = next.isPresent() ? next.get().first() : nextBaseOffset;
            if (end != UNKNOWN) end = Math.max(end, nextOffset);
            boolean hasClaimedEnd = invalid.claimedEnd() != UNKNOWN;
            listener.onDamage(
                    new Damage(position, resumesAt, nextOffset, end, hasClaimedEnd, next.isEmpty(), invalid.reason()));
        }
        position = resumesAt;
        if (next.isPresent()) nextOffset = next.get().first();
    }

    private void reportPending() throws IOException {
        var batch = pending;
        pending = null;
        if (batch != null) listener.onBatch(batch.batch());
    }

    /// The first offset after the current position; `Long.MAX_VALUE` if nothing follows.
    private long followingOffset(Optional<ValidBatch> next) {
        if (next.isPresent()) return next.get().first();
        return nextBaseOffset == UNKNOWN ? Long.MAX_VALUE : nextBaseOffset;
    }

    private boolean isPendingDamaged(long followingOffset) {
        var batch = pending;
        return batch != null
                && mayHaveWrongOffset(batch)
                && batch.end() > followingOffset
                && minEndOffset(batch) <= followingOffset;
    }

    private boolean mayHaveWrongOffset(ValidBatch batch) {
        return batch.batch().magic() == RecordBatch.MAGIC_VALUE_V2 && batch.first() > pendingMinOffset;
    }

    /// The end offset of the batch if there is no gap before it.
    private long minEndOffset(ValidBatch batch) {
        return pendingMinOffset + batch.count();
    }

    private void reportPendingAsDamaged(long toBytes, long followingOffset) throws IOException {
        var damaged = pending;
        if (damaged == null) return;
        pending = null;
        nextOffset = pendingMinOffset;
        var reason =
                "its base offset is %d, but the next batch starts at %d".formatted(damaged.first(), followingOffset);
        listener.onDamage(new Damage(
                damaged.batch().position(), toBytes, pendingMinOffset, followingOffset, true, toBytes == size, reason));
    }

    /// The next valid batch after invalid bytes. This may be the current position itself, if the previous batch
    /// may be the damaged one. Batches embedded in the records of a damaged batch are skipped, as long as its
    /// length is intact.
    private Optional<ValidBatch> findNextBatch(InvalidBytes invalid) throws IOException {
        long minOffset = pending != null && mayHaveWrongOffset(pending) ? minEndOffset(pending) : nextOffset;
        if (minOffset < nextOffset && readBatch(position, minOffset) instanceof ValidBatch batch)
            return Optional.of(batch);
        if (invalid.claimedEnd() != UNKNOWN && readBatch(invalid.claimedEnd(), minOffset) instanceof ValidBatch batch) {
            return Optional.of(batch);
        }
        return searchForward(position + 1, minOffset);
    }

    private Optional<ValidBatch> searchForward(long fromBytes, long minOffset) throws IOException {
        var window = ByteBuffer.allocate(WINDOW_BYTES);
        long from = fromBytes;
        while (from + HEADER_BYTES <= size) {
            window.clear().limit((int) Math.min(WINDOW_BYTES, size - from));
            read(window, from);
            int until = window.limit() - HEADER_BYTES;
            if (until < 0) return Optional.empty();
            for (int i = 0; i <= until; i++) {
                if (!BatchCandidate.mayBeginAt(window, i)) continue;
                long first = window.getLong(i);
                if (first < minOffset || (nextBaseOffset != UNKNOWN && first >= nextBaseOffset)) continue;
                if (readBatch(from + i, minOffset) instanceof ValidBatch batch) return Optional.of(batch);
            }
            from += until + 1;
        }
        return Optional.empty();
    }

    /// Reads the batch at `position`, whose base offset must be at least `minOffset`.
    private ScanResult readBatch(long position, long minOffset) throws IOException {
        long left = size - position;
        if (left < MIN_HEADER_BYTES)
            return new InvalidBytes("%d bytes are too few for a batch".formatted(left), UNKNOWN);
        var header = ByteBuffer.allocate((int) Math.min(HEADER_BYTES, left));
        read(header, position);
        if (header.limit() < MIN_HEADER_BYTES) return new InvalidBytes("the file ends here", UNKNOWN);

        long end = PREFIX_BYTES + (long) header.getInt(LENGTH_AT);
        byte magic = header.get(MAGIC_AT);
        boolean isLegacy = magic == RecordBatch.MAGIC_VALUE_V0 || magic == RecordBatch.MAGIC_VALUE_V1;
        if (!isLegacy && magic != RecordBatch.MAGIC_VALUE_V2)
            return new InvalidBytes("unknown message format " + magic, UNKNOWN);
        if (end < (isLegacy ? LEGACY_HEADER_BYTES : HEADER_BYTES) || end > left) {
            return new InvalidBytes("its length is %d bytes, but only %d are left".formatted(end, left), UNKNOWN);
        }
        var wrongOffset = offsetError(header, isLegacy, minOffset);
        if (!wrongOffset.isEmpty()) return new InvalidBytes(wrongOffset, position + end);
        FileChannelRecordBatch batch;
        try {
            batch = file.batchesFrom((int) position).iterator().next();
            batch.ensureValid();
        } catch (RuntimeException e) {
            return new InvalidBytes(ErrorExplanation.messageOf(e), position + end);
        }
        long first = header.getLong(0);
        return new ValidBatch(batch, first, first + (isLegacy ? 0 : header.getInt(LAST_OFFSET_DELTA_AT)) + 1);
    }

    /// Why the offsets of a batch are impossible; empty if they are possible.
    private String offsetError(ByteBuffer header, boolean isLegacy, long minOffset) {
        long first = header.getLong(0);
        long delta = isLegacy ? 0 : header.getInt(LAST_OFFSET_DELTA_AT);
        if (first < minOffset) {
            return minOffset == baseOffset
                    ? "offset %d is before the segment's base offset %d".formatted(first, baseOffset)
                    : "offset %d follows offset %d".formatted(first, minOffset - 1);
        }
        if (delta < 0) return "its last offset %d is before its base offset %d".formatted(first + delta, first);
        if (first - baseOffset > Integer.MAX_VALUE - delta) {
            return "its base offset is %d, too large for a segment that starts at %d".formatted(first, baseOffset);
        }
        return "";
    }

    private void read(ByteBuffer buffer, long position) throws IOException {
        while (buffer.hasRemaining()) {
            if (file.channel().read(buffer, position + buffer.position()) < 0) break;
        }
        buffer.flip();
    }
}
