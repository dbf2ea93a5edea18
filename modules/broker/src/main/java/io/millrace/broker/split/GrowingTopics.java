package io.millrace.broker.split;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ImageDelta;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/// The topics with a split that is not final, as one event loop sees them: announces each growth, and runs a
/// [SplitLeader] for each parent that the loop leads. It has no timer while no topic grows.
final class GrowingTopics {

    private static final long TICK_NS = Duration.ofMillis(100).toNanos();

    /// A producer waits for `request.timeout.ms` before it repeats a batch, or a request for metadata, that a
    /// failed broker has not answered.
    private static final long RETRY_WINDOW_NS = Duration.ofSeconds(35).toNanos();

    /// The time that the last of the [StaleWriters] has to connect again and repeat its request.
    private static final long REFRESH_NS = Duration.ofSeconds(1).toNanos();

    private final Shard shard;
    private final SplitRuntime runtime;
    private final BrokerClients clients;
    private final Map<Uuid, Announcement> growing = new LinkedHashMap<>();
    private final Map<Uuid, StaleWriters> staleWriters = new LinkedHashMap<>();
    private final PlainGrowths plainGrowths = new PlainGrowths();
    private final Map<PartitionId, SplitLeader> leaders = new LinkedHashMap<>();

    /// When brokers were fenced without a shutdown, by id, until they are back.
    private final Map<Integer, Long> failedNs = new LinkedHashMap<>();

    private boolean isTicking;

    GrowingTopics(Shard shard, SplitRuntime runtime, BrokerClients clients) {
        this.shard = shard;
        this.runtime = runtime;
        this.clients = clients;
    }

    void onMetadataUpdate(ClusterImage before, ImageDelta delta) {
        for (var topic : delta.created()) if (topic.splits().isGrowing()) onGrown(topic);
        for (var change : delta.changed()) {
            var topic = change.now();
            int from = change.before().partitions().size();
            boolean hasGrown = topic.partitions().size() > from;
            if (hasGrown && topic.splits().find(0, from).isEmpty())
                plainGrowths.add(topic.id(), from, runtime.node().clock().monotonicNs());
            if (topic.splits().isGrowing() && (hasGrown || !growing.containsKey(topic.id()))) onGrown(topic);
        }
        if (delta.nodesChanged()) noteFailures(before);
    }

    PlainGrowths plainGrowths() {
        return plainGrowths;
    }

    /// Completes when clients may get the metadata of the topics that `isWanted`.
    Promise<Boolean> whenAnnounced(Predicate<Uuid> isWanted) {
        for (var entry : growing.entrySet()) {
            var made = entry.getValue().whenMade();
            if (!made.isDone() && isWanted.test(entry.getKey())) return made.flatMap(_ -> whenAnnounced(isWanted));
        }
        return Promise.completed(true);
    }

    /// Whether clients have been able to know the number of a topic's partitions for this long.
    boolean isKnownFor(Uuid topic, long durationNs) {
        var announcement = growing.get(topic);
        return announcement == null || (announcement.whenMade().isDone() && announcement.ageNs() >= durationNs);
    }

    /// See [SplitLeader#onMovedKeys]. The source of a mirror looks after its splits.
    Promise<Boolean> onMovedKeys(PartitionId id, SplitLeader.MovedKeys batch) {
        return growing.containsKey(id.topicId()) && isWritable(id.topicId())
                ? leader(id).onMovedKeys(batch)
                : Promise.completed(true);
    }

    /// See [SplitLeader#hold].
    boolean hold(Topic topic, long pauseNs) {
        if (growing.containsKey(topic.id()))
            for (var id : ledParents(topic)) leader(id).hold(pauseNs);
        return true;
    }

