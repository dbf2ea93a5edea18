package io.millrace.tiering.restore;

import io.millrace.config.TopicPolicy;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.store.ObjectStore;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.cut.Rollback;
import io.millrace.tiering.delay.DelayLogStore;
import io.millrace.tiering.garbage.IdSet;
import io.millrace.tiering.garbage.Notes;
import io.millrace.tiering.read.StoredObjects;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// What a restore makes of a backup, given what the store really has.
///
/// @param backup with the remote logs of `logs`, and leader epochs that no object exceeds
/// @param logs   of all partitions that may be tiered
public record RestorePlan(
        Backup backup, Map<PartitionId, RestoredLog> logs, Findings findings, ObjectStore store, Executor loop) {

    /// What the operator must know, besides the warnings of each log.
    ///
    /// @param rolledBackTopics those that give up records which the store has, so that transactions are whole
    /// @param rolledBackGroups those that go back with such transactions
    /// @param delayedRecords   how many come back, by topic
    /// @param warnings         each without a capital letter or a full stop
    public record Findings(
            List<String> rolledBackTopics,
            List<String> rolledBackGroups,
            SortedMap<String, Long> delayedRecords,
            List<String> warnings) {}

    private static final int PARTITIONS_AT_A_TIME = 16;

    /// Changes nothing in the store.
    ///
    /// @param isReadOnly then the plan needs no [#write]
    public static Task<RestorePlan> of(
            Backup backup, ObjectStore store, Executor loop, boolean isReadOnly, RestoreProgress progress) {
        return of(isReadOnly ? backup : withDeletedInput(backup), _ -> true, store, loop, isReadOnly, progress);
    }

    /// The same for some topics. Transactions are whole within these, whatever the store has of other topics.
    public static Task<RestorePlan> of(
            Backup backup,
            Predicate<Topic> isWanted,
            ObjectStore store,
            Executor loop,
            boolean isReadOnly,
            RestoreProgress progress) {
        var logs = new LinkedHashMap<PartitionId, RestoredLog>();
        var partitions = Backup.partitions(backup.image(), isWanted);
        var searched = LogTurns.forEach(
                partitions,
                PARTITIONS_AT_A_TIME,
                backup.image().remoteLogs()::of,
                progress.pass(
                        "checking objects",
                        partitions.size(),
                        partition -> IntactLogSearch.run(
                                        new StoredObjects(store, loop, partition), backup.image(), !isReadOnly)
                                .map(log -> logs.put(partition, log) == null)));
        return searched.then(_ -> {
            var reconciliation = new Reconciliation(backup, logs, progress);
            var reconciled =
                    isReadOnly ? reconciliation.runReadOnly() : reconciliation.run(new DelayLogStore(store, loop));
            return reconciled.map(planned -> new RestorePlan(
                    planned.withImage(imageWith(backup.image(), logs)),
                    logs,
                    reconciliation.findings(planned),
                    store,
                    loop));
        });
    }

    /// Moves start offsets back to the input that groups read again, as far as the objects have it. A log that stays
    /// empty gives its objects up: they are not verified, so no upload may continue their manifest.
    private static Backup withDeletedInput(Backup backup) {
        var recent = backup.recent();
        if (recent == null) return backup;
        var image = backup.image();
        var rollback = Rollback.of(recent.cuts(), image);
        var records = new ArrayList<MetadataRecord>();
        for (var id : Backup.partitions(image, _ -> true)) {
            var log = image.remoteLogs().of(id);
            var objects = log.objects();
            if (objects == null || objects.offsets().end() < log.startOffset()) continue;
            long start = Math.max(rollback.inputStart(id), objects.offsets().first());
            if (start < log.startOffset())
                records.add(new MetadataRecord.RemoteLogSet(id, new RemoteLog(log.version(), start, objects)));
            else if (!log.hasRecords())
                records.add(new MetadataRecord.RemoteLogSet(id, new RemoteLog(log.version(), log.startOffset(), null)));
        }
        return backup.withImage(image.after(records, image.index()));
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
    public Task<?> write(String clusterId, RestoreProgress progress) {
        var deleted = backup.image().records().stream()
                .flatMap(record ->
                        record instanceof MetadataRecord.TopicTombstone(var topic) ? Stream.of(topic) : Stream.empty());
        var restored = logs.keySet().stream().map(PartitionId::topicId).distinct();
        var topics = Stream.concat(deleted, restored).mapToLong(IdSet::idOf);
        var note = new Notes(store, loop, clusterId).keptTopics();
        return note.write(new IdSet(LongStream.concat(LongStream.of(0), topics)))
                .then(_ -> LogTurns.forEach(
                        List.copyOf(logs.values()),
                        Reconciliation.LOGS_AT_A_TIME,
                        RestoredLog::remote,
                        progress.pass(
                                "adopting objects",
                                logs.size(),
                                log -> log.write(
                                        clusterId, !isCompacted(log.stored().partition())))));
    }

    /// Within minutes, a compaction would replace all the objects that a second restore needs.
    private boolean isCompacted(PartitionId partition) {
        var topic = backup.image().topic(partition.topicId()).orElseThrow();
        return TopicPolicy.of(new TopicSource(backup, topic, null).values()).isCompacted();
    }
}
