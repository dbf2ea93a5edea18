package io.millrace.tiering.backup;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.UndoCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicLock;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.Failure;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.tiering.access.Hold;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.wire.FirstUse;
import io.millrace.wire.operation.UndoObstacleOperation.Obstacle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves topics in the store before they are deleted or replaced: locks them, lets their groups commit, uploads
/// their last records, and takes a backup. Belongs to the first event loop.
///
/// Invariant: no failure of the store prevents a deletion, unless its client asks for that. The metadata records
/// what was not saved.
public final class TopicSaving {

    /// Most consumers commit every five seconds.
    public static final Duration COMMIT_WAIT = Duration.ofSeconds(6);

    /// The problem of a deletion for which no backup was wanted. The metadata stores this text.
    public static final String NO_HISTORY = "object.store.backup.retention.ms was not set";

    private static final Logger LOG = LoggerFactory.getLogger(TopicSaving.class);
    private static final Duration PROBE_TIME = Duration.ofSeconds(3);
    private static final Duration TRANSACTION_WAIT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration UPLOAD_TIME = Duration.ofSeconds(60);
    private static final Duration BACKUP_TIME = Duration.ofSeconds(15);

    private final StoreAccess access;
    private final ClusterClient cluster;
    private final Backups backups;
    private final TopicLocks locks;

    TopicSaving(StoreAccess access, ClusterClient cluster, Backups backups) {
        this.access = access;
        this.cluster = cluster;
        this.backups = backups;
        this.locks = new TopicLocks(access);
    }

    /// Saves topics if the store keeps a history, and then runs their deletion. Fails only without a controller.
    ///
    /// @param ifUnsaved makes the result from the reason, in place of a deletion that would lose records; null to
    ///     delete anyway
    public <T> Task<T> beforeDeletion(
            List<Uuid> topics,
            Duration commitWait,
            Supplier<Promise<T>> deletion,
            @Nullable Function<String, T> ifUnsaved) {
        Function<SavedTopics, Task<T>> delete = saved -> record(Deletion.Kind.TOPIC, topics, saved)
                .then(_ -> deletion.get().asTask());
        if (access.config().history().isZero()) return delete.apply(SavedTopics.nothing(NO_HISTORY));
        return whileSaved(topics, commitWait, (saved, _) -> {
            if (ifUnsaved == null || !lacksRecords(saved, topics)) return delete.apply(saved);
            LOG.warn("the topics {} are not deleted, since that could not be undone: {}", topics, saved.problem());
            return Task.of(ifUnsaved.apply(saved.problem()));
        });
    }

    private boolean lacksRecords(SavedTopics saved, List<Uuid> topics) {
        var image = access.image();
        return !saved.problem().isEmpty()
                && topics.stream()
                        .flatMap(id -> image.topic(id).stream())
                        .anyMatch(topic -> isTiered(image, topic) && !saved.hasAllRecords(topic));
    }

    /// Tries the store, and says which of the topics could not be saved now. None if no history is kept.
    public Promise<Obstacle> findObstacle(List<String> topics) {
        if (access.config().history().isZero()) return Promise.completed(Obstacle.NONE);
        return probe().map(_ -> access.check().status().problem())
                .orElse(Failure::message)
                .map(problem -> problem.isEmpty()
                        ? findInPartitions(topics)
                        : new Obstacle(topics, "the object store cannot be used: " + problem));
    }

    private Obstacle findInPartitions(List<String> names) {
        var problems = new LinkedHashMap<String, String>();
        for (var name : names)
            access.image().topic(name).flatMap(this::findProblem).ifPresent(problem -> problems.put(name, problem));
        if (problems.isEmpty()) return Obstacle.NONE;
        var more = problems.size() > 1 ? ". Further topics with a problem: " + (problems.size() - 1) : "";
        return new Obstacle(
                List.copyOf(problems.keySet()), problems.firstEntry().getValue() + more);
    }

