package io.millrace.metadata.image;

import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// What the cluster has in the object store, by partition. Immutable; unchanged topics are shared between images.
public final class RemoteLogs {

    /// The [#recoveryIndex] of a cluster that is not recovering.
    public static final long NO_RECOVERY = -1;

    static final RemoteLogs NONE =
            new RemoteLogs(BucketMap.empty(), StoreClock.NONE, Set.of(), false, NO_RECOVERY, Set.of(), UndoImage.NONE);

    private final BucketMap<Uuid, Map<Integer, RemoteLog>> byTopic;
    private final StoreClock clock;
    private final Set<Uuid> followed;
    private final boolean isRestoring;
    private final long recoveryIndex;
    private final Set<Uuid> awaitingBackup;
    private final UndoImage undo;

    private RemoteLogs(
            BucketMap<Uuid, Map<Integer, RemoteLog>> byTopic,
            StoreClock clock,
            Set<Uuid> followed,
            boolean isRestoring,
            long recoveryIndex,
            Set<Uuid> awaitingBackup,
            UndoImage undo) {
        this.byTopic = byTopic;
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
        return byTopic.getOrDefault(topic, Map.of());
    }

    /// The topics that are or were tiered.
    public Set<Uuid> topics() {
        return byTopic.keySet();
    }

    /// Whether any partition has objects.
    public boolean hasObjects() {
        return byTopic.values().stream().flatMap(logs -> logs.values().stream()).anyMatch(log -> log.objects() != null);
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
        return followed;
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
        return awaitingBackup;
    }

    /// The partitions of existing topics whose [RemoteLog] differs from that in `earlier`.
    public List<PartitionId> changedSince(RemoteLogs earlier) {
        var changed = new ArrayList<PartitionId>();
        byTopic.forEachNotIn(earlier.byTopic, (topic, logs) -> {
            var before = earlier.ofTopic(topic);
            logs.forEach((index, log) -> {
                if (!log.equals(before.get(index))) changed.add(new PartitionId(topic, index));
            });
        });
        return changed;
    }

    /// Collects changes, and copies each map only once.
    static final class Builder {

        private final RemoteLogs before;
        private final Map<Uuid, Map<Integer, RemoteLog>> changed = new LinkedHashMap<>();
        private StoreClock clock;
        private UndoImage undo;
        private boolean isRestoring;
        private long recoveryIndex;

        /// Null while it is unchanged.
        private @Nullable Set<Uuid> awaitingBackup;

        /// Null while it is unchanged.
        private @Nullable Set<Uuid> followed;

        Builder(RemoteLogs before) {
            this.before = before;
            this.clock = before.clock;
            this.undo = before.undo;
            this.isRestoring = before.isRestoring;
            this.recoveryIndex = before.recoveryIndex;
        }

        void set(PartitionId partition, RemoteLog log) {
            changed.computeIfAbsent(partition.topicId(), topic -> new TreeMap<>(before.ofTopic(topic)))
                    .put(partition.index(), log);
        }

        void removeTopic(Uuid topic) {
            unlock(lock -> lock.topic().equals(topic));
            if (changed.containsKey(topic) || before.byTopic.containsKey(topic)) changed.put(topic, new TreeMap<>());
            if (followed != null || before.followed.contains(topic))
                mutableFollowed().remove(topic);
            if (awaitingBackup != null || before.awaitingBackup.contains(topic)) setAwaitingBackup(topic, false);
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
            mutableFollowed().add(topic);
        }

        private Set<Uuid> mutableFollowed() {
            if (followed == null) followed = new TreeSet<>(before.followed);
            return followed;
        }

        void setRestoring(boolean value) {
            isRestoring = value;
        }

        void setRecoveryIndex(long index) {
            recoveryIndex = index;
        }

        void setAwaitingBackup(Uuid topic, boolean isAwaiting) {
            if (awaitingBackup == null) awaitingBackup = new TreeSet<>(before.awaitingBackup);
            if (isAwaiting) awaitingBackup.add(topic);
            else awaitingBackup.remove(topic);
        }

        void setClock(StoreClock newClock) {
            clock = newClock;
        }

        RemoteLogs build() {
            if (changed.isEmpty()
                    && followed == null
                    && awaitingBackup == null
                    && recoveryIndex == before.recoveryIndex
                    && clock.equals(before.clock)
                    && undo.equals(before.undo)
                    && isRestoring == before.isRestoring) return before;
            var topics = followed == null ? before.followed : Collections.unmodifiableSet(followed);
            var awaiting = awaitingBackup == null ? before.awaitingBackup : Collections.unmodifiableSet(awaitingBackup);
            return new RemoteLogs(buildLogs(), clock, topics, isRestoring, recoveryIndex, awaiting, undo);
        }

        private BucketMap<Uuid, Map<Integer, RemoteLog>> buildLogs() {
            var built = new LinkedHashMap<>(changed);
            built.replaceAll((_, logs) -> Collections.unmodifiableMap(logs));
            return before.byTopic.with(built, Map::isEmpty);
        }
    }
}
