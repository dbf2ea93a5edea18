package io.millrace.tiering.restore;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.store.ObjectStore;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.Steps;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.read.StoredObjects;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// What a restore makes of a backup, given what the store really has.
///
/// @param backup with the remote logs of `logs`, and leader epochs that no object exceeds
/// @param logs   of all partitions that may be tiered
public record RestorePlan(Backup backup, Map<PartitionId, RestoredLog> logs) {

    private static final int PARTITIONS_AT_A_TIME = 16;

    /// Changes nothing in the store.
    ///
    /// @param isReadOnly then the plan needs no [#write]
    public static Promise<StoreResult<RestorePlan>> of(
            Backup backup, ObjectStore store, Executor loop, boolean isReadOnly) {
        return of(backup, _ -> true, store, loop, isReadOnly);
    }

    /// The same for some topics. Transactions are whole within these, whatever the store has of other topics.
    public static Promise<StoreResult<RestorePlan>> of(
            Backup backup, Predicate<Topic> isWanted, ObjectStore store, Executor loop, boolean isReadOnly) {
        var logs = new LinkedHashMap<PartitionId, RestoredLog>();
        return Steps.forEachConcurrently(
                        partitions(backup.image(), isWanted),
                        PARTITIONS_AT_A_TIME,
                        partition -> IntactLogSearch.run(
                                        new StoredObjects(store, loop, partition), backup.image(), !isReadOnly)
                                .map(result -> result.map(log -> logs.put(partition, log) == null)))
                .map(result ->
                        result.map(_ -> new RestorePlan(backup.withImage(imageWith(backup.image(), logs)), logs)));
    }

    private static List<PartitionId> partitions(ClusterImage image, Predicate<Topic> isWanted) {
        return image.topics().stream()
                .filter(isWanted)
                .filter(topic -> !topic.isInternal() && !topic.name().equals(TopicNameRules.SCHEMAS))
                .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                        .mapToObj(index -> new PartitionId(topic.id(), index)))
                .toList();
    }

    private static ClusterImage imageWith(ClusterImage image, Map<PartitionId, RestoredLog> logs) {
        var records = new ArrayList<MetadataRecord>();
        logs.forEach((partition, log) -> {
            var state = image.partition(partition).orElseThrow();
            if (log.highestEpoch() > state.leaderEpoch())
                records.add(new MetadataRecord.PartitionChanged(
                        partition.topicId(), partition.index(), state.inEpoch(log.highestEpoch())));
            if (!log.remote().equals(image.remoteLogs().of(partition)))
                records.add(new MetadataRecord.RemoteLogSet(partition, log.remote()));
        });
        return image.after(records, image.index());
    }

    /// Adds what the restored cluster needs to the store. Can be repeated, and does not disturb the owner of the store.
    public Promise<StoreResult<Boolean>> write(String clusterId) {
        return Steps.forEachConcurrently(List.copyOf(logs.values()), PARTITIONS_AT_A_TIME, log -> log.write(clusterId));
    }
}
