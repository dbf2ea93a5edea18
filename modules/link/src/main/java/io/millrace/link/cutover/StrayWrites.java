package io.millrace.link.cutover;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.link.sync.TopicPlan;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.Task;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.Trouble;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// What the source has beyond the forks of detached mirrors: the writes of a forgotten producer after a promotion,
/// or what a failover has left behind.
///
/// @param records counts offsets, so also transaction markers
public record StrayWrites(long records, List<Trouble> troubles) {

    public static final StrayWrites NONE = new StrayWrites(0, List.of());

    public static Task<StrayWrites> find(
            LocalCluster cluster, SourceCluster source, Link link, SourceSnapshot snapshot) {
        var links = cluster.image().links();
        var mirrors = MirroredTopic.of(cluster.image(), link.id(), MirrorState::isDetached).stream()
                .filter(mirror -> mirror.isComplete(cluster.image()) && isWatched(mirror, snapshot))
                .toList();
        return new SourceEnds(cluster, source, link, snapshot, mirrors).find().map(ends -> {
            var counts = new HashMap<Uuid, Long>();
            ends.forEach((id, end) -> {
                var fork = links.partition(id).fork();
                counts.merge(id.topicId(), Math.max(0, end - (fork == null ? 0 : fork.offset())), Long::sum);
            });
            var troubles = mirrors.stream()
                    .filter(mirror -> counts.getOrDefault(mirror.id(), 0L) > 0)
                    .map(mirror -> trouble(mirror, counts.getOrDefault(mirror.id(), 0L), link, snapshot))
                    .toList();
            return new StrayWrites(
                    counts.values().stream().mapToLong(count -> count).sum(),
                    Stream.concat(troubles.stream(), laterTopics(cluster.image(), link, snapshot))
                            .toList());
        });
    }

    /// The topics that an ended link would have copied. After a reversal, new topics of the source are no
    /// surprise.
    private static Stream<Trouble> laterTopics(ClusterImage image, Link link, SourceSnapshot snapshot) {
        if (link.mode() != Link.Mode.ENDED
                || MirroredTopic.of(image, link.id(), _ -> true).stream().anyMatch(snapshot::isReversed))
            return Stream.empty();
        var report = snapshot.report();
        return snapshot.metadata().topics().values().stream()
                .filter(topic -> TopicPlan.isSelected(link.with(Link.Mode.COPYING), topic)
                        && !report.mirrors().containsKey(topic.id())
                        && !report.views().containsKey(topic.name()))
                .filter(topic -> image.readableTopic(TopicPlan.mirrorName(link, topic.name()))
                        .isEmpty())
                .map(topic -> new Trouble(
                        "only the source has topic " + topic.name() + ", and this link has ended",
                        "if it is needed here, copy it with another link"));
    }

    /// Not if the source has been reversed since, or was fenced by the promotion: then it gets at most markers.
    private static boolean isWatched(MirroredTopic mirror, SourceSnapshot snapshot) {
        if (snapshot.isReversed(mirror)) return false;
        var export = snapshot.report().exports().get(mirror.origin().topicId());
        return mirror.state() != MirrorState.PROMOTED || export == null || !export.isFenced();
    }

    private static Trouble trouble(MirroredTopic mirror, long records, Link link, SourceSnapshot snapshot) {
        var cause =
                mirror.state() == MirrorState.PROMOTED ? "came after the promotion" : "the failover has left behind";
        var reason = "%s has %d stray %s at the source, which %s"
                .formatted(mirror.origin().topic(), records, records == 1 ? "record" : "records", cause);
        var remedy = snapshot.hasLinks()
                ? "unless the source stays in service, type `millrace link reverse %s --from HOST:PORT` at the source, which saves them in a topic"
                : "move the producer, and read the source from the copied ends that `millrace link status %s --json` shows";
        return new Trouble(reason, remedy.formatted(link.name()));
    }
}
