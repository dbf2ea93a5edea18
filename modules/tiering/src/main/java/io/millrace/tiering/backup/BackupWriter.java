package io.millrace.tiering.backup;

import io.millrace.metadata.image.StoreClock;
import io.millrace.model.Promise;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.Holds;
import io.millrace.tiering.access.TieringConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes backups, one at a time, and deletes old ones. Several nodes may do that at once without harm. Belongs to
/// one event loop.
///
/// Invariants: what cannot be collected now is taken from the previous backup. A backup is deleted only after a
/// newer one was read back intact.
final class BackupWriter {

    private static final Logger LOG = LoggerFactory.getLogger(BackupWriter.class);

    /// After each backup; the rest waits for the next one.
    private static final int MAX_DELETIONS = 20;

    /// See [StoreCheck#mayWrite] and [StoreCheck#mayDelete].
    record Permissions(BooleanSupplier mayWrite, BooleanSupplier mayDelete, Holds holds) {}

    /// The parts of a backup that are collected from other nodes.
    private record Parts(List<GroupOffsets> groups, SchemaRecords schemas) {

        static final Parts NONE = new Parts(List.of(), SchemaRecords.NONE);
    }

    private final StoredBackups stored;
    private final ClusterClient cluster;
    private final SchemaLog schemaLog;
    private final Permissions permissions;
    private final BackupRetention retention;
    private final TieringConfig config;
    private final int nodeId;

    /// The last backup that this node has written, and its parts.
    private @Nullable BackupKey lastKey;
    private Parts lastParts = Parts.NONE;

    private List<String> staleParts = List.of();

    BackupWriter(
            StoredBackups stored,
            ClusterClient cluster,
            SchemaLog schemaLog,
            Permissions permissions,
            TieringConfig config,
            int nodeId) {
        this.stored = stored;
        this.cluster = cluster;
        this.schemaLog = schemaLog;
        this.permissions = permissions;
        this.retention = new BackupRetention(stored, permissions.holds(), config);
        this.config = config;
        this.nodeId = nodeId;
    }

    /// Takes a backup.
    ///
    /// @return what the clock of the store may be advanced to
    Promise<StoreResult<StoreClock>> backUp(long wallMs) {
        // the backups of the lost quorum may be all that names the newest objects
        if (cluster.image().remoteLogs().isRecovering()) return Promise.completed(StoreResult.of(StoreClock.NONE));
        return StoreResult.then(stored.candidates(cluster.image().clusterId()), candidates -> {
            var now = BackupKey.of(cluster.image(), wallMs, nodeId);
            // this node is behind, or a clone of the cluster takes backups too
            if (!candidates.isEmpty()
                    && candidates.getFirst().clusterId().equals(now.clusterId())
                    && candidates.getFirst().hasNewerImageThan(now)) {
                permissions.holds().compareAgain();
                return Promise.completed(StoreResult.of(StoreClock.NONE));
            }
            return StoreResult.then(
                    previousParts(candidates),
                    previous -> collect(previous).flatMap(parts -> write(parts, wallMs, candidates)));
        });
    }

    private Promise<StoreResult<Parts>> previousParts(List<BackupKey> candidates) {
        // a listing may lack the newest object
        boolean isLastNewest = lastKey != null
                && (candidates.isEmpty() || candidates.getFirst().compareTo(lastKey) <= 0);
        if (isLastNewest) return Promise.completed(StoreResult.of(lastParts));
        return stored.readNewest(candidates)
                .map(result -> result.map(search -> {
                    for (var damaged : search.damaged()) LOG.warn("a backup is damaged: {}", damaged);
                    var backup = search.backup();
                    if (backup == null) return lastParts;
                    boolean isOwn =
                            backup.image().clusterId().equals(cluster.image().clusterId());
                    return new Parts(isOwn ? backup.groups() : backup.restoredGroups(), backup.schemas());
                }));
    }

    private Promise<Parts> collect(Parts previous) {
        var schemas = schemaLog.read(previous.schemas());
        return GroupCollection.collect(cluster, previous.groups())
                .flatMap(groups -> schemas.map(read -> {
                    var stale = new ArrayList<String>();
                    if (groups.stale() > 0)
                        stale.add("%d groups, whose coordinators do not respond".formatted(groups.stale()));
                    if (read instanceof StoreResult.Failed<SchemaRecords>(var failure))
                        stale.add("the topic _schemas (%s)".formatted(failure.message()));
                    reportStale(stale);
                    return new Parts(
                            groups.groups(),
                            read instanceof StoreResult.Success<SchemaRecords>(var records)
                                    ? records
                                    : previous.schemas());
                }));
    }

    private void reportStale(List<String> parts) {
        if (!parts.isEmpty() && staleParts.isEmpty())
            LOG.warn("backups keep the last known state of {}", String.join(", and of ", parts));
        if (parts.isEmpty() && !staleParts.isEmpty())
            LOG.info("backups have the current state of all groups and schemas again");
        staleParts = List.copyOf(parts);
    }

    /// What the last backup has taken from the backup before it.
    List<String> staleParts() {
        return staleParts;
    }

    /// The image is taken last, so that it has the topics of all offsets, and the latest uploads.
    private Promise<StoreResult<StoreClock>> write(Parts parts, long wallMs, List<BackupKey> existing) {
        var image = cluster.image();
        var key = BackupKey.of(image, wallMs, nodeId);
        // under the same key, a failure would damage or delete a good backup
        if (key.equals(lastKey) || existing.contains(key)) return Promise.completed(StoreResult.of(StoreClock.NONE));
        var backup = new Backup(
                image, wallMs, config.tick().toMillis(), parts.groups(), parts.schemas(), cluster.topicDefaults());
        return stored.write(key, backup, permissions.mayWrite()).flatMap(result -> {
            boolean isWritten = result instanceof StoreResult.Success<Boolean>;
            if (isWritten) {
                lastKey = key;
                lastParts = parts;
            }
            // what is left of a failed backup would pile up while backups fail
            var obsolete = isWritten
                    ? retention.obsolete(existing, key, image)
                    : Promise.completed(StoreResult.of(List.of(key)));
            return StoreResult.then(
                    obsolete, keys -> delete(keys).map(_ -> result.map(_ -> new StoreClock(0, key.clockMs(), wallMs))));
        });
    }

    /// What cannot be deleted now is listed again for the next backup.
    private Promise<List<StoreResult<Boolean>>> delete(List<BackupKey> keys) {
        return Promise.allOf(
                permissions.mayDelete().getAsBoolean()
                        ? keys.stream().limit(MAX_DELETIONS).map(stored::delete).toList()
                        : List.of());
    }

    /// Frees memory, because another node takes the backups now.
    void forget() {
        lastKey = null;
        lastParts = Parts.NONE;
    }
}
