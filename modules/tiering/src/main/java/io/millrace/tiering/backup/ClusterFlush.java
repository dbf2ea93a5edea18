package io.millrace.tiering.backup;

import static io.millrace.client.operation.StorageOperation.STORAGE;

import io.millrace.log.producer.TransactionPosition;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.model.storage.UploadProgress;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.access.Hold;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.cut.Rollback;
import io.millrace.tiering.read.StoredObjects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.jspecify.annotations.Nullable;

/// Has the leaders upload the records that they have now, and then takes a backup. Belongs to the first event
/// loop.
///
/// Invariant: a partition counts as flushed only when this node's image has its upload, so the backup names it.
/// Its target is the end of the leader's log, because a new leader does not know yet what is committed.
public final class ClusterFlush {

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /// A problem may last so long before the flush gives up: elections and most transactions end by then.
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(3);

    private static final int MAX_NAMED_PARTITIONS = 10;
    private static final int MANIFESTS_AT_A_TIME = 16;

    /// A partition that is not flushed yet.
    private static final class Pending {
        long targetOffset = Long.MAX_VALUE;
        long records;
        String problem = "";
    }

    private final StoreAccess access;
    private final ClusterClient cluster;
    private final Backups backups;
    private final Map<PartitionId, Pending> pending = new LinkedHashMap<>();
    private final Set<PartitionId> wanted = new LinkedHashSet<>();
    private final List<String> notTiered = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /// Where the transactions stood when the flush began.
    private final Map<PartitionId, TransactionPosition> cut = new LinkedHashMap<>();

    /// The topics of a flush that is not for the whole cluster; else null.
    private final @Nullable List<Uuid> topics;

    /// The offsets of each log, as its leader has last reported them.
    private final Map<PartitionId, OffsetRange> reported = new LinkedHashMap<>();

    /// The partitions of which the backup names objects that the store lacks.
    private final SequencedSet<PartitionId> missing = new LinkedHashSet<>();

    private @Nullable Backup taken;
    private long uploadedRecords;
    private long backupWallMs;
    private boolean isDone;

    /// When a partition was last uploading without a problem.
    private long hopefulNs;

    ClusterFlush(StoreAccess access, ClusterClient cluster, Backups backups, @Nullable List<Uuid> topics) {
        this.topics = topics;
        this.access = access;
        this.cluster = cluster;
        this.backups = backups;
    }

    /// Call this once.
    ///
    /// @param isWanted   which partitions to upload
    /// @param uploadTime after this time the backup is taken, with what has been uploaded
    public Promise<StorageAnswer.Flushed> run(Predicate<PartitionState> isWanted, Duration uploadTime) {
        long startNs = access.nowNs();
        var listed = access.latestImage().then(image -> {
            image.topics().stream().filter(this::includes).forEach(topic -> add(topic, isWanted));
            wanted.addAll(pending.keySet());
            return image.topic(TopicNameRules.TRANSACTION_STATE).isEmpty() || pending.isEmpty()
                    ? Task.done()
                    : access.awaitStart().then(_ -> takeCut());
        });
        var uploaded = listed.then(_ -> {
            hopefulNs = access.nowNs();
            return Task.whileTrue(
                    () -> !pending.isEmpty()
                            && access.nowNs() - hopefulNs < PATIENCE_NS
                            && access.nowNs() - startNs < uploadTime.toNanos(),
                    this::askLeaders);
        });
        var ready = uploaded.then(_ -> access.awaitStart());
        var checked = ready.then(_ -> backUp(access.nowNs())).result().flatMap(result -> {
            reportPending();
            switch (result) {
                case Result.Success<Long>(var wallMs) -> {
                    backupWallMs = wallMs;
                    if (topics != null) taken = backups.last().orElse(null);
                    var rolledBack = rolledBackTopics();
                    if (!rolledBack.isEmpty())
                        problems.add("a restore would lack the last transactions of " + String.join(", ", rolledBack));
                    backups.staleParts()
                            .forEach(part -> problems.add("the backup has the last known state of " + part));
                }
                case Result.Failed<Long>(var failure) -> problems.add("no backup was taken: " + failure.message());
            }
            // last, because a node that is not on duty soon forgets its backup
            return result instanceof Result.Success<Long> ? reportMissing() : Promise.completed(true);
        });
        return checked.map(_ -> {
            isDone = true;
            return progress();
        });
    }

    /// Instead of [#run]: starts the uploads, and finds the offsets of the partitions whose leaders respond.
    Task<Map<PartitionId, OffsetRange>> survey() {
        for (var id : Backup.partitions(access.image(), this::includes)) pending.put(id, new Pending());
        return askLeaders().map(_ -> reported);
    }

