package io.millrace.link.admin;

import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.Replies;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.SourceMetadata;
import io.millrace.link.connection.Reply;
import io.millrace.link.sync.TopicPlan;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Link;
import io.millrace.model.Promise;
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
    static Promise<Reply<Link>> resolve(SourceCluster source, Link link, NamePatterns resolved, ClusterImage image) {
        if (link.spec().startMs() == LinkSpec.FROM_BEGINNING || !image.level().includes(ClusterLevel.COMPLETE_CUTOVERS))
            return Replies.answered(link);
        return Replies.then(source.metadata(null), metadata -> {
            var topics = metadata.topics().values().stream()
                    .filter(topic -> TopicPlan.isSelected(link, topic) && !resolved.matches(topic.name()))
                    .toList();
            return Replies.map(
                    Replies.flatEach(
                            Replies.chunks(topics, TOPICS_PER_REQUEST), some -> findOrSkip(source, link, some)),
                    found -> {
                        var starts = new TreeMap<>(link.starts());
                        found.forEach(start -> starts.put(start.getKey(), start.getValue()));
                        return link.withStarts(starts);
                    });
        });
    }

    /// A topic that does not answer holds up no other topic.
    private static Promise<Reply<List<Map.Entry<String, Link.Start>>>> findOrSkip(
            SourceCluster source, Link link, List<SourceMetadata.SourceTopic> topics) {
        return find(source, topics, link.spec().startMs()).flatMap(reply -> {
            if (reply instanceof Reply.Answered) return Promise.completed(reply);
            if (topics.size() > 1) return Replies.flatEach(topics, topic -> findOrSkip(source, link, List.of(topic)));
            LOG.warn(
                    "link {} copies {} from its beginning: {}",
                    link.name(),
                    topics.getFirst().name(),
                    Replies.failureOf(reply));
            return Replies.answered(List.of());
        });
    }

    private static Promise<Reply<List<Map.Entry<String, Link.Start>>>> find(
            SourceCluster source, List<SourceMetadata.SourceTopic> topics, long startMs) {
        var partitions =
                topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
        return Replies.map(
                PartitionRequests.offsetsSince(source, partitions, startMs),
                offsets -> topics.stream()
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
