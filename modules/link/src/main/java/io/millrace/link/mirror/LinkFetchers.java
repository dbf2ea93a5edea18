package io.millrace.link.mirror;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.SourceMetadata;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.Result;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.MirrorState;
import io.millrace.request.ConcurrencyLimiter;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The partitions that one event loop copies over one link: finds their leaders at the source, and has a
/// [MirrorFetcher] for each of these brokers. Replaced when the source or the limits of the link change.
final class LinkFetchers {

    /// Each audit holds megabytes; further partitions wait.
    private static final int MAX_AUDITS = 2;

    private final Link link;
    private final SourceCluster source;
    private final LocalCluster cluster;
    private final LinkTraffic traffic;
    private final Set<PartitionCopy> copies = new LinkedHashSet<>();
    private final Map<Integer, MirrorFetcher> fetchers = new TreeMap<>();
    private final CompactionAudit.Limits audits;
    private long bytesPerSecond;
    private boolean isLocating;

    LinkFetchers(Link link, SourceCluster source, LocalCluster cluster, LinkTraffic traffic) {
        this.link = link;
        this.source = source;
        this.cluster = cluster;
        this.traffic = traffic;
        this.audits = new CompactionAudit.Limits(
                new ConcurrencyLimiter(MAX_AUDITS),
                bytes -> traffic.onCopied(bytes, bytesPerSecond, cluster.clock().monotonicNs()));
        shareLimit();
    }

    PartitionCopy add(LedMirror mirror, Mirror.Origin origin, LagTracker lag) {
        var copy = new PartitionCopy(mirror, origin, lag, source, traffic);
        copies.add(copy);
        return copy;
    }

    void remove(PartitionCopy copy) {
        copies.remove(copy);
        copy.close();
    }

    /// Each node that leads mirrors of the link gets an equal share of its rate limit.
    void shareLimit() {
        long limit = link.spec().bytesPerSecond();
        if (limit == LinkSpec.UNLIMITED) return;
        long leaders = MirroredTopic.of(cluster.image(), link.id(), MirrorState::isCopying).stream()
                .flatMap(topic -> topic.topic().partitions().stream())
                .map(PartitionState::leader)
                .distinct()
                .count();
        bytesPerSecond = Math.max(1, limit / Math.max(1, leaders));
    }

    void tick() {
        for (var copy : copies) {
            copy.tick(link, audits);
            var address = copy.address();
            if (address != null)
                fetchers.computeIfAbsent(
                                address.leader(), broker -> new MirrorFetcher(broker, source, cluster, traffic))
                        .add(copy);
        }
        fetchers.values().forEach(fetcher -> fetcher.wakeUp(bytesPerSecond));
        fetchers.values().removeIf(MirrorFetcher::isIdle);
        if (!isLocating) locate();
    }

    private void locate() {
        long nowNs = cluster.clock().monotonicNs();
        var unlocated =
                copies.stream().filter(copy -> copy.needsMetadata(nowNs)).toList();
        if (unlocated.isEmpty()) return;
        isLocating = true;
        source.metadata(unlocated.stream()
                        .map(PartitionCopy::sourceTopic)
                        .distinct()
                        .toList())
                .thenAccept(reply -> {
                    isLocating = false;
                    if (reply instanceof Result.Success<SourceMetadata> metadata) {
                        unlocated.forEach(copy -> copy.onMetadata(metadata.value(), link.name()));
                        if (unlocated.stream().anyMatch(PartitionCopy::hasFailedAgain)) source.doubtMetadata();
                    } else {
                        unlocated.forEach(copy -> copy.onFailure(reply.problem()));
                    }
                });
    }

    /// Whether the link still is as it was when these fetchers were created.
    boolean isCurrent() {
        return cluster.image()
                .links()
                .find(link.id())
                .filter(now -> !now.isPaused() && now.hasSameSettings(link))
                .isPresent();
    }

    boolean isEmpty() {
        return copies.isEmpty();
    }

    void close() {
        source.close();
    }
}
