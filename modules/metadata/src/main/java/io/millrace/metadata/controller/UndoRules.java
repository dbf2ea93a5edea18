package io.millrace.metadata.controller;

import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.command.UndoCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.TopicLock;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Decides each [UndoCommand].
///
/// Invariant: a restore replaces a topic only if its lock has lasted, so the topic has no record that is not
/// saved.
final class UndoRules {

    private UndoRules() {}

    static ControllerResult decide(ClusterImage image, UndoCommand command, TopicCreation topics) {
        if (!image.level().includes(ClusterLevel.UNDO))
            return ControllerResult.refused(
                    Errors.UNSUPPORTED_VERSION,
                    "the upgrade of the cluster is not complete; type: millrace cluster upgrade");
        var held = image.remoteLogs().undo().locks();
        return switch (command) {
            case UndoCommand.SetLocks(var locks, boolean areHeld) ->
                ControllerResult.done(locks.stream()
                        .filter(lock -> held.contains(lock) != areHeld && (!areHeld || canLast(image, lock)))
                        .<MetadataRecord>map(lock -> new MetadataRecord.TopicLockSet(lock, areHeld))
                        .toList());
            case UndoCommand.RecordDeletions(var deletions) ->
                ControllerResult.done(deletions.stream()
                        .filter(deletion -> image.topic(deletion.topic()).isPresent())
                        .<MetadataRecord>map(MetadataRecord.DeletionRecorded::new)
                        .toList());
            case UndoCommand.ReplaceTopic replace
            when ReservedTopics.contains(
                    image, replace.creation().topics().getFirst().id()) -> ControllerResult.done(List.of());
            case UndoCommand.ReplaceTopic replace ->
                held.containsAll(replace.locks())
                        ? replace(image, replace, topics)
                        : ControllerResult.refused(
                                Errors.INVALID_REQUEST,
                                "the topic may have changed since it was saved; repeat the restore");
        };
    }

    private static boolean canLast(ClusterImage image, TopicLock lock) {
        return image.node(lock.node()).filter(lock::isValidFor).isPresent() && !image.wasDeleted(lock.topic());
    }

    private static ControllerResult replace(
            ClusterImage image, UndoCommand.ReplaceTopic command, TopicCreation topics) {
        var records = new ArrayList<MetadataRecord>();
        for (var lock : command.locks())
            if (image.topic(lock.topic()).isPresent()) records.add(new MetadataRecord.TopicDeleted(lock.topic()));
        var reserved = TopicRestoreRules.reserve(
                image.after(records, image.index()), new TopicCommand.ReserveTopic(command.creation()), topics);
        // without records, it is refused or continues an earlier attempt
        if (reserved.records().isEmpty()) return reserved;

        records.addAll(reserved.records());
        var after = image.after(records, image.index());
        for (var record : command.related()) {
            if (record instanceof MetadataRecord.ViewCreated(var view)
                    && after.readableTopic(view.name()).isPresent())
                return ControllerResult.refused(
                        Errors.TOPIC_ALREADY_EXISTS, view.name() + " has just been created; repeat the restore");
            if (!exists(after, record)) records.add(record);
        }
        return ControllerResult.done(records);
    }

    private static boolean exists(ClusterImage image, MetadataRecord record) {
        return (record instanceof MetadataRecord.ConfigSet setting
                        && !image.config(setting.resource()).isEmpty())
                || (record instanceof MetadataRecord.OwnerSet owner
                        && image.owners().containsKey(owner.object()));
    }
}
