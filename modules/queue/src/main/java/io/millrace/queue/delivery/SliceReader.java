package io.millrace.queue.delivery;

import io.millrace.log.read.LogSlice;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.replica.read.LoadOutcome;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import org.apache.kafka.common.protocol.Errors;

/// Reads batches of a partition for a share group. What is not in memory is loaded by a file thread, if possible
/// before it is needed: members wait for each response. Belongs to the loop of the partition.
final class SliceReader {

    /// How many times records are loaded from the disk before the read is tried again later.
    private static final int MAX_LOOKUPS = 4;

    /// When to try again if the file threads are busy, or the records are gone.
    private static final long RETRY_DELAY_NS = 20_000_000;

    sealed interface Result {

        /// @param slice the receiver must release its file slice
        record Found(LogSlice slice) implements Result {}

        /// @param result what the member gets instead
        record Missing(AcquireResult result) implements Result {}
    }

    private final DeliverySource source;
    private final Shard shard;
    private final DeliveryContext context;
    private final RecordSize recordSize = new RecordSize();

    /// Completes when what comes next is loaded; complete if nothing is being loaded.
    private Promise<Boolean> readAhead = Promise.completed(true);

    SliceReader(DeliverySource source) {
        this.source = source;
        this.shard = source.shard();
        this.context = source.context();
    }

    /// How the records of the partition are read for the group.
    ReadContext reader() {
        return new ReadContext.Consumer(-1, -1, false, source.settings().isReadCommitted());
    }

    /// The size of the records, which limits how much is loaded for a request.
    RecordSize recordSize() {
        return recordSize;
    }

    /// Reads from the batch on that contains `offset`: up to `maxBytes`, but at least one batch.
    Promise<Result> read(long offset, int maxBytes) {
        return read(reader(), offset, maxBytes, 0);
    }

    /// The same up to the first open transaction, whatever the isolation level of the group is.
    Promise<Result> readCommitted(long offset, int maxBytes) {
        return read(new ReadContext.Consumer(-1, -1, false, true), offset, maxBytes, 0);
    }

    private Promise<Result> read(ReadContext reader, long offset, int maxBytes, int lookups) {
        return switch (source.partition().read(reader, offset, maxBytes, true)) {
            case ReadResult.Cold(var lookup)
            when !readAhead.isDone() -> {
                lookup.release();
                yield readAhead.flatMap(_ -> read(reader, offset, maxBytes, lookups));
            }
            case ReadResult.Load load -> load(reader, load, offset, maxBytes, lookups);
            case ReadResult.Records found -> {
                var slice = found.slice();
                yield Promise.completed(
                        slice == null ? new Result.Missing(AcquireResult.NOTHING) : new Result.Found(slice));
            }
            case ReadResult.Refused refused -> missing(refused.code());
            case ReadResult.Diverged diverged ->
                throw new IllegalStateException("a read without an epoch diverges: " + diverged);
        };
    }

    private Promise<Result> load(ReadContext reader, ReadResult.Load load, long offset, int maxBytes, int lookups) {
        if (lookups == MAX_LOOKUPS) {
            load.release();
            return retryLater();
        }
        return context.coldReads().load(shard, source.partition(), load).flatMap(outcome -> switch (outcome) {
            case LoadOutcome.Loaded() -> read(reader, offset, maxBytes, lookups + 1);
            case LoadOutcome.Later() -> retryLater();
            case LoadOutcome.Failed(var refusal) -> missing(refusal.code());
        });
    }

    private static Promise<Result> retryLater() {
        return Promise.completed(new Result.Missing(new AcquireResult.Nothing(RETRY_DELAY_NS)));
    }

    /// Records may be deleted while they are loaded. The next read begins after them: clients of share groups know
    /// no error for that.
    private Promise<Result> missing(Errors code) {
        if (source.isReopening()) return retryLater();
        return switch (code) {
            case OFFSET_NOT_AVAILABLE -> Promise.completed(new Result.Missing(AcquireResult.NOTHING));
            case OFFSET_OUT_OF_RANGE -> retryLater();
            default -> Promise.completed(new Result.Missing(new AcquireResult.Refused(code)));
        };
    }

    /// Loads what comes next while the members process what they got.
    ///
    /// @param offset where the next read begins
    void readAhead(long offset, int maxBytes) {
        if (!readAhead.isDone()) return;
        var records = source.partition().reader();
        records.nextColdLookup(reader(), offset, maxBytes)
                .flatMap(lookup -> context.coldReads().load(shard, lookup))
                .ifPresent(loading -> readAhead = loading.map(loaded -> {
                    records.completeLookup(loaded);
                    return true;
                }));
    }
}
