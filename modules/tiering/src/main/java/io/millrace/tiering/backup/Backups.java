package io.millrace.tiering.backup;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.StoreClock;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Failure;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.net.Loop;
import io.millrace.replica.Shards;
import io.millrace.request.AutoTopicCreator;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.delay.DelayLogStore;
import io.millrace.tiering.delay.DelayLogSweep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The part of a node in the backups of its cluster. The node on [duty][BackupDuty] advances the [StoreClock]
/// and takes backups; in a read-only cluster it follows those of the store's owner instead. If two nodes take
/// themselves for it, no harm is done. Belongs to the first event loop.
///
/// Invariant: [StoreClock#backupMs] is the time in an image whose backup is complete in the store. Deletions rely
/// on that.
public final class Backups {

    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);
    private static final int LOGGED_FAILURES = 8;

    private final StoreAccess access;
    private final ClusterClient cluster;
    private final SchemaLog schemaLog;
    private final AutoTopicCreator topics;
    private final BackupWriter writer;
    private final BackupFollower follower;
    private final BackupAdoption adoption;
    private final BackupSchedule schedule;
    private final BackupDuty duty;
    private final DelayLogSweep delayLogSweep;
    private final NewerBackups newer;
    private final TopicSaving saving;
    private boolean isComparing;
    private int failedComparisons;
    private boolean isFailing;

    /// Whether flushes wait for the running backup. They read it when it ends, also if this node is not on duty.
    private boolean isFlushing;

    /// The flushes that wait for the next backup.
    private final List<Task<Long>> waiting = new ArrayList<>();

    /// Of the newest backup; without one, the start of this node. Read by the thread that collects metrics.
    private volatile long backupWallMs;

    /// @param access of the first loop
    /// @param sealSecrets encrypts the secrets in the metadata
    public Backups(
            StoreAccess access, Shards shards, AutoTopicCreator topics, UnaryOperator<ClusterImage> sealSecrets) {
        var context = access.context();
        var stored = new StoredBackups(access.store(), access.loop(), access::onFileThread);
        var permissions = new BackupWriter.Permissions(access.check()::mayWrite, access::mayDelete, access.holds());
        this.access = access;
        this.topics = topics;
        this.cluster = new NodeClient(access, shards);
        this.schemaLog = new SchemaLog(cluster, access::onFileThread);
        this.writer = new BackupWriter(
                stored, cluster, schemaLog, permissions, access.config(), context.nodeId(), sealSecrets);
        this.follower = new BackupFollower(stored, cluster, schemaLog, access::onFileThread, this::send);
        this.adoption = new BackupAdoption(
                stored,
                cluster,
                this::send,
                failures -> access.after(access.backoffNs(failures)),
                context.nodeId(),
                access.config().isReadOnly());
        this.schedule =
                new BackupSchedule(access::nowNs, access::after, access.config().tick(), this::run);
        this.newer = new NewerBackups(access, stored, new IdSkip(access, stored, topics));
        this.delayLogSweep = new DelayLogSweep(access, writer::onMissingParts);
        this.saving = new TopicSaving(access, cluster, this);
        this.duty = new BackupDuty(context.nodeId());
        this.backupWallMs = context.clock().wallMs();
        context.metrics()
                .gauge(
                        "millrace_object_store_backup_age_seconds",
                        "The age of the newest backup; without one, the time since this node started",
                        () -> Math.max(0, context.clock().wallMs() - backupWallMs) / 1000);
    }

    /// Called after the loop has applied a new image.
    public void onMetadataUpdate(ClusterImage before) {
        adoption.poll();
        saving.locks().releaseUnused();
        if (before.clusterId().isEmpty() || before.remoteLogs().isRecovering()) compare();
        var logs = access.image().remoteLogs();
        if (logs.clock().backupWallMs() != 0) backupWallMs = logs.clock().backupWallMs();
        duty.onClock(before.remoteLogs().clock(), logs.clock());
        if (!isResponsible()) {
            if (!isFlushing) writer.forget();
            delayLogSweep.forget();
        } else if (!duty.isOnDuty(before)) tick();
        else if (!access.config().isReadOnly()
                && !logs.changedSince(before.remoteLogs()).isEmpty()) schedule.onUpload();
    }

    /// Called on each node at each [TieringConfig#tick].
    public void tick() {
        // the owner of the store may be gone, so a read-only cluster does not count missing backups
        if (!access.config().isReadOnly()) duty.onTick();
        if (access.check().mayWrite()) compare();
        startRound();
    }

    /// Looks for newer backups until there are none, and reads the holds of partitions.
    private void compare() {
        if (isComparing
                || access.config().isReadOnly()
                || access.image().clusterId().isEmpty()) return;
        isComparing = true;
        var compared = access.holds().isCurrent() && access.check().mayWrite()
                ? Task.done()
                : newer.find().onSuccess(_ -> startRound());
        compared.then(_ -> access.holds().refresh(access)).thenAccept(result -> {
            if (!(result instanceof Result.Failed<?>(var failure))) {
                isComparing = false;
                failedComparisons = 0;
                return;
            }
            failedComparisons = access.check().mayWrite() ? failedComparisons + 1 : 1;
            if (failedComparisons == LOGGED_FAILURES)
                LOG.warn("the object store cannot be compared with the metadata: {}", failure.message());
            long pauseNs = Math.min(
                    access.backoffNs(failedComparisons), access.config().tick().toNanos());
            access.after(pauseNs).thenAccept(_ -> {
                isComparing = false;
                compare();
            });
        });
    }

    private void startRound() {
        if (!isResponsible() || !(access.config().isReadOnly() || access.holds().isCurrent())) return;
        if (!access.config().isReadOnly())
            advance(new StoreClock(Math.max(1, access.time().nowMs()), 0, 0));
        schedule.onTick();
    }

    /// Whether this node is on [duty][BackupDuty].
    public boolean isResponsible() {
        return duty.isOnDuty(access.image());
    }

    /// Fails unless a flush can work: the store responds and is this cluster's, and the quorum responds. Just
    /// after a start the store may have no owner yet, which the flush waits for.
    public Task<?> probe() {
        boolean isStarting = access.isStarting();
        var owner = new StoredBackups(access.store(), access.loop(), access::onFileThread).owner();
        return access.latestImage()
                .then(image -> owner.require(
                        id -> (id.isEmpty() ? isStarting : id.equals(image.clusterId()))
                                && !access.holds().isBehind(),
                        Failure.Kind.REFUSED,
                        "the store is not this cluster's, or has a newer backup"));
    }

    /// A flush that this node runs.
    public ClusterFlush newFlush() {
        return new ClusterFlush(access, cluster, this, null);
    }

    /// Takes a backup of the current image, also if another node is on duty.
    ///
    /// @return its wall time
    Task<Long> takeNow() {
        var taken = new Task<Long>();
        waiting.add(taken);
        schedule.onDemand();
        return taken;
    }

    /// The same, but the backup keeps recent commits even if leaders or coordinators are missing.
    Task<Long> takeUrgently() {
        writer.setUrgent(true);
        return takeNow().andFinally(() -> writer.setUrgent(false));
    }

    /// The backup that has just been taken.
    Optional<Backup> last() {
        return writer.last();
    }

    List<String> staleParts() {
        return writer.staleParts();
    }

    private Promise<Boolean> run() {
        var flushes = List.copyOf(waiting);
        waiting.clear();
        if (flushes.isEmpty() && !isResponsible()) return Promise.completed(false);
        isFlushing = !flushes.isEmpty();
        return runRound().result().map(result -> {
            var wallMs = result.<Long>flatMap(clock -> clock.backupWallMs() == 0
                    ? Result.failed("the store may have a newer backup; see `millrace storage status`")
                    : Result.of(clock.backupWallMs()));
            if (isFlushing) writer.pinLast();
            flushes.forEach(flush -> flush.complete(wallMs));
            isFlushing = false;
            return !isFailing;
        });
    }

    private Task<StoreClock> runRound() {
        boolean isReadOnly = access.config().isReadOnly();
        if (!isReadOnly && !(access.check().mayWrite() && access.holds().isCurrent()))
            return Task.failed("the store cannot be used: " + access.uploadProblem());
        var round =
                isReadOnly ? follower.follow() : writer.backUp(access.context().clock()::wallMs);
        return round.mapResult(result -> {
            // a backup also needs listings, which the checks try only once
            if (!isReadOnly) access.check().onPut(ObjectKeys.BACKUPS, result);
            var work = isReadOnly ? "following the backups" : "taking backups";
            switch (result) {
                case Result.Success<StoreClock>(var clock) -> {
                    if (isFailing) LOG.info("{} works again", work);
                    duty.onOwnBackup(clock);
                    if (clock.backupWallMs() != 0)
                        writer.last()
                                .map(Backup::recent)
                                .ifPresent(recent -> delayLogSweep.onBackup(
                                        recent.delayLogs().values()));
                    advance(clock);
                }
                case Result.Failed<StoreClock>(var failure) -> {
                    if (!isFailing) LOG.warn("{} fails: {}", work, failure.message());
                }
            }
            if (!access.holds().isCurrent()) compare();
            isFailing = result instanceof Result.Failed<StoreClock>;
            return result;
        });
    }

    /// A command that fails is made up for by the next tick.
    private void advance(StoreClock clock) {
        if (clock.equals(StoreClock.NONE)) return;
        access.advanceClock(clock)
                .onFailure(failure -> LOG.debug("the clock of the store was not advanced: {}", failure.message()));
    }

    private Promise<ControllerResponse> send(ControllerCommand command) {
        return access.context().peers().sendCommand(command, access.loop());
    }

    /// Writes what a restore does not find in the metadata; [StoreCommand.CompleteRestore] follows. Fails until
    /// the partitions are open and the coordinators loaded. Repeat it unless the failure is a refusal.
    ///
    /// @param backup that of the plan
    public Task<?> restoreState(Backup backup) {
        if (!access.config().isReadOnly()) writer.onRestored(backup);
        return naming("the schemas", schemaLog.write(backup.schemas()))
                .then(_ -> naming(
                        "the offsets of groups",
                        restoreGroups(backup.restoredGroups()).tryMap(GroupRestore::outcomeOf)))
                .then(_ -> naming("the delayed records", restoreDelayed(backup, UnaryOperator.identity())));
    }

    private static Task<?> naming(String part, Task<?> work) {
        return work.recover(failure -> Task.failed(failure.kind(), "%s (%s)".formatted(part, failure.message())));
    }

    /// Stores the delayed records that the backup of a plan owes. Can be repeated.
    ///
    /// @param newIds maps the id of a topic in the backup to its id here
    public Task<?> restoreDelayed(Backup backup, UnaryOperator<Uuid> newIds) {
        var recent = backup.recent();
        if (recent == null || recent.targets().isEmpty()) return Task.done();
        return topics.createInternal(access.shard(), TopicNameRules.DELAYED_RECORDS)
                .then(code -> code == Errors.NONE
                        ? DelayedRestore.write(
                                cluster, new DelayLogStore(access.store(), access.loop()), backup, newIds)
                        : Task.failed("their log cannot be created: " + code));
    }

    /// See [SchemaRecords#versionsMissingIn].
    public Task<List<String>> missingSchemas(Backup backup) {
        return schemaLog
                .read(SchemaRecords.NONE)
                .then(present ->
                        access.onFileThread(() -> Result.of(backup.schemas().versionsMissingIn(present))));
    }

    /// Gives groups their offsets during a restore. Can be repeated.
    ///
    /// @return the groups that lack offsets afterwards, each with its first error
    public Promise<Map<String, Errors>> restoreGroups(List<GroupOffsets> groups) {
        return GroupRestore.write(cluster, groups);
    }

    /// See [StorageQuery.Erase].
    public Promise<StorageAnswer> erase(StorageQuery.Erase query) {
        return new TopicErasure(access, this, query).run();
    }

    public TopicSaving saving() {
        return saving;
    }

    public RunningGroups runningGroups() {
        return new RunningGroups(access, cluster);
    }

    public NewerBackups newer() {
        return newer;
    }

    /// The loop on which the methods must be called.
    public Loop loop() {
        return access.loop();
    }
}
