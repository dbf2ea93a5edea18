package io.millrace.tiering.backup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.store.Listing;
import io.millrace.store.ObjectBody;
import io.millrace.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/// An object store in memory, whose requests complete at once. A listing has one entry per page.
public final class MemoryStore implements ObjectStore {

    public final TreeMap<String, byte[]> objects = new TreeMap<>();

    /// The folders that are listed, with or without objects.
    final TreeSet<String> directories = new TreeSet<>();

    /// Changes what a PUT stores.
    UnaryOperator<byte[]> onPut = bytes -> bytes;

    /// Asked once for each PUT.
    BooleanSupplier failsPut = () -> false;

    boolean failsReads;
    int listings;

    StoredBackups backups() {
        return new StoredBackups(this, Runnable::run, FileThread.CALLER);
    }

    @Override
    public Task<Boolean> put(String key, ObjectBody body, Executor loop) {
        if (failsPut.getAsBoolean()) return Task.failed(Failure.Kind.UNAVAILABLE, "down");
        var bytes = ByteBuffer.allocate((int) body.sizeBytes());
        assertDoesNotThrow(() -> body.read(bytes, 0));
        objects.put(key, onPut.apply(bytes.array()));
        return Task.of(true);
    }

    @Override
    public Task<ByteBuffer> get(String key, long positionBytes, ByteBuffer target, Executor loop) {
        return getAll(key, Integer.MAX_VALUE, loop)
                .map(bytes -> target.put(0, bytes, (int) positionBytes, target.capacity()));
    }

    @Override
    public Task<ByteBuffer> getAll(String key, int maxBytes, Executor loop) {
        if (failsReads) return Task.failed(Failure.Kind.UNAVAILABLE, "down");
        var bytes = objects.get(key);
        return Task.completed(bytes == null ? ObjectStore.notFound(key) : Result.of(ByteBuffer.wrap(bytes)));
    }

    @Override
    public Task<Listing> list(String prefix, String after, Executor loop) {
        listings++;
        var entries = objects.tailMap(after, false).keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> new Listing.Entry(key, 1))
                .limit(1)
                .toList();
        return Task.of(new Listing(entries, !entries.isEmpty()));
    }

    @Override
    public Task<Listing> listFolders(String prefix, String after, Executor loop) {
        var folders = directories.stream().filter(key -> key.startsWith(prefix)).map(key -> new Listing.Entry(key, 0));
        return Task.of(new Listing(folders.toList(), false));
    }

    @Override
    public Task<Boolean> delete(String key, Executor loop) {
        objects.remove(key);
        return Task.of(true);
    }

    @Override
    public String location() {
        return "memory";
    }

    @Override
    public void close() {}
}
