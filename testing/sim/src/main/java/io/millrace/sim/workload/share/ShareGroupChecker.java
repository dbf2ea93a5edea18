package io.millrace.sim.workload.share;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.TopicHistory.RecordPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Checks what all members of a share group see of a topic: a record has one holder at a time (S1), none is
/// skipped or delivered too often (S2), and what was confirmed is not taken back (S3). After a reset of the
/// group's offsets, another instance checks what its next members see.
final class ShareGroupChecker {

    /// A node may process a request for so long after the client has given it up.
    private static final long LATE_PROCESSING_NS = TimeUnit.SECONDS.toNanos(10);

    /// With these errors the leader has applied no acknowledgement of the partition.
    private static final Set<Errors> NOT_APPLIED = Set.of(Errors.INVALID_RECORD_STATE, Errors.INVALID_REQUEST);

    /// A fetch whose response has not arrived. Its records may be delivered nevertheless.
    static final class UnansweredFetch {
        private final Set<Integer> partitions;
        private final long sentNs;
        private long lostNs = Long.MAX_VALUE;

        private UnansweredFetch(Set<Integer> partitions, long sentNs) {
            this.partitions = Set.copyOf(partitions);
            this.sentNs = sentNs;
        }

        /// The client does not wait for the response any more.
        void onLost(long nowNs) {
            lostNs = nowNs;
        }
    }

    /// The last record of a partition that a member has got.
    record LastDelivery(long offset, SimShareMember member) {}

    private final TopicHistory history;
    private final ShareGroupSpec spec;
    private final Map<RecordPosition, SharedRecord> records = new HashMap<>();
    private final List<UnansweredFetch> unansweredFetches;
    private final Map<Integer, LastDelivery> lastDeliveries = new HashMap<>();

    /// When each start offset was seen first, by partition.
    private final Map<Integer, TreeMap<Long, Long>> startOffsets = new TreeMap<>();

    /// Where the group begins, by partition.
    private final Map<Integer, Long> firstOffsets;

    private long deliveryCount;

    /// Whether the group's offsets are being reset, or were. The last requests of its former members may arrive
    /// after that: acknowledgements are refused then, and fetches get records that were finished before.
    private boolean isResetting;

    /// The checker for the time after the reset, and since when it applies; null before.
    private @Nullable ShareGroupChecker successor;

    private long resetNs;

    /// The group begins with the first records.
    ShareGroupChecker(TopicHistory history, ShareGroupSpec spec) {
        this(history, spec, new ArrayList<>(), Map.of());
    }

    private ShareGroupChecker(
            TopicHistory history,
            ShareGroupSpec spec,
            List<UnansweredFetch> unansweredFetches,
            Map<Integer, Long> firstOffsets) {
        this.history = history;
        this.spec = spec;
        this.unansweredFetches = unansweredFetches;
        this.firstOffsets = Map.copyOf(firstOffsets);
        history.addFinalCheck(this::checkNoneSkipped);
    }

    /// After the group's offsets were reset. Fetches of its former members may still be processed.
    ///
    /// @param offsets the new start offset of each partition
    ShareGroupChecker afterReset(Map<Integer, Long> offsets, long nowNs) {
        var next = new ShareGroupChecker(history, spec, unansweredFetches, offsets);
        offsets.forEach((partition, offset) -> next.startOffsets
                .computeIfAbsent(partition, _ -> new TreeMap<>())
                .put(offset, nowNs));
        successor = next;
        resetNs = nowNs;
        return next;
    }

    void onResetting() {
        isResetting = true;
    }

    ShareGroupSpec spec() {
        return spec;
    }

    private SharedRecord record(int partition, long offset) {
        return records.computeIfAbsent(
                new RecordPosition(partition, offset),
                _ -> new SharedRecord(
                        "offset %d of %s-%d in %s".formatted(offset, history.topic(), partition, spec.name()),
                        spec.maxDeliveries()));
    }

    UnansweredFetch onFetching(Set<Integer> partitions, long nowNs) {
        var fetch = new UnansweredFetch(partitions, nowNs);
        unansweredFetches.add(fetch);
        return fetch;
    }

    /// For the members after a reset, what a former one gets is lost.
    void onAnswered(UnansweredFetch fetch, long nowNs) {
        if (isResetting) fetch.onLost(nowNs);
        else unansweredFetches.remove(fetch);
    }

