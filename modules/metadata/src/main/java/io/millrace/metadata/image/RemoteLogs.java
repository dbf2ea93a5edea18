package io.millrace.metadata.image;

import io.millrace.model.PartitionId;
import io.millrace.model.PersistentTreeMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/// What the cluster has in the object store, by partition. Immutable; unchanged topics are shared between images.
public final class RemoteLogs {

    /// The [#recoveryIndex] of a cluster that is not recovering.
    public static final long NO_RECOVERY = -1;

    private static final PersistentTreeMap<Integer, RemoteLog> NOT_TIERED = PersistentTreeMap.empty();

    static final RemoteLogs NONE = new RemoteLogs(
            new Logs(BucketMap.empty(), 0),
            StoreClock.NONE,
            PersistentTreeMap.empty(),
            false,
            NO_RECOVERY,
            PersistentTreeMap.empty(),
            UndoImage.NONE);

    /// @param size the number of partitions in `byTopic`
    private record Logs(BucketMap<Uuid, PersistentTreeMap<Integer, RemoteLog>> byTopic, int size) {

        PersistentTreeMap<Integer, RemoteLog> ofTopic(Uuid topic) {
            return byTopic.getOrDefault(topic, NOT_TIERED);
        }
    }

    private final Logs logs;
    private final StoreClock clock;
    private final PersistentTreeMap<Uuid, Boolean> followed;
    private final boolean isRestoring;
    private final long recoveryIndex;
    private final PersistentTreeMap<Uuid, Boolean> awaitingBackup;
    private final UndoImage undo;

    private RemoteLogs(
            Logs logs,
            StoreClock clock,
            PersistentTreeMap<Uuid, Boolean> followed,
            boolean isRestoring,
            long recoveryIndex,
            PersistentTreeMap<Uuid, Boolean> awaitingBackup,
            UndoImage undo) {
        this.logs = logs;
        this.clock = clock;
        this.followed = followed;
        this.isRestoring = isRestoring;
        this.recoveryIndex = recoveryIndex;
        this.awaitingBackup = awaitingBackup;
        this.undo = undo;
    }

    /// [RemoteLog#NONE] if the partition was never tiered.
    public RemoteLog of(PartitionId partition) {
        return ofTopic(partition.topicId()).getOrDefault(partition.index(), RemoteLog.NONE);
    }

    /// The partitions that are or were tiered, by their number.
    public Map<Integer, RemoteLog> ofTopic(Uuid topic) {
        return logs.ofTopic(topic);
    }

    /// The topics that are or were tiered.
    public Set<Uuid> topics() {
        return logs.byTopic().keySet();
    }

    /// Whether any partition has objects.
    public boolean hasObjects() {
        return logs.byTopic().values().stream()
                .flatMap(ofTopic -> ofTopic.values().stream())
                .anyMatch(log -> log.objects() != null);
    }

    public UndoImage undo() {
        return undo;
    }

    public StoreClock clock() {
        return clock;
    }

    /// The topics and views that a read-only cluster has from the backups of another one, in the order of their
    /// ids. Clients can only read them.
    public Set<Uuid> followed() {
        return followed.keySet();
    }

    /// Whether a restore has yet to bring back group offsets and schemas. Meanwhile no node joins, and no backup
    /// is taken.
    public boolean isRestoring() {
        return isRestoring;
    }

    /// Whether the quorum was recovered, and its metadata has yet to be compared with the newest backup.
    /// Meanwhile the clock stands still and no backup is taken, so nothing is deleted in the store.
    public boolean isRecovering() {
        return recoveryIndex != NO_RECOVERY;
    }

    /// While [#isRecovering], the index that the surviving metadata had in the lost quorum.
    public long recoveryIndex() {
        return recoveryIndex;
    }

    /// While [#isRecovering], the topics whose remote logs may be out of date, in the order of their ids. No
    /// leaders are elected for them. At any time, also the [ReservedTopics].
    public Set<Uuid> awaitingBackup() {
        return awaitingBackup.keySet();
    }

