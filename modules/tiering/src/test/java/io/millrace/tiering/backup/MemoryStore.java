package io.millrace.tiering.backup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.model.Promise;
import io.millrace.store.Listing;
import io.millrace.store.ObjectBody;
import io.millrace.store.ObjectStore;
import io.millrace.store.StoreFailure;
import io.millrace.store.StoreResult;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/// An object store in memory, whose requests complete at once. A listing has one entry per page.
final class MemoryStore implements ObjectStore {

    final TreeMap<String, byte[]> objects = new TreeMap<>();

    /// Changes what a PUT stores.
    UnaryOperator<byte[]> onPut = bytes -> bytes;

    boolean failsReads;

    StoredBackups backups() {
        return new StoredBackups(this, Runnable::run, FileThread.CALLER);
    }

    @Override
    public Promise<StoreResult<Boolean>> put(String key, ObjectBody body, Executor loop) {
        var bytes = ByteBuffer.allocate((int) body.sizeBytes());
        assertDoesNotThrow(() -> body.read(bytes, 0));
        objects.put(key, onPut.apply(bytes.array()));
        return Promise.completed(StoreResult.of(true));
    }

    @Override
    public Promise<StoreResult<ByteBuffer>> get(String key, long positionBytes, ByteBuffer target, Executor loop) {
        return getAll(key, Integer.MAX_VALUE, loop)
                .map(result -> result.map(bytes -> target.put(0, bytes, (int) positionBytes, target.capacity())));
    }

    @Override
    public Promise<StoreResult<ByteBuffer>> getAll(String key, int maxBytes, Executor loop) {
        if (failsReads) return Promise.completed(StoreResult.failed(StoreFailure.Kind.UNAVAILABLE, "down"));
        var bytes = objects.get(key);
        return Promise.completed(bytes == null ? StoreResult.notFound(key) : StoreResult.of(ByteBuffer.wrap(bytes)));
    }

    @Override
    public Promise<StoreResult<Listing>> list(String prefix, String after, Executor loop) {
        var entries = objects.tailMap(after, false).keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> new Listing.Entry(key, 1))
                .limit(1)
                .toList();
        return Promise.completed(StoreResult.of(new Listing(entries, !entries.isEmpty())));
    }

    @Override
    public Promise<StoreResult<Listing>> listFolders(String prefix, String after, Executor loop) {
        throw new AssertionError("backups list no folders");
    }

    @Override
    public Promise<StoreResult<Boolean>> delete(String key, Executor loop) {
        objects.remove(key);
        return Promise.completed(StoreResult.of(true));
    }

    @Override
    public String location() {
        return "memory";
    }

    @Override
    public void close() {}
}
