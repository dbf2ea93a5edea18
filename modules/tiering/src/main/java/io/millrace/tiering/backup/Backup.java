package io.millrace.tiering.backup;

import io.millrace.client.deadletter.RedriveProgress;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.tiering.cut.CommitSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What a restore needs besides the objects of partitions.
///
/// @param image         the metadata, which names the manifests of all partitions
/// @param wallMs        when the backup was taken
/// @param intervalMs    the time between backups, at most, while their cluster and the store work
/// @param groups        in the order of their names; without groups that have no offsets
/// @param topicDefaults what topics inherit on the node that took the backup, by the names of topic settings. Has
///                      only what is configured; null in a backup of format 1
/// @param recent        null before [ClusterLevel#CONSISTENT_BACKUPS]
public record Backup(
        ClusterImage image,
        long wallMs,
        long intervalMs,
        List<GroupOffsets> groups,
        SchemaRecords schemas,
        @Nullable Map<String, String> topicDefaults,
        @Nullable RecentHistory recent) {

    public Backup {
        groups = List.copyOf(groups);
        if (topicDefaults != null) topicDefaults = Collections.unmodifiableMap(new TreeMap<>(topicDefaults));
    }

    /// Without a [RecentHistory].
    public Backup(
            ClusterImage image,
            long wallMs,
            long intervalMs,
            List<GroupOffsets> groups,
            SchemaRecords schemas,
            @Nullable Map<String, String> topicDefaults) {
        this(image, wallMs, intervalMs, groups, schemas, topicDefaults, null);
    }

    public Backup withRecent(@Nullable RecentHistory other) {
        return new Backup(image, wallMs, intervalMs, groups, schemas, topicDefaults, other);
    }

    public Backup withGroups(List<GroupOffsets> others) {
        return new Backup(image, wallMs, intervalMs, others, schemas, topicDefaults, recent);
    }

    /// Replaces the offsets of some consumer groups.
    public Backup withOffsets(Map<String, List<CommitSet.Offset>> offsets) {
        var byName = new TreeMap<String, GroupOffsets>();
        for (var group : groups) byName.put(group.group(), group);
        offsets.forEach((name, ofGroup) -> byName.put(name, GroupOffsets.ofConsumerGroup(name, ofGroup)));
        return withGroups(byName.values().stream()
                .filter(group -> !group.offsets().isEmpty())
                .toList());
    }

    public Backup withImage(ClusterImage other) {
        return new Backup(other, wallMs, intervalMs, groups, schemas, topicDefaults, recent);
    }

    /// The partitions that may be tiered.
    public static List<PartitionId> partitions(ClusterImage image, Predicate<Topic> isWanted) {
        return image.topics().stream()
                .filter(isWanted)
                .filter(topic -> !topic.isInternal() && !topic.name().equals(TopicNameRules.SCHEMAS))
                .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                        .mapToObj(index -> new PartitionId(topic.id(), index)))
                .toList();
    }

    /// The offsets with which groups continue after a restore.
    ///
    /// Invariant: none is beyond the restored end of its partition. Otherwise its group would skip new records.
    public List<GroupOffsets> restoredGroups() {
        return groups.stream()
                .map(this::restored)
                .filter(group -> !group.offsets().isEmpty())
                .toList();
    }

    private GroupOffsets restored(GroupOffsets group) {
        var offsets = new ArrayList<GroupOffsets.Entry>();
        for (var entry : group.offsets()) {
            var id = entry.partition();
            if (image.readableTopic(id.topicId())
                    .flatMap(topic -> topic.partition(id.index()))
                    .isEmpty()) continue;
            var log = image.remoteLogs().of(new PartitionId(image.sourceId(id.topicId()), id.index()));
            long end = log.endOffset();
            long skippedEnd = Math.min(entry.skippedEnd(), end);
            offsets.add(new GroupOffsets.Entry(
                    id,
                    Math.min(entry.offset(), end),
                    restoredMetadata(group.group(), entry, end),
                    skippedEnd > log.startOffset() ? skippedEnd : 0,
                    entry.state() == null ? null : entry.state().before(end)));
        }
        return new GroupOffsets(group.group(), group.isShareGroup(), offsets);
    }

    /// The metadata of a redrive has further offsets. That of other groups means nothing to the cluster.
    private String restoredMetadata(String group, GroupOffsets.Entry entry, long end) {
        var topic = image.readableTopic(entry.partition().topicId()).orElseThrow();
        if (!group.equals(RedriveProgress.groupOf(topic.name()))) return entry.metadata();
        var progress = RedriveProgress.of(entry.offset(), entry.metadata());
        progress.truncate(end);
        return progress.metadata();
    }
}
