package io.millrace.tiering.backup;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.controller.FollowedTopics;
import io.millrace.metadata.controller.FollowedUsers;
import io.millrace.metadata.image.StoreClock;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings a read-only cluster up to the newest backup of the store's owner: users, topics, remote logs and schemas.
/// Writes nothing to the store. Belongs to one event loop.
final class BackupFollower {

    private static final Logger LOG = LoggerFactory.getLogger(BackupFollower.class);

    /// The second round takes over the names that deletions of the first have freed.
    private static final int ROUNDS = 2;

    private final StoredBackups stored;
    private final ClusterClient cluster;
    private final SchemaLog schemaLog;
    private final FileThread fileThread;
    private final Function<ControllerCommand, Promise<ControllerResponse>> controller;

    private @Nullable BackupKey followedKey;
    private SchemaRecords followedSchemas = SchemaRecords.NONE;
    private List<String> hiddenNames = List.of();

    BackupFollower(
            StoredBackups stored,
            ClusterClient cluster,
            SchemaLog schemaLog,
            FileThread fileThread,
            Function<ControllerCommand, Promise<ControllerResponse>> controller) {
        this.stored = stored;
        this.cluster = cluster;
        this.schemaLog = schemaLog;
        this.fileThread = fileThread;
        this.controller = controller;
    }

    /// Follows the newest backup, unless that was done.
    ///
    /// @return what the clock of the store may be advanced to
    Task<StoreClock> follow() {
        return stored.contents().then(contents -> {
            var candidates = contents.candidates();
            if (contents.owner().equals(cluster.image().clusterId()))
                return Task.failed("this cluster owns the store, so object.store.read.only only stops its uploads");
            if (candidates.isEmpty()) return Task.failed("the store has no backup");
            if (candidates.getFirst().equals(followedKey)) return Task.of(StoreClock.NONE);
            return stored.readNewest(candidates).then(search -> {
                var backup = search.backup();
                if (backup == null)
                    return Task.failed(
                            search.needsNewerRelease() ? "only a newer release can read them" : "all are damaged");
                return followUsers(backup).then(_ -> follow(backup)).map(_ -> {
                    followedKey = candidates.getFirst();
                    long clockMs = backup.image().remoteLogs().clock().nowMs();
                    return new StoreClock(clockMs, clockMs, backup.wallMs());
                });
            });
        });
    }

    /// An older backup than the last may have a password that was replaced since.
    private Task<?> followUsers(Backup source) {
        var image = cluster.image();
        if (source.wallMs() < image.remoteLogs().clock().backupWallMs()) return Task.done();
        return fileThread
                .run(() -> Result.of(FollowedUsers.commands(image, source.image())))
                .then(commands -> Task.forEach(commands, this::send));
    }

    /// Schemas come before the records that need them, unless their topic is new. Records do not wait for schemas
    /// that cannot be written now.
    private Task<?> follow(Backup backup) {
        return followSchemas(backup.schemas())
                .handle(_ -> followTopics(backup, ROUNDS).then(_ -> {
                    reportHidden(FollowedTopics.hiddenNames(cluster.image(), backup.image()));
                    return followSchemas(backup.schemas());
                }));
    }

    private Task<?> followSchemas(SchemaRecords wanted) {
        boolean isDone = wanted.topic().equals(followedSchemas.topic())
                && wanted.records().equals(followedSchemas.records());
        if (isDone || !cluster.image().remoteLogs().followed().contains(wanted.topic())) return Task.done();
        return schemaLog.write(wanted).onSuccess(_ -> followedSchemas = wanted);
    }

    private Task<?> followTopics(Backup source, int rounds) {
        var image = cluster.image();
        return fileThread
                .run(() -> Result.of(FollowedTopics.commands(image, source.image(), source.wallMs())))
                .then(commands -> {
                    var done = Task.forEach(commands, this::send);
                    return commands.isEmpty() || rounds == 1 ? done : done.then(_ -> followTopics(source, rounds - 1));
                });
    }

    private Task<?> send(ControllerCommand command) {
        return controller.apply(command).then(ControllerResponse::unlessRefused);
    }

    private void reportHidden(List<String> names) {
        if (!names.isEmpty() && !names.equals(hiddenNames))
            LOG.warn(
                    "these topics of the object store are not followed while this cluster has others"
                            + " of the same names: {}",
                    String.join(", ", names));
        hiddenNames = names;
    }
}