    /// After [#survey]: whether a tiered partition has records that the store lacks.
    boolean hasPending() {
        return pending.keySet().stream().anyMatch(id -> isTiered(id.topicId()));
    }

    boolean isTiered(Uuid topic) {
        return access.image().topic(topic).filter(this::isTiered).isPresent();
    }

    private boolean includes(Topic topic) {
        return topics == null || topics.contains(topic.id());
    }

    /// The backup of a flush of some topics, after [#run].
    @Nullable
    Backup backup() {
        return taken;
    }

    /// After [#run]: the partitions of which the backup names objects that the store lacks.
    Set<PartitionId> missing() {
        return new LinkedHashSet<>(missing);
    }

    /// While producers go on, uploads reach only a cut that was taken before them. If this backup fails, the last
    /// backup tells whether that matters.
    private Task<?> takeCut() {
        return whileStoreWorks(backups.takeNow())
                .map(_ -> backups.last().map(Backup::recent))
                .onSuccess(last ->
                        last.ifPresent(recent -> cut.putAll(recent.cuts().positions())))
                .handle(_ -> Task.done());
    }

    /// The wanted topics in which a restore from the last backup would give up commits from before the flush.
    private List<String> rolledBackTopics() {
        var backup = backups.last().orElse(null);
        if (backup == null || backup.recent() == null) return List.of();
        var names = new TreeSet<String>();
        var rollback = new Rollback(
                backup.recent().cuts(),
                id -> topics == null || wanted.contains(id)
                        ? Rollback.storedEnd(backup.image(), id)
                        : Rollback.UNLIMITED);
        rollback.partitions().forEach((id, undone) -> {
            var first = cut.isEmpty() ? undone.after() : cut.get(id);
            if (wanted.contains(id) && first != null && first.hasMarkersSince(undone.before()))
                backup.image().topic(id.topicId()).ifPresent(topic -> names.add(topic.name()));
        });
        return List.copyOf(names);
    }

    private void add(Topic topic, Predicate<PartitionState> isWanted) {
        if (topic.isInternal()
                || topic.name().equals(TopicNameRules.SCHEMAS)
                || ReservedTopics.contains(access.image(), topic.id())) return;
        if (!isTiered(topic)) notTiered.add(topic.name());
        else
            for (int index = 0; index < topic.partitions().size(); index++)
                if (isWanted.test(topic.partitions().get(index)))
                    pending.put(new PartitionId(topic.id(), index), new Pending());
    }

    private boolean isTiered(Topic topic) {
        return backups.saving().isTiered(access.image(), topic);
    }

    private Task<?> askLeaders() {
        var image = access.image();
        var byLeader = new TreeMap<Integer, List<StorageQuery.Upload.Target>>();
        pending.keySet().removeIf(id -> image.partition(id).isEmpty());
        pending.forEach((id, partition) -> {
            var state = image.partition(id).orElseThrow();
            partition.problem = "no leader";
            if (state.hasLeader())
                byLeader.computeIfAbsent(state.leader(), _ -> new ArrayList<>())
                        .add(new StorageQuery.Upload.Target(id, partition.targetOffset));
        });
        return Promise.allOf(byLeader.entrySet(), entry -> ask(entry.getKey(), entry.getValue()))
                .flatMap(_ -> {
                    if (pending.values().stream().anyMatch(partition -> partition.problem.isEmpty()))
                        hopefulNs = access.nowNs();
                    return access.after(pending.isEmpty() ? 0 : POLL_NS);
                })
                .asTask();
    }

    private Promise<Boolean> ask(int node, List<StorageQuery.Upload.Target> targets) {
        var request = STORAGE.request(new StorageQuery.Upload(
                targets, topics == null ? 0 : access.image().index()));
        var sent = cluster.send(node, STORAGE.carrier(), 0, request, ListPartitionReassignmentsResponseData.class);
        return sent.map(response -> {
            var answer = response.flatMap(STORAGE::readResponse).orElse(null);
            if (answer instanceof StorageAnswer.Uploading(var partitions)) partitions.forEach(this::onProgress);
            else {
                var problem = answer instanceof StorageAnswer.Failed failed
                        ? "node %d refuses: %s".formatted(node, failed.reason())
                        : "node %d does not respond".formatted(node);
                for (var target : targets) Objects.requireNonNull(pending.get(target.partition())).problem = problem;
            }
            return true;
        });
    }

