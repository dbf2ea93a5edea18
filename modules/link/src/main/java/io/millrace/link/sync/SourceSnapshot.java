package io.millrace.link.sync;

import io.millrace.config.ViewSettings;
import io.millrace.link.cluster.Brokers;
import io.millrace.link.cluster.LinkQueries;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.SourceMetadata;
import io.millrace.link.cluster.SourceMetadata.SourceTopic;
import io.millrace.link.connection.Call;
import io.millrace.link.query.LinkReport;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.Task;
import io.millrace.model.link.MirrorState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;

/// The topics of a source, with the settings of the topics that concern a link.
///
/// @param report   [LinkReport.Source#EMPTY] unless the source `hasLinks`
/// @param hasLinks whether the source is Millrace at a feature level with links, and so can be fenced
/// @param settings by topic
/// @param hidden   the topics that the link names without a wildcard, and that its user may not describe
public record SourceSnapshot(
        SourceMetadata metadata,
        LinkReport.Source report,
        boolean hasLinks,
        Map<String, CopiedSettings> settings,
        List<String> hidden) {

    private static final int TOPICS_PER_REQUEST = 200;

    /// The topics are listed before the report is made, so no mirror of the source passes for an ordinary topic.
    /// They are listed again after the settings, so no settings of a new topic pass for those of its deleted
    /// namesake.
    public static Task<SourceSnapshot> take(SourceCluster source, Link link, ClusterImage image) {
        return source.metadata(null)
                .then(metadata -> LinkQueries.describeSource(source, link.id()).then(described -> {
                    var report = described.orElse(LinkReport.Source.EMPTY);
                    var chunks = Brokers.chunks(relevantTopics(metadata, report, link, image), TOPICS_PER_REQUEST);
                    return Task.flatCollect(chunks, names -> describeConfigs(source, ConfigResource.Kind.TOPIC, names))
                            .combine(
                                    () -> source.metadata(null),
                                    (results, later) -> settingsOf(results, metadata, later))
                            .combine(
                                    () -> hiddenTopics(source, link, metadata),
                                    (settings, hidden) -> new SourceSnapshot(
                                            metadata, report, described.isPresent(), settings, hidden));
                }));
    }

    private static Task<List<String>> hiddenTopics(SourceCluster source, Link link, SourceMetadata listed) {
        var patterns = link.spec().topics();
        var absent = patterns.included().stream()
                .filter(name -> !listed.topics().containsKey(name)
                        && TopicNameRules.validate(name).isEmpty()
                        && !patterns.excludes(name))
                .toList();
        if (absent.isEmpty() || link.mode() == Link.Mode.ENDED) return Task.of(List.of());
        return source.metadata(absent)
                .map(answer -> answer.topics().values().stream()
                        .filter(topic -> topic.code() == Errors.TOPIC_AUTHORIZATION_FAILED)
                        .map(SourceTopic::name)
                        .toList());
    }

    private static List<String> relevantTopics(
            SourceMetadata metadata, LinkReport.Source report, Link link, ClusterImage image) {
        var mirrored = MirroredTopic.of(image, link.id(), MirrorState::isCopying).stream()
                .map(topic -> topic.origin().topic())
                .collect(Collectors.toSet());
        return metadata.topics().values().stream()
                .filter(topic -> TopicPlan.isSelected(link, topic)
                        || mirrored.contains(topic.name())
                        || report.views().containsKey(topic.name()))
                .map(SourceTopic::name)
                .toList();
    }

    private static Map<String, CopiedSettings> settingsOf(
            List<DescribeConfigsResult> results, SourceMetadata earlier, SourceMetadata later) {
        var settings = new TreeMap<String, CopiedSettings>();
        for (var result : results) {
            var before = earlier.topics().get(result.resourceName());
            var after = later.topics().get(result.resourceName());
            if (before != null && after != null && before.id().equals(after.id()))
                settings.put(before.name(), CopiedSettings.of(result));
        }
        return settings;
    }

    public static Task<List<DescribeConfigsResult>> describeConfigs(
            SourceCluster source, ConfigResource.Kind kind, List<String> names) {
        return source.sendToAny(configsCall(kind, names)).map(DescribeConfigsResponseData::results);
    }

    /// Asks for all settings of some resources.
    public static Call<DescribeConfigsResponseData> configsCall(ConfigResource.Kind kind, List<String> names) {
        var request = new DescribeConfigsRequestData()
                .setResources(names.stream()
                        .map(name -> new DescribeConfigsResource()
                                .setResourceType((byte) kind.code())
                                .setResourceName(name)
                                .setConfigurationKeys(null))
                        .toList());
        return Call.of(request, 1, 4, DescribeConfigsResponseData.class);
    }

    /// Whether the source has a view of the same name, topic and filter.
    boolean hasView(TopicView local, Renaming topic) {
        var theirs = settings.get(topic.toSource(local.name()));
        return theirs != null
                && theirs.text(ViewSettings.SOURCE).equals(topic.there())
                && theirs.text(ViewSettings.FILTER).equals(local.filter().text());
    }

    /// Whether the source of a mirror has since been made a mirror of it.
    public boolean isReversed(MirroredTopic topic) {
        var found = metadata.topics().get(topic.origin().topic());
        var theirs = found == null ? null : report.mirrors().get(found.id());
        return theirs != null
                && theirs.mirror().origin().generation() > topic.origin().generation()
                && theirs.mirror().origin().topicId().equals(topic.id());
    }
}
