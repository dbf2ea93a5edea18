package io.millrace.metadata.controller;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.Verification;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Decides the beginning and the end of the restore of one topic.
///
/// Invariant: the topic has no leaders in between, so no client writes at the offsets of restored records.
final class TopicRestoreRules {

    private TopicRestoreRules() {}

    static ControllerResult reserve(ClusterImage image, TopicCommand.ReserveTopic command, TopicCreation topics) {
        if (!image.level().includes(ClusterLevel.CONSISTENT_BACKUPS))
            return ControllerResult.refused(
                    Errors.UNSUPPORTED_VERSION,
                    "the upgrade of the cluster is not complete; type: millrace cluster upgrade");
        var wanted = command.creation().topics().getFirst();
        var earlier = image.topic(wanted.name()).map(Topic::id).filter(id -> ReservedTopics.contains(image, id));
        if (earlier.isPresent() && ReservedTopics.haveSameSource(earlier.get(), wanted.id()))
            return ControllerResult.done(List.of());
        var records = new ArrayList<MetadataRecord>();
        earlier.ifPresent(id -> records.add(new MetadataRecord.TopicDeleted(id)));
        var result = topics.create(image.after(records, image.index()), command.creation());
        var created =
                ((ControllerResponse.TopicsCreated) result.response()).topics().getFirst();
        if (created.code() != Errors.NONE)
            return ControllerResult.refused(created.code(), String.valueOf(created.message()));
        for (var record : result.records()) records.add(withoutLeader(record));
        records.add(new MetadataRecord.BackupAwaited(wanted.id(), true));
        return ControllerResult.done(records);
    }

    /// Any replica may lead later, since all records are in the store.
    private static MetadataRecord withoutLeader(MetadataRecord record) {
        return record instanceof MetadataRecord.PartitionCreated(var topic, int index, var state)
                ? new MetadataRecord.PartitionCreated(
                        topic,
                        index,
                        new PartitionState(
                                state.replicas(), List.of(), state.replicas(), PartitionState.NO_LEADER, 0, 0))
                : record;
    }

    static ControllerResult fill(ClusterImage image, TopicCommand.FillTopic command) {
        var id = command.topic();
        var source = ClusterImage.EMPTY.after(command.source(), 0);
        var logs = source.remoteLogs().ofTopic(id);
        if (logs.equals(image.remoteLogs().ofTopic(id))) return ControllerResult.done(List.of());
        if (!ReservedTopics.contains(image, id))
            return ControllerResult.refused(
                    Errors.INVALID_REQUEST, "the new topic was deleted, or another restore has completed it");
        var records = new ArrayList<MetadataRecord>();
        logs.forEach((index, log) -> {
            var partition = new PartitionId(id, index);
            var state = image.partition(partition).orElseThrow();
            int epoch = Math.max(
                    state.leaderEpoch() + 1,
                    source.partition(partition).orElseThrow().leaderEpoch());
            // the logs of replicas that have restarted are empty, and need no comparison
            records.add(new MetadataRecord.PartitionChanged(
                    id, index, state.with(Verification.NONE).inEpoch(epoch)));
            records.add(new MetadataRecord.RemoteLogSet(partition, log));
        });
        for (var split : source.topic(id).orElseThrow().splits().all())
            records.add(new MetadataRecord.SplitChanged(id, split));
        var deadLetters = source.provenance().deadLetterTopics().get(id);
        if (deadLetters != null) records.add(new MetadataRecord.DeadLetterSourcesSet(id, deadLetters));
        records.add(new MetadataRecord.BackupAwaited(id, false));
        var isrRules = new LeaderAndIsrRules(image.after(records, image.index()));
        records.addAll(isrRules.applyToAll(isrRules::withCurrentNodes));
        return ControllerResult.done(records);
    }
}
