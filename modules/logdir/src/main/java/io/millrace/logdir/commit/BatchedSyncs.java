package io.millrace.logdir.commit;

import io.millrace.logdir.LogDirContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Syncs the segments of many small logs together, on the sync thread. Each sync of its own would wait for the
/// disk to flush its cache. Thread-safe.
public final class BatchedSyncs {

    /// Commits wait for the same disk, so a batch is small.
    private static final int MAX_BATCH_LOGS = 64;

    private record Request(Path dir, Path segment, Consumer<@Nullable IOException> whenDone) {}

    private final LogDirContext logDir;

    /// At most one request for each log. Guarded by this object.
    private final ArrayDeque<Request> requests = new ArrayDeque<>();

    BatchedSyncs(LogDirContext logDir) {
        this.logDir = logDir;
    }

    /// Syncs a segment and the partition directory that it is in.
    ///
    /// @param whenDone called on the sync thread, with null or with the failure
    public synchronized void add(Path dir, Path segment, Consumer<@Nullable IOException> whenDone) {
        requests.add(new Request(dir, segment, whenDone));
        if (requests.size() % MAX_BATCH_LOGS == 1) logDir.pace().flush(this::syncBatch);
    }

    private synchronized List<Request> takeBatch() {
        var batch = new ArrayList<Request>();
        while (!requests.isEmpty() && batch.size() < MAX_BATCH_LOGS) batch.add(requests.remove());
        return batch;
    }

    private void syncBatch() {
        var batch = takeBatch();
        IOException failure = null;
        try {
            logDir.disk().syncFiles(batch.stream().map(Request::segment).toList());
            logDir.disk().syncDirectories(batch.stream().map(Request::dir).toList());
        } catch (IOException e) {
            failure = e;
        }
        for (var request : batch) request.whenDone().accept(failure);
    }
}
