package io.millrace.tiering.backup;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Failure;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.tiering.access.StoreAccess;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds backups of this cluster that have more than its metadata: its disks are from a snapshot, or a clone of it
/// runs. Every node looks for them before it first writes; see [Holds#isCurrent]. Belongs to the first event loop.
public final class NewerBackups {

    private static final Logger LOG = LoggerFactory.getLogger(NewerBackups.class);

    /// A clone that takes no backup for so many ticks counts as stopped.
    private static final int SILENT_TICKS = 3;

    private final StoreAccess access;
    private final StoredBackups stored;
    private final IdSkip ids;

    /// The newest first.
    private List<BackupKey> found = List.of();

    private long foundNs;

    /// Written by the first loop, read by the threads of the schema registry.
    private volatile boolean areIdsChecked;

    NewerBackups(StoreAccess access, StoredBackups stored, IdSkip ids) {
        this.access = access;
        this.stored = stored;
        this.ids = ids;
    }

    /// Compares the backups with the metadata, and tells the [Holds]. Fails until the ids of newer backups are
    /// skipped, so these cannot be discarded before.
    public Task<List<BackupKey>> find() {
        if (access.image().remoteLogs().isRecovering())
            return Task.failed("the recovered cluster has not read its newest backup yet");
        // an empty listing of a folder that is not mounted yet proves nothing
        if (!access.check().mayWrite())
            return Task.failed(access.check().status().problem());
        var compared =
                stored.listOf(access.image().clusterId()).then(this::newerOf).map(this::report);
        return compared.then(newer -> ids.onCompared(newer).map(_ -> {
            areIdsChecked = true;
            return newer;
        }));
    }

    /// Whether this node has looked for newer backups since its start, and has skipped their ids. A read-only
    /// cluster has no backups of its own. Any thread.
    public boolean areIdsChecked() {
        return areIdsChecked || access.config().isReadOnly();
    }

    private Task<List<BackupKey>> newerOf(List<BackupKey> keys) {
        var newer = new ArrayList<BackupKey>();
        if (keys.stream().allMatch(this::isKnown)) return Task.of(newer);
        // this node may only be behind the controller
        return access.latestImage()
                .then(_ -> Task.forEach(
                        keys.stream().sorted(Comparator.reverseOrder()).toList(),
                        key -> isNewer(key).map(isNewer -> isNewer && newer.add(key))))
                .map(_ -> newer);
    }

    private boolean isKnown(BackupKey key) {
        var clock = access.image().remoteLogs().clock();
        return !found.contains(key)
                && (key.clockMs() < clock.nowMs()
                        || (key.clockMs() == clock.backupMs() && key.wallMs() == clock.backupWallMs()));
    }

    /// Within one tick of the clock only the contents tell, because indexes are used again after a snapshot.
    private Task<Boolean> isNewer(BackupKey key) {
        if (isKnown(key)) return Task.of(false);
        if (found.contains(key) || key.hasNewerImageThan(BackupKey.of(access.image(), 0, 0))) return Task.done();
        return stored.readNewest(List.of(key)).map(search -> {
            var backup = search.backup();
            return backup == null ? search.needsNewerRelease() : hasMore(backup.image(), access.image());
        });
    }

    private static boolean hasMore(ClusterImage backup, ClusterImage image) {
        return backup.topics().stream()
                .filter(topic -> !image.wasDeleted(topic.id()))
                .anyMatch(topic -> image.topic(topic.id()).isEmpty()
                        || backup.remoteLogs().ofTopic(topic.id()).entrySet().stream()
                                .anyMatch(entry -> {
                                    var own = image.remoteLogs().of(new PartitionId(topic.id(), entry.getKey()));
                                    return entry.getValue().version() >= own.version()
                                            && !Objects.equals(entry.getValue().objects(), own.objects());
                                }));
    }

    private List<BackupKey> report(List<BackupKey> newer) {
        var newerTime =
                newer.isEmpty() ? null : Instant.ofEpochMilli(newer.getFirst().wallMs());
        access.holds().onCompared(newerTime);
        if (found.isEmpty() && !newer.isEmpty())
            LOG.error("the object store cannot be used: {}", access.holds().problem(access));
        if (!found.containsAll(newer)) foundNs = access.nowNs();
        found = List.copyOf(newer);
        return found;
    }

    /// Like [#find], but watches the newer backups for a while, and fails if a running cluster adds to them.
    public Task<List<BackupKey>> findAbandoned() {
        return find().then(first -> {
            long waitNs = first.isEmpty()
                    ? 0
                    : foundNs + SILENT_TICKS * access.config().tick().toNanos() - access.nowNs();
            return access.after(waitNs)
                    .then(_ -> find())
                    .require(
                            first::containsAll,
                            Failure.Kind.REFUSED,
                            "a clone of this cluster is running, and takes backups. Stop one of the two");
        });
    }
}
