package io.millrace.link.check;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.sync.ForwardedCreation;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.link.sync.TopicPlan;
import io.millrace.metadata.controller.MirrorSettings;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.link.Difference;
import io.millrace.model.link.LinkSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Finds the topics, records and settings of topics that a link leaves behind.
record TopicCheck(LocalCluster cluster, SourceCluster source, Link link, TopicPlan plan, SourceSnapshot snapshot) {

    Promise<List<Difference>> run() {
        return LinkCheck.all(List.of(
                Promise.completed(ofPlan()),
                Promise.completed(localTopics()),
                LinkCheck.orUnknown("the permissions for topics", hiddenTopics()),
                LinkCheck.orUnknown("the starts of the mirrors", skippedRecords())));
    }

    private List<Difference> ofPlan() {
        var found = new ArrayList<Difference>();
        var image = cluster.image();
        plan.troubles().forEach(trouble -> found.add(LinkCheck.of(Difference.Kind.TOPIC, trouble)));
        if (plan.names().isEmpty())
            found.add(new Difference(
                    Difference.Kind.TOPIC,
                    "",
                    "the link copies no topic",
                    "`millrace link create` with --dry-run says why"));
        if (link.spec().startMs() >= 0 && !image.level().includes(ClusterLevel.COMPLETE_CUTOVERS))
            found.add(new Difference(
                    Difference.Kind.TOPIC,
                    "",
                    "in new topics and partitions, first records with timestamps before the start are left out",
                    "`millrace cluster upgrade`"));
        for (var topic : plan.topics()) {
            int mirrored = topic.mirror() == null
                    ? 0
                    : topic.mirror().topic().partitions().size();
            if (mirrored < topic.partitions()
                    && !topic.origin().isDelayLog()
                    && image.links().find(link.id()).isPresent())
                found.add(new Difference(
                        Difference.Kind.TOPIC,
                        topic.name(),
                        "%s has %d of its %d partitions here".formatted(topic.name(), mirrored, topic.partitions()),
                        link.mode() == Link.Mode.ENDED
                                ? "move its producers, and copy it with another link"
                                : "wait until the link has created them"));
            topic.settings().dropped().forEach((setting, reason) -> {
                if (MirrorSettings.isFollowed(setting))
                    found.add(new Difference(
                            Difference.Kind.SETTING,
                            topic.name(),
                            "%s of %s is not copied: %s".formatted(setting, topic.name(), reason),
                            "make sure that no client depends on it"));
            });
        }
        return found;
    }

    Task<List<Difference>> hiddenTopics() {
        var probes = LinkCheck.probes(link.spec().topics());
        return source.metadata(probes.keySet())
                .map(metadata -> metadata.topics().values().stream()
                        .filter(topic -> topic.code() == Errors.TOPIC_AUTHORIZATION_FAILED)
                        .map(
                                topic -> new Difference(
                                        Difference.Kind.TOPIC,
                                        "",
                                        "the link's user may not describe every topic that '%s' selects, so hidden topics are not copied"
                                                .formatted(probes.get(topic.name())),
                                        "allow Read and DescribeConfigs on these topics at the source, or name the topics with --topics"))
                        .toList());
    }

    /// The mirrors are asked first, so that records which the source deletes meanwhile do not count.
    private Task<List<Difference>> skippedRecords() {
        if (link.spec().startMs() == LinkSpec.FROM_BEGINNING) return Task.of(List.of());
        var starts = plan.topics().stream()
                .filter(topic ->
                        !topic.settings().isCompacted() && !topic.origin().isDelayLog())
                .flatMap(topic -> snapshot.metadata().find(topic.origin()).orElseThrow().partitions().stream()
                        .map(there -> new Pair(topic.name(), there, begun(topic.mirror(), there.index()))))
                .toList();
        var local = starts.stream().flatMap(pair -> pair.here().stream()).toList();
        var remote = starts.stream().map(Pair::there).toList();
        return PartitionRequests.offsets(cluster, local, PartitionRequests.EARLIEST)
                .combine(() -> PartitionRequests.offsets(source, remote, PartitionRequests.EARLIEST), (own, theirs) -> {
                    var skipped = new TreeMap<String, Long>();
                    for (var pair : starts) {
                        var there = pair.there();
                        long start = pair.here()
                                .map(here -> own.get(here.name()))
                                .orElse(link.startOffset(there.topic(), there.topicId(), there.index()));
                        long count = start - theirs.getOrDefault(there.name(), 0L);
                        if (count > 0) skipped.merge(pair.topic(), count, Long::sum);
                    }
                    return skipped.entrySet().stream()
                            .map(topic -> skipped(topic.getKey(), topic.getValue()))
                            .toList();
                });
    }

    /// @param here empty until the copy has begun
    private record Pair(String topic, PartitionAddress there, Optional<PartitionAddress> here) {}

    private Optional<PartitionAddress> begun(@Nullable MirroredTopic mirror, int index) {
        return Optional.ofNullable(mirror)
                .filter(found -> !cluster.image()
                        .links()
                        .partition(new PartitionId(found.id(), index))
                        .acceptsGap())
                .map(found -> PartitionAddress.of(found.topic(), index));
    }

    /// They were created here before the link forwarded.
    private List<Difference> localTopics() {
        var image = cluster.image();
        return image.topics().stream()
                .filter(topic -> ForwardedCreation.forwards(link, topic.name())
                        && image.links().mirror(topic.id()) == null)
                .map(Topic::name)
                .sorted()
                .map(name -> new Difference(
                        Difference.Kind.TOPIC,
                        name,
                        "the link selects %s, but that is a local topic: clients of the source do not see its records"
                                .formatted(name),
                        "delete it and create it again, or exclude it from the link"))
                .toList();
    }

    private Difference skipped(String topic, long offsets) {
        return new Difference(
                Difference.Kind.TOPIC,
                topic,
                "%s lacks the first %d offsets of its source".formatted(topic, offsets),
                "only before the cutover: `millrace link alter %s --start earliest` and then `millrace topic delete %s` copy it anew. Afterwards that would delete it permanently"
                        .formatted(link.name(), topic));
    }
}
