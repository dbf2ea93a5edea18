package io.millrace.metadata.controller;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.command.StoreCommand.AdvanceStoreClock;
import io.millrace.metadata.command.StoreCommand.RemoteLogChange;
import io.millrace.metadata.command.StoreCommand.UpdateRemoteLogs;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.StoreClockSet;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.StoreClock;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Decides changes of remote logs and of the clock of the object store.
///
/// Invariants: only the leader of the current epoch changes a remote log; neither its start nor its end goes back;
/// its objects begin at or before its start. The remote logs of followed topics change only with their backups.
/// For the time after a recovery of the quorum, see [AdoptedTopics].
final class StoreRules {

    private StoreRules() {}

    static ControllerResult decide(ClusterImage image, StoreCommand command) {
        if (!image.level().includes(ClusterLevel.OBJECT_STORAGE))
            return ControllerResult.refused(Errors.UNSUPPORTED_VERSION, "the upgrade of the cluster is not complete");
        if (command instanceof StoreCommand.AdvanceStoreClockFrom(long forkId, long index, var _)
                && (forkId != image.properties().forkId() || index > image.index()))
            return ControllerResult.refused(Errors.INVALID_REQUEST, "the sender has other metadata than the quorum");
        var records = switch (command) {
            case UpdateRemoteLogs update -> update(image, update);
            case AdvanceStoreClock(var clock) -> advance(image, clock);
            case StoreCommand.AdvanceStoreClockFrom from -> advance(image, from.clock());
            case StoreCommand.CompleteRestore() ->
                image.remoteLogs().isRestoring()
                        ? List.<MetadataRecord>of(new MetadataRecord.RestoringSet(false))
                        : List.<MetadataRecord>of();
            case StoreCommand.FollowTopics(var source) ->
                FollowedTopics.decide(image, ClusterImage.EMPTY.after(source, 0));
            case StoreCommand.FollowUsers(var users, var source) ->
                FollowedUsers.decide(image, users, ClusterImage.EMPTY.after(source, 0));
            case StoreCommand.AdoptTopics(var source) ->
                AdoptedTopics.decide(image, ClusterImage.EMPTY.after(source, 0));
            case StoreCommand.SkipIds skip -> SkippedEpochs.afterRollback(image, skip);
            case StoreCommand.CompleteRecovery(long clockMs) -> AdoptedTopics.complete(image, clockMs);
        };
        return new ControllerResult(records, new ControllerResponse.Done());
    }

    private static List<MetadataRecord> advance(ClusterImage image, StoreClock proposed) {
        if (image.remoteLogs().isRecovering()) return List.of();
        var before = image.remoteLogs().clock();
        var after = before.merge(proposed);
        return after.equals(before) ? List.of() : List.of(new StoreClockSet(after));
    }

    private static List<MetadataRecord> update(ClusterImage image, UpdateRemoteLogs command) {
        var changed = new LinkedHashMap<PartitionId, RemoteLog>();
        for (var change : command.changes()) {
            if (!isLeader(image, command.leader(), change)) continue;
            if (image.remoteLogs().followed().contains(change.partition().topicId())) continue;
            var before =
                    changed.getOrDefault(change.partition(), image.remoteLogs().of(change.partition()));
            var after = apply(before, change);
            if (!after.equals(before)) changed.put(change.partition(), after);
        }
        var records = new ArrayList<MetadataRecord>();
        changed.forEach((partition, log) -> records.add(new RemoteLogSet(partition, log)));
        return records;
    }

    private static boolean isLeader(ClusterImage image, int node, RemoteLogChange change) {
        return image.partition(change.partition())
                .filter(state -> state.leader() == node && state.leaderEpoch() == change.leaderEpoch())
                .isPresent();
    }

    /// A change is applied whole or not at all.
    private static RemoteLog apply(RemoteLog before, RemoteLogChange change) {
        long start = Math.max(before.startOffset(), change.startOffset());
        var replacement = change.replacement();
        if (replacement == null) return new RemoteLog(before.version(), start, before.objects());
        if (replacement.expectedVersion() != before.version()) return before;
        var objects = replacement.objects();
        var after = new RemoteLog(before.version() + 1, start, objects);
        boolean isValid =
                objects == null || (objects.offsets().first() <= start && after.endOffset() >= before.endOffset());
        return isValid ? after : before;
    }
}