    /// The partitions of existing topics whose [RemoteLog] differs from that in `earlier`.
    public List<PartitionId> changedSince(RemoteLogs earlier) {
        var changed = new ArrayList<PartitionId>();
        logs.byTopic().forEachNotIn(earlier.logs.byTopic(), (topic, ofTopic) -> {
            for (int index : ofTopic.changedKeys(earlier.logs.ofTopic(topic)))
                if (ofTopic.containsKey(index)) changed.add(new PartitionId(topic, index));
        });
        return changed;
    }

    /// The topics and views that are [#followed] in only one of the two versions.
    public List<Uuid> followedChangedSince(RemoteLogs earlier) {
        return followed.changedKeys(earlier.followed);
    }

    int size() {
        return logs.size() + followed.size() + awaitingBackup.size();
    }

    /// Collects changes, and copies each bucket only once.
    static final class Builder {

        private final RemoteLogs before;
        private final Map<Uuid, PersistentTreeMap<Integer, RemoteLog>> changed = new LinkedHashMap<>();
        private StoreClock clock;
        private UndoImage undo;
        private boolean isRestoring;
        private long recoveryIndex;
        private PersistentTreeMap<Uuid, Boolean> awaitingBackup;
        private PersistentTreeMap<Uuid, Boolean> followed;

        Builder(RemoteLogs before) {
            this.before = before;
            this.clock = before.clock;
            this.undo = before.undo;
            this.isRestoring = before.isRestoring;
            this.recoveryIndex = before.recoveryIndex;
            this.awaitingBackup = before.awaitingBackup;
            this.followed = before.followed;
        }

        void set(PartitionId partition, RemoteLog log) {
            var topic = partition.topicId();
            changed.put(
                    topic,
                    changed.getOrDefault(topic, before.logs.ofTopic(topic)).with(partition.index(), log));
        }

        void removeTopic(Uuid topic) {
            unlock(lock -> lock.topic().equals(topic));
            if (changed.containsKey(topic) || before.topics().contains(topic)) changed.put(topic, NOT_TIERED);
            followed = followed.without(topic);
            awaitingBackup = awaitingBackup.without(topic);
        }

        void add(TopicLock lock) {
            undo = undo.with(lock);
        }

        void add(Deletion deletion) {
            undo = undo.with(deletion);
        }

        /// Returns the locks that have ended.
        List<TopicLock> unlock(Predicate<TopicLock> hasEnded) {
            var ended = undo.locks().stream().filter(hasEnded).toList();
            undo = undo.withoutLocks(hasEnded);
            return ended;
        }

        void follow(Uuid topic) {
            followed = followed.with(topic, true);
        }

        void setRestoring(boolean value) {
            isRestoring = value;
        }

        void setRecoveryIndex(long index) {
            recoveryIndex = index;
        }

        void setAwaitingBackup(Uuid topic, boolean isAwaiting) {
            awaitingBackup = isAwaiting ? awaitingBackup.with(topic, true) : awaitingBackup.without(topic);
        }

        void setClock(StoreClock newClock) {
            clock = newClock;
        }

        @SuppressWarnings("ReferenceEquality") // a map without a change is the same object
        RemoteLogs build() {
            if (changed.isEmpty()
                    && followed == before.followed
                    && awaitingBackup == before.awaitingBackup
                    && recoveryIndex == before.recoveryIndex
                    && clock.equals(before.clock)
                    && undo.equals(before.undo)
                    && isRestoring == before.isRestoring) return before;
            return new RemoteLogs(buildLogs(), clock, followed, isRestoring, recoveryIndex, awaitingBackup, undo);
        }

        private Logs buildLogs() {
            int size = before.logs.size();
            for (var topic : changed.entrySet())
                size += topic.getValue().size() - before.ofTopic(topic.getKey()).size();
            return new Logs(before.logs.byTopic().with(changed, Map::isEmpty), size);
        }
    }
}
