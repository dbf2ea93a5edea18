package io.millrace.link.sync;

import io.millrace.config.TopicSettings;
import io.millrace.config.ViewSettings;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.controller.MirrorSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.model.Task;
import io.millrace.model.link.Trouble;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/// Carries out a [TopicPlan]. Never deletes a topic.
final class TopicSync {

    /// Per command, unless a single topic has more.
    private static final int MAX_PARTITIONS = 2_000;

    private TopicSync() {}

    /// Completes with the troubles of single topics and views.
    static Task<List<Trouble>> run(LocalCluster cluster, Link link, TopicPlan plan, SourceSnapshot source) {
        var changed = plan.topics().stream()
                .filter(topic -> differs(topic, cluster.image()))
                .map(topic -> new LinkCommand.SourceTopic(
                        topic.mirror() == null
                                ? cluster.newId()
                                : topic.mirror().id(),
                        topic.name(),
                        topic.origin(),
                        topic.partitions(),
                        topic.settings().followed(),
                        topic.splits()))
                .toList();
        var topics = Task.flatCollect(
                commands(changed),
                some -> submit(cluster, new LinkCommand.FollowSource(link.id(), some, cluster.creationDefaults())));
        return topics.then(ofTopics -> Task.flatCollect(plan.views(), view -> follow(cluster, link, view, source))
                .map(ofViews -> Stream.of(plan.troubles(), ofTopics, ofViews)
                        .flatMap(List::stream)
                        .toList()));
    }

    private static boolean differs(TopicPlan.CopiedTopic topic, ClusterImage image) {
        if (topic.mirror() == null
                || !topic.splits().isEmpty()
                || topic.partitions() > topic.mirror().topic().partitions().size()) return true;
        var settings = MirrorSettings.followedOf(image, topic.name());
        // the controller switches it off instead of removing it
        if (!topic.settings().hasDelays())
            settings.remove(TopicSettings.DELIVERY_DELAY.name(), TopicSettings.DELIVERY_DELAY.defaultText());
        return !settings.equals(topic.settings().followed());
    }

    private static List<List<LinkCommand.SourceTopic>> commands(List<LinkCommand.SourceTopic> topics) {
        var commands = new ArrayList<List<LinkCommand.SourceTopic>>();
        int partitions = 0;
        for (var topic : topics) {
            partitions += topic.partitions();
            if (commands.isEmpty() || partitions > MAX_PARTITIONS) {
                commands.add(new ArrayList<>());
                partitions = topic.partitions();
            }
            commands.getLast().add(topic);
        }
        return commands;
    }

    /// A view that was created again with another filter is created again here.
    private static Task<List<Trouble>> follow(
            LocalCluster cluster, Link link, TopicPlan.CopiedView view, SourceSnapshot source) {
        var existing = cluster.image().view(view.name()).orElse(null);
        if (existing == null) return create(cluster, link, view, source);
        if (view.isSameAs(existing, cluster.image()) || !link.owns(existing.id())) return Task.of(List.of());
        return cluster.change(new TopicCommand.DeleteTopics(List.of(new TopicCommand.TopicRef.ById(existing.id()))))
                .then(_ -> create(cluster, link, view, source));
    }

    /// The view keeps its creator, on whose rights those of its readers depend.
    private static Task<List<Trouble>> create(
            LocalCluster cluster, Link link, TopicPlan.CopiedView view, SourceSnapshot source) {
        var definition = List.of(
                new ConfigCommand.ConfigEntry(ViewSettings.SOURCE.name(), view.topic()),
                new ConfigCommand.ConfigEntry(ViewSettings.FILTER.name(), view.filter()));
        var anonymous = new TopicCommand.NewTopic(
                view.name(), link.ownedId(cluster.newId().getLeastSignificantBits()), -1, -1, List.of(), definition);
        var requested = source.report()
                .views()
                .getOrDefault(view.sourceName(), Optional.empty())
                .map(anonymous::withCreator)
                .orElse(anonymous);
        return submit(cluster, new TopicCommand.CreateTopics(List.of(requested), cluster.creationDefaults(), 0, false));
    }

    private static Task<List<Trouble>> submit(LocalCluster cluster, ControllerCommand command) {
        return cluster.change(command)
                .map(response -> ((ControllerResponse.TopicsCreated) response)
                        .topics().stream()
                                .filter(topic -> topic.code() != Errors.NONE)
                                .map(topic -> Trouble.passing(String.valueOf(topic.message()))
                                        .asOmissionOf(topic.name()))
                                .toList());
    }
}
