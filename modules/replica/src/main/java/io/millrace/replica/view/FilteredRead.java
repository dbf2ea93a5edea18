package io.millrace.replica.view;

import io.millrace.disk.FileSlice;
import io.millrace.log.read.LogSlice;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.metrics.NoMemoryException;
import io.millrace.model.record.BatchDecompressor.RecordsTooLarge;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.RecordScanner;
import io.millrace.model.record.RecordSelector;
import io.millrace.model.record.Selection;
import io.millrace.model.record.TransactionMarker;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.validation.BatchCodecs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a partition through a filter for one fetch: looks at one slice of the log after the other, and collects
/// the records that match.
///
/// If whole batches match, they are sent from the file. Otherwise the records are collected in memory, as
/// batches with their offsets, uncompressed unless they are large.
/// Markers and aborted transactions are left out. If records were left out
/// at the end, a control record follows that has the offset of the last one. Consumers do not return control
/// records, but continue after them; some of them get stuck after a batch without records.
///
/// A batch that is too large when it is decompressed, or whose records are malformed, is left out too: its records
/// cannot be selected, and those who may read the view may not see all of them.
///
/// Belongs to one thread at a time: the partition's loop, a file thread during [#scan], and at the end the loop of
/// the connection.
public final class FilteredRead {

    /// How much of the log is looked at in one step, unless a batch is larger.
    public static final int STEP_BYTES = 1 << 20;

    /// Matching batches that follow each other are sent from the file if they have at least this size. Smaller
    /// ones are copied, so that the following ones can be added.
    private static final int MIN_FILE_BYTES = 32 << 10;

    /// Enough for the control record at the end of the output.
    private static final int MARKER_BYTES = 100;

