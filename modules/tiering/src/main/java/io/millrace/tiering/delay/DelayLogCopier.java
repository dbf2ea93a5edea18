package io.millrace.tiering.delay;

import io.millrace.model.OffsetRange;
import io.millrace.model.Task;
import io.millrace.model.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/// Brings the [DelayLogCopy] of one log up to a cut, a part at a time.
public final class DelayLogCopier {

    /// A part ends with the fetch that reaches this size.
    private static final int PART_BYTES = 1 << 20;

    /// A smaller part is written again with the next batches, so that a quiet log does not get a part per backup.
    private static final int SMALL_PART_BYTES = 64 << 10;

    /// The rest waits for the next backup, so that a long log does not hold this backup up.
    private static final int MAX_NEW_PARTS = 128;

    /// A partition of `__delayed_records` at a cut.
    ///
    /// @param fetch reads the batches from an offset on; the last may be incomplete
    public record Source(
            String clusterId, int index, OffsetRange offsets, long wallMs, LongFunction<Task<ByteBuffer>> fetch) {}

    private final DelayLogStore store;
    private final Source source;
    private final List<DelayLogCopy.Part> parts;
    private final ByteArrayOutputStream batches = new ByteArrayOutputStream();

    /// The offsets of [#batches].
    private OffsetRange buffered;

    private int newParts;

    /// @param deliveredMs the store has all that was delivered by then
    public DelayLogCopier(DelayLogStore store, Source source, DelayLogCopy previous, long deliveredMs) {
        this.store = store;
        this.source = source;
        this.parts = new ArrayList<>(previous.retire(source.offsets().first(), source.wallMs(), deliveredMs)
                .parts());
        // after an unclean election
        parts.removeIf(part -> part.offsets().end() > source.offsets().end());
        long first = !parts.isEmpty() && canRewrite(parts.getLast())
                ? parts.getLast().offsets().first()
                : copiedEnd();
        this.buffered = new OffsetRange(first, first);
    }

    public Task<?> run() {
        return splitAtStart()
                .handle(_ -> Task.whileTrue(
                        () -> !isCurrent() && newParts < MAX_NEW_PARTS,
                        () -> source.fetch().apply(buffered.end()).then(this::onFetched)));
    }

    /// Splits the part in which the log begins now. Otherwise a record that waits for a year would keep the deleted
    /// records before it in the store. After a failure the part stays whole until the next backup.
    private Task<?> splitAtStart() {
        long start = source.offsets().first();
        var whole = parts.stream()
                .filter(part ->
                        part.offsets().first() < start && start < part.offsets().end())
                .findFirst()
                .orElse(null);
        if (whole == null) return Task.done();
        return store.read(whole).then(read -> {
            var bytes = read.slice();
            int cut = 0;
            while (cut < bytes.limit() && new RecordBatch(bytes, cut).endOffset() <= start)
                cut += new RecordBatch(bytes, cut).sizeBytes();
            if (cut == 0 || cut == bytes.limit()) return Task.done();
            var rest = bytes.slice(cut, bytes.limit() - cut);
            return write(new OffsetRange(whole.offsets().first(), start), bytes.slice(0, cut))
                    .then(deleted -> write(
                                    new OffsetRange(start, whole.offsets().end()), rest)
                            .map(kept -> {
                                int index = parts.indexOf(whole);
                                parts.set(index, kept);
                                parts.add(index, deleted);
                                return true;
                            }));
        });
    }

    private Task<DelayLogCopy.Part> write(OffsetRange offsets, ByteBuffer content) {
        var bytes = new byte[content.remaining()];
        content.get(bytes);
        var name = "%s/%s-%s-%s".formatted(source.index(), offsets.first(), offsets.end(), source.wallMs());
        return store.write(source.clusterId(), name, offsets, bytes);
    }

    /// What has been copied, also after a failure.
    public DelayLogCopy copy() {
        return new DelayLogCopy(List.copyOf(parts), isCurrent());
    }

    private long copiedEnd() {
        return Math.max(
                source.offsets().first(),
                parts.isEmpty() ? 0 : parts.getLast().offsets().end());
    }

    private boolean isCurrent() {
        return copiedEnd() >= source.offsets().end();
    }

    private boolean canRewrite(DelayLogCopy.Part part) {
        return part.sizeBytes() < SMALL_PART_BYTES
                && part.offsets().first() >= source.offsets().first();
    }

    private Task<?> onFetched(ByteBuffer bytes) {
        long end = buffered.end();
        int length = 0;
        while (bytes.limit() - length >= RecordBatch.HEADER_BYTES
                && end < source.offsets().end()) {
            var batch = new RecordBatch(bytes, length);
            if (batch.sizeBytes() < RecordBatch.HEADER_BYTES
                    || batch.sizeBytes() > bytes.limit() - length
                    || batch.crc() != batch.computeCrc()) break;
            length += batch.sizeBytes();
            end = batch.endOffset();
        }
        if (end <= buffered.end()) return Task.failed("its leader has sent no intact batch at offset " + end);
        var whole = new byte[length];
        bytes.get(0, whole);
        batches.writeBytes(whole);
        buffered = new OffsetRange(buffered.first(), end);
        return batches.size() >= PART_BYTES || end >= source.offsets().end() ? writePart() : Task.done();
    }

    private Task<?> writePart() {
        return write(buffered, ByteBuffer.wrap(batches.toByteArray())).map(part -> {
            if (!parts.isEmpty() && parts.getLast().offsets().first() == buffered.first()) parts.removeLast();
            batches.reset();
            buffered = new OffsetRange(buffered.end(), buffered.end());
            newParts++;
            return parts.add(part);
        });
    }
}
