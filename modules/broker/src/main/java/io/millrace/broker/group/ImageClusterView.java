package io.millrace.broker.group;

import io.millrace.config.ConfigKey;
import io.millrace.config.GroupSettings;
import io.millrace.coordinator.assign.GroupSpec;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.GroupCommand.MetadataChanged;
import io.millrace.coordinator.txn.TransactionMetadata.Times;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.ImageDelta;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Adapts a cluster metadata image to the [ClusterView] of the group coordinator. Copies nothing: images are
/// immutable.
///
/// @param pausesFetches see [ClusterView#pausesFetches]
record ImageClusterView(ClusterImage image, boolean pausesFetches) implements ClusterView {

    /// Returns the command that notifies groups of this image, or empty if the image changes neither partitions
    /// nor splits nor settings that concern groups.
    Optional<MetadataChanged> metadataChanged(ImageDelta delta) {
        var topics = new TreeSet<String>();
        delta.created().forEach(topic -> topics.add(topic.name()));
        delta.deleted().forEach(topic -> topics.add(topic.name()));
        var grown = new TreeMap<String, Integer>();
        boolean hasSplitChanged = false;
        for (var changed : delta.changed()) {
            hasSplitChanged |= !changed.before().splits().equals(changed.now().splits());
            if (hasSameReplicas(changed.before(), changed.now())) continue;
            var names = new ArrayList<>(List.of(changed.now().name()));
            for (var view : image.viewsOf(changed.now().id())) names.add(view.name());
            topics.addAll(names);
            if (changed.now().splits().all().size()
                    > changed.before().splits().all().size())
                for (var name : names)
                    grown.put(name, changed.before().partitions().size());
        }
        delta.createdViews().forEach(view -> topics.add(view.name()));
        delta.deletedViews().forEach(view -> topics.add(view.name()));
        if (delta.levelChanged()) image.views().forEach(view -> topics.add(view.name()));
        boolean hasSettings =
                delta.levelChanged() || delta.configs().stream().anyMatch(resource -> concernsGroups(image, resource));
        boolean mayHaveOlderBroker = delta.nodesChanged() && !image.level().includes(ClusterLevel.PAUSED_FETCHES);
        if (topics.isEmpty() && !hasSplitChanged && !hasSettings && !mayHaveOlderBroker) return Optional.empty();
        return Optional.of(new MetadataChanged(this, topics, grown));
    }

    private static boolean concernsGroups(ClusterImage image, ConfigResource resource) {
        return resource.kind() == ConfigResource.Kind.GROUP
                || image.topic(resource.name())
                        .filter(topic -> !topic.splits().isEmpty())
                        .isPresent();
    }

    /// Compares partition counts and replicas only: assignments do not depend on leaders or the ISR.
    private static boolean hasSameReplicas(
            io.millrace.metadata.image.Topic before, io.millrace.metadata.image.Topic now) {
        if (before.partitions().size() != now.partitions().size()) return false;
        for (int i = 0; i < now.partitions().size(); i++) {
            var replicas = now.partitions().get(i).replicas();
            if (!replicas.equals(before.partitions().get(i).replicas())) return false;
        }
        return true;
    }

    @Override
    public long version() {
        return image.index();
    }

    @Override
    public @Nullable Topic topic(String name) {
        return image.readableTopic(name).map(this::toTopic).orElse(null);
    }

    @Override
    public @Nullable Topic topic(Uuid id) {
        return image.readableTopic(id).map(this::toTopic).orElse(null);
    }

    @Override
    public Collection<String> topicNames() {
        return image.readableTopics().stream()
                .map(io.millrace.metadata.image.Topic::name)
                .toList();
    }

    @Override
    public @Nullable Topic shareableTopic(String name) {
        return image.shareableTopic(name).map(this::toTopic).orElse(null);
    }

    private Topic toTopic(io.millrace.metadata.image.Topic topic) {
        int partitions = topic.partitions().size();
        boolean isView = image.view(topic.id()).isPresent();
        return new Topic(
                topic.name(),
                topic.id(),
                new GroupSpec.Topic(partitions, racks(topic.partitions())),
                isView,
                topic.splits());
    }

    /// The racks of each partition's replicas; empty if no node has a rack.
    private List<Set<String>> racks(List<PartitionState> partitions) {
        if (image.nodes().stream().map(Node::rack).allMatch(String::isEmpty)) return List.of();
        var all = new ArrayList<Set<String>>(partitions.size());
        for (var partition : partitions) {
            var racks = new LinkedHashSet<String>();
            for (int replica : partition.replicas()) {
                image.node(replica)
                        .map(Node::rack)
                        .filter(rack -> !rack.isEmpty())
                        .ifPresent(racks::add);
            }
            all.add(racks);
        }
        return all;
    }

    @Override
    public Times times(String group) {
        var configs = image.config(ConfigResource.group(group));
        if (configs.isEmpty()) return Times.UNSET;
        return new Times(
                intConfig(configs, GroupSettings.CONSUMER_SESSION_MS),
                intConfig(configs, GroupSettings.CONSUMER_HEARTBEAT_MS),
                intConfig(configs, GroupSettings.CONSUMER_ASSIGNMENT_MS));
    }

    @Override
    public Times shareTimes(String group) {
        var configs = image.config(ConfigResource.group(group));
        if (configs.isEmpty()) return Times.UNSET;
        return new Times(
                intConfig(configs, GroupSettings.SHARE_SESSION_MS),
                intConfig(configs, GroupSettings.SHARE_HEARTBEAT_MS),
                intConfig(configs, GroupSettings.SHARE_ASSIGNMENT_MS));
    }

    @Override
    public Map<String, String> settings(String group) {
        return image.config(ConfigResource.group(group));
    }

    @Override
    public boolean waitsAtSplits(String group) {
        return GroupSettings.waitsAtSplits(group, settings(group).get(GroupSettings.SPLIT_WAIT.name()));
    }

    @Override
    public boolean holdsLaterGroups(Uuid topic) {
        return image.topic(image.sourceId(topic))
                .map(source -> image.ownPolicy(source.name()).holdsLaterGroups())
                .orElse(true);
    }

    private static int intConfig(Map<String, String> configs, ConfigKey<Integer> key) {
        var value = configs.get(key.name());
        return value == null ? -1 : key.parse(value);
    }
}
