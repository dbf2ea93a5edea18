package io.millrace.tiering.backup;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Task;
import io.millrace.request.AutoTopicCreator;
import io.millrace.tiering.access.StoreAccess;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Keeps a cluster whose metadata has gone back from giving out the producer ids and schema ids of its
/// [NewerBackups] again. Belongs to the first event loop.
final class IdSkip {

    private final StoreAccess access;
    private final StoredBackups stored;
    private final AutoTopicCreator topics;
    private boolean isDone;

    IdSkip(StoreAccess access, StoredBackups stored, AutoTopicCreator topics) {
        this.access = access;
        this.stored = stored;
        this.topics = topics;
    }

    /// Skips once for as long as there are newer backups, although a running clone adds to them.
    ///
    /// @param newer the newest first
    Task<?> onCompared(List<BackupKey> newer) {
        if (newer.isEmpty()) isDone = false;
        if (newer.isEmpty() || isDone || !access.image().level().includes(ClusterLevel.CONSISTENT_BACKUPS))
            return Task.done();
        return stored.readNewest(newer).then(search -> {
            var backup = search.backup();
            var latest = backup == null ? access.image() : backup.image();
            return createSchemas(latest).then(_ -> skip(latest));
        });
    }

    /// Without recorded forks, the epoch of that topic is what tells the registry of the loss.
    private Task<?> createSchemas(ClusterImage latest) {
        if (latest.topic(TopicNameRules.SCHEMAS).isEmpty()) return Task.done();
        return topics.createSchemas(access.shard())
                .then(code -> code == Errors.NONE
                        ? Task.done()
                        : Task.failed("the topic _schemas cannot be created: " + code));
    }

    private Task<?> skip(ClusterImage latest) {
        var context = access.context();
        var command = new StoreCommand.SkipIds(
                context.nodeId(),
                latest.properties().nextProducerId(),
                context.clock().wallMs());
        return context.peers().sendCommand(command, access.loop()).then(response -> {
            if (response instanceof ControllerResponse.Refused refused)
                return Task.failed("the ids of the newer backups were not skipped: " + refused.message());
            isDone = true;
            return access.latestImage();
        });
    }
}
