package io.millrace.store;

import io.millrace.model.Promise;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/// A bucket of objects, or the part of a bucket below a prefix. Keys are relative to that prefix.
///
/// Each call is one request, which is not repeated. No call blocks or throws, and each completes within a time
/// limit. A request that has failed may still take effect, also much later.
///
/// Thread-safe. A promise completes on `loop`, after the call has returned; not at all if that loop has ended.
public interface ObjectStore extends AutoCloseable {

    /// The most entries of a [Listing].
    int MAX_LISTED = 1_000;

    /// Stores an object, or replaces it atomically. Fails unless the bytes that were read from `body` have its
    /// checksum. The store retains `body` for as long as it may read it.
    Promise<StoreResult<Boolean>> put(String key, ObjectBody body, Executor loop);

    /// Reads exactly `lengthBytes`, at least 1, into a buffer on the heap. If the object ends before, the failure
    /// is [StoreFailure.Kind#INVALID].
    default Promise<StoreResult<ByteBuffer>> get(String key, long positionBytes, int lengthBytes, Executor loop) {
        return get(key, positionBytes, ByteBuffer.allocate(lengthBytes), loop);
    }

    /// The same, for as many bytes as `target` has capacity. After a failure the store may still write to `target`,
    /// so it must not be used again.
    ///
    /// @param target on the heap, and cleared
    Promise<StoreResult<ByteBuffer>> get(String key, long positionBytes, ByteBuffer target, Executor loop);

    /// Reads a whole object. If it is larger than `maxBytes`, the failure is [StoreFailure.Kind#INVALID].
    Promise<StoreResult<ByteBuffer>> getAll(String key, int maxBytes, Executor loop);

    /// The next objects whose keys begin with `prefix`, in the order of their keys.
    ///
    /// @param prefix empty, or ends with `/`
    /// @param after  only keys after this key; empty to begin with the first
    Promise<StoreResult<Listing>> list(String prefix, String after, Executor loop);

    /// Like [#list], but only the folders directly below `prefix`, as entries of size 0 whose keys end with `/`.
    Promise<StoreResult<Listing>> listFolders(String prefix, String after, Executor loop);

    /// Deletes an object. Succeeds also if there is none.
    Promise<StoreResult<Boolean>> delete(String key, Executor loop);

    /// Where the objects are, such as `s3://bucket/prefix`. Contains no secret.
    String location();

    /// Abandons running requests.
    @Override
    void close();
}
