package io.millrace.quorum.balance;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.command.AccessCommand.SetExceededDiskQuotas;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicPrefixes;
import io.millrace.metadata.quota.DiskQuota;
import io.millrace.metadata.quota.DiskUse;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Loop;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.image.MetadataCache;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures what topics with a disk quota take on the disks of the cluster, while this node is the controller, and
/// records in the metadata which quotas are exceeded. Runs on the quorum loop. Does nothing while there are no
/// disk quotas.
///
/// Topics can exceed their quota by what is written between two measurements: about one second, or six while a
/// node does not respond. With very many partitions, measurements are less frequent.
public final class DiskQuotaMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(DiskQuotaMonitor.class);

    private static final long INTERVAL_NS = Duration.ofSeconds(1).toNanos();

    private final Loop quorumLoop;
    private final MetadataCache metadataCache;
    private final Function<ClusterImage, Promise<Map<Integer, NodeLoad>>> loadQuery;
    private final ClusterBalancer.CommandSink controller;
    private final ImageWorker worker;
    private final DiskQuotaMetrics metrics;

    private DiskUse use = DiskUse.UNKNOWN;
    private boolean isMeasuring;
    private boolean isStopped;

    /// @param loadQuery asks the nodes for their loads, by node id
    public DiskQuotaMonitor(
            Loop quorumLoop,
            MetadataCache metadataCache,
            Function<ClusterImage, Promise<Map<Integer, NodeLoad>>> loadQuery,
            ClusterBalancer.CommandSink controller,
            Metrics metrics,
            ImageWorker worker) {
        this.quorumLoop = quorumLoop;
        this.metadataCache = metadataCache;
        this.loadQuery = loadQuery;
        this.controller = controller;
        this.worker = worker;
        this.metrics = new DiskQuotaMetrics(metrics);
    }

    /// Begins to measure when there are disk quotas.
    public void onImage(ClusterImage image) {
        if (!isStopped && !isMeasuring && hasDiskQuotas(image)) measure();
    }

    private static boolean hasDiskQuotas(ClusterImage image) {
        return image.accessControl()
                .quotasOfType(QuotaEntity.TOPIC_PREFIX)
                .findAny()
                .isPresent();
    }

    public void stop() {
        isStopped = true;
        metrics.show(Collections.emptySortedMap(), Collections.emptySortedMap());
    }

    private void measure() {
        isMeasuring = !isStopped && hasDiskQuotas(metadataCache.newest());
        if (isMeasuring) {
            loadQuery.apply(metadataCache.newest()).thenAccept(this::onMeasured);
        } else {
            use = DiskUse.UNKNOWN;
            metrics.show(Collections.emptySortedMap(), Collections.emptySortedMap());
        }
    }

    private void onMeasured(Map<Integer, NodeLoad> loads) {
        if (isStopped) return;
        var image = metadataCache.newest();
        var limits = DiskQuota.limits(image.accessControl());
        var prefixes = TopicPrefixes.copyOf(limits.keySet());
        var previous = use;
        quorumLoop.schedule(image.partitionCounts().scaleInterval(INTERVAL_NS), this::measure);
        worker.compute(
                        image,
                        () -> new Measurement(
                                limits, previous.after(image, prefixes, loads), isComplete(image, prefixes, loads)))
                .thenAccept(measurement -> {
                    var current = DiskQuota.limits(metadataCache.newest().accessControl());
                    if (!isStopped && limits.equals(current)) onComputed(measurement);
                });
    }

    private record Measurement(SortedMap<String, Long> limits, DiskUse use, boolean isComplete) {}

    private void onComputed(Measurement measurement) {
        var limits = measurement.limits();
        use = measurement.use();
        metrics.show(limits, use.byPrefix());
        var before = metadataCache.newest().accessControl().exceededDiskQuotas().all();
        var exceeded = findExceeded(limits, before, measurement.isComplete());
        if (exceeded.equals(before)) return;
        logChanges(limits, before, exceeded);
        controller.tryDecide(new SetExceededDiskQuotas(List.copyOf(exceeded)), DiskQuotaMonitor::onDecided);
    }

    /// Whether every node that serves clients has reported, with the partitions that it leads. A new controller
    /// knows nothing of the others. After a start, a node knows the sizes only when its partitions are open.
    private static boolean isComplete(ClusterImage image, TopicPrefixes prefixes, Map<Integer, NodeLoad> loads) {
        return image.nodes().stream().allMatch(node -> node.isFenced() || loads.containsKey(node.id()))
                && image.topics().stream()
                        .filter(topic -> !DiskQuota.countingPrefixes(image, prefixes, topic)
                                .isEmpty())
                        .allMatch(topic -> haveLeadersReported(topic, loads));
    }

    private static boolean haveLeadersReported(Topic topic, Map<Integer, NodeLoad> loads) {
        for (int i = 0; i < topic.partitions().size(); i++) {
            int leader = topic.partitions().get(i).leader();
            if (leader == PartitionState.NO_LEADER) continue;
            var load = loads.getOrDefault(leader, NodeLoad.UNKNOWN);
            if (!load.partitions().containsKey(new PartitionId(topic.id(), i))) return false;
        }
        return true;
    }

    private SortedSet<String> findExceeded(SortedMap<String, Long> limits, Set<String> before, boolean isComplete) {
        var exceeded = new TreeSet<String>();
        limits.forEach((prefix, limit) -> {
            boolean isExceeded = use.byPrefix().getOrDefault(prefix, 0L) >= limit;
            if (isExceeded || (!isComplete && before.contains(prefix))) exceeded.add(prefix);
        });
        return exceeded;
    }

    private void logChanges(SortedMap<String, Long> limits, Set<String> before, SortedSet<String> now) {
        limits.forEach((prefix, limit) -> {
            if (before.contains(prefix) == now.contains(prefix)) return;
            LOG.info(
                    "topics {}*: {} bytes on disk, the quota is {}: producers are {}",
                    prefix,
                    use.byPrefix().get(prefix),
                    limit,
                    now.contains(prefix) ? "refused" : "accepted again");
        });
    }

    /// The next measurement repeats a command that was refused, as by a controller that has just been replaced.
    private static void onDecided(ControllerResponse response) {
        if (!(response instanceof Done))
            LOG.warn("the controller refused to change the exceeded disk quotas: {}", response);
    }
}
