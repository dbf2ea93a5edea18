package io.millrace.link.sync;

import io.millrace.link.cluster.LinkQueries;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkReport;
import io.millrace.link.query.ReplicaReport;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Export;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.Trouble;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Keeps the [Export]s at a Millrace source in line with the mirrors: lifts the fences of a promotion that was
/// rolled back, makes those of a completed promotion final, and lets `retention.consumers` wait for the link.
final class ExportSync {

    private final LocalCluster cluster;
    private final ClusterImage image;
    private final Link link;
    private final SourceSnapshot snapshot;

    /// Takes the link and its mirrors from one image. So a node with old metadata asks for an old attempt, which
    /// the source ignores.
    ///
    /// @param last the link as it was, in case it is deleted
    ExportSync(LocalCluster cluster, Link last, SourceSnapshot snapshot) {
        this.cluster = cluster;
        this.image = cluster.image();
        this.link = image.links().find(last.id()).orElse(last);
        this.snapshot = snapshot;
    }

    /// @param copied the topics that are copied, or are about to be
    Task<List<Trouble>> run(SourceCluster source, Collection<TopicPlan.CopiedTopic> copied) {
        if (!snapshot.hasLinks()) return Task.of(List.of());
        var consumed = copied.stream().filter(ExportSync::isQueue).toList();
        var ids = consumed.stream()
                .flatMap(topic -> Stream.ofNullable(topic.mirror()))
                .map(MirroredTopic::id)
                .toList();
        return cluster.replicasOf(ids).then(replicas -> {
            var changes = changes(copied, replicas.leaders());
            if (changes.isEmpty()) return Task.of(List.of());
            return LinkQueries.ask(source::sendToAny, new LinkQuery.SetExports(changes), LinkReport.Replicas.class)
                    .map(_ -> List.of());
        });
    }

    private SortedMap<Uuid, Export> changes(
            Collection<TopicPlan.CopiedTopic> copied, Map<PartitionId, ReplicaReport> leaders) {
        var states = new HashMap<Uuid, MirrorState>();
        for (var mirror : MirroredTopic.of(image, link.id(), _ -> true))
            states.put(mirror.origin().topicId(), mirror.state());
        var ends = new TreeMap<Uuid, List<Long>>();
        snapshot.report().exports().forEach((topic, export) -> {
            boolean isAttached = states.containsKey(topic) && !states.get(topic).isDetached();
            ends.put(topic, isAttached ? export.copiedEnds() : List.of());
        });
        for (var topic : copied) {
            if (isQueue(topic)) ends.put(topic.origin().topicId(), copiedEnds(topic.mirror(), leaders));
            else ends.replace(topic.origin().topicId(), List.of());
        }
        var changes = new TreeMap<Uuid, Export>();
        ends.forEach((topic, copiedEnds) -> {
            var current = snapshot.report()
                    .exports()
                    .getOrDefault(topic, new Export(link.id(), image.clusterId(), 0, Export.Fence.LIFTED, List.of()));
            var wanted = new Export(
                    link.id(), image.clusterId(), current.attempt(), fence(current, states.get(topic)), copiedEnds);
            // the promotion in progress maintains its own exports
            if (wanted.fence() != Export.Fence.HOLDING
                    && !wanted.equals(current)
                    && current.attempt() <= link.promotion().attempt()) changes.put(topic, wanted);
        });
        return changes;
    }

    /// @param state null if the mirror is deleted
    private Export.Fence fence(Export current, @Nullable MirrorState state) {
        if (current.fence() != Export.Fence.HOLDING) return current.fence();
        if (state == null) return Export.Fence.LIFTED;
        boolean isRolledBack = !link.promotion().rollbackReason().isEmpty()
                || current.attempt() < link.promotion().attempt();
        if (state == MirrorState.PROMOTED || (state == MirrorState.FAILED_OVER && !isRolledBack))
            return Export.Fence.MOVED;
        return state.isPromoting() && current.attempt() == link.promotion().attempt()
                ? Export.Fence.HOLDING
                : Export.Fence.LIFTED;
    }

    private static List<Long> copiedEnds(@Nullable MirroredTopic mirror, Map<PartitionId, ReplicaReport> leaders) {
        if (mirror == null) return List.of(0L);
        return mirror.partitions().stream()
                .map(id -> leaders.containsKey(id) ? leaders.get(id).committedEnd() : 0L)
                .toList();
    }

    private static boolean isQueue(TopicPlan.CopiedTopic topic) {
        return !topic.settings().policy().consumers().isEmpty();
    }
}
