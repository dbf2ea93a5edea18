package io.millrace.tiering.backup;

import io.millrace.model.Promise;
import io.millrace.store.StoreFailure;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.StoreAccess;
import java.io.IOException;

/// Runs work that is too long for an event loop; see [StoreAccess#onFileThread].
public interface FileThread {

    /// Runs the work at once, for a thread that may block.
    FileThread CALLER = new FileThread() {
        @Override
        public <T> Promise<StoreResult<T>> run(StoreAccess.BlockingWork<T> work) {
            try {
                return Promise.completed(work.run());
            } catch (IOException e) {
                return Promise.completed(
                        StoreResult.failed(StoreFailure.Kind.UNAVAILABLE, String.valueOf(e.getMessage())));
            }
        }
    };

    /// The promise completes on the loop of the caller.
    <T> Promise<StoreResult<T>> run(StoreAccess.BlockingWork<T> work);
}
