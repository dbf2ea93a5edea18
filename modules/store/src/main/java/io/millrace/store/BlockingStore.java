package io.millrace.store;

import io.millrace.model.Result;
import java.io.IOException;
import java.nio.ByteBuffer;

/// The requests of an [ObjectStore] as blocking calls, which a [ThreadedStore] makes on its threads. Thread-safe.
///
/// An `IOException` means [Failure.Kind#UNAVAILABLE].
public interface BlockingStore extends AutoCloseable {

    /// See [ObjectStore#put].
    Result<Boolean> put(String key, ObjectBody body, RequestProgress progress) throws IOException;

    /// See [ObjectStore#get].
    Result<ByteBuffer> get(String key, long positionBytes, ByteBuffer target, RequestProgress progress)
            throws IOException;

    /// See [ObjectStore#getAll].
    Result<ByteBuffer> getAll(String key, int maxBytes, RequestProgress progress) throws IOException;

    /// See [ObjectStore#list].
    Result<Listing> list(String prefix, String after, RequestProgress progress) throws IOException;

    /// See [ObjectStore#listFolders].
    Result<Listing> listFolders(String prefix, String after, RequestProgress progress) throws IOException;

    /// See [ObjectStore#delete].
    Result<Boolean> delete(String key, RequestProgress progress) throws IOException;

    /// May be called more than once.
    @Override
    void close();
}
