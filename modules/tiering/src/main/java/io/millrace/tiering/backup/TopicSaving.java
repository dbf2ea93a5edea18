package io.millrace.tiering.backup;

import io.millrace.metadata.controller.UndoCommand;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicLock;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.wire.FirstUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves topics in the store before they are deleted or replaced: locks them, lets their groups commit, uploads
/// their last records, and takes a backup. Belongs to the first event loop.
///
/// Invariant: no failure of the store prevents a deletion. The metadata records what was not saved.
public final class TopicSaving {

    /// Most consumers commit every five seconds.
    public static final Duration COMMIT_WAIT = Duration.ofSeconds(6);

    private static final Logger LOG = LoggerFactory.getLogger(TopicSaving.class);
    private static final Duration PROBE_TIME = Duration.ofSeconds(3);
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
    public <T> Task<T> beforeDeletion(List<Uuid> topics, Duration commitWait, Supplier<Promise<T>> deletion) {
        Function<SavedTopics, Task<T>> delete = saved -> record(Deletion.Kind.TOPIC, topics, saved)
                .then(_ -> deletion.get().asTask());
        return access.config().history().isZero()
                ? delete.apply(SavedTopics.nothing("object.store.backup.retention.ms was not set"))
                : locks.during(topics, held -> save(held, commitWait).then(delete));
    }

    /// The same for the purge of the delayed records of a topic.
    public <T> Task<T> beforePurge(Uuid topic, Supplier<Promise<T>> purge) {
        if (access.config().history().isZero()) return purge.get().asTask();
        return locks.during(
                List.of(topic),
                held -> save(held, Duration.ZERO)
                        .then(saved -> record(Deletion.Kind.DELAYED_RECORDS, List.of(topic), saved))
                        .then(_ -> purge.get().asTask()));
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

    /// Saves locked topics, as far as that is possible.
    public Task<SavedTopics> save(List<TopicLock> held, Duration commitWait) {
        var topics = held.stream().map(TopicLock::topic).toList();
        var groups = backups.runningGroups();
        var probed = access.within(PROBE_TIME, backups.probe());
        var surveyed = newFlush(topics).survey();
        return groups.find(topics).then(readers -> {
            var names = new HashMap<Uuid, List<String>>();
            for (var reader : readers)
                names.computeIfAbsent(access.image().sourceId(reader.topic().id()), _ -> new ArrayList<>())
                        .add(reader.group().group());
            var flushed = probed.then(_ -> surveyed)
                    .then(logs -> groups.awaitCommits(readers, logs, commitWait))
                    .then(_ -> flushLocked(topics))
                    .recover(failure -> surveyed.map(logs -> new SavedTopics(null, logs, Map.of(), failure.message())));
            return flushed.map(saved -> held.stream()
                            .allMatch(
                                    lock -> locks.isHeld(lock) || access.image().wasDeleted(lock.topic()))
                    ? new SavedTopics(saved.backup(), saved.logs(), names, saved.problem())
                    : new SavedTopics(
                            saved.backup(), Map.of(), names, "the node that saved it lost the quorum meanwhile"));
        });
    }

    /// Transactions that were open may add records and markers after the first flush has begun.
    private Task<SavedTopics> flushLocked(List<Uuid> topics) {
        return flush(topics).then(saved -> {
            var backup = saved.backup();
            boolean hasGrown = backup != null
                    && saved.logs().entrySet().stream()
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
                        (flushed, logs) ->
                                new SavedTopics(flush.backup(), logs, Map.of(), String.join("; ", flushed.problems())));
    }

    private ClusterFlush newFlush(List<Uuid> topics) {
        return new ClusterFlush(access, cluster, backups, topics);
    }

    public TopicLocks locks() {
        return locks;
    }
}