    private Optional<String> findProblem(Topic topic) {
        for (int index = 0; index < topic.partitions().size(); index++) {
            var id = new PartitionId(topic.id(), index);
            if (!topic.partitions().get(index).hasLeader())
                return Optional.of("%s-%d has no leader".formatted(topic.name(), index));
            if (access.holds().has(Hold.Reason.MISSING, id))
                return Optional.of(new Hold(Hold.Reason.MISSING, id).describe(access.image()));
        }
        return Optional.empty();
    }

    private Task<?> probe() {
        return access.awaitStart().then(_ -> access.within(PROBE_TIME, backups.probe()));
    }

    /// Whether the records of a topic belong in the store. Any loop.
    public boolean isTiered(ClusterImage image, Topic topic) {
        return access.context().topicValues().apply(image, topic.name()).get(TopicSettings.REMOTE_STORAGE)
                || image.remoteLogs().ofTopic(topic.id()).values().stream().anyMatch(RemoteLog::hasRecords);
    }

    /// For how long at least the store keeps a deleted topic. Any loop.
    public Duration keepTime() {
        return access.config().history().plus(access.config().deleteDelay());
    }

    /// The same for the purge of the delayed records of a topic.
    /// After a failure some records may be left, which a restore must not bring back a second time.
    ///
    /// @param ifUnsaved makes the answer from the reason, in place of a purge of a topic that was not saved whole;
    ///     null to purge anyway
    public Task<DelayedAnswer> beforePurge(
            Uuid topic, Supplier<Promise<DelayedAnswer>> purge, @Nullable Function<String, DelayedAnswer> ifUnsaved) {
        if (access.config().history().isZero()) return purge.get().asTask();
        return whileSaved(List.of(topic), Duration.ZERO, (saved, _) -> {
            if (ifUnsaved == null || saved.problem().isEmpty())
                return purge.get().then(answer -> recordPurge(topic, saved, answer));
            LOG.warn("the topic {} is not purged, since that could not be undone: {}", topic, saved.problem());
            return Task.of(ifUnsaved.apply(saved.problem()));
        });
    }

    private Task<DelayedAnswer> recordPurge(Uuid topic, SavedTopics saved, DelayedAnswer answer) {
        if (answer instanceof DelayedAnswer.Counted counted && counted.records() == 0) return Task.of(answer);
        var usable = answer instanceof DelayedAnswer.Failed ? SavedTopics.nothing("the purge has failed") : saved;
        return record(Deletion.Kind.DELAYED_RECORDS, List.of(topic), usable).map(_ -> answer);
    }

    private Task<?> record(Deletion.Kind kind, List<Uuid> topics, SavedTopics saved) {
        var deletions = topics.stream()
                .flatMap(id -> access.image().topic(id).stream())
                .map(topic -> saved.deletion(kind, topic, predecessorOf(topic), access))
                .toList();
        if (!saved.problem().isEmpty() && !access.config().history().isZero())
            LOG.warn(
                    "a restore of {} may be incomplete: {}",
                    deletions.stream().map(Deletion::name).toList(),
                    saved.problem());
        return access.submit(new UndoCommand.RecordDeletions(deletions));
    }

    /// The topic in whose place a running client has created `topic`, if any.
    private Uuid predecessorOf(Topic topic) {
        return UndoImage.lastDeletion(access.image(), topic.name())
                .filter(earlier -> FirstUse.hasCreated(topic.id()) && earlier.isRecent(access.image()))
                .map(Deletion::topic)
                .orElse(Uuid.ZERO_UUID);
    }

