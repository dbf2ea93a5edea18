package io.millrace.link.cutover;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.query.ReplicaReport;
import io.millrace.link.sync.LinkSync;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.model.link.MirrorState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One attempt to promote mirrors.
///
/// Invariant: the mirrors are promoted only if the source's logs ended at the same offsets before and after the
/// last offsets of groups were copied, the mirrors have committed exactly these logs, and no transaction is open
/// in them.
public final class Promotion {

    /// Writes are held only when the rest can be copied in about this time.
    private static final long MAX_LAG_MS = 1_000;

    /// A source that cannot be fenced must get no record for so long.
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(1);

    private final LocalCluster cluster;
    private final SourceCluster source;
    private final LinkSync sync;
    private final Link link;
    private final DelayLogCheck delayLog;

    /// The high watermarks at the beginning. Writes are not held for transactions that were open by then.
    private final Map<PartitionId, Long> firstEnds = new HashMap<>();

    private Map<PartitionId, Long> lastEnds = Map.of();
    private long lastEndsSinceNs;
    private boolean hasFenced;

    /// What has changed the ends last, for operators.
    private String lastChange = "";

    public Promotion(LocalCluster cluster, SourceCluster source, LinkSync sync, Link link) {
        this.cluster = cluster;
        this.source = source;
        this.sync = sync;
        this.link = link;
        this.delayLog = new DelayLogCheck(cluster, source, link);
    }

    public long attempt() {
        return link.promotion().attempt();
    }

    /// Tries to take the mirrors to their next state. A failure says what they wait for.
    public Task<ControllerResponse> step() {
        return sync.copyTopics(link).then(snapshot -> {
            var mirrors = MirroredTopic.of(cluster.image(), link.id(), MirrorState::isPromoting);
            if (mirrors.isEmpty() || !isCurrent()) return Task.failed("the promotion has ended");
            return cluster.replicasOf(MirroredTopic.ids(mirrors)).then(replicas -> {
                var leaders = replicas.leaders();
                var stop = firstObstacle(mirrors, id -> stopOf(id, leaders.get(id)));
                if (!stop.isEmpty()) return rollBack(stop);
                // an ended link would leave that behind without a word
                var missing = sync.firstOmission()
                        .filter(_ -> link.promotion().endsLink())
                        .orElse(null);
                if (missing != null)
                    return missing.remedy().isEmpty()
                            ? Task.failed(missing.reason())
                            : rollBack(missing.reason() + ": " + missing.remedy());
                return mirrors.getFirst().state() == MirrorState.CATCHING_UP
                        ? hold(mirrors, leaders, snapshot)
                        : complete(mirrors, leaders, snapshot);
            });
        });
    }

    public Task<ControllerResponse> rollBack(String reason) {
        var advice = hasFenced
                ? "; the source takes writes again when the link reaches it, or after `millrace link unfence` there"
                : "";
        return cluster.change(new LinkCommand.RollBackPromotion(link.id(), attempt(), reason + advice));
    }

    private boolean isCurrent() {
        return cluster.image()
                .links()
                .find(link.id())
                .filter(now -> now.promotion().attempt() == attempt())
                .isPresent();
    }

    private String stopOf(PartitionId id, @Nullable ReplicaReport leader) {
        var stop = cluster.image().links().partition(id).stop();
        if (stop != null) return "has stopped: " + stop.reason();
        var trouble = leader == null ? null : leader.trouble();
        return trouble != null && !trouble.remedy().isEmpty() ? "has stopped: " + trouble.reason() : "";
    }

    private Task<ControllerResponse> hold(
            List<MirroredTopic> mirrors, Map<PartitionId, ReplicaReport> leaders, SourceSnapshot snapshot) {
        leaders.forEach((id, leader) -> firstEnds.putIfAbsent(id, leader.committedEnd()));
        var obstacle = firstObstacle(mirrors, leaders, leader -> {
            var lag = leader.lag();
            if (lag != null && lag.ms() > MAX_LAG_MS) return "is %d records behind".formatted(lag.records());
            return leader.stableEnd() < firstEnds.getOrDefault(leader.partition(), 0L) ? openTransaction(leader) : "";
        });
        if (!obstacle.isEmpty()) return Task.failed(obstacle);
        // so that coordinators are running and rights are missed before any write is held
        return sync.copyOffsets(link, snapshot).then(_ -> advance(mirrors, MirrorState.HOLDING));
    }

