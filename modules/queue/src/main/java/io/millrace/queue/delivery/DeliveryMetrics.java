package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.coordinator.delivery.Acknowledgement;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.DeliveryStall;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Counts what share groups do with the records of each topic on this node. All event loops share it.
///
/// Only so many groups and topics have counters of their own; the others are counted together. Those that are not
/// used for some time are removed, as those of deleted groups and topics are then.
public final class DeliveryMetrics {

    static final int MAX_GROUPS_AND_TOPICS = 1_000;

    private static final String DELIVERED = "millrace_share_delivered_records_total";
    private static final String ACKNOWLEDGED = "millrace_share_record_acknowledgements_total";
    private static final String TIMEOUTS = "millrace_share_acquisition_lock_timeouts_total";
    private static final String ARCHIVED = "millrace_share_archived_records_total";
    private static final String STALLED = "millrace_share_stalled";
    private static final List<AcknowledgeType> TYPES =
            List.of(AcknowledgeType.ACCEPT, AcknowledgeType.RELEASE, AcknowledgeType.REJECT, AcknowledgeType.RENEW);

    private record Key(String group, String topic) {

        private static final Key OTHERS = new Key("(others)", "(others)");

        private String[] labels() {
            return new String[] {"group", group, "topic", topic};
        }

        private String[] labels(AcknowledgeType type) {
            return new String[] {
                "group", group, "topic", topic, "type", type.name().toLowerCase(Locale.ROOT)
            };
        }
    }

    private final Metrics metrics;
    private final Map<Key, Counters> counters = new ConcurrentHashMap<>();

    private final Set<SharePartition> stalled = ConcurrentHashMap.newKeySet();

    public DeliveryMetrics(Metrics metrics) {
        this.metrics = metrics;
    }

    MemoryAccount memory() {
        return metrics.memory();
    }

    /// The counters of a group and a topic. Callers must not keep them.
    Counters of(String group, String topic) {
        var key = new Key(group, topic);
        var known = counters.get(key);
        if (known == null) {
            if (counters.size() >= MAX_GROUPS_AND_TOPICS) key = Key.OTHERS;
            known = counters.computeIfAbsent(key, Counters::new);
        }
        known.isUsed = true;
        return known;
    }

    /// Something holds a group up in a partition. At most [#MAX_GROUPS_AND_TOPICS] partitions are shown.
    void addStall(SharePartition partition, String topic, DeliveryStall stall) {
        if (stalled.size() >= MAX_GROUPS_AND_TOPICS || !stalled.add(partition)) return;
        metrics.gauge(
                STALLED,
                "1 while something keeps a share group from going on in a partition",
                () -> 1,
                labels(partition, topic, stall));
    }

    void removeStall(SharePartition partition, String topic, DeliveryStall stall) {
        if (stalled.remove(partition)) metrics.remove(STALLED, labels(partition, topic, stall));
    }

    private static String[] labels(SharePartition partition, String topic, DeliveryStall stall) {
        var index = Integer.toString(partition.partition());
        return new String[] {"group", partition.group(), "topic", topic, "partition", index, "reason", stall.label()};
    }

    /// Removes the counters that were not used since the last call.
    void removeUnused() {
        // in one step, because another event loop may create the same counters again
        for (var key : List.copyOf(counters.keySet())) counters.computeIfPresent(key, (_, each) -> each.keepIfUsed());
    }

    /// The counters of one group and topic.
    final class Counters {

        private final Key key;
        private final Metrics.Counter delivered;
        private final Map<AcknowledgeType, Metrics.Counter> acknowledged = new EnumMap<>(AcknowledgeType.class);
        private final Metrics.Counter timeouts;
        private final Metrics.Counter archived;

        /// Written by all event loops; it does not matter if one of two simultaneous changes is lost.
        private volatile boolean isUsed;

        private Counters(Key key) {
            this.key = key;
            delivered = metrics.counter(
                    DELIVERED, "Records that members of share groups got, also repeatedly", key.labels());
            timeouts = metrics.counter(
                    TIMEOUTS, "Records that were taken back because their member had them for too long", key.labels());
            archived = metrics.counter(
                    ARCHIVED, "Records that were rejected, have expired or were delivered too often", key.labels());
            for (var type : TYPES)
                acknowledged.put(
                        type, metrics.counter(ACKNOWLEDGED, "Acknowledged records, by type", key.labels(type)));
        }

        /// Null if they are removed.
        private @Nullable Counters keepIfUsed() {
            if (!isUsed) {
                remove();
                return null;
            }
            isUsed = false;
            return this;
        }

        void onDelivered(long count) {
            delivered.add(count);
        }

        void onAcknowledged(List<Acknowledgement> acknowledgements) {
            for (var each : acknowledgements) {
                var counter = acknowledged.get(each.type());
                if (counter != null) counter.add(each.offsets().count());
            }
        }

        void onTimeout(long count) {
            timeouts.add(count);
        }

        void onArchived(long count) {
            archived.add(count);
        }

        private void remove() {
            for (var name : List.of(DELIVERED, TIMEOUTS, ARCHIVED)) metrics.remove(name, key.labels());
            for (var type : TYPES) metrics.remove(ACKNOWLEDGED, key.labels(type));
        }
    }
}
