package io.millrace.metadata.command;

import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.TopicLock;
import java.util.List;

/// Commands with which deletions are prepared and undone. Response: [ControllerResponse.Done], or a refusal.
public sealed interface UndoCommand extends ControllerCommand {

    /// Takes or releases locks. A lock that could not last is not taken.
    record SetLocks(List<TopicLock> locks, boolean areHeld) implements UndoCommand {}

    /// Deletions of topics that are gone already are left out.
    record RecordDeletions(List<Deletion> deletions) implements UndoCommand {}

    /// Like [TopicCommand.ReserveTopic], but deletes the topics that are in the way, and brings back what belongs
    /// to the new topic.
    ///
    /// @param locks   must all be held; their topics are deleted
    /// @param related records of views, owners and the settings of groups. They replace nothing that exists
    record ReplaceTopic(TopicCommand.CreateTopics creation, List<TopicLock> locks, List<MetadataRecord> related)
            implements UndoCommand {}
}
