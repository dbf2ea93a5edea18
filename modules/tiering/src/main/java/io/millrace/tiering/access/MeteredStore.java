package io.millrace.tiering.access;

import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.metrics.Metrics;
import io.millrace.store.Listing;
import io.millrace.store.ObjectBody;
import io.millrace.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Counts the requests to an object store and their bytes, since that is what it charges for. Thread-safe.
public final class MeteredStore implements ObjectStore {

    /// What this process has used since its start.
    ///
    /// @param writes PUT and LIST requests, which cost the same
    /// @param reads  GET requests
    public record Usage(long writes, long reads, long failures, long uploadedBytes, long downloadedBytes) {}

    private record Operation(Metrics.Counter requests, Metrics.Counter failures, LongAdder count) {

        static Operation register(Metrics metrics, String name) {
            return new Operation(
                    metrics.counter(
                            "millrace_object_store_requests_total", "Requests to the object store", "operation", name),
                    metrics.counter(
                            "millrace_object_store_failures_total",
                            "Requests to the object store that have failed",
                            "operation",
                            name),
                    new LongAdder());
        }
    }

    private final ObjectStore store;
    private final BiConsumer<String, Result<Boolean>> onPut;
    private final Operation puts;
    private final Operation gets;
    private final Operation lists;
    private final Operation deletes;
    private final Metrics.Counter uploadedMetric;
    private final Metrics.Counter downloadedMetric;
    private final LongAdder uploadedBytes = new LongAdder();
    private final LongAdder downloadedBytes = new LongAdder();
    private final LongAdder failures = new LongAdder();

    /// @param onPut gets the key and the result of each write, on the loop of its caller
    public MeteredStore(ObjectStore store, Metrics metrics, BiConsumer<String, Result<Boolean>> onPut) {
        this.store = store;
        this.onPut = onPut;
        this.puts = Operation.register(metrics, "put");
        this.gets = Operation.register(metrics, "get");
        this.lists = Operation.register(metrics, "list");
        this.deletes = Operation.register(metrics, "delete");
        this.uploadedMetric =
                metrics.counter("millrace_object_store_uploaded_bytes_total", "Bytes written to the object store");
        this.downloadedMetric =
                metrics.counter("millrace_object_store_downloaded_bytes_total", "Bytes read from the object store");
    }

    public Usage usage() {
        long putsAndLists = puts.count().sum() + lists.count().sum();
        return new Usage(putsAndLists, gets.count().sum(), failures.sum(), uploadedBytes.sum(), downloadedBytes.sum());
    }

    @Override
    public Task<Boolean> put(String key, ObjectBody body, Executor loop) {
        var request = store.put(key, body, loop);
        request.thenAccept(result -> onPut.accept(key, result));
        return count(puts, request, _ -> {
            uploadedMetric.add(body.sizeBytes());
            uploadedBytes.add(body.sizeBytes());
        });
    }

    @Override
    public Task<ByteBuffer> get(String key, long positionBytes, ByteBuffer target, Executor loop) {
        return count(gets, store.get(key, positionBytes, target, loop), this::onDownloaded);
    }

    @Override
    public Task<ByteBuffer> getAll(String key, int maxBytes, Executor loop) {
        return count(gets, store.getAll(key, maxBytes, loop), this::onDownloaded);
    }

    private void onDownloaded(ByteBuffer bytes) {
        downloadedMetric.add(bytes.remaining());
        downloadedBytes.add(bytes.remaining());
    }

    @Override
    public Task<Listing> list(String prefix, String after, Executor loop) {
        return count(lists, store.list(prefix, after, loop), _ -> {});
    }

    @Override
    public Task<Listing> listFolders(String prefix, String after, Executor loop) {
        return count(lists, store.listFolders(prefix, after, loop), _ -> {});
    }

    @Override
    public Task<Boolean> delete(String key, Executor loop) {
        return count(deletes, store.delete(key, loop), _ -> {});
    }

    private <T> Task<T> count(Operation operation, Task<T> request, Consumer<T> onSuccess) {
        operation.requests().add(1);
        operation.count().increment();
        return request.onSuccess(onSuccess).onFailure(_ -> {
            operation.failures().add(1);
            failures.increment();
        });
    }

    @Override
    public String location() {
        return store.location();
    }

    @Override
    public void close() {
        store.close();
    }
}
