package io.millrace.link.mirror;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.link.query.ReplicaReport;
import io.millrace.log.producer.ProducerView;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirrorPartition.Fork;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.link.MirrorState;
import io.millrace.net.Loop;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.ConcurrencyLimiter;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The partitions of mirrors that one event loop leads. Gives each the work that the state of its mirror asks for.
/// Has no timer while there is no such work.
public final class ShardMirrors {

    private static final long KEEP_OPEN_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /// Partitions that read their saved or delayed records at a time, each with megabytes; further partitions
    /// wait.
    private static final int MAX_REPLAYS = 4;

    /// A led partition, and what is known about it from one state of its mirror to the next.
    private static final class Slot {

        private final LedMirror mirror;
        private final LagTracker lag = new LagTracker();

        private @Nullable Copying copying;
        private @Nullable TailCopy tail;
        private @Nullable CopyEnd end;

        Slot(LedMirror mirror) {
            this.mirror = mirror;
        }

        void stopWork() {
            if (copying != null) copying.fetchers().remove(copying.copy());
            copying = null;
        }
    }

    private record Copying(LinkFetchers fetchers, PartitionCopy copy) {}

    private final LocalCluster cluster;
    private final Shards shards;
    private final Sources sources;
    private final Function<Link, LinkTraffic> traffic;
    private final PartitionUpdates updates;
    private final ConcurrencyLimiter replays = new ConcurrencyLimiter(MAX_REPLAYS);
    private final Map<PartitionId, Slot> slots = new LinkedHashMap<>();
    private final Map<Uuid, LinkFetchers> fetchers = new TreeMap<>();

    /// The partitions with work, by the image; some may not be open yet.
    private Set<PartitionId> led = new LinkedHashSet<>();

    private Loop.@Nullable Timer timer;
    private boolean isClosed;

    public ShardMirrors(LocalCluster cluster, Shards shards, Sources sources, Function<Link, LinkTraffic> traffic) {
        this.cluster = cluster;
        this.shards = shards;
        this.sources = sources;
        this.traffic = traffic;
        this.updates = new PartitionUpdates(cluster);
    }

    /// Runs in the task that has applied a new image, so no response is appended in a state that is over.
    public void onMetadataUpdate() {
        var image = cluster.image();
        if (isClosed || (image.links().mirrors().isEmpty() && led.isEmpty())) return;
        led = new LinkedHashSet<>();
        image.links().mirrors().forEach((topic, mirror) -> {
            boolean hasEnded = image.links()
                    .find(mirror.link())
                    .filter(link -> link.mode() == Link.Mode.ENDED)
                    .isPresent();
            if (mirror.state().isRewinding() || (hasEnded && mirror.origin().isDelayLog())) return;
            for (var id : shards.partitionsOf(
                    cluster.shard(), image.topic(topic).orElseThrow().name()))
                if (image.partition(id).orElseThrow().leader() == cluster.nodeId()
                        && !image.links().partition(id).isComplete()) led.add(id);
        });
        for (var slot : slots.values())
            if (slot.copying != null
                    && !(slot.mirror.isIn(MirrorState::isCopying)
                            && slot.copying.fetchers().isCurrent())) slot.stopWork();
        fetchers.values().forEach(LinkFetchers::shareLimit);
        tick();
    }

    private void tick() {
        if (timer != null) timer.cancel();
        timer = led.isEmpty() ? null : cluster.loop().schedule(TICK_NS, this::tick);
        dropEndedWork();
        var unusable = new HashSet<Uuid>();
        for (var id : led) {
            var slot = slotOf(id);
            if (slot != null && slot.copying == null) work(slot, unusable);
        }
        fetchers.values().forEach(LinkFetchers::tick);
        updates.send();
    }

    private void dropEndedWork() {
        slots.entrySet().removeIf(entry -> {
            boolean hasEnded = !led.contains(entry.getKey())
                    || !entry.getValue().mirror.partition().isLeader();
            if (hasEnded) entry.getValue().stopWork();
            return hasEnded;
        });
        fetchers.values().removeIf(ofLink -> {
            if (ofLink.isEmpty()) ofLink.close();
            return ofLink.isEmpty();
        });
    }

    private @Nullable Slot slotOf(PartitionId id) {
        var partition = cluster.shard().partitionIfOpen(id.topicId(), id.index());
        if (partition == null || !partition.isLeader()) return null;
        return slots.computeIfAbsent(id, _ -> new Slot(new LedMirror(partition, cluster, updates)));
    }

