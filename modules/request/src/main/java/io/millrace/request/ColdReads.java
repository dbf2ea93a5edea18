package io.millrace.request;

import io.millrace.log.read.ColdLookup;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import java.util.Optional;
import java.util.function.Supplier;

/// Loads log data that is not in the page cache, on a file thread, so that event loops do not block on disk reads.
/// That concerns readers far behind the end of a log.
public final class ColdReads {

    private final FileTaskRunner fileTasks;

    public ColdReads(FileTaskRunner fileTasks) {
        this.fileTasks = fileTasks;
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
    /// @param failed the result if `read` throws, which would be a bug
    /// @return completes on the loop of `owner`; empty if the queue of the file threads is full
    public <T> Optional<Promise<T>> run(Shard owner, Supplier<T> read, T failed) {
        return fileTasks.submit(owner, read, () -> failed, _ -> {});
    }

    private static ColdLookup run(ColdLookup lookup) {
        lookup.run();
        return lookup;
    }
}
