package io.millrace.broker.split;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Split;
import io.millrace.queue.delay.DelayedQueries;
import io.millrace.quorum.Quorum;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.wire.PrivateTag;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.jspecify.annotations.Nullable;

/// Connects the parts of this package to the handlers and the event loops of a node.
public final class SplitRuntime {

    private static final String LATE_BATCHES = "millrace_late_batches_total";

    private final ShardContext node;
    private final Shards shards;
    private final Quorum quorum;
    private final DelayedQueries delayed;
    private final KeySamples samples = new KeySamples();
    private final PerShard<TopicUsers> users;
    private final PerShard<GrowingTopics> growing;

    /// The offset of the last late batch that this node has counted in each parent. All event loops share it.
    private final Map<PartitionId, AtomicLong> lastLateOffsets = new ConcurrentHashMap<>();

    public SplitRuntime(ShardContext node, Shards shards, Quorum quorum, DelayedQueries delayed) {
        this.node = node;
        this.shards = shards;
        this.quorum = quorum;
        this.delayed = delayed;
        var clients = BrokerClients.perShard(node, shards, "splits");
        users = new PerShard<>(shards, _ -> new TopicUsers(node.clock()));
        growing = new PerShard<>(shards, shard -> new GrowingTopics(shard, this, clients.of(shard)));
    }

    /// Called after a shard has applied a new metadata image.
    public void onMetadataUpdate(Shard shard, ClusterImage before) {
        var delta = shard.image().deltaSince(before);
        growing(shard).onMetadataUpdate(before, delta);
        if (shard != shards.all().getFirst()) return;
        if (before.index() == 0 && shard.image().index() > 0) new ConflictGauges(shard, node, samples).update();
        for (var topic : delta.deleted())
            if (!topic.splits().isEmpty()) node.metrics().remove(LATE_BATCHES, "topic", topic.name());
        for (var topic : delta.deleted())
            for (var split : topic.splits().all()) lastLateOffsets.remove(new PartitionId(topic.id(), split.parent()));
        for (var topic : delta.created()) countLate(topic, 0);
        for (var change : delta.changed())
            countLate(change.now(), Math.max(0, lateBatches(change.now()) - lateBatches(change.before())));
    }

    public KeySamples samples() {
        return samples;
    }

    /// Produce, with a look at the keys.
    public ApiHandler<ProduceRequestData, ProduceResponseData> produce(
            ApiHandler<ProduceRequestData, ProduceResponseData> handler) {
        return (context, request) -> {
            if (PrivateTag.ONLY_DUPLICATES.isIn(request)) return handler.handle(context, request);
            if (!ConnectionState.isNode(context.connection()) || PrivateTag.RELAYED.isIn(request))
                return new CheckedProduce(this, context, request).handle(handler);
            return new LateDeliveries(this, context.image()).count(request, () -> handler.handle(context, request));
        };
    }

    /// See [MetadataGate].
    public ApiHandler<MetadataRequestData, MetadataResponseData> metadata(
            ApiHandler<MetadataRequestData, MetadataResponseData> handler) {
        return new MetadataGate(this, handler);
    }

    /// Fetch. The leader of a classic group assigns only the partitions that it knows.
    public ApiHandler<FetchRequestData, FetchResponseData> fetch(
            ApiHandler<FetchRequestData, FetchResponseData> handler) {
        return (context, request) -> {
            if (TopicUsers.hasOwnConnection(context)) {
                var user = users(context.shard()).of(context);
                if (user.library() == ClientLibrary.UNNAMED) user.keepOpen();
                for (var topic : request.topics())
                    sourceId(context, topic.topicId(), topic.topic()).ifPresent(user::onUsed);
            }
            return handler.handle(context, request);
        };
    }

    /// ShareFetch, whose records would be released with the connection.
    public ApiHandler<ShareFetchRequestData, ShareFetchResponseData> shareFetch(
            ApiHandler<ShareFetchRequestData, ShareFetchResponseData> handler) {
        return (context, request) -> {
            if (TopicUsers.hasOwnConnection(context))
                users(context.shard()).of(context).keepOpen();
            return handler.handle(context, request);
        };
    }

    /// See [SplitLeader#onMovedKeys].
    Promise<Boolean> onMovedKeys(Shard caller, PartitionId id, SplitLeader.MovedKeys batch) {
        return shards.call(
                shards.owner(id.topicId(), id.index()),
                caller,
                owner -> growing(owner).onMovedKeys(id, batch),
                () -> false);
    }

    /// See [SplitLeader#hold].
    void hold(Shard caller, Topic topic, long pauseNs) {
        shards.collect(caller, owner -> growing(owner).hold(topic, pauseNs), () -> false);
    }

    /// Counts a batch with moved keys if it lies behind a split that it cannot open again. A retry has the offset
    /// of its original, and is not counted.
    void countIfLate(Topic topic, Split split, long offset) {
        if (!split.isPassedAt(offset)) return;
        var last =
                lastLateOffsets.computeIfAbsent(new PartitionId(topic.id(), split.parent()), _ -> new AtomicLong(-1));
        if (last.getAndAccumulate(offset, Math::max) < offset) countLate(topic, 1);
    }

    private void countLate(Topic topic, long batches) {
        if (!topic.splits().isEmpty())
            node.metrics()
                    .counter(
                            LATE_BATCHES,
                            "Batches with moved keys that have reached an old partition after its split.",
                            "topic",
                            topic.name())
                    .add(batches);
    }

    ShardContext node() {
        return node;
    }

    Shards shards() {
        return shards;
    }

    Quorum quorum() {
        return quorum;
    }

    DelayedQueries delayed() {
        return delayed;
    }

    TopicUsers users(Shard shard) {
        return users.of(shard);
    }

    GrowingTopics growing(Shard shard) {
        return growing.of(shard);
    }

    private static long lateBatches(Topic topic) {
        return topic.splits().all().stream().mapToLong(Split::lateBatches).sum();
    }

    static Optional<Uuid> sourceId(RequestContext context, Uuid id, @Nullable String name) {
        var image = context.image();
        return (name == null || name.isEmpty()
                        ? Optional.of(id)
                        : image.readableTopic(name).map(Topic::id))
                .map(image::sourceId);
    }
}
