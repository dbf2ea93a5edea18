package io.millrace.client.topic;

import io.millrace.client.RequestSender;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Step;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Deletes all delayed records of a topic that wait.
///
/// @param topicId     that the topic must have, or `Uuid.ZERO_UUID`
/// @param needsBackup see [Step#ifUndoable]
public record PurgeDelayedRecords(String topic, Uuid topicId, boolean needsBackup) implements Step {

    /// Deletes them also if the object store has not got them.
    public PurgeDelayedRecords(String topic, Uuid topicId) {
        this(topic, topicId, false);
    }

    @Override
    public String description() {
        return "delete the delayed records of topic " + topic;
    }

    @Override
    public List<Permission> permissions() {
        return List.of(Permission.onTopic(Operation.DELETE, topic));
    }

    @Override
    public List<Effect> effects() {
        return List.of(new Effect.DelayedRecordsDeleted(topic));
    }

    @Override
    public PurgeDelayedRecords ifUndoable() {
        return new PurgeDelayedRecords(topic, topicId, true);
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        purge(kafka);
    }

    /// Runs the step, and returns the number of deleted records.
    public long purge(RequestSender kafka) throws IOException, InterruptedException {
        return DelayedRecordQueries.of(kafka).purge(topic, topicId, needsBackup);
    }
}
