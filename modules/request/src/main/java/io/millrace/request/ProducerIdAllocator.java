package io.millrace.request;

import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Promise;
import io.millrace.model.record.ProducerIdRanges;
import io.millrace.net.Loop;
import io.millrace.quorum.Quorum;
import java.util.ArrayDeque;
import org.apache.kafka.common.protocol.Errors;

/// Allocates producer ids from blocks that it requests from the controller. One instance per event loop.
///
/// A block is used by this process only. Ids that are left when the process ends stay unused, so no id is given
/// twice.
public final class ProducerIdAllocator {

    private static final int MAX_WAITING = 10_000;

    /// The result of an allocation.
    public sealed interface Allocation {

        record Id(long producerId) implements Allocation {}

        record Refused(Errors code) implements Allocation {}
    }

    private final Quorum quorum;
    private final Loop loop;
    private final int nodeId;
    private final ArrayDeque<Promise<Allocation>> waiting = new ArrayDeque<>();
    private long nextId;
    private long endId;
    private boolean isRequesting;

    public ProducerIdAllocator(Quorum quorum, Loop loop, int nodeId) {
        this.quorum = quorum;
        this.loop = loop;
        this.nodeId = nodeId;
    }

    /// Allocates a unique producer id. Must be called on this instance's loop.
    public Promise<Allocation> allocate() {
        // the rest of a block from before the upgrade, or before a fork, is given up
        if (ProducerIdRanges.isShared(nextId) && quorum.image().level().includes(ClusterLevel.LINKS)) endId = nextId;
        if (nextId < History.of(quorum.image()).firstProducerId()) endId = nextId;
        if (nextId < endId) return Promise.completed(new Allocation.Id(nextId++));
        if (waiting.size() >= MAX_WAITING)
            return Promise.completed(new Allocation.Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS));
        var promise = new Promise<Allocation>();
        waiting.add(promise);
        requestBlock();
        return promise;
    }

    private void requestBlock() {
        if (isRequesting) return;
        isRequesting = true;
        quorum.submit(new AllocateProducerIds(nodeId), loop).thenAccept(result -> {
            isRequesting = false;
            if (result instanceof ControllerResponse.ProducerIds(long first, int count)) {
                nextId = first;
                endId = first + count;
                completeWaiting();
            } else {
                refuseWaiting();
            }
        });
    }

    private void completeWaiting() {
        while (!waiting.isEmpty() && nextId < endId) waiting.poll().complete(new Allocation.Id(nextId++));
        if (!waiting.isEmpty()) requestBlock();
    }

    private void refuseWaiting() {
        var refused = new ArrayDeque<>(waiting);
        waiting.clear();
        refused.forEach(promise -> promise.complete(new Allocation.Refused(Errors.COORDINATOR_NOT_AVAILABLE)));
    }
}