    private static final ThreadLocal<ByteBuffer> SLICE_BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(STEP_BYTES));
    private static final Logger LOG = LoggerFactory.getLogger(FilteredRead.class);

    private final HeaderFilter filter;
    private final long firstOffset;
    private long nextOffset;

    /// The consumer has asked for an earlier offset, so it would not leave out the deleted records of a batch.
    private long deletedEnd;

    private int lastEpoch = -1;
    private long lastTimestampMs = -1;
    private boolean isFull;

    private @Nullable UnreadableBatches unreadable;

    /// One past the last offset in the output; the requested offset while there is no output.
    private long outputEnd;

    private byte[] collected = new byte[0];
    private int collectedBytes;

    /// The size of the current slice, and how much of it was looked at.
    private int sliceBytes;

    private int lookedAtBytes;

    /// How much was collected from earlier slices.
    private int earlierBytes;

    /// The output, if it is in a file. Must be released.
    private @Nullable FileSlice file;

    /// Where the records in `file` begin.
    private long fileOffset;

    /// [#outputEnd] without the records in `file`.
    private long outputEndBeforeFile;

    /// The matching batches at the end of what was looked at of the current slice; from -1 if there are none.
    private int runStart = -1;

    private int runEnd;

    /// @param offset the requested offset
    public FilteredRead(HeaderFilter filter, long offset) {
        this.filter = filter;
        this.firstOffset = offset;
        this.nextOffset = offset;
        this.outputEnd = offset;
    }

    /// Where the bytes of a slice come from.
    private interface Source {
        void get(int position, byte[] target, int offset, int length) throws IOException;
    }

    /// How much a step may add.
    ///
    /// @param maxBytes        the maximum size of the whole output
    /// @param atLeastOneBatch the first batch may be larger
    public record Limit(int maxBytes, boolean atLeastOneBatch) {}

    /// Batches that are left out because their records cannot be read.
    ///
    /// @param firstOffset the base offset of the first one
    /// @param lastOffset  the base offset of the last one
    /// @param reason      why the last one cannot be read
    record UnreadableBatches(int count, long firstOffset, long lastOffset, String reason) {}

    /// Where the next step has to read.
    public long nextOffset() {
        return nextOffset;
    }

    /// Goes on after deleted offsets.
    void skipTo(long offset) {
        if (offset > nextOffset) deletedEnd = offset;
        nextOffset = offset;
    }

    /// The size of the records that match.
    public int sizeBytes() {
        return file == null ? collectedBytes : file.remainingBytes();
    }

    /// The part of them that is in memory.
    public int memoryBytes() {
        return collectedBytes;
    }

    /// Whether there is nothing to tell the consumer: no record matches, and none was left out.
    public boolean isEmpty() {
        return sizeBytes() == 0 && outputEnd == nextOffset;
    }

    /// Whether the output can take no more, although there may be more records.
    public boolean isFull() {
        return isFull;
    }

    /// Whether another step can add records to the output.
    public boolean canContinue() {
        return !isFull && file == null;
    }

    /// Begins to read again, because there are more records. What is in a file is looked at again.
    public void resume() {
        isFull = false;
        if (file == null) return;
        nextOffset = fileOffset;
        outputEnd = outputEndBeforeFile;
        releaseFile();
    }

    /// Null if the records of all batches could be read.
    @Nullable
    UnreadableBatches unreadable() {
        return unreadable;
    }

    public HeaderFilter filter() {
        return filter;
    }

    /// Adds the batches at the beginning of a slice of which `selections` knows what matches. If there were any,
    /// [#finishStep] must be called, otherwise [#scan].
    ///
    /// @return whether there were any, or the output is full
    boolean addKnown(LogSlice slice, Limit limit, RecentSelections selections) throws IOException {
        long first = nextOffset;
        var bytes = slice.fileSlice();
        Source source =
                (position, target, offset, length) -> read(bytes, position, ByteBuffer.wrap(target, offset, length));
        beginSlice(bytes.remainingBytes());
        var batches = slice.batches();
        while (!isFull && batches.next()) {
            var batch = batches.header();
            boolean isLeftOut = batch.isControl() || slice.isAborted(batch);
            var selection = isLeftOut ? Selection.Whole.NONE : selections.find(filter, batch);
            if (selection == null || hasDeletedMatches(batch, selection)) break;
            add(batch, selection, batches.positionBytes(), source, limit);
        }
        return nextOffset > first || isFull;
    }

    /// Looks at a slice that begins at [#nextOffset]. Blocks while it reads the file. Then [#finishStep] must be
    /// called.
    ///
    /// @return NONE, or the error if the first batch cannot be read
    Errors scan(LogSlice slice, Limit limit, BatchCodecs codecs, TopicConfig config) {
        long first = nextOffset;
        var scanner = codecs.scanners().take();
        try {
            scan(read(slice), slice, limit, scanner, codecs, config);
            return Errors.NONE;
        } catch (IOException e) {
            LOG.warn("cannot read the records at offset {} for a view", nextOffset, e);
            return failure(first, Errors.KAFKA_STORAGE_ERROR);
        } catch (MalformedRecords e) {
            LOG.debug("cannot filter the batch at offset {}", nextOffset, e);
            return failure(first, Errors.CORRUPT_MESSAGE);
        } catch (NoMemoryException e) {
            LOG.warn("cannot filter the batch at offset {} now: {}", nextOffset, e.getMessage());
            return failure(first, Errors.KAFKA_STORAGE_ERROR);
        } finally {
            codecs.scanners().giveBack(scanner);
        }
    }

    /// What was found before the failure is returned first.
    private Errors failure(long first, Errors code) {
        isFull = true;
        return nextOffset == first && sizeBytes() == 0 ? code : Errors.NONE;
    }

    private static ByteBuffer read(LogSlice slice) throws IOException {
        var bytes = slice.fileSlice();
        int length = bytes.remainingBytes();
        var buffer = length <= STEP_BYTES ? SLICE_BUFFER.get().clear() : ByteBuffer.allocateDirect(length);
        read(bytes, 0, buffer.limit(length));
        return buffer.flip();
    }

    /// Fills `target` with the bytes of a slice from `position` on.
    private static void read(FileSlice bytes, int position, ByteBuffer target) throws IOException {
        long start = bytes.positionBytes() + position;
        int length = target.remaining();
        if (bytes.file().readFully(target, start) < length)
            throw new IOException("the segment ends before position " + (start + length));
    }

    private void scan(
            ByteBuffer bytes,
            LogSlice slice,
            Limit limit,
            RecordScanner scanner,
            BatchCodecs codecs,
            TopicConfig config)
            throws IOException, MalformedRecords {
        var selector = new RecordSelector(filter);
        beginSlice(bytes.limit());
        int position = 0;
        while (!isFull && bytes.limit() - position >= RecordBatch.HEADER_BYTES) {
            var batch = new RecordBatch(bytes, position);
            int size = batch.sizeBytes();
            if (size < RecordBatch.HEADER_BYTES) throw new MalformedRecords("a batch has " + size + " bytes");
            if (size > bytes.limit() - position) break;
            boolean isLeftOut = batch.isControl() || slice.isAborted(batch);
            var selection = isLeftOut ? Selection.Whole.NONE : select(batch, scanner, selector, config);
            if (hasDeletedMatches(batch, selection)) {
                var part = withoutDeleted(matches(batch, selection, codecs), codecs);
                lookedAtBytes = position + size;
                advance(batch, part == null ? endRun(bytes::get, limit) : addPart(part, bytes::get, limit));
            } else if (selection instanceof Selection.Uncopied) {
                lookedAtBytes = position + size;
                advance(batch, addPart(matches(batch, selection, codecs), bytes::get, limit));
            } else {
                add(batch, selection, position, bytes::get, limit);
            }
            position += size;
        }
    }

    private boolean hasDeletedMatches(RecordBatch batch, Selection selection) {
        return batch.baseOffset() < deletedEnd && selection != Selection.Whole.NONE;
    }

    /// @param selection of at least one record
    private static RecordBatch matches(RecordBatch batch, Selection selection, BatchCodecs codecs)
            throws MalformedRecords {
        return switch (selection) {
            case Selection.Whole _ -> batch;
            case Selection.Part part -> part.complete(batch);
            case Selection.Uncopied(var kept) -> only(kept, batch, codecs);
        };
    }

    /// Null if no record is left.
    private @Nullable RecordBatch withoutDeleted(RecordBatch batch, BatchCodecs codecs) throws MalformedRecords {
        var kept = new BitSet();
        int[] index = {0};
        codecs.reader().read(batch, record -> kept.set(index[0]++, record.offset() >= deletedEnd));
        return kept.isEmpty() ? null : only(kept, batch, codecs);
    }

    private static RecordBatch only(BitSet kept, RecordBatch batch, BatchCodecs codecs) throws MalformedRecords {
        return new RecordBatch(codecs.filter().filter(batch, kept, BatchFilter.NO_DELETE_HORIZON), 0);
    }

    /// Nothing of a batch that is too large, or that its producer has sent malformed. An error would stop
    /// consumers there for ever, and members of share groups cannot seek. What the disk has corrupted is an error:
    /// another replica may have it intact.
    private Selection select(RecordBatch batch, RecordScanner scanner, RecordSelector selector, TopicConfig config)
            throws IOException, MalformedRecords {
        try {
            if (!scanner.scanStored(batch, config.maxDecompressedBytes(), selector))
                throw new IOException("the codec of the batch cannot be loaded");
            return selector.finish(batch);
        } catch (RecordsTooLarge _) {
            var reason = "it decompresses to more than %d bytes (max.decompressed.message.bytes)"
                    .formatted(config.maxDecompressedBytes());
            return leaveOut(batch, reason);
        } catch (MalformedRecords e) {
            // the leader has checked the records, so the failure is not theirs
            if (config.validatesRecords()) throw e;
            return leaveOut(batch, "its producer has sent malformed records (%s)".formatted(e.getMessage()));
        }
    }

    private Selection leaveOut(RecordBatch batch, String reason) throws MalformedRecords {
        if (batch.computeCrc() != batch.crc()) throw new MalformedRecords("the checksum of the batch is wrong");
        unreadable = unreadable == null
                ? new UnreadableBatches(1, batch.baseOffset(), batch.baseOffset(), reason)
                : new UnreadableBatches(unreadable.count() + 1, unreadable.firstOffset(), batch.baseOffset(), reason);
        return Selection.Whole.NONE;
    }

    private void beginSlice(int sizeBytes) {
        sliceBytes = sizeBytes;
        earlierBytes = collectedBytes;
    }

    /// Adds what matches of the next batch, or sets [#isFull].
    ///
    /// @param bytes the slice, in which the batch begins at `position`
    private void add(RecordBatch batch, Selection selection, int position, Source bytes, Limit limit)
            throws IOException {
        lookedAtBytes = position + batch.sizeBytes();
        boolean isAdded = switch (selection) {
            case Selection.Whole.ALL -> addWhole(batch, position, bytes, limit);
            case Selection.Whole.NONE -> endRun(bytes, limit);
            case Selection.Part part -> addPart(part.complete(batch), bytes, limit);
            case Selection.Uncopied _ -> throw new IllegalArgumentException("the records have to be filtered first");
        };
        advance(batch, isAdded);
    }

    private void advance(RecordBatch batch, boolean isAdded) {
        if (!isAdded) {
            isFull = true;
            return;
        }
        nextOffset = batch.endOffset();
        lastEpoch = batch.partitionLeaderEpoch();
        lastTimestampMs = batch.maxTimestampMs();
    }

    private boolean addWhole(RecordBatch batch, int position, Source bytes, Limit limit) throws IOException {
        int size = batch.sizeBytes();
        if (!fits(size, limit)) return false;
        if (collectedBytes > 0) {
            collect(bytes, position, size, limit);
        } else {
            if (runStart < 0) {
                runStart = position;
                fileOffset = nextOffset;
                outputEndBeforeFile = outputEnd;
            }
            runEnd = position + size;
        }
        outputEnd = batch.endOffset();
        return true;
    }

    private boolean addPart(RecordBatch part, Source bytes, Limit limit) throws IOException {
        if (!endRun(bytes, limit)) return false;
        if (part.endOffset() <= nextOffset) return true; // the consumer has these records
        if (!fits(part.sizeBytes(), limit)) return false;
        collect(part.bytes()::get, 0, part.sizeBytes(), limit);
        outputEnd = part.endOffset();
        return true;
    }

    private boolean fits(int size, Limit limit) {
        int used = collectedBytes + (runStart < 0 ? 0 : runEnd - runStart);
        return size <= limit.maxBytes() - used || (used == 0 && limit.atLeastOneBatch());
    }

    /// A batch follows that does not match as a whole. False if the run before it is to be sent from the file.
    private boolean endRun(Source bytes, Limit limit) throws IOException {
        if (runStart < 0) return true;
        if (runEnd - runStart >= MIN_FILE_BYTES) return false;
        collect(bytes, runStart, runEnd - runStart, limit);
        runStart = -1;
        return true;
    }

    private void collect(Source bytes, int position, int length, Limit limit) throws IOException {
        int needed = collectedBytes + length;
        if (needed > collected.length - MARKER_BYTES) grow(needed, limit);
        bytes.get(position, collected, collectedBytes, length);
        collectedBytes = needed;
    }

    /// Allocates as much as the slice will need if its rest matches like its beginning.
    private void grow(int needed, Limit limit) {
        long expected = earlierBytes + (long) (needed - earlierBytes) * sliceBytes / lookedAtBytes;
        int atLeast = Math.max(needed, collected.length + collected.length / 2);
        collected =
                Arrays.copyOf(collected, MARKER_BYTES + (int) Math.max(atLeast, Math.min(expected, limit.maxBytes())));
    }

    /// Ends a step: keeps the slice if the output is in it, and releases it otherwise.
    public void finishStep(LogSlice slice) {
        var bytes = slice.fileSlice();
        if (runStart < 0) {
            bytes.release();
            return;
        }
        bytes.skip(runStart);
        bytes.limit(runEnd - runStart);
        file = bytes;
        isFull |= slice.endsEarly() || bytes.remainingBytes() >= MIN_FILE_BYTES;
        runStart = -1;
    }

    /// The output, if it is in a file. The caller has to release it.
    public @Nullable FileSlice takeFile() {
        var taken = file;
        file = null;
        return taken;
    }

    /// The output that is not in a file, with the record that says where to go on. Empty if there is nothing, and
    /// nothing was left out.
    public ByteBuffer takeBytes() {
        if (outputEnd < nextOffset) {
            var marker = TransactionMarker.ofNoTransaction(lastTimestampMs);
            marker.setBaseOffsetAndEpoch(nextOffset - 1, lastEpoch);
            if (collected.length == 0) collected = new byte[MARKER_BYTES];
            marker.bytes().get(0, collected, collectedBytes, marker.sizeBytes());
            collectedBytes += marker.sizeBytes();
        }
        return ByteBuffer.wrap(collected, 0, collectedBytes);
    }

    /// Discards the output, and begins again at the requested offset.
    public void release() {
        releaseFile();
        collectedBytes = 0;
        nextOffset = firstOffset;
        outputEnd = firstOffset;
        isFull = false;
    }

    private void releaseFile() {
        if (file != null) file.release();
        file = null;
    }
}
