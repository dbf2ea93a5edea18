package io.millrace.metadata.image;

import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// What the cluster has in the object store, by partition. Immutable; unchanged topics are shared between images.
public final class RemoteLogs {

    static final RemoteLogs NONE = new RemoteLogs(Map.of(), StoreClock.NONE);

    private final Map<Uuid, Map<Integer, RemoteLog>> byTopic;
    private final StoreClock clock;

    private RemoteLogs(Map<Uuid, Map<Integer, RemoteLog>> byTopic, StoreClock clock) {
        this.byTopic = byTopic;
        this.clock = clock;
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

    public StoreClock clock() {
        return clock;
    }

    /// The partitions of existing topics whose [RemoteLog] differs from that in `earlier`.
    @SuppressWarnings("ReferenceEquality") // images share these maps until they change
    public List<PartitionId> changedSince(RemoteLogs earlier) {
        if (byTopic == earlier.byTopic) return List.of();
        var changed = new ArrayList<PartitionId>();
        byTopic.forEach((topic, logs) -> {
            var before = earlier.ofTopic(topic);
            if (logs == before) return;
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

        Builder(RemoteLogs before) {
            this.before = before;
            this.clock = before.clock;
        }

        void set(PartitionId partition, RemoteLog log) {
            changed.computeIfAbsent(partition.topicId(), topic -> new TreeMap<>(before.ofTopic(topic)))
                    .put(partition.index(), log);
        }

        void removeTopic(Uuid topic) {
            if (changed.containsKey(topic) || before.byTopic.containsKey(topic)) changed.put(topic, new TreeMap<>());
        }

        void setClock(StoreClock newClock) {
            clock = newClock;
        }

        RemoteLogs build() {
            if (changed.isEmpty()) return clock.equals(before.clock) ? before : new RemoteLogs(before.byTopic, clock);
            var all = new LinkedHashMap<>(before.byTopic);
            changed.forEach((topic, logs) -> {
                if (logs.isEmpty()) all.remove(topic);
                else all.put(topic, Collections.unmodifiableMap(logs));
            });
            return new RemoteLogs(Collections.unmodifiableMap(all), clock);
        }
    }
}
