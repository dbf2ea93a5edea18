package io.millrace.tiering.backup;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.List;

/// What a restore needs besides the objects of partitions.
///
/// @param image      the metadata, which names the manifests of all partitions
/// @param wallMs     when the backup was taken
/// @param intervalMs the time between backups, at most, while their cluster and the store work
/// @param groups     in the order of their names; without groups that have no offsets
public record Backup(
        ClusterImage image, long wallMs, long intervalMs, List<GroupOffsets> groups, SchemaRecords schemas) {

    public Backup {
        groups = List.copyOf(groups);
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
            long end = image.remoteLogs()
                    .of(new PartitionId(image.sourceId(id.topicId()), id.index()))
                    .endOffset();
            offsets.add(new GroupOffsets.Entry(id, Math.min(entry.offset(), end), entry.metadata()));
        }
        return new GroupOffsets(group.group(), group.isShareGroup(), offsets);
    }
}
