package io.millrace.link.sync;

import io.millrace.config.ConfigSource;
import io.millrace.config.GroupSettings;
import io.millrace.config.SettingRegistry;
import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.link.cluster.GroupOffset;
import io.millrace.link.cluster.GroupRequests;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Task;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Copies the settings of share groups, their start offsets, and the states of later records if the source has
/// told them.
///
/// Invariant: a start offset goes back only if it is the offset that this node has copied last. So a group that
/// has moved keeps its progress.
final class ShareGroupSync {

    private static final String PAUSED = GroupSettings.SHARE_PAUSED.name();

    private final LocalCluster cluster;
    private final SourceCluster source;
    private final Map<String, Map<TopicPartition, Long>> copied = new HashMap<>();

    /// The groups whose pause at the source has been copied.
    private final Set<String> paused = new HashSet<>();

    ShareGroupSync(LocalCluster cluster, SourceCluster source) {
        this.cluster = cluster;
        this.source = source;
    }

    /// See [OffsetWriter].
    Task<Boolean> copy(Link link, String group, List<GroupOffset> offsets) {
        // The settings come first: while the source is asked for them, the group may advance here.
        var located = copySettings(link, group)
                .then(_ -> cluster.createInternal(TopicNameRules.SHARE_GROUP_STATE)
                        .then(_ -> GroupRequests.locate(cluster, group, true)));
        var current = located.then(local -> GroupRequests.offsets(cluster, local, _ -> true, false));
        return current.then(local -> write(group, offsets, local));
    }

    private Task<Boolean> write(String group, List<GroupOffset> offsets, List<GroupOffset> local) {
        var starts = new HashMap<TopicPartition, Long>();
        for (var offset : local) starts.put(offset.partition(), offset.offset());
        var last = copied.computeIfAbsent(group, _ -> new HashMap<>());
        var changed = new ArrayList<GroupOffset>();
        for (var offset : offsets) {
            long start = starts.getOrDefault(offset.partition(), -1L);
            if (offset.offset() == start) last.put(offset.partition(), start);
            var addition = offset.with(stateOf(offset));
            if (offset.offset() < start && last.getOrDefault(offset.partition(), -1L) == start)
                changed.add(offset.with(null));
            else if (addition.end() > start) changed.add(addition);
        }
        return OffsetWriter.setStartOffsets(cluster, group, changed).onSuccess(isWritten -> {
            if (isWritten) changed.forEach(offset -> last.put(offset.partition(), offset.offset()));
        });
    }

    /// A start offset alone is sent as a state too, so that it takes back nothing that the gate has just copied.
    /// Null while some nodes would ignore a state.
    private @Nullable ShareState stateOf(GroupOffset offset) {
        if (!cluster.image().level().includes(ClusterLevel.COMPLETE_CUTOVERS)) return null;
        if (offset.state() != null) return offset.state();
        var progress = new Progress(OffsetSet.EMPTY, Math.min(offset.skippedEnd(), offset.offset()));
        return new ShareState(0, 0, offset.offset(), 0, List.of(), progress);
    }

    /// With a prefix, the group may run in both clusters, so only the settings that it lacks here are copied. A
    /// value that this cluster refuses is left out.
    private Task<?> copySettings(Link link, String group) {
        if (link.mode() == Link.Mode.ENDED) return Task.done();
        return SourceSnapshot.describeConfigs(source, ConfigResource.Kind.GROUP, List.of(group))
                .then(results -> {
                    var resource = ConfigResource.group(group);
                    var own = cluster.image().config(resource);
                    var edits = results.stream()
                            .flatMap(result -> result.configs().stream())
                            .filter(entry -> entry.configSource() == ConfigSource.GROUP.id()
                                    && entry.value() != null
                                    && !GroupSettings.isOfOneCluster(entry.name())
                                    && !entry.name().equals(PAUSED)
                                    && SettingRegistry.key(SettingRegistry.Scope.GROUP, entry.name()) != null)
                            .filter(entry -> link.spec().prefix().isEmpty()
                                    ? !entry.value().equals(own.get(entry.name()))
                                    : !own.containsKey(entry.name()))
                            .map(entry ->
                                    new ConfigCommand.ConfigEdit(entry.name(), ConfigCommand.Op.SET, entry.value()))
                            .toList();
                    var followed = link.spec().prefix().isEmpty() ? results : List.<DescribeConfigsResult>of();
                    return Task.collect(edits, edit -> change(group, edit))
                            .then(_ -> Task.collect(followed, result -> followPause(group, result)));
                });
    }

    /// A queue that moves here must not be resumed by that. Only changes at the source follow, so that the link
    /// does not undo a pause or resumption in this cluster.
    private Task<?> followPause(String group, DescribeConfigsResult source) {
        if (source.errorCode() != Errors.NONE.code()) return Task.done();
        boolean isPaused = source.configs().stream()
                .anyMatch(entry -> entry.name().equals(PAUSED) && "true".equals(entry.value()));
        if (isPaused == paused.contains(group)) return Task.done();
        var edit = isPaused
                ? new ConfigCommand.ConfigEdit(PAUSED, ConfigCommand.Op.SET, "true")
                : new ConfigCommand.ConfigEdit(PAUSED, ConfigCommand.Op.DELETE, null);
        return change(group, edit).onSuccess(_ -> {
            if (isPaused) paused.add(group);
            else paused.remove(group);
        });
    }

    private Task<?> change(String group, ConfigCommand.ConfigEdit edit) {
        var edits = new ConfigCommand.ConfigEdits(ConfigResource.group(group), List.of(edit));
        return cluster.change(new ConfigCommand.AlterConfigs(List.of(edits), false));
    }

    void forget(String group) {
        copied.remove(group);
        paused.remove(group);
    }
}
