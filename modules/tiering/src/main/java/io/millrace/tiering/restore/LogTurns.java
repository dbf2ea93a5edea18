package io.millrace.tiering.restore;

import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.Task;
import io.millrace.tiering.access.Permits;
import io.millrace.tiering.access.TieringConfig;
import java.util.List;
import java.util.function.Function;

/// Works on several logs at a time, as far as the lists of their objects fit into memory.
final class LogTurns {

    /// A log with a larger list has its turn alone.
    static final long MAX_BYTES = 32 << 20;

    /// The heap of an object with one chunk, in a manifest and in a listing.
    private static final int OBJECT_BYTES = 340;

    private static final int CHUNK_BYTES = 44;

    private LogTurns() {}

    /// Like [Task#forEachConcurrently].
    static <T> Task<Boolean> forEach(
            List<T> items, int width, Function<T, RemoteLog> logOf, Function<T, Task<?>> step) {
        var memory = new Permits(MAX_BYTES);
        return Task.forEachConcurrently(
                items, width, item -> memory.run(heapBytes(logOf.apply(item)), () -> step.apply(item)));
    }

    static long heapBytes(RemoteLog log) {
        var summary = log.objects();
        if (summary == null) return 0;
        return summary.objectCount() * OBJECT_BYTES
                + summary.bytes() / TieringConfig.Sizes.DEFAULT.chunkBytes() * CHUNK_BYTES;
    }
}
