package io.millrace.store;

import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.model.Task;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// A bucket of objects, or the part of a bucket below a prefix. Keys are relative to that prefix.
///
/// Each call is one request, which only [RetryingStore] repeats. No call blocks or throws, and each completes
/// within a time limit. An attempt that has failed may still take effect, also much later, and also after a further
/// attempt has succeeded.
///
/// Thread-safe. A task completes on `loop`, after the call has returned; not at all if that loop has ended.
public interface ObjectStore extends AutoCloseable {

    /// The most entries of a [Listing].
    int MAX_LISTED = 1_000;

    /// Stores an object, or replaces it atomically. Fails unless the bytes that were read from `body` have its
    /// checksum. The store retains `body` for as long as it may read it.
    Task<Boolean> put(String key, ObjectBody body, Executor loop);

    /// The same, for a permission that can end: a failed attempt is repeated only while `isAllowed` holds.
    default Task<Boolean> putWhile(BooleanSupplier isAllowed, String key, ObjectBody body, Executor loop) {
        return put(key, body, loop);
    }

    /// The same with a single attempt, for a write that depends on what was just read from its key.
    default Task<Boolean> putOnce(String key, ObjectBody body, Executor loop) {
        return putWhile(() -> false, key, body, loop);
    }

    /// Reads exactly `lengthBytes`, at least 1, into a buffer on the heap. If the object ends before, the failure
    /// is [Failure.Kind#INVALID].
    default Task<ByteBuffer> get(String key, long positionBytes, int lengthBytes, Executor loop) {
        return get(key, positionBytes, ByteBuffer.allocate(lengthBytes), loop);
    }

    /// The same, for as many bytes as `target` has capacity. The bytes may come in another buffer. In that case,
    /// and after a failure, the store may still write to `target`, so it must not be used again.
    ///
    /// @param target on the heap, and cleared
    Task<ByteBuffer> get(String key, long positionBytes, ByteBuffer target, Executor loop);

    /// Reads a whole object. If it is larger than `maxBytes`, the failure is [Failure.Kind#INVALID].
    Task<ByteBuffer> getAll(String key, int maxBytes, Executor loop);

    /// The next objects whose keys begin with `prefix`, in the order of their keys.
    ///
    /// @param prefix empty, or ends with `/`
    /// @param after  only keys after this key; empty to begin with the first
    Task<Listing> list(String prefix, String after, Executor loop);

    /// Like [#list], but only the folders directly below `prefix`, as entries of size 0 whose keys end with `/`.
    /// A store with real directories may list folders that have no objects any more: see [#withObjects].
    Task<Listing> listFolders(String prefix, String after, Executor loop);

    /// Those of the listed folders that have objects, with one request for each folder.
    default Task<List<Listing.Entry>> withObjects(List<Listing.Entry> folders, Executor loop) {
        var found = new ArrayList<Listing.Entry>();
        var listed = Task.forEach(
                folders,
                folder -> list(folder.key(), "", loop).onSuccess(page -> {
                    if (!page.entries().isEmpty() || page.hasMore()) found.add(folder);
                }));
        return listed.map(_ -> found);
    }

    /// Passes each page of [#list] to `step`, with one request for each page.
    default Task<Boolean> forEachPage(String prefix, Executor loop, Function<Listing, Task<?>> step) {
        return Listing.forEachPage(after -> list(prefix, after, loop), step);
    }

    /// The entries of all pages of [#list].
    default Task<List<Listing.Entry>> listAll(String prefix, Executor loop) {
        return Listing.all(after -> list(prefix, after, loop));
    }

    /// The entries of all pages of [#listFolders].
    default Task<List<Listing.Entry>> listAllFolders(String prefix, Executor loop) {
        return Listing.all(after -> listFolders(prefix, after, loop));
    }

    /// Deletes an object. Succeeds also if there is none.
    Task<Boolean> delete(String key, Executor loop);

    /// The same, for a permission that can end: a failed attempt is repeated only while `isAllowed` holds.
    default Task<Boolean> deleteWhile(BooleanSupplier isAllowed, String key, Executor loop) {
        return delete(key, loop);
    }

    /// Where the objects are, such as `s3://bucket/prefix`. Contains no secret.
    String location();

    /// Abandons running requests.
    @Override
    void close();

    /// The failure of a read of an object that does not exist.
    static <T> Result<T> notFound(String key) {
        return Result.failed(Failure.Kind.NOT_FOUND, "there is no object " + key);
    }

    /// The failure of a read beyond the end of an object.
    static <T> Result<T> endsBefore(String key, long endBytes) {
        return Result.failed(Failure.Kind.INVALID, "the object " + key + " has fewer than " + endBytes + " bytes");
    }

    /// The failure of a read of a whole object that is too large.
    static <T> Result<T> largerThan(String key, int maxBytes) {
        return Result.failed(Failure.Kind.INVALID, "the object " + key + " has more than " + maxBytes + " bytes");
    }
}