    /// The leaders have reported with metadata in which they hold writes, so they forward nothing more.
    private Task<ControllerResponse> complete(
            List<MirroredTopic> mirrors, Map<PartitionId, ReplicaReport> leaders, SourceSnapshot snapshot) {
        var ends = new SourceEnds(cluster, source, link, snapshot, mirrors);
        hasFenced |= ends.isAnyFenced();
        return ends.fenceAndFind().then(before -> {
            var busy = noteEnds(mirrors, before, ends.areAllFenced());
            var obstacle = busy.isEmpty() ? firstObstacle(mirrors, leaders, leader -> shortfall(leader, before)) : busy;
            if (!obstacle.isEmpty()) return Task.failed(obstacle);
            var copied = delayLog.run(mirrors).then(_ -> sync.copyLastOffsets(link, mirrors, snapshot));
            return copied.then(_ -> ends.fenceAndFind()
                    .then(after -> before.equals(after)
                            ? advance(mirrors, MirrorState.PROMOTED)
                            : Task.failed(noteEnds(mirrors, after, false))));
        });
    }

    /// Why the source does not count as quiet; empty if it does.
    private String noteEnds(List<MirroredTopic> mirrors, Map<PartitionId, Long> ends, boolean isFenced) {
        long nowNs = cluster.clock().monotonicNs();
        if (!ends.equals(lastEnds)) {
            lastChange = lastEnds.isEmpty()
                    ? "the source has to stay without writes for a second"
                    : firstObstacle(
                            mirrors,
                            id -> Objects.equals(ends.get(id), lastEnds.get(id))
                                    ? ""
                                    : "is still written at the source: stop or move its producers");
            lastEnds = ends;
            delayLog.reset();
            lastEndsSinceNs = nowNs;
        }
        return isFenced || nowNs - lastEndsSinceNs >= QUIET_NS ? "" : lastChange;
    }

    private static String shortfall(ReplicaReport leader, Map<PartitionId, Long> sourceEnds) {
        long end = sourceEnds.getOrDefault(leader.partition(), -1L);
        if (leader.committedEnd() != end)
            return "ends at offset %d, and its source at %d".formatted(leader.committedEnd(), end);
        if (!leader.isSettled()) return "waits for its replicas or for forwarded records";
        return leader.hasOpenTransaction() ? openTransaction(leader) : "";
    }

    private static String openTransaction(ReplicaReport leader) {
        return "has an open transaction from offset " + leader.stableEnd();
    }

    private Task<ControllerResponse> advance(List<MirroredTopic> mirrors, MirrorState state) {
        int partitions = mirrors.stream()
                .mapToInt(mirror -> mirror.topic().partitions().size())
                .sum();
        return cluster.change(new LinkCommand.AdvancePromotion(link.id(), attempt(), partitions, state));
    }

    /// Every leader must also be in contact with the source.
    private static String firstObstacle(
            List<MirroredTopic> mirrors,
            Map<PartitionId, ReplicaReport> leaders,
            Function<ReplicaReport, String> check) {
        return firstObstacle(mirrors, id -> {
            var leader = leaders.get(id);
            if (leader == null) return "has no leader that answers";
            if (leader.lag() != null) return check.apply(leader);
            var trouble = leader.trouble();
            return trouble != null ? "does not copy: " + trouble.reason() : "has no answer from the source yet";
        });
    }

    /// @param check continues a sentence about a partition; empty if all is well
    private static String firstObstacle(List<MirroredTopic> mirrors, Function<PartitionId, String> check) {
        for (var mirror : mirrors) {
            for (var id : mirror.partitions()) {
                var obstacle = check.apply(id);
                if (!obstacle.isEmpty()) return "%s-%d %s".formatted(mirror.name(), id.index(), obstacle);
            }
        }
        return "";
    }
}
