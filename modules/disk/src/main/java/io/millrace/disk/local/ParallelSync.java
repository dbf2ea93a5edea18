package io.millrace.disk.local;

import io.millrace.model.system.Errno;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Syncs several files at the same time, with a [SyncQueue]. So the disk writes them together, and this process
/// needs one thread, which wakes up once.
final class ParallelSync {

    /// How many files are synced at the same time. Each needs a file descriptor meanwhile.
    static final int MAX_FILES = SyncQueue.CAPACITY;

    private ParallelSync() {}

    /// Syncs files. Returns the files that could not be opened, or that the system does not sync in this way: the
    /// caller has to sync them itself.
    ///
    /// @throws IOException when a sync failed
    static List<Path> sync(List<Path> files) throws IOException {
        return sync(files, SyncQueue.FDATASYNC);
    }

    /// The same with an operation of [SyncQueue].
    static List<Path> sync(List<Path> files, short operation) throws IOException {
        var queue = SyncQueue.acquire();
        if (queue == null) return files;
        var remaining = new ArrayList<Path>();
        for (int from = 0; from < files.size(); from += MAX_FILES)
            syncTogether(queue, operation, files.subList(from, Math.min(files.size(), from + MAX_FILES)), remaining);
        // not after an exception: the queue may still have results
        queue.release();
        return remaining;
    }

    private static void syncTogether(SyncQueue queue, short operation, List<Path> files, List<Path> remaining)
            throws IOException {
        var library = Objects.requireNonNull(CLibrary.INSTANCE);
        var opened = new ArrayList<Path>(files.size());
        var descriptors = new int[files.size()];
        for (var file : files) {
            int descriptor = library.open(file);
            if (descriptor < 0) {
                remaining.add(file);
            } else {
                descriptors[opened.size()] = descriptor;
                opened.add(file);
            }
        }
        try {
            int submitted = queue.submit(operation, descriptors, opened.size(), SyncQueue.NO_EVENT);
            remaining.addAll(opened.subList(submitted, opened.size()));
            queue.awaitAll();
            for (int i = 0; i < submitted; i++) {
                if (queue.error(i) != 0)
                    throw new IOException(
                            "syncing %s failed: %s".formatted(opened.get(i), Errno.describe(queue.error(i))));
            }
        } finally {
            for (int i = 0; i < opened.size(); i++) library.close(descriptors[i]);
        }
    }
}