    private void onGrown(Topic topic) {
        var announcement = new Announcement(shard.image().index());
        var earlier = growing.put(topic.id(), announcement);
        staleWriters.put(topic.id(), runtime.users(shard).staleWriters(topic));
        if (earlier != null) announcement.whenMade().thenAccept(_ -> earlier.make());

        // a node that starts later has nobody to wait for
        if (topic.splits().all().stream().noneMatch(split -> split.version() == 0)) announcement.make();
        announcement.onTick(0, shard, clients);
        if (!isTicking) shard.loop().schedule(TICK_NS, this::tick);
        isTicking = true;
    }

    private void tick() {
        for (var id : List.copyOf(growing.keySet())) {
            var topic =
                    shard.image().topic(id).filter(existing -> existing.splits().isGrowing());
            if (topic.isPresent()) tick(topic.get(), Objects.requireNonNull(growing.get(id)));
            else Objects.requireNonNull(growing.remove(id)).make();
        }
        staleWriters.keySet().retainAll(growing.keySet());
        List.copyOf(leaders.values()).forEach(SplitLeader::releaseWaiting);
        leaders.entrySet()
                .removeIf(entry -> !entry.getValue().isCurrent()
                        || !growing.containsKey(entry.getKey().topicId()));
        isTicking = !growing.isEmpty();
        if (isTicking) shard.loop().schedule(TICK_NS, this::tick);
    }

    private void tick(Topic topic, Announcement announcement) {
        announcement.onTick(TICK_NS, shard, clients);
        var stale = Objects.requireNonNull(staleWriters.get(topic.id()));
        if (!stale.isEmpty()) runtime.hold(shard, topic, REFRESH_NS);
        if (!isKnownFor(topic.id(), 0)) return;
        stale.onTick(
                topic,
                announcement.ageNs(),
                shard.image().brokers().size() > 1,
                runtime.node().clock().monotonicNs());
        if (announcement.ageNs() == 0)
            runtime.hold(shard, topic, runtime.users(shard).announce(topic));
        if (!isWritable(topic.id())) return;
        var settings = runtime.node().topicValues().apply(shard.image(), topic.name());
        var quietTime = settings.get(TopicSettings.SPLIT_QUIET);
        boolean isOverdue = announcement.ageNs()
                >= settings.get(TopicSettings.SPLIT_TIMEOUT).toNanos();
        for (var id : ledParents(topic)) {

            leader(id).onTick(TICK_NS, quietTime, isOverdue);
            if (awaitsRetries()) leader(id).hold(TICK_NS);
        }
    }

    private List<PartitionId> ledParents(Topic topic) {
        return topic.splits().all().stream()
                .filter(split -> !split.isFinal())
                .map(split -> new PartitionId(topic.id(), split.parent()))
                .distinct()
                .filter(this::leads)
                .toList();
    }

    private boolean leads(PartitionId id) {
        return runtime.shards().owner(id.topicId(), id.index()) == shard
                && shard.image()
                        .partition(id)
                        .filter(state -> state.leader() == shard.nodeId())
                        .isPresent();
    }

    private SplitLeader leader(PartitionId id) {
        var known = leaders.get(id);
        if (known != null && known.isCurrent()) return known;
        var leader = new SplitLeader(
                shard,
                runtime.quorum(),
                new DelayedKeys(shard, runtime, id),
                id,
                shard.image().partition(id).map(PartitionState::leaderEpoch).orElse(-1));
        leaders.put(id, leader);
        if (known != null) known.releaseWaiting();
        return leader;
    }

    private boolean isWritable(Uuid topic) {
        return !shard.image().isCopy(topic);
    }

    private void noteFailures(ClusterImage before) {
        for (var broker : shard.image().brokers()) {
            if (!broker.isFenced()) failedNs.remove(broker.id());
            else if (before.node(broker.id())
                    .filter(was -> was.isActive() || (was.isDemoted() && !was.isFenced()))
                    .isPresent())
                failedNs.put(broker.id(), runtime.node().clock().monotonicNs());
        }
    }

    private boolean awaitsRetries() {
        long nowNs = runtime.node().clock().monotonicNs();
        return failedNs.values().stream().anyMatch(sinceNs -> nowNs - sinceNs < RETRY_WINDOW_NS);
    }
}
