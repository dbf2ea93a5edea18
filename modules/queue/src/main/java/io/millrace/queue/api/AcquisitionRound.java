package io.millrace.queue.api;

import io.millrace.model.Promise;
import io.millrace.queue.delivery.AcquireRequest;
import io.millrace.queue.delivery.AcquireResult;
import io.millrace.queue.delivery.PartitionDeliveries;
import java.util.List;

/// Gets records for a member from partitions of one event loop, one after the other, until it has enough. Runs
/// on that loop.
final class AcquisitionRound {

    private final PartitionDeliveries deliveries;
    private final List<ShareFetchPartition> partitions;
    private final AcquireRequest request;
    private final boolean mayWait;
    private final Promise<Boolean> done = new Promise<>();
    private int next;
    private int count;
    private long bytes;

    /// @param request what the member wants of all these partitions together
    /// @param mayWait whether to notify the partitions' listeners if there is nothing now
    AcquisitionRound(
            PartitionDeliveries deliveries,
            List<ShareFetchPartition> partitions,
            AcquireRequest request,
            boolean mayWait) {
        this.deliveries = deliveries;
        this.partitions = partitions;
        this.request = request;
        this.mayWait = mayWait;
    }

    /// Completes when the partitions have their results; the last ones have none if the member has enough.
    Promise<Boolean> run() {
        while (next < partitions.size() && !request.options().isEnough(count) && bytes < request.maxBytes()) {
            var partition = partitions.get(next++);
            var result = deliveries.acquire(
                    partition.key(), request.after(count, bytes), mayWait ? partition.listener() : null);
            if (!result.isDone()) {
                result.thenAccept(value -> {
                    onResult(partition, value);
                    run();
                });
                return done;
            }
            onResult(partition, result.value());
        }
        done.complete(true);
        return done;
    }

    private void onResult(ShareFetchPartition partition, AcquireResult result) {
        partition.setResult(result);
        if (!(result instanceof AcquireResult.Acquired acquired)) return;
        count += acquired.count();
        bytes += acquired.sizeBytes();
    }
}
