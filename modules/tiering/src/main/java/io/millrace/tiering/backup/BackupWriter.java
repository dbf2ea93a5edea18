package io.millrace.tiering.backup;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.StoreClock;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.tiering.access.Holds;
import io.millrace.tiering.access.TieringConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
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

    /// What comes before the first backup of a cluster.
    private static final Backup NOTHING =
            new Backup(ClusterImage.EMPTY, 0, 0, List.of(), SchemaRecords.NONE, null, RecentHistory.EMPTY);

    private final StoredBackups stored;
    private final ClusterClient cluster;
    private final SchemaLog schemaLog;
    private final Permissions permissions;
    private final BackupRetention retention;
    private final TieringConfig config;
    private final int nodeId;
    private final UnaryOperator<ClusterImage> sealSecrets;

    /// The last backup that this node has written.
    private @Nullable BackupKey lastKey;
    private @Nullable Backup last;

    /// The state with which a restored cluster has begun, until its first backup.
    private @Nullable Backup restored;

    private Set<String> missingParts = Set.of();
    private boolean isUrgent;

    private List<String> staleParts = List.of();

    BackupWriter(
            StoredBackups stored,
            ClusterClient cluster,
            SchemaLog schemaLog,
            Permissions permissions,
            TieringConfig config,
            int nodeId,
            UnaryOperator<ClusterImage> sealSecrets) {
        this.stored = stored;
        this.cluster = cluster;
        this.schemaLog = schemaLog;
        this.permissions = permissions;
        this.retention = new BackupRetention(stored, permissions.holds(), config);
        this.config = config;
        this.nodeId = nodeId;
        this.sealSecrets = sealSecrets;
    }

    /// Takes a backup.
    ///
    /// @param wallClockMs read when the collection begins, because the requests before it may take a minute
    /// @return what the clock of the store may be advanced to
    Task<StoreClock> backUp(LongSupplier wallClockMs) {
        // the backups of the lost quorum may be all that names the newest objects
        if (cluster.image().remoteLogs().isRecovering()) return Task.of(StoreClock.NONE);
        return stored.candidates(cluster.image().clusterId()).then(candidates -> {
            var now = BackupKey.of(cluster.image(), wallClockMs.getAsLong(), nodeId);
            // this node is behind, or a clone of the cluster takes backups too
            if (!candidates.isEmpty()
                    && candidates.getFirst().clusterId().equals(now.clusterId())
                    && candidates.getFirst().hasNewerImageThan(now)) {
                permissions.holds().compareAgain();
                return Task.of(StoreClock.NONE);
            }
            return previous(candidates)
                    .then(previous ->
                            collect(previous, wallClockMs.getAsLong()).then(backup -> write(backup, candidates)));
        });
    }

    private Task<Backup> previous(List<BackupKey> candidates) {
        // a listing may lack the newest object
        boolean isLastNewest = lastKey != null
                && (candidates.isEmpty() || candidates.getFirst().compareTo(lastKey) <= 0);
        if (isLastNewest && last != null) return Task.of(last);
        return stored.readNewest(candidates).map(search -> {
            for (var damaged : search.damaged()) LOG.warn("a backup is damaged: {}", damaged);
            var backup = search.backup();
            if (backup != null
                    && backup.image().clusterId().equals(cluster.image().clusterId())) return backup;
            if (last != null) return last;
            if (restored != null) return restored;
            if (backup != null)
                return backup.withGroups(backup.restoredGroups()).withRecent(null);
            return cluster.image().remoteLogs().clock().backupWallMs() == 0 ? NOTHING : NOTHING.withRecent(null);
        });
    }

    /// The image is taken after groups and schemas, so that it has the topics of all offsets, and the latest uploads.
    private Task<Backup> collect(Backup previous, long wallMs) {
        var stale = new ArrayList<String>();
        var schemas = schemaLog.read(previous.schemas());
        var collected = GroupCollection.collect(cluster, previous.groups()).flatMap(groups -> {
            if (groups.stale() > 0) stale.add("%d groups, whose coordinators do not respond".formatted(groups.stale()));
            schemas.onFailure(failure -> stale.add("the topic _schemas (%s)".formatted(failure.message())));
            long tickMs = config.tick().toMillis();
            return schemas.orElse(_ -> previous.schemas())
                    .map(records -> new Backup(
                            cluster.image(), wallMs, tickMs, groups.groups(), records, cluster.topicDefaults()));
        });
        return collected
                .then(backup -> backup.image().level().includes(ClusterLevel.CONSISTENT_BACKUPS)
                        ? new HistoryCollection(cluster, config, withoutMissingParts(previous), backup, stale)
                                .run(nodeId, isUrgent, stored, schemaLog.reads())
                        : Task.of(backup))
                .andFinally(() -> reportStale(stale));
    }

    private Backup withoutMissingParts(Backup previous) {
        var recent = previous.recent();
        if (recent == null || missingParts.isEmpty()) return previous;
        var copies = new TreeMap<>(recent.delayLogs());
        copies.replaceAll((_, copy) -> copy.without(missingParts));
        return previous.withRecent(
                new RecentHistory(recent.cuts(), recent.timelines(), copies, Map.of(), recent.staleParts()));
    }

    /// The store lacks these parts of the logs of delayed records.
    void onMissingParts(Set<String> keys) {
        missingParts = keys;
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

    private Task<StoreClock> write(Backup backup, List<BackupKey> existing) {
        var image = backup.image();
        long wallMs = backup.wallMs();
        var key = BackupKey.of(image, wallMs, nodeId);
        // under the same key, a failure would damage or delete a good backup
        if (key.equals(lastKey) || existing.contains(key)) return Task.of(StoreClock.NONE);

        return stored.write(key, backup.withImage(sealSecrets.apply(image)), permissions.mayWrite())
                .handle(result -> {
                    boolean isWritten = result instanceof Result.Success<?>;
                    if (isWritten) {
                        lastKey = key;
                        last = backup;
                        restored = null;
                    }
                    // what is left of a failed backup would pile up while backups fail
                    var obsolete = isWritten ? retention.obsolete(existing, key, image) : Task.of(List.of(key));
                    return obsolete.then(keys ->
                            delete(keys).mapResult(_ -> result.map(_ -> new StoreClock(0, key.clockMs(), wallMs))));
                });
    }

    /// What cannot be deleted now is listed again for the next backup.
    private Task<?> delete(List<BackupKey> keys) {
        return stored.delete(keys.stream().limit(MAX_DELETIONS), permissions.mayDelete());
    }

    /// See [BackupRetention#pinLast].
    void pinLast() {
        retention.pinLast();
    }

    /// See [CutComparison#extend].
    void setUrgent(boolean urgent) {
        isUrgent = urgent;
    }

    /// The last backup that this node has written.
    Optional<Backup> last() {
        return Optional.ofNullable(last);
    }

    /// This cluster begins with the backup of a plan, in which all transactions have ended.
    void onRestored(Backup planned) {
        restored = planned.withGroups(planned.restoredGroups()).withRecent(RecentHistory.EMPTY);
    }

    /// Frees memory, because another node takes the backups now.
    void forget() {
        lastKey = null;
        last = null;
    }
}
