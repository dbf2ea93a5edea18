package io.millrace.broker.group;

import io.millrace.config.GroupSettings;
import io.millrace.config.ResumePoints;
import io.millrace.coordinator.group.GroupStateMachine;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Queues;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Clock;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.CoordinatorRuntime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps `share.queue.topics` of each queue equal to the topics in which its group has progress, so that the
/// leaders of partitions know from the metadata alone whom retention has to wait for. One instance per event loop,
/// for the groups that the loop coordinates.
///
/// A creation records its topic itself. This class adds the topics of queues that an earlier release has created
/// or a link has copied, and those to which workers subscribe later. It removes what a deletion with Kafka's
/// requests leaves behind, and the offsets of deleted queues once their topics are gone.
public final class QueueTopicRecorder {

    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    /// A creation records a topic before the group has progress in it, so a topic is removed only after this time.
    static final long UNREAD_NS = TimeUnit.MINUTES.toNanos(1);

    /// The other groups are changed in the next rounds.
    private static final int MAX_CHANGES = 500;

    private static final Logger LOG = LoggerFactory.getLogger(QueueTopicRecorder.class);

    private record GroupTopic(String group, String topic) {}

    /// Since when the recorded topics are known not to be read.
    private Map<GroupTopic, Long> unreadSinceNs = Map.of();

    private boolean isFailing;

    /// Starts the rounds of one shard. May be called on any thread.
    public static void start(Shard shard, GroupCoordinator groups, Quorum quorum, Clock clock) {
        shard.loop().execute(() -> new QueueTopicRecorder().schedule(shard, groups, quorum, clock));
    }

    private void schedule(Shard shard, GroupCoordinator groups, Quorum quorum, Clock clock) {
        shard.loop().schedule(INTERVAL_NS, () -> {
            var read = new TreeMap<Integer, Map<String, Set<Uuid>>>();
            groups.loadedOn(shard).forEach((index, coordinator) -> read.put(index, topicsRead(coordinator)));
            var changes = changes(shard.image(), read, clock.monotonicNs());
            if (changes.isEmpty()) schedule(shard, groups, quorum, clock);
            else
                quorum.submit(new AlterConfigs(changes, false), shard.loop()).thenAccept(response -> {
                    logRefusal(response);
                    schedule(shard, groups, quorum, clock);
                });
        });
    }

    private static Map<String, Set<Uuid>> topicsRead(GroupStateMachine coordinator) {
        var read = new TreeMap<String, Set<Uuid>>();
        coordinator.forEachGroup(group -> {
            if (group instanceof ShareGroup shared)
                read.put(shared.id(), shared.statePartitions().topics().keySet());
        });
        return read;
    }

    private void logRefusal(ControllerResponse response) {
        if (!(response instanceof ControllerResponse.ConfigsAltered(var results))) return;
        var refused =
                results.stream().filter(each -> each.code() != Errors.NONE).findFirst();
        if (refused.isPresent() && !isFailing)
            LOG.warn("the topics of a queue cannot be recorded, so retention may not wait for it: {}", refused.get());
        isFailing = refused.isPresent();
    }

    /// @param read for each loaded coordinator, by its partition of `__consumer_offsets`: the topics and views of
    ///             its share groups
    List<ConfigEdits> changes(ClusterImage image, Map<Integer, Map<String, Set<Uuid>>> read, long nowNs) {
        var earlier = unreadSinceNs;
        unreadSinceNs = new HashMap<>();
        var offsets = image.topic(TopicNameRules.CONSUMER_OFFSETS).orElse(null);
        if (offsets == null
                || read.isEmpty()
                || !image.level().includes(ClusterLevel.KEPT_JOBS)
                || image.remoteLogs().isRestoring()) return List.of();
        var groups = new TreeSet<>(image.queues().recorded());
        read.values().forEach(coordinated -> groups.addAll(coordinated.keySet()));
        var changes = new ArrayList<ConfigEdits>();
        for (var group : groups) {
            var coordinated = read.get(
                    CoordinatorRuntime.partitionOf(group, offsets.partitions().size()));
            if (coordinated == null) continue;
            var edits = new ArrayList<ConfigEdit>();
            editOfTopics(image, group, coordinated.get(group), earlier, nowNs).ifPresent(edits::add);
            editOfOffsets(image, group).ifPresent(edits::add);
            if (!edits.isEmpty() && changes.size() < MAX_CHANGES)
                changes.add(new ConfigEdits(ConfigResource.group(group), edits));
        }
        return changes;
    }

    /// @param ids the topics and views that the group reads; null if there is no such share group
    private Optional<ConfigEdit> editOfTopics(
            ClusterImage image, String group, @Nullable Set<Uuid> ids, Map<GroupTopic, Long> earlier, long nowNs) {
        var own = image.config(ConfigResource.group(group));
        if (!GroupSettings.isQueue(own.keySet())) return Optional.empty();
        var setting = GroupSettings.QUEUE_TOPICS.name();
        var recorded = Queues.topicsOf(image, group);
        if (ids == null && recorded.isEmpty() && own.containsKey(setting))
            return Optional.of(new ConfigEdit(setting, Op.DELETE, null));
        var missing = new TreeSet<String>();
        if (ids != null) for (var id : ids) image.readableTopic(id).ifPresent(topic -> missing.add(topic.name()));
        var unread = new ArrayList<String>();
        for (var topic : recorded) {
            if (missing.remove(topic)) continue;
            var key = new GroupTopic(group, topic);
            long sinceNs = earlier.getOrDefault(key, nowNs);
            unreadSinceNs.put(key, sinceNs);
            if (nowNs - sinceNs >= UNREAD_NS) unread.add(topic);
        }
        if (!missing.isEmpty()) return Optional.of(new ConfigEdit(setting, Op.APPEND, String.join(",", missing)));
        return unread.isEmpty()
                ? Optional.empty()
                : Optional.of(new ConfigEdit(setting, Op.SUBTRACT, String.join(",", unread)));
    }

    private static Optional<ConfigEdit> editOfOffsets(ClusterImage image, String group) {
        var setting = GroupSettings.QUEUE_RESUME.name();
        var text = image.config(ConfigResource.group(group)).get(setting);
        boolean isObsolete = text != null
                && ResumePoints.parse(text).byTopic().keySet().stream()
                        .noneMatch(
                                id -> image.readableTopic(Uuid.fromString(id)).isPresent());
        return isObsolete ? Optional.of(new ConfigEdit(setting, Op.DELETE, null)) : Optional.empty();
    }
}
