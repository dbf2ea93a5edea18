package io.millrace.tiering.backup;

import io.millrace.model.Promise;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.StoreAccess;

/// Runs work that is too long for an event loop; see [StoreAccess#onFileThread].
public interface FileThread {

    /// The promise completes on the loop of the caller.
    <T> Promise<StoreResult<T>> run(StoreAccess.BlockingWork<T> work);
}
