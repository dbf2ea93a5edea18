package io.millrace.queue.api;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.queue.delivery.ShareDeliveries;
import io.millrace.queue.delivery.ShareSession;
import io.millrace.request.RequestContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/// The acknowledgements of one request. Each goes to the event loop that delivers the partition. Belongs to the
/// connection's loop.
final class ShareAcknowledgements {

    private final RequestContext context;
    private final ShareDeliveries deliveries;
    private final AcknowledgementRelay relay;
    private final boolean hasRenewals;
    private final Map<PartitionId, AcknowledgementBatches> batches = new LinkedHashMap<>();

    /// @param hasRenewals whether the request says that it has some
    ShareAcknowledgements(
            RequestContext context, ShareDeliveries deliveries, AcknowledgementRelay relay, boolean hasRenewals) {
        this.context = context;
        this.deliveries = deliveries;
        this.relay = relay;
        this.hasRenewals = hasRenewals;
    }

    /// The acknowledgements for a partition, to which those of the request are added.
    AcknowledgementBatches of(PartitionId partition) {
        return batches.computeIfAbsent(partition, _ -> new AcknowledgementBatches(context, hasRenewals));
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    /// Applies them. Completes when all are stored, with NONE or an error for each partition.
    Promise<Map<PartitionId, Errors>> apply(ShareSession session) {
        var results = new LinkedHashMap<PartitionId, Promise<Errors>>();
        batches.forEach((partition, added) -> results.put(partition, apply(session, partition, added)));
        var stored = Promise.allOf(List.copyOf(results.values()));
        return LockKeeper.during(stored, context.shard().loop(), deliveries, session)
                .map(codes -> {
                    var byPartition = new LinkedHashMap<PartitionId, Errors>();
                    int index = 0;
                    for (var partition : results.keySet())
                        byPartition.put(partition, context.countError(codes.get(index++)));
                    return byPartition;
                });
    }

    private Promise<Errors> apply(ShareSession session, PartitionId partition, AcknowledgementBatches added) {
        var topic = context.image().shareableTopic(partition.topicId());
        if (topic.isEmpty()) return Promise.completed(Errors.UNKNOWN_TOPIC_ID);
        var acknowledgements = added.acknowledgements();
        if (acknowledgements.isEmpty()) return Promise.completed(Errors.INVALID_REQUEST);
        if (!context.access().allowsForTopic(Operation.READ, topic.get().name()))
            return Promise.completed(Errors.TOPIC_AUTHORIZATION_FAILED);
        if (topic.get().partition(partition.index()).isEmpty())
            return Promise.completed(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        if (acknowledgements.get().isEmpty()) return Promise.completed(Errors.NONE);
        var key = new SharePartition(session.group(), partition.topicId(), partition.index());
        // the locks of a lease are found by its partitions
        if (session.lease() != null) session.add(partition);
        long lockNs = TimeUnit.MILLISECONDS.toNanos(deliveries.lockDurationMs(context.shard(), session));
        session.unacknowledged().onAcknowledged(partition, acknowledgements.get(), deliveries.nowNs(), lockNs);

        var shards = deliveries.shards();
        return shards.call(
                        shards.owner(context.image().sourceId(partition.topicId()), partition.index()),
                        context.shard(),
                        owner -> deliveries.of(owner).acknowledge(key, session, acknowledgements.get()),
                        () -> Errors.NOT_LEADER_OR_FOLLOWER)
                .flatMap(code -> code == Errors.NOT_LEADER_OR_FOLLOWER && session.lease() == null
                        ? relay.send(context.shard(), key, session.member(), acknowledgements.get())
                        : Promise.completed(code));
    }
}
