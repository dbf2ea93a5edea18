package io.millrace.link.sync;

import io.millrace.link.cluster.GroupOffset;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.query.ReplicaReport;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Links;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Translates the offsets of groups from the topics and views of a source to their mirrors.
///
/// Invariant: no offset is beyond the records that are committed here and came from the source. An offset is left
/// out if that limit is unknown, or the logs differ.
public final class OffsetLimits {

    /// @param name of the mirror, or of a view of it
    private record Target(String name, Uuid mirror) {}

    /// By the names at the source.
    private final Map<String, Target> targets = new HashMap<>();

    private final Map<PartitionId, Long> ends = new HashMap<>();

    /// The mirrors of a link whose topics the source still has.
    static List<MirroredTopic> followed(ClusterImage image, Link link, SourceSnapshot snapshot) {
        return MirroredTopic.of(image, link.id(), state -> state.isCopying() || state.isDetached()).stream()
                .filter(mirror -> snapshot.metadata().find(mirror.origin()).isPresent()
                        && !(mirror.state().isDetached() && snapshot.isReversed(mirror)))
                .toList();
    }

    /// Whether a link still writes this topic, or the topic of this view.
    static boolean isMirror(ClusterImage image, String name) {
        return image.readableTopic(name)
                .filter(topic -> image.links().isReadOnly(image.sourceId(topic.id())))
                .isPresent();
    }

    /// Asks the leaders of the mirrors.
    static Promise<OffsetLimits> find(LocalCluster cluster, List<MirroredTopic> mirrors, SourceSnapshot snapshot) {
        var copying =
                mirrors.stream().filter(mirror -> mirror.state().isCopying()).toList();
        return cluster.replicasOf(MirroredTopic.ids(copying)).map(replicas -> {
            var limits = new OffsetLimits();
            var leaders = replicas.leaders();
            for (var mirror : mirrors) {
                var renaming = new Renaming(mirror.origin().topic(), mirror.name());
                limits.addTargets(cluster.image(), mirror.id(), renaming, snapshot::hasView);
                for (var id : mirror.partitions())
                    limits.addEnd(id, cluster.image().links(), leaders.get(id));
            }
            return limits;
        });
    }

    /// For offsets in the mirrors of a source.
    ///
    /// @param topics of this cluster that have the same records, by the names of these mirrors
    static Promise<OffsetLimits> ofTopics(LocalCluster cluster, Map<String, Topic> topics, SourceSnapshot snapshot) {
        return cluster.replicasOf(topics.values().stream().map(Topic::id).toList())
                .map(replicas -> {
                    var limits = new OffsetLimits();
                    var image = cluster.image();
                    topics.forEach((there, topic) ->
                            limits.addTargets(image, topic.id(), new Renaming(there, topic.name()), snapshot::hasView));
                    replicas.leaders().forEach((id, leader) -> {
                        if (image.links().isReadOnly(id.topicId())) limits.addEnd(id, image.links(), leader);
                        else limits.ends.put(id, leader.committedEnd());
                    });
                    return limits;
                });
    }

    /// For the local offsets of topics that give up their records after the forks.
    public static OffsetLimits atForks(ClusterImage image, List<MirroredTopic> mirrors) {
        var limits = new OffsetLimits();
        for (var mirror : mirrors) {
            limits.addTargets(image, mirror.id(), new Renaming(mirror.name(), mirror.name()), (_, _) -> true);
            for (var id : mirror.partitions()) {
                var fork = image.links().partition(id).fork();
                if (fork != null) limits.ends.put(id, fork.offset());
            }
        }
        return limits;
    }

    /// @param hasTwin whether the offsets in the namesake of a view mean the same
    private void addTargets(
            ClusterImage image, Uuid topic, Renaming renaming, BiPredicate<TopicView, Renaming> hasTwin) {
        targets.put(renaming.there(), new Target(renaming.here(), topic));
        for (var view : image.viewsOf(topic))
            if (hasTwin.test(view, renaming))
                targets.putIfAbsent(renaming.toSource(view.name()), new Target(view.name(), topic));
    }

    /// A leader that knows its lag has compared its log with the source's log. During a pause it compares nothing,
    /// and its log counts as it is.
    private void addEnd(PartitionId id, Links links, @Nullable ReplicaReport leader) {
        var stored = links.partition(id);
        if (stored.stop() != null) return;
        boolean isPaused = Optional.ofNullable(links.mirror(id.topicId()))
                .flatMap(mirror -> links.find(mirror.link()))
                .filter(Link::isPaused)
                .isPresent();
        if (stored.fork() != null) ends.put(id, stored.fork().offset());
        else if (leader != null && (leader.lag() != null || isPaused)) ends.put(id, leader.committedEnd());
    }

    /// The partition of this cluster for a partition of a topic that is covered.
    TopicPartition localPartition(TopicPartition there) {
        return new TopicPartition(
                Objects.requireNonNull(targets.get(there.topic())).name(), there.partition());
    }

    public boolean covers(String sourceTopic) {
        return targets.containsKey(sourceTopic);
    }

    public List<GroupOffset> translate(List<GroupOffset> offsets) {
        return offsets.stream().flatMap(offset -> translate(offset).stream()).toList();
    }

    private Optional<GroupOffset> translate(GroupOffset offset) {
        var target = targets.get(offset.partition().topic());
        if (target == null || offset.partition().partition() < 0) return Optional.empty();
        return Optional.ofNullable(ends.get(
                        new PartitionId(target.mirror(), offset.partition().partition())))
                .map(end -> offset.in(target.name(), end));
    }

    /// Whether the mirrors have all records before these offsets.
    boolean reach(List<GroupOffset> offsets) {
        return offsets.stream()
                .allMatch(offset -> translate(offset)
                        .filter(local -> local.end() == offset.end())
                        .isPresent());
    }

    /// Whether the limit of every partition is known.
    boolean areKnown(List<MirroredTopic> mirrors) {
        return mirrors.stream().allMatch(mirror -> ends.keySet().containsAll(mirror.partitions()));
    }
}
