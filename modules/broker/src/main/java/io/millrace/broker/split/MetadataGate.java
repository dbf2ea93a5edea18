package io.millrace.broker.split;

import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.wire.MetadataIndexField;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;

/// Lets Metadata requests wait, so that a producer never goes back to fewer partitions: a node with a new growth
/// waits for its [Announcement], and a node that may have missed a growth waits for contact with the quorum.
record MetadataGate(SplitRuntime runtime, ApiHandler<MetadataRequestData, MetadataResponseData> handler)
        implements ApiHandler<MetadataRequestData, MetadataResponseData> {

    private static final long RETRY_DELAY_NS = Duration.ofMillis(100).toNanos();

    /// Then the connection is closed, and the client asks another node.
    private static final int MAX_RETRIES = 10;

    @Override
    public Promise<MetadataResponseData> handle(RequestContext context, MetadataRequestData request) {
        long index = MetadataIndexField.read(request);
        if (index > 0 && ConnectionState.isNode(context.connection()))
            return whenApplied(context.shard(), index).map(_ -> new MetadataResponseData());
        var named = new LinkedHashSet<Uuid>();
        if (request.topics() != null)
            for (var topic : request.topics())
                SplitRuntime.sourceId(context, topic.topicId(), topic.name()).ifPresent(named::add);
        // unlike producers, administrative clients allow no creation, and may not repeat their requests
        boolean mayProduce = request.allowAutoTopicCreation() && TopicUsers.hasOwnConnection(context);
        // an idle producer may send nothing else on this connection
        if (mayProduce) named.forEach(runtime.users(context.shard()).of(context)::onUsed);
        Predicate<Uuid> isAsked = id -> request.topics() == null || named.contains(id);
        if (TopicUsers.hasOwnConnection(context) && (request.topics() == null || !named.isEmpty()))
            runtime.users(context.shard())
                    .of(context)
                    .onMetadata(context.image(), isAsked, runtime.node().clock().monotonicNs());
        return whenCurrent(context, mayProduce ? named : Set.of(), MAX_RETRIES)
                .flatMap(_ -> runtime.growing(context.shard()).whenAnnounced(isAsked))
                .flatMap(_ -> handler.handle(context, request));
    }

    private Promise<Boolean> whenCurrent(RequestContext context, Set<Uuid> topics, int retries) {
        if (!mayHaveMissedGrowth(context.shard(), topics)) return Promise.completed(true);
        var retried = new Promise<Boolean>();
        context.shard().loop().schedule(RETRY_DELAY_NS, () -> retried.complete(true));
        if (retries > 0) return retried.flatMap(_ -> whenCurrent(context, topics, retries - 1));
        context.connection().close("this node cannot tell whether a topic has grown");
        return retried;
    }

    /// Also if the quorum has stopped: this node may have fallen behind before that.
    private boolean mayHaveMissedGrowth(Shard shard, Set<Uuid> topics) {
        var image = shard.image();
        if (runtime.node().peers().mayAcknowledge(image.index())) return false;
        return topics.stream()
                .flatMap(id -> image.topic(id).stream())
                .anyMatch(topic -> !topic.splits().isEmpty()
                        || image.ownPolicy(topic.name()).keepsOrder());
    }

    private Promise<List<Boolean>> whenApplied(Shard caller, long index) {
        var shards = runtime.shards();
        return Promise.allOf(
                shards.all(),
                shard -> shards.call(
                        shard, caller, owner -> owner.whenImageAt(index).map(_ -> true), () -> false));
    }
}