    /// A member has got a record.
    ///
    /// @param count  how often it was delivered, as the leader says
    /// @param lockMs for how long the member has it, as the leader says
    ShareDelivery onDelivered(int partition, long offset, ShareExchange exchange, int count, int lockMs) {
        // the event loop that responds may not know the setting of the group yet
        var delivery = new ShareDelivery(exchange, count, Math.min(lockMs, spec.lockMs()));
        if (!isResetting) record(partition, offset).onDelivered(delivery);
        lastDeliveries.put(
                partition, new LastDelivery(offset, exchange.session().member()));
        deliveryCount++;
        return delivery;
    }

    @Nullable
    LastDelivery lastDelivery(int partition) {
        return lastDeliveries.get(partition);
    }

    /// A former member that was paused during the reset may fetch once more, and finish those records as it
    /// leaves.
    void onAcknowledging(List<ShareAcknowledgement> sent, SimShareSession session, long nowNs) {
        for (var each : sent) {
            record(each.partition(), each.offset()).onAcknowledging(each, session, nowNs);
            var delivery = each.delivery();
            if (successor != null && delivery != null && delivery.exchange().requestNs() >= resetNs)
                successor.record(each.partition(), each.offset()).onAcknowledging(each, session, nowNs);
        }
    }

    /// The leader has responded to the acknowledgements for one partition.
    void onAcknowledged(List<ShareAcknowledgement> sent, ShareExchange exchange, Errors code) {
        if (code == Errors.NONE) {
            for (var each : sent) {
                var position = new RecordPosition(each.partition(), each.offset());
                record(each.partition(), each.offset()).onConfirmed(each, exchange, history.mayBeDeleted(position));
            }
        } else if (NOT_APPLIED.contains(code) && !isResetting) {
            if (sent.stream()
                    .allMatch(each -> each.delivery() != null && each.delivery().isHeldDuring(exchange)))
                throw new InvariantViolation(
                        "S1", "%s was refused with %s, although it has %s".formatted(exchange.session(), code, sent));
            for (var each : sent) record(each.partition(), each.offset()).onRefused(each, exchange);
        }
    }

    /// The group's start offset in a partition.
    void onStartOffset(int partition, long offset, long requestNs, long nowNs) {
        var seen = startOffsets.computeIfAbsent(partition, _ -> new TreeMap<>());
        var later = seen.ceilingEntry(offset + 1);
        if (later != null && later.getValue() < requestNs)
            throw new InvariantViolation(
                    "S2",
                    "the start offset of %s in %s-%d goes back from %d to %d"
                            .formatted(spec.name(), history.topic(), partition, later.getKey(), offset));
        seen.putIfAbsent(offset, nowNs);
    }

    /// Every record before a start offset must have been final when the offset was seen.
    private void checkNoneSkipped() {
        for (var position : history.positions()) {
            var seen = startOffsets.getOrDefault(position.partition(), new TreeMap<>());
            var passed = seen.higherEntry(position.offset());
            boolean isSkipped = position.offset() < firstOffsets.getOrDefault(position.partition(), 0L);
            if (passed == null || isSkipped || history.mayBeDeleted(position)) continue;
            var record = record(position.partition(), position.offset());
            long unseen = unseenDeliveries(position, passed.getValue());
            if (!record.mayBeFinalAt(passed.getValue(), unseen))
                throw new InvariantViolation(
                        "S2",
                        "the start offset is %d, without an end of %s, and %d fetches that were not answered"
                                .formatted(passed.getKey(), record, unseen));
        }
        history.simulation()
                .trace(() -> "%s: %d deliveries of %d records".formatted(spec.name(), deliveryCount, records.size()));
    }

    /// How many fetches may have got a record without a response, and lost it again until `ns`.
    private long unseenDeliveries(RecordPosition position, long ns) {
        long writtenNs = history.retentionModel().sentNs(position.partition(), position.offset());
        long lockNs = TimeUnit.MILLISECONDS.toNanos(spec.lockMs());
        return unansweredFetches.stream()
                .filter(fetch -> fetch.partitions.contains(position.partition()) && fetch.sentNs <= ns)
                .filter(fetch -> fetch.lostNs <= ns
                        ? fetch.lostNs + LATE_PROCESSING_NS >= writtenNs
                        : ns - fetch.sentNs >= lockNs)
                .count();
    }

    /// Whether the group has finished every known record.
    boolean isAtEnd() {
        for (int i = 0; i < history.partitions(); i++) {
            var seen = startOffsets.get(i);
            if (history.endOffset(i) > 0 && (seen == null || seen.lastKey() < history.endOffset(i))) return false;
        }
        return true;
    }

    @Override
    public String toString() {
        var current = new TreeMap<Integer, Long>();
        startOffsets.forEach((partition, seen) -> current.put(partition, seen.lastKey()));
        return "%s with start offsets %s of %s".formatted(spec, current, history.endOffsets());
    }
}
