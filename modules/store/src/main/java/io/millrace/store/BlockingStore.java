package io.millrace.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The requests of an [ObjectStore] as blocking calls, which a [ThreadedStore] makes on its threads. Thread-safe.
///
/// An `IOException` means [StoreFailure.Kind#UNAVAILABLE].
public interface BlockingStore extends AutoCloseable {

    /// See [ObjectStore#put].
    StoreResult<Boolean> put(String key, ObjectBody body, RequestProgress progress) throws IOException;

    /// See [ObjectStore#get].
    StoreResult<ByteBuffer> get(String key, long positionBytes, ByteBuffer target, RequestProgress progress)
            throws IOException;

    /// See [ObjectStore#getAll].
    StoreResult<ByteBuffer> getAll(String key, int maxBytes, RequestProgress progress) throws IOException;

    /// See [ObjectStore#list].
    StoreResult<Listing> list(String prefix, String after, RequestProgress progress) throws IOException;

    /// See [ObjectStore#listFolders].
    StoreResult<Listing> listFolders(String prefix, String after, RequestProgress progress) throws IOException;

    /// See [ObjectStore#delete].
    StoreResult<Boolean> delete(String key, RequestProgress progress) throws IOException;

    /// May be called more than once.
    @Override
    void close();
}
