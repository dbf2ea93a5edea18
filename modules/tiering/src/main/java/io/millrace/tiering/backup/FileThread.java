package io.millrace.tiering.backup;

import io.millrace.model.Task;
import io.millrace.tiering.access.StoreAccess;
import java.io.IOException;

/// Runs work that is too long for an event loop; see [StoreAccess#onFileThread].
public interface FileThread {

    /// Runs the work at once, for a thread that may block.
    FileThread CALLER = new FileThread() {
        @Override
        public <T> Task<T> run(StoreAccess.BlockingWork<T> work) {
            try {
                return Task.completed(work.run());
            } catch (IOException e) {
                return Task.failed(String.valueOf(e.getMessage()));
            }
        }
    };

    /// The promise completes on the loop of the caller.
    <T> Task<T> run(StoreAccess.BlockingWork<T> work);
}