    private void onProgress(UploadProgress progress) {
        var partition = Objects.requireNonNull(pending.get(progress.partition()));
        long storedEnd = access.image().remoteLogs().of(progress.partition()).endOffset();
        long records = Math.max(0, progress.targetOffset() - Math.max(storedEnd, progress.firstOffset()));
        uploadedRecords += Math.max(0, partition.records - records);
        partition.records = records;
        reported.put(
                progress.partition(),
                new OffsetRange(Math.min(progress.firstOffset(), progress.targetOffset()), progress.targetOffset()));
        partition.targetOffset = progress.targetOffset();
        partition.problem = progress.problem();
        if (records == 0) pending.remove(progress.partition());
    }

    private Task<Long> backUp(long firstAttemptNs) {
        boolean isLastAttempt = access.nowNs() - firstAttemptNs >= PATIENCE_NS;
        return whileStoreWorks(isLastAttempt ? backups.takeUrgently() : backups.takeNow())
                .handle(result -> (result instanceof Result.Success<Long>
                                        && backups.staleParts().isEmpty()
                                        && rolledBackTopics().isEmpty())
                                || isLastAttempt
                        ? Task.completed(result)
                        : access.after(PATIENCE_NS / 3).then(_ -> backUp(firstAttemptNs)));
    }

    /// With a store that hangs, each attempt at a backup takes a minute or more. So the wait for `backup` ends when
    /// the store has failed its check. The backup itself goes on.
    private Task<Long> whileStoreWorks(Task<Long> backup) {
        return access.within(Duration.ofNanos(PATIENCE_NS), backup).recover(_ -> {
            if (backup.result().isDone()) return backup;
            return access.check().hasPassed()
                    ? whileStoreWorks(backup)
                    : Task.failed("the store cannot be used: " + access.uploadProblem());
        });
    }

    /// A backup that names missing objects cannot be restored. Leaders take a while to place their holds, so
    /// manifests are read too, as many as time allows.
    private Promise<Boolean> reportMissing() {
        long startNs = access.nowNs();
        var checked = access.holds()
                .refresh(access)
                .then(_ -> Task.forEachConcurrently(
                        List.copyOf(wanted),
                        MANIFESTS_AT_A_TIME,
                        id -> access.nowNs() - startNs >= PATIENCE_NS
                                ? Task.done()
                                : hasManifest(id).map(isThere -> isThere || missing.add(id))));
        return checked.result().map(result -> {
            if (result instanceof Result.Failed<?>(var failure))
                problems.add("the backup could not be checked: " + failure.message());
            wanted.stream()
                    .filter(id -> access.holds().has(Hold.Reason.MISSING, id))
                    .forEach(missing::add);
            if (!missing.isEmpty())
                problems.add("a restore would lack records, because "
                        + new Hold(Hold.Reason.MISSING, missing.getFirst()).describe(access.image())
                        + (missing.size() > 1 ? ". Further such partitions: " + (missing.size() - 1) : ""));
            return true;
        });
    }

    /// Also true if the partition needs none, or has changed meanwhile.
    private Task<Boolean> hasManifest(PartitionId id) {
        var log = access.image().remoteLogs().of(id);
        var named = log.objects();
        if (named == null || !log.hasRecords()) return Task.done();
        var stored = new StoredObjects(access, id);
        return ConfirmedRead.find(() -> stored.manifest(named.manifest()))
                .map(found -> found.isPresent()
                        || !log.equals(access.image().remoteLogs().of(id)));
    }

    private void reportPending() {
        var byProblem = new LinkedHashMap<String, List<String>>();
        pending.forEach((id, partition) -> access.image()
                .topic(id.topicId())
                .ifPresent(topic -> byProblem
                        .computeIfAbsent(
                                partition.problem.isEmpty() ? "the upload has not ended in time" : partition.problem,
                                _ -> new ArrayList<>())
                        .add(topic.name() + "-" + id.index())));
        byProblem.forEach((problem, names) -> {
            int named = Math.min(names.size(), MAX_NAMED_PARTITIONS);
            var more = named == names.size() ? "" : " and %d more".formatted(names.size() - named);
            problems.add(String.join(", ", names.subList(0, named)) + more + ": " + problem);
        });
    }

    /// How far the flush is.
    public StorageAnswer.Flushed progress() {
        long records = pending.values().stream()
                .mapToLong(partition -> partition.records)
                .sum();
        return new StorageAnswer.Flushed(isDone, uploadedRecords, records, backupWallMs, notTiered, problems);
    }
}
