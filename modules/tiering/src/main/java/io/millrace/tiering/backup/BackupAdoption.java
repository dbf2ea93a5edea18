package io.millrace.tiering.backup;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.controller.AdoptedTopics;
import io.millrace.metadata.controller.FollowedUsers;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the newest backup after a recovery of the quorum, and gives the controller what is newer than its
/// metadata; see [AdoptedTopics]. Every active node tries that until one succeeds. Writes nothing to the store.
/// Belongs to one event loop.
final class BackupAdoption {

    private static final Logger LOG = LoggerFactory.getLogger(BackupAdoption.class);

    private final StoredBackups stored;
    private final ClusterClient cluster;
    private final Function<ControllerCommand, Promise<ControllerResponse>> controller;
    private final IntFunction<Promise<Boolean>> backoff;
    private final int nodeId;
    private final boolean isReadOnly;

    /// Stays true after a success: a node starts again for each recovery.
    private boolean isRunning;
    private int failures;
    private String reportedProblem = "";

    /// @param backoff completes when it is time for the next attempt, after so many failures
    BackupAdoption(
            StoredBackups stored,
            ClusterClient cluster,
            Function<ControllerCommand, Promise<ControllerResponse>> controller,
            IntFunction<Promise<Boolean>> backoff,
            int nodeId,
            boolean isReadOnly) {
        this.stored = stored;
        this.cluster = cluster;
        this.controller = controller;
        this.backoff = backoff;
        this.nodeId = nodeId;
        this.isReadOnly = isReadOnly;
    }

    /// Begins if the image asks for it.
    void poll() {
        var image = cluster.image();
        if (isRunning || !image.remoteLogs().isRecovering()) return;
        // adopted partitions need an active broker
        if (image.node(nodeId)
                .filter(node -> node.isActive() && node.roles().isBroker())
                .isEmpty()) return;
        isRunning = true;
        var commands = isReadOnly ? onlyCompletion() : stored.contents().then(this::findCommands);
        commands.then(all -> Task.forEach(all, this::send)).onFailure(failure -> {
            report(failure.message());
            backoff.apply(++failures).thenAccept(_ -> {
                isRunning = false;
                poll();
            });
        });
    }

    private Task<List<StoreCommand>> findCommands(StoredBackups.Contents contents) {
        var clusterId = cluster.image().clusterId();
        if (!contents.owner().equals(clusterId))
            return Task.failed(
                    contents.owner().isEmpty()
                            ? "the store has no owner"
                            : "the store belongs to cluster " + contents.owner());
        var logs = cluster.image().remoteLogs();
        var surviving = new BackupKey(clusterId, logs.clock().nowMs(), logs.recoveryIndex(), 0, nodeId);
        var newer = contents.candidates().stream()
                .filter(key -> key.clusterId().equals(clusterId) && key.hasNewerImageThan(surviving))
                .toList();
        if (newer.isEmpty()) {
            LOG.info("the object store has no backup that is newer than the recovered metadata");
            return onlyCompletion();
        }
        return stored.readNewest(newer).then(search -> {
            var backup = search.backup();
            if (search.needsNewerRelease()) return Task.failed("only a newer release can read it");
            if (backup == null)
                return Task.failed("all newer backups are damaged: " + String.join("; ", search.damaged()));
            for (var damaged : search.damaged()) LOG.warn("a backup is damaged: {}", damaged);
            LOG.info(
                    "the recovered metadata ends at index {}: users and tiered topics are taken from the backup of index {}",
                    surviving.index(),
                    backup.image().index());
            var commands = new ArrayList<StoreCommand>(FollowedUsers.commands(cluster.image(), backup.image()));
            commands.addAll(AdoptedTopics.commands(cluster.image(), backup.image()));
            commands.add(new StoreCommand.CompleteRecovery(newer.getFirst().clockMs()));
            return Task.of(commands);
        });
    }

    private static Task<List<StoreCommand>> onlyCompletion() {
        return Task.of(List.of(new StoreCommand.CompleteRecovery(0)));
    }

    private Task<?> send(StoreCommand command) {
        return controller.apply(command).then(ControllerResponse::unlessRefused);
    }

    private void report(String problem) {
        if (!problem.equals(reportedProblem))
            LOG.error(
                    "the recovered cluster cannot use the newest backup in its object store: {}. Until it can, tiered"
                            + " topics have no leaders, and nothing is deleted in the store. If the store is gone"
                            + " permanently, set remote.storage.enable=false and remote.log.delete.on.disable=true for them",
                    problem);
        reportedProblem = problem;
    }
}
