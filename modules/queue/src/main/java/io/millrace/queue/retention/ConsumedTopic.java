package io.millrace.queue.retention;

import io.millrace.config.TopicSettings;
import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.retention.GroupPosition;
import io.millrace.request.coordinator.CoordinatorRuntime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A topic with `retention.consumers`.
///
/// A group that reads a view of the topic keeps the records that it has yet to pass. But it never gets those that the
/// view hides, so records are deleted only if another of the groups reads the topic itself.
///
/// @param views     its views, in which the groups that read them commit offsets
/// @param consumers the value of the setting, not empty
/// @param led       the partitions that this node leads
/// @param followed  those that it follows
record ConsumedTopic(
        Topic topic, List<TopicView> views, List<String> consumers, List<Integer> led, List<Integer> followed) {

    /// Which group is the slowest in a partition.
    sealed interface Slowest {

        /// A coordinator that may know a slower group has not answered.
        record Unknown() implements Slowest {}

        /// @param position empty if no group consumes the topic
        record Known(Optional<GroupPosition> position) implements Slowest {}
    }

    /// The topics of which this node has partitions, by name.
    static List<ConsumedTopic> find(ClusterImage image, int nodeId) {
        var found = new ArrayList<ConsumedTopic>();
        for (var resource : image.configuredResources()) {
            if (resource.kind() != ConfigResource.Kind.TOPIC) continue;
            var consumers = image.ownPolicy(resource.name()).consumers();
            if (consumers.isEmpty()) continue;
            image.topic(resource.name())
                    .map(topic -> of(topic, image.viewsOf(topic.id()), consumers, nodeId))
                    .ifPresent(topic -> {
                        if (!topic.led.isEmpty() || !topic.followed.isEmpty()) found.add(topic);
                    });
        }
        found.sort(Comparator.comparing(each -> each.topic.name()));
        return found;
    }

    private static ConsumedTopic of(Topic topic, List<TopicView> views, List<String> consumers, int nodeId) {
        var led = new ArrayList<Integer>();
        var followed = new ArrayList<Integer>();
        for (int index = 0; index < topic.partitions().size(); index++) {
            var state = topic.partitions().get(index);
            if (state.leader() == nodeId) led.add(index);
            else if (state.replicas().contains(nodeId)) followed.add(index);
        }
        return new ConsumedTopic(topic, views, consumers, led, followed);
    }

    private boolean isOfAllGroups() {
        return consumers.equals(List.of(TopicSettings.ALL_CONSUMERS));
    }

    /// What the coordinators are asked, for each group, or for all groups together: how far they are in the
    /// topic and in each view. Nothing without a partition that this node leads.
    List<PositionQuery> queries() {
        if (led.isEmpty()) return List.of();
        var readable = new ArrayList<>(List.of(new TopicPartitions(topic.name(), topic.id(), led)));
        for (var view : views) readable.add(new TopicPartitions(view.name(), view.id(), led));
        var queries = new ArrayList<PositionQuery>();
        for (var group : consumers)
            for (var partitions : readable) queries.add(new PositionQuery(partitions, isOfAllGroups() ? null : group));
        return queries;
    }

    /// Decides which group is the slowest. A group that is named in the setting has consumed nothing until it
    /// commits an offset. With `*`, only groups that have done so count. If all groups read only views, the slowest
    /// of them has consumed nothing.
    ///
    /// @param coordinators the number of partitions of `__consumer_offsets`; 0 if there are no groups yet
    /// @param answered     those whose coordinators have answered
    /// @param found        for each of the [#queries], the slowest group in each partition
    Slowest slowest(int partition, int coordinators, Set<Integer> answered, List<Map<Integer, GroupPosition>> found) {
        if (isOfAllGroups())
            return answered.size() < coordinators
                    ? new Slowest.Unknown()
                    : known(slowest(0, partition, found), partition, found);

        Optional<GroupPosition> slowest = Optional.empty();
        for (int i = 0; i < consumers.size(); i++) {
            var group = consumers.get(i);
            if (coordinators > 0 && !answered.contains(CoordinatorRuntime.partitionOf(group, coordinators)))
                return new Slowest.Unknown();
            var position = slowest(i, partition, found).orElseGet(() -> nothingConsumed(group));
            slowest = Optional.of(slowest.map(position::slowerOf).orElse(position));
        }
        return known(slowest, partition, found);
    }

    private Slowest known(Optional<GroupPosition> slowest, int partition, List<Map<Integer, GroupPosition>> found) {
        return new Slowest.Known(
                isReadItself(partition, found) ? slowest : slowest.map(position -> nothingConsumed(position.group())));
    }

    /// Whether a group reads the topic, and not only views of it.
    private boolean isReadItself(int partition, List<Map<Integer, GroupPosition>> found) {
        for (int query = 0; query < found.size(); query += 1 + views.size())
            if (found.get(query).containsKey(partition)) return true;
        return false;
    }

    /// What was found for one of the consumers, in the topic and in its views.
    private Optional<GroupPosition> slowest(int consumer, int partition, List<Map<Integer, GroupPosition>> found) {
        int readable = 1 + views.size();
        return found.subList(consumer * readable, (consumer + 1) * readable).stream()
                .flatMap(positions -> Optional.ofNullable(positions.get(partition)).stream())
                .reduce(GroupPosition::slowerOf);
    }

    private static GroupPosition nothingConsumed(String group) {
        return new GroupPosition(group, GroupPosition.NOTHING_CONSUMED);
    }
}