    /// Saves topics as far as that is possible, and keeps them locked during `work`, which gets the locks.
    public <T> Task<T> whileSaved(
            List<Uuid> topics, Duration commitWait, BiFunction<SavedTopics, List<TopicLock>, Task<T>> work) {
        var groups = backups.runningGroups();
        var probed = probe();
        return locks.during(
                topics,
                false,
                _ -> groups.find(topics).then(readers -> {
                    var tiered = readers.stream()
                            .filter(reader -> newFlush(topics)
                                    .isTiered(access.image()
                                            .sourceId(reader.topic().id())))
                            .toList();
                    var settled = probed.then(_ -> awaitTransactions(topics, access.nowNs()))
                            .then(logs -> groups.awaitCommits(tiered, logs, commitWait));
                    return settled.handle(_ -> locks.during(
                            topics, true, held -> save(held, probed, readers).then(saved -> work.apply(saved, held))));
                }));
    }

    /// A partition is uploaded to its end only when it has no open transaction.
    ///
    /// @return the offsets of the partitions
    private Task<Map<PartitionId, OffsetRange>> awaitTransactions(List<Uuid> topics, long startNs) {
        var flush = newFlush(topics);
        boolean mayWait = access.image().topic(TopicNameRules.TRANSACTION_STATE).isPresent()
                && access.nowNs() - startNs < TRANSACTION_WAIT.toNanos();
        // all coordinators get the lock meanwhile
        return access.after(mayWait ? POLL_INTERVAL.toNanos() : 0)
                .then(_ -> flush.survey())
                .then(logs -> mayWait && flush.hasPending() ? awaitTransactions(topics, startNs) : Task.of(logs));
    }

    private Task<SavedTopics> save(List<TopicLock> held, Task<?> probed, List<RunningGroups.Reader> readers) {
        var topics = held.stream().map(TopicLock::topic).toList();
        var names = new HashMap<Uuid, List<String>>();
        for (var reader : readers)
            names.computeIfAbsent(access.image().sourceId(reader.topic().id()), _ -> new ArrayList<>())
                    .add(reader.group().group());
        var flushed = probed.then(_ -> flushLocked(topics))
                .recover(failure -> newFlush(topics)
                        .survey()
                        .map(logs -> new SavedTopics(null, logs, Map.of(), Set.of(), failure.message())));
        return flushed.map(saved -> held.stream()
                        .allMatch(lock -> locks.isHeld(lock) || access.image().wasDeleted(lock.topic()))
                ? new SavedTopics(saved.backup(), saved.logs(), names, saved.missing(), saved.problem())
                : new SavedTopics(
                        saved.backup(), Map.of(), names, Set.of(), "the node that saved it lost the quorum meanwhile"));
    }

    /// Transactions that were open may add records and markers after the first flush has begun.
    private Task<SavedTopics> flushLocked(List<Uuid> topics) {
        return flush(topics).then(saved -> {
            var backup = saved.backup();
            boolean hasGrown = backup != null
                    && saved.logs().entrySet().stream()
                            .filter(log ->
                                    newFlush(topics).isTiered(log.getKey().topicId()))
                            .anyMatch(log -> log.getValue().end()
                                    > backup.image()
                                            .remoteLogs()
                                            .of(log.getKey())
                                            .endOffset());
            return hasGrown && saved.problem().isEmpty() ? flush(topics) : Task.of(saved);
        });
    }

    /// Uploads the records that topics have now, and takes a backup.
    public Task<SavedTopics> flush(List<Uuid> topics) {
        var flush = newFlush(topics);
        return access.within(
                        UPLOAD_TIME.plus(BACKUP_TIME),
                        flush.run(_ -> true, UPLOAD_TIME).asTask())
                .combine(
                        () -> newFlush(topics).survey(),
                        (flushed, logs) -> new SavedTopics(
                                flush.backup(),
                                logs,
                                Map.of(),
                                flush.missing(),
                                String.join("; ", flushed.problems())));
    }

    private ClusterFlush newFlush(List<Uuid> topics) {
        return new ClusterFlush(access, cluster, backups, topics);
    }

    public TopicLocks locks() {
        return locks;
    }
}
