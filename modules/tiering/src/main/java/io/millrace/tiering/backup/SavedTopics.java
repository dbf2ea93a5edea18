package io.millrace.tiering.backup;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.tiering.access.StoreAccess;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// What [TopicSaving] has achieved.
///
/// @param backup  null if none was taken
/// @param logs    the offsets of the partitions whose leaders have responded
/// @param readers the groups with members, by the topic whose records they read
/// @param missing the partitions of which the backup names objects that the store lacks
/// @param problem why something may not be saved; empty if all is
public record SavedTopics(
        @Nullable Backup backup,
        Map<PartitionId, OffsetRange> logs,
        Map<Uuid, List<String>> readers,
        Set<PartitionId> missing,
        String problem) {

    /// The metadata keeps no more.
    private static final int MAX_PROBLEM_CHARS = 300;

    public static SavedTopics nothing(String problem) {
        return new SavedTopics(null, Map.of(), Map.of(), Set.of(), problem);
    }

    /// Whether a topic is known to have never had a record.
    public boolean isUnused(Topic topic) {
        var ends = ends(topic);
        return ends.size() == topic.partitions().size()
                && ends.values().stream().allMatch(end -> end == 0);
    }

    /// Whether the store is known to have every record that a topic has.
    boolean hasAllRecords(Topic topic) {
        return IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> new PartitionId(topic.id(), index))
                .allMatch(id -> {
                    var log = logs.get(id);
                    long savedEnd = backup == null
                            ? 0
                            : backup.image().remoteLogs().of(id).endOffset();
                    return log != null && !missing.contains(id) && log.end() <= Math.max(log.first(), savedEnd);
                });
    }

    /// What the metadata keeps about one of the topics.
    public Deletion deletion(Deletion.Kind kind, Topic topic, Uuid predecessor, StoreAccess access) {
        boolean hasCommitters = access.image().level().includes(ClusterLevel.PAUSED_FETCHES);
        var saved = new Deletion.Saved(
                access.context().clock().wallMs(),
                backup == null ? 0 : backup.wallMs(),
                topic.partitions().size(),
                ends(topic),
                readers.getOrDefault(topic.id(), List.of()).stream()
                        .distinct()
                        .limit(Deletion.Saved.MAX_GROUPS)
                        .toList(),
                hasCommitters ? committers(topic, access.image()) : List.of(),
                hasCommitters,
                problem.substring(0, Math.min(problem.length(), MAX_PROBLEM_CHARS)),
                access.image()
                        .config(ConfigResource.topic(topic.name()))
                        .getOrDefault(
                                TopicSettings.PARTITIONER.name(),
                                topic.splits().isEmpty() ? "" : TopicSettings.PARTITIONER.defaultText()));
        int epoch = topic.partitions().stream()
                .mapToInt(PartitionState::leaderEpoch)
                .max()
                .orElseThrow();
        return new Deletion(kind, topic.id(), topic.name(), predecessor, epoch, access.committedMs(), saved);
    }

    /// A stopped group stays a committer when the next topic of the name is deleted too.
    private List<String> committers(Topic topic, ClusterImage image) {
        var groups = backup == null ? List.<GroupOffsets>of() : backup.groups();
        var own = groups.stream()
                .filter(group -> !group.isShareGroup())
                .filter(group -> group.offsets().stream()
                        .anyMatch(entry ->
                                image.sourceId(entry.partition().topicId()).equals(topic.id())))
                .map(GroupOffsets::group);
        var earlier = UndoImage.lastDeletion(image, topic.name()).stream()
                .filter(deletion -> deletion.isRecent(image) && !ReservedTopics.isRestored(topic.id()))
                .flatMap(deletion -> deletion.saved().committers().stream());
        return Stream.concat(own, earlier)
                .distinct()
                .limit(Deletion.Saved.MAX_GROUPS)
                .toList();
    }

    private SortedMap<Integer, Long> ends(Topic topic) {
        var ends = new TreeMap<Integer, Long>();
        for (int index = 0; index < topic.partitions().size(); index++) {
            var log = logs.get(new PartitionId(topic.id(), index));
            if (log != null) ends.put(index, log.end());
        }
        return ends;
    }
}