    /// @param unusable the links whose credentials have failed in this tick; their status says why
    private void work(Slot slot, Set<Uuid> unusable) {
        var links = cluster.image().links();
        var mirror = Objects.requireNonNull(links.mirror(slot.mirror.partition().topicId()));
        if (mirror.state().isDetached()) {
            if (slot.end == null) slot.end = new CopyEnd(slot.mirror, slot.lag, replays);
            slot.end.step();
        } else if (mirror.state() == MirrorState.RECEIVING) {
            if (slot.tail == null)
                slot.tail = new TailCopy(slot.mirror, mirror.origin().topicId(), replays);
            slot.tail.step();
        } else if (!unusable.contains(mirror.link())) {
            var ofLink = links.find(mirror.link())
                    .filter(link -> !link.isPaused())
                    .map(this::fetchersOf)
                    .orElse(null);
            if (ofLink == null) unusable.add(mirror.link());
            else slot.copying = new Copying(ofLink, ofLink.add(slot.mirror, mirror.origin(), slot.lag));
        }
    }

    private @Nullable LinkFetchers fetchersOf(Link link) {
        if (!fetchers.containsKey(link.id())
                && sources.open(link, cluster.loop()) instanceof Result.Success<SourceCluster> source)
            fetchers.put(link.id(), new LinkFetchers(link, source.value(), cluster, traffic.apply(link)));
        return fetchers.get(link.id());
    }

    /// The replicas of these topics on this loop, which need not be mirrors. Wakes the dormant replicas.
    public Promise<List<ReplicaReport>> report(List<Uuid> topics) {
        var shard = cluster.shard();
        var reports = topics.stream()
                .distinct()
                .flatMap(topic -> shard.replicas(topic).stream())
                .map(replica -> shard.find(replica.id().topicId(), replica.id().index())
                        .map(found -> found instanceof Shard.LookupResult.Local(var partition) && !partition.isOffline()
                                ? Optional.of(report(keptOpen(partition)))
                                : Optional.<ReplicaReport>empty()))
                .toList();
        return Promise.allOf(reports)
                .map(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /// A leader that has just woken is not settled yet, so it stays open for the next question.
    private Partition keptOpen(Partition partition) {
        partition.usage().keepOpenForNs(KEEP_OPEN_NS);
        return partition;
    }

    private ReplicaReport report(Partition partition) {
        var slot = slots.get(partition.id());
        var copy = slot == null || slot.copying == null ? null : slot.copying.copy();
        var role = partition.isLeader() ? ReplicaReport.Role.LEADER : ReplicaReport.Role.FOLLOWER;
        if (partition.mirror().isSettled() && (copy == null || !copy.isForwarding()))
            role = ReplicaReport.Role.SETTLED_LEADER;
        var lastKnown = slot == null
                ? null
                : new ReplicaReport.Copy(
                        slot.lag.sourceEnd(), slot.lag.contactMs(), null, slot.end == null ? null : slot.end.trouble());
        return new ReplicaReport(
                partition.id(),
                cluster.nodeId(),
                role,
                partition.highWatermark(),
                stableEnd(partition),
                truncationOf(partition),
                copy == null ? lastKnown : copy.report());
    }

    /// The last stable offset is never before the log start, but an open transaction may be.
    private static long stableEnd(Partition partition) {
        return partition.mirror().openTransactions().stream()
                .mapToLong(ProducerView::txnFirstOffset)
                .reduce(partition.lastStableOffset(), Math::min);
    }

    private ReplicaReport.Truncation truncationOf(Partition partition) {
        var links = cluster.image().links();
        var fork = links.isReadOnly(partition.topicId())
                ? links.partition(partition.id()).fork()
                : null;
        if (fork != null && hasTransactionUnknownToSource(partition, fork)) return ReplicaReport.Truncation.IMPOSSIBLE;
        if (fork == null
                || fork.offset()
                        >= Math.max(
                                partition.logEndOffset(),
                                partition.tiers().remote().endOffset())) return ReplicaReport.Truncation.NONE;
        return partition.mirror().canTruncateTo(fork.offset())
                ? ReplicaReport.Truncation.PENDING
                : ReplicaReport.Truncation.IMPOSSIBLE;
    }

    /// A transaction whose records were deleted before they were copied gets no marker from the new source. So it
    /// would hang once its own marker is truncated.
    private boolean hasTransactionUnknownToSource(Partition partition, Fork fork) {
        var links = cluster.image().links();
        var mirror = Objects.requireNonNull(links.mirror(partition.topicId()));
        if (mirror.state() != MirrorState.TRUNCATING
                || partition.logEndOffset() != fork.offset()
                || links.partition(partition.id()).stop() != null) return false;
        return partition.mirror().openTransactions().stream()
                .anyMatch(open -> fork.transactions().stream().noneMatch(cut -> cut.producerId() == open.producerId()));
    }

    public void close() {
        isClosed = true;
        led.clear();
        tick();
    }
}
