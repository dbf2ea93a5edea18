package io.millrace.queue.delivery;

import io.millrace.log.read.LogSlice;
import io.millrace.model.Promise;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Partition;
import io.millrace.replica.ReadContext;
import io.millrace.replica.Shard;
import io.millrace.replica.view.FilteredRead;
import io.millrace.replica.view.PartitionViews;
import io.millrace.request.ViewRead;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Reads what a share group may see of a partition: everything, or the records that its view shows. Belongs to the loop
/// of the partition.
///
/// Members need no right to read the source of a view, so all that is delivered must be read here.
final class VisibleRecords {

    /// One read looks at most at so many slices of the log for records of a view.
    private static final int MAX_STEPS = 4;

    /// When to try again if the file threads are busy.
    private static final long RETRY_DELAY_NS = 20_000_000;

    sealed interface Result {}

    /// @param result what the member gets instead
    record Missing(AcquireResult result) implements Result {}

    /// Consecutive batches. What a view does not show is missing between their offsets.
    sealed interface Batches extends Result {

        /// Reads all batches into memory. Blocks.
        ByteBuffer readFully() throws IOException;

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
    private final Partition partition;
    private final SliceReader slices;
    private final @Nullable HeaderFilter filter;
    private final DeliveryContext context;

    /// @param filter of the view; null if the group consumes the topic itself
    VisibleRecords(
            Shard shard,
            Partition partition,
            SliceReader slices,
            @Nullable HeaderFilter filter,
            DeliveryContext context) {
        this.shard = shard;
        this.partition = partition;
        this.slices = slices;
        this.filter = filter;
        this.context = context;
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
            return slices.read(offset, maxBytes).map(read -> switch (read) {
                case SliceReader.Result.Missing(var result) -> new Missing(result);
                case SliceReader.Result.Found(var slice) -> new InFile(slice);
            });
        var selected = new FilteredRead(filter, offset);
        PartitionViews.of(partition).onRead(selected);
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
            case SliceReader.Result.Found(var slice) ->
                view.add(shard, partition, slice, limit, context.coldReads(), () -> {})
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
        return filter != null && PartitionViews.of(partition).endOfUnselected(filter, offset) >= end;
    }
}
