package io.millrace.queue.delivery;

import io.millrace.log.read.LogSlice;
import io.millrace.model.Promise;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Shard;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.view.FilteredRead;
import io.millrace.replica.view.PartitionViews;
import io.millrace.request.ViewRead;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Reads what a share group may see of a partition: everything, or the records that its view shows. Belongs to the
/// loop of the partition.
///
/// Members need no right to read the source of a view, so all that is delivered must be read here.
final class VisibleRecords {

    /// One read looks at most at so many slices of the log for records of a view.
    private static final int MAX_STEPS = 4;

    /// When to try again if the file threads are busy.
    private static final long RETRY_DELAY_NS = 20_000_000;

    private static final int NOT_FOUND = -1;

    sealed interface Result {}

    /// @param result what the member gets instead
    record Missing(AcquireResult result) implements Result {}

    /// Consecutive batches. What a view does not show is missing between their offsets. Readers must stop at a
    /// batch that [is redriven][RecordBatch#isRedriven]: the first batch never is.
    sealed interface Batches extends Result {

        /// Reads all batches into memory. Blocks.
        ByteBuffer readFully() throws IOException;

        /// Reads the whole batches into memory. Blocks.
        default List<RecordBatch> readAll() throws IOException {
            var bytes = readFully();
            var batches = new ArrayList<RecordBatch>();
            for (int position = bytes.position(); bytes.limit() - position >= RecordBatch.HEADER_BYTES; ) {
                var batch = new RecordBatch(bytes, position);
                if (batch.sizeBytes() < RecordBatch.HEADER_BYTES) throw new IOException("corrupt batch: " + batch);
                if (bytes.limit() - position < batch.sizeBytes()) break;
                batches.add(batch);
                position += batch.sizeBytes();
            }
            return batches;
        }

        /// Whether a batch belongs to an aborted transaction.
        boolean isAborted(RecordBatch batch);

        /// Must be called unless the batches are sent.
        void release();
    }

    /// Whole batches of the log.
    record InFile(LogSlice slice) implements Batches {

        @Override
        public ByteBuffer readFully() throws IOException {
            return slice.fileSlice().readFully();
        }

        @Override
        public boolean isAborted(RecordBatch batch) {
            return slice.isAborted(batch);
        }

        @Override
        public void release() {
            slice.fileSlice().release();
        }
    }

    /// Selected records. A control batch follows if the view does not show the last ones that were looked at.
    record InMemory(ByteBuffer bytes) implements Batches {

        @Override
        public ByteBuffer readFully() {
            return bytes;
        }

        @Override
        public boolean isAborted(RecordBatch batch) {
            return false;
        }

        @Override
        public void release() {}
    }

    private final Shard shard;
    private final DeliverySource source;
    private final SliceReader slices;
    private final @Nullable HeaderFilter filter;
    private final DeliveryContext context;
    private final RedrivenRecords redriven;

    VisibleRecords(DeliverySource source, SliceReader slices) {
        this.shard = source.shard();
        this.source = source;
        this.slices = slices;
        this.filter = source.filter();
        this.context = source.context();
        this.redriven = new RedrivenRecords(source, slices);
    }

    /// How the records of the partition are read for the group.
    ReadContext reader() {
        return slices.reader();
    }

    RecordSize recordSize() {
        return slices.recordSize();
    }

    /// Reads from the batch on that contains `offset`: up to `maxBytes`, but at least one batch.
    Promise<Result> read(long offset, int maxBytes) {
        if (filter == null)
            return slices.read(offset, maxBytes).flatMap(read -> switch (read) {
                case SliceReader.Result.Missing(var result) -> Promise.completed(new Missing(result));
                case SliceReader.Result.Found(var slice)
                when findRedriven(slice, 1) == 0 -> {
                    slice.fileSlice().release();
                    yield redriven.read(offset, maxBytes);
                }
                case SliceReader.Result.Found(var slice) -> Promise.completed(new InFile(slice));
            });
        var selected = new FilteredRead(filter, offset);
        PartitionViews.of(source.partition()).onRead(selected);
        var limit = new FilteredRead.Limit(maxBytes, true);
        return select(new ViewRead(selected), offset, limit, 1);
    }

    /// Looks at one slice of the log after the other, until there are enough records.
    ///
    /// @param first where the read began
    private Promise<Result> select(ViewRead view, long first, FilteredRead.Limit limit, int step) {
        var selected = view.records();
        return slices.read(selected.nextOffset(), FilteredRead.STEP_BYTES).flatMap(read -> switch (read) {
            case SliceReader.Result.Missing(var result) -> Promise.completed(selectedOr(selected, first, result));
            case SliceReader.Result.Found(var slice)
            when !endBeforeRedriven(slice) -> {
                slice.fileSlice().release();
                yield selected.nextOffset() > first
                        ? Promise.completed(new InMemory(selected.takeBytes()))
                        : redriven.read(first, limit.maxBytes());
            }
            case SliceReader.Result.Found(var slice) ->
                view.add(shard, source.partition(), slice, limit, context.coldReads(), () -> {})
                        .map(adding -> adding.flatMap(code -> {
                            if (code != Errors.NONE) {
                                selected.release();
                                return Promise.completed(new Missing(new AcquireResult.Refused(code)));
                            }
                            if (selected.canContinue() && step < MAX_STEPS) return select(view, first, limit, step + 1);
                            // whole batches that match are still in the slice
                            return Promise.completed(
                                    selected.takeFile() == null
                                            ? new InMemory(selected.takeBytes())
                                            : new InFile(slice));
                        }))
                        .orElseGet(() -> Promise.completed(
                                selectedOr(selected, first, new AcquireResult.Nothing(RETRY_DELAY_NS))));
        });
    }

    /// Cuts the slice off before its first redriven batch. Returns whether anything is left.
    private static boolean endBeforeRedriven(LogSlice slice) {
        int position = findRedriven(slice, Integer.MAX_VALUE);
        if (position > 0) slice.fileSlice().limit(position);
        return position != 0;
    }

    /// The position of the first redriven batch among the first batches of a slice, or [#NOT_FOUND].
    private static int findRedriven(LogSlice slice, int maxBatches) {
        var batches = slice.batches();
        try {
            for (int i = 0; i < maxBatches && batches.next(); i++)
                if (batches.header().isRedriven()) return batches.positionBytes();
            return NOT_FOUND;
        } catch (IOException _) {
            return NOT_FOUND; // reading the slice again reports it
        }
    }

    /// What was selected before the log could not be read any further.
    private static Result selectedOr(FilteredRead selected, long first, AcquireResult reason) {
        return selected.nextOffset() > first ? new InMemory(selected.takeBytes()) : new Missing(reason);
    }

    /// Loads what comes next while the members process what they got.
    ///
    /// @param offset where the next read begins
    void readAhead(long offset, int maxBytes) {
        slices.readAhead(offset, filter == null ? maxBytes : FilteredRead.STEP_BYTES);
    }

    /// Whether there is certainly nothing for the group between these offsets.
    boolean isNothingBetween(long offset, long end) {
        return filter != null && PartitionViews.of(source.partition()).endOfUnselected(filter, offset) >= end;
    }
}
