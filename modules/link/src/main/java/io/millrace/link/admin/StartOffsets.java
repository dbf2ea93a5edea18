package io.millrace.link.admin;

import io.millrace.link.cluster.Brokers;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.SourceMetadata;
import io.millrace.link.sync.TopicPlan;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Link;
import io.millrace.model.Task;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.NamePatterns;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves the start time of a link to offsets. That happens once, since the records that follow may have any
/// timestamps.
///
/// Invariant: a partition whose offset is unknown is copied from its beginning.
final class StartOffsets {

    private static final Logger LOG = LoggerFactory.getLogger(StartOffsets.class);

    private static final int TOPICS_PER_REQUEST = 200;

    private StartOffsets() {}

    /// The link with the starts of the topics that it selects.
    ///
    /// @param resolved the topics that keep their starts
    static Task<Link> resolve(SourceCluster source, Link link, NamePatterns resolved, ClusterImage image) {
        if (link.spec().startMs() == LinkSpec.FROM_BEGINNING || !image.level().includes(ClusterLevel.COMPLETE_CUTOVERS))
            return Task.of(link);
        return source.metadata(null).then(metadata -> {
            var topics = metadata.topics().values().stream()
                    .filter(topic -> TopicPlan.isSelected(link, topic) && !resolved.matches(topic.name()))
                    .toList();
            return Task.flatCollect(Brokers.chunks(topics, TOPICS_PER_REQUEST), some -> findOrSkip(source, link, some))
                    .map(found -> {
                        var starts = new TreeMap<>(link.starts());
                        found.forEach(start -> starts.put(start.getKey(), start.getValue()));
                        return link.withStarts(starts);
                    });
        });
    }

    /// A topic that does not answer holds up no other topic.
    private static Task<List<Map.Entry<String, Link.Start>>> findOrSkip(
            SourceCluster source, Link link, List<SourceMetadata.SourceTopic> topics) {
        return find(source, topics, link.spec().startMs()).recover(failure -> {
            if (topics.size() > 1) return Task.flatCollect(topics, topic -> findOrSkip(source, link, List.of(topic)));
            LOG.warn(
                    "link {} copies {} from its beginning: {}",
                    link.name(),
                    topics.getFirst().name(),
                    failure.message());
            return Task.of(List.of());
        });
    }

    private static Task<List<Map.Entry<String, Link.Start>>> find(
            SourceCluster source, List<SourceMetadata.SourceTopic> topics, long startMs) {
        var partitions =
                topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
        return PartitionRequests.offsetsSince(source, partitions, startMs)
                .map(offsets -> topics.stream()
                        .map(topic -> Map.entry(
                                topic.name(),
                                new Link.Start(
                                        topic.id(),
                                        topic.partitions().stream()
                                                .map(partition -> offsets.getOrDefault(partition.name(), 0L))
                                                .toList())))
                        .toList());
    }
}
