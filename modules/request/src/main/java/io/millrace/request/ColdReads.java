package io.millrace.request;

import io.millrace.log.read.ColdLookup;
import io.millrace.model.Promise;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.read.LoadOutcome;
import io.millrace.replica.read.ReadResult;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/// Loads records that are not in memory, so that event loops do not block: from the disk on a file thread, or from
/// the object store. That concerns readers far behind the end of a log.
public final class ColdReads {

    private final FileTaskRunner fileTasks;

    public ColdReads(FileTaskRunner fileTasks) {
        this.fileTasks = fileTasks;
    }

    /// Loads what a read of `partition` needs, wherever it is. Not for followers.
    ///
    /// @param owner the shard of the partition, on whose loop the promise completes
    public Promise<LoadOutcome> load(Shard owner, Partition partition, ReadResult.Load load) {
        return switch (load) {
            case ReadResult.Download download -> download.outcome();
            case ReadResult.Cold(var lookup) ->
                load(owner, lookup)
                        .map(loading -> loading.map(loaded -> complete(partition, loaded)))
                        .orElseGet(() -> Promise.completed(LoadOutcome.LATER));
        };
    }

    /// Records that were deleted from the disk meanwhile may be in the object store: the next read finds out.
    private static LoadOutcome complete(Partition partition, ColdLookup lookup) {
        return partition
                .reader()
                .completeLookup(lookup)
                .filter(refusal -> refusal.code() != Errors.OFFSET_OUT_OF_RANGE)
                .<LoadOutcome>map(LoadOutcome.Failed::new)
                .orElse(LoadOutcome.LOADED);
    }

    /// Runs `lookup` on a file thread.
    ///
    /// @param owner the shard of the partition
    /// @return completes on the loop of `owner` when the lookup is done; empty if the queue of the file threads is
    ///         full or too many files are open: then the lookup has been released, and the caller may retry later
    public Optional<Promise<ColdLookup>> load(Shard owner, ColdLookup lookup) {
        var result = lookup.mustWaitForFile()
                ? Optional.<Promise<ColdLookup>>empty()
                : fileTasks.submit(owner, () -> run(lookup), () -> lookup, ColdLookup::release);
        if (result.isEmpty()) lookup.release();
        return result;
    }

    /// Runs another blocking read on a file thread.
    ///
    /// @param failed the result if `read` gets no memory, or throws because of a bug
    /// @return completes on the loop of `owner`; empty if the queue of the file threads is full
    public <T> Optional<Promise<T>> run(Shard owner, Supplier<T> read, T failed) {
        return fileTasks.submit(owner, read, () -> failed, _ -> {});
    }

    private static ColdLookup run(ColdLookup lookup) {
        lookup.run();
        return lookup;
    }

    /// Loads what a reader of `partition` will need next, if that is not in memory.
    public void readAhead(Shard owner, Partition partition) {
        var reader = partition.reader();
        reader.nextColdLookup()
                .flatMap(lookup -> load(owner, lookup))
                .ifPresent(loading -> loading.thenAccept(reader::completeLookup));
    }
}
