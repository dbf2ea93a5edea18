package io.millrace.tiering.read;

import io.millrace.model.Failure;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.replica.Partition;
import io.millrace.replica.read.LoadOutcome;
import io.millrace.replica.read.ReadResult;
import io.millrace.tiering.access.StoreAccess;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The downloads that readers wait for. Readers share a download, which goes on when they stop waiting; after a
/// failure it is repeated only for a reader, and with a pause. Belongs to one event loop.
final class PendingLoads {

    private static final Logger LOG = LoggerFactory.getLogger(PendingLoads.class);

    /// How long after the start of a download readers wait for it. Their fetch may have other partitions, which
    /// must not suffer from a slow store.
    private static final long MAX_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /// An error is delayed, because clients fetch again at once.
    private static final long ERROR_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /// After so many failures in a row readers get a retriable error.
    private static final int REPORTED_FAILURES = 3;

    /// Likewise after so long without a result, because a request to a store that hangs fails much later.
    private static final long REPORTED_WAIT_NS = TimeUnit.SECONDS.toNanos(10);

    /// An object counts as lost when it is missing or corrupt so many times in a row.
    private static final int LOST_AFTER_MISSES = 8;

    private static final long FORGET_AFTER_NS = TimeUnit.MINUTES.toNanos(1);

    /// Further downloads are not started until there are fewer.
    private static final int MAX_LOADS = 4_096;

    private static final class Load {

        /// Of the running attempt; complete if none is running.
        private Promise<LoadOutcome> waiting = Promise.completed(LoadOutcome.LATER);
        private boolean isRunning;
        private int failures;
        private int misses;
        private long retryNs;
        private long firstAttemptNs;
    }

    private final StoreAccess access;
    private final Map<Object, Load> loads = new LinkedHashMap<>();

    PendingLoads(StoreAccess access) {
        this.access = access;
    }

    /// Waits for a download, and starts it if that is due.
    ///
    /// @param key      identifies what is downloaded
    /// @param download starts it; empty if it has to wait for space
    <T> Promise<LoadOutcome> await(Partition partition, Object key, Supplier<Optional<Task<T>>> download) {
        var load = loads.get(key);
        boolean isDue = load == null ? loads.size() < MAX_LOADS : !load.isRunning && access.nowNs() - load.retryNs >= 0;
        if (isDue)
            load = download.get().map(running -> start(partition, key, running)).orElse(load);
        if (load == null) return Promise.completed(LoadOutcome.LATER);
        boolean isOverdue = load.isRunning && access.nowNs() - load.firstAttemptNs >= REPORTED_WAIT_NS;
        if ((load.failures < REPORTED_FAILURES && !isOverdue) || !load.waiting.isDone()) return load.waiting;
        var code = load.misses >= LOST_AFTER_MISSES ? Errors.CORRUPT_MESSAGE : Errors.KAFKA_STORAGE_ERROR;
        return access.after(ERROR_DELAY_NS).map(_ -> new LoadOutcome.Failed(new ReadResult.Refused(code, -1, -1)));
    }

    /// Whether a download is running, or has failed.
    boolean contains(Object key) {
        return loads.containsKey(key);
    }

    private <T> Load start(Partition partition, Object key, Task<T> running) {
        var load = loads.computeIfAbsent(key, _ -> new Load());
        var waiting = new Promise<LoadOutcome>();
        load.waiting = waiting;
        load.isRunning = true;
        if (load.failures == 0) load.firstAttemptNs = access.nowNs();
        var timer = access.loop().schedule(MAX_WAIT_NS, () -> waiting.complete(LoadOutcome.LATER));
        running.thenAccept(result -> {
            timer.cancel();
            load.isRunning = false;
            if (result instanceof Result.Failed<T>(var failure)) onFailure(partition, load, failure);
            else loads.remove(key);
            if (!waiting.isDone())
                waiting.complete(result instanceof Result.Success<T> ? LoadOutcome.LOADED : LoadOutcome.LATER);
        });
        return load;
    }

    private void onFailure(Partition partition, Load load, Failure failure) {
        load.misses = failure.isOfObject() ? load.misses + 1 : 0;
        load.failures++;
        load.retryNs = access.nowNs() + Math.min(access.backoffNs(load.failures), TimeUnit.SECONDS.toNanos(2));
        if (load.misses == LOST_AFTER_MISSES) {
            if (failure.kind() == Failure.Kind.NOT_FOUND) access.holds().reportMissing(partition.id(), access);
            LOG.error(
                    "partition {}: an object in the store is lost: {}. To find all lost objects, type:"
                            + " millrace storage verify",
                    partition,
                    failure.message());
        } else if (load.failures == REPORTED_FAILURES) {
            LOG.warn("partition {} cannot be read from the object store now: {}", partition, failure.message());
        }
    }

    /// Forgets the failures of downloads that no reader asks for any more.
    void expire() {
        long nowNs = access.nowNs();
        loads.values().removeIf(load -> !load.isRunning && nowNs - load.retryNs > FORGET_AFTER_NS);
    }
}
