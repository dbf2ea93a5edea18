package io.millrace.broker.group;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.log.config.LogConfig;
import io.millrace.model.ConsumerLag;
import io.millrace.model.DeletedUnread;
import io.millrace.model.EmptyRange;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.metrics.GroupPosition;
import io.millrace.model.metrics.Metrics;
import io.millrace.replica.Replica;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The lag of one group in one partition, or one of the [LagSums], exported as two gauges. Used on the loop that
/// coordinates the group.
final class PartitionLag {

    private static final String RECORDS = "millrace_group_lag_records";
    private static final String SECONDS = "millrace_group_lag_seconds";
    private static final String LIMIT_HELP =
            " Beyond %,d series on a node, one without topic and partition stands for a group's other partitions."
                    .formatted(LagBudget.MAX_PARTITION_SERIES);
    private static final long NO_OFFSET = -1;
    private static final long NO_TIMESTAMP = -1;

    record Key(String group, String topic, int partition) {

        static Key ofSum(String group) {
            return new Key(group, "", -1);
        }

        boolean isSum() {
            return partition < 0;
        }

        String[] labels() {
            return new String[] {"group", group, "topic", topic, "partition", isSum() ? "" : Integer.toString(partition)
            };
        }
    }

    /// The lag as read from the partition.
    ///
    /// @param firstUncommitted the first offset that the group has not committed
    /// @param records          the number of offsets from there to the high watermark, without finished ones
    /// @param log              from its start to the high watermark
    /// @param logBytes         its size; 0 without a replica on this node
    /// @param maxAgeMs         no unread record has been in the log for longer
    record Measurement(long firstUncommitted, long records, OffsetRange log, long logBytes, long maxAgeMs) {

        Measurement(long firstUncommitted, long records, OffsetRange log, long logBytes) {
            this(firstUncommitted, records, log, logBytes, Long.MAX_VALUE);
        }

        static final Measurement NO_LAG = new Measurement(NO_OFFSET, 0, new OffsetRange(0, 0), 0);

        static Measurement of(long committedOffset, int finished, long logStart, long highWatermark, long logBytes) {
            long unfinished = highWatermark - committedOffset - finished;
            return new Measurement(
                    Math.max(committedOffset, logStart),
                    ConsumerLag.ofUnfinished(unfinished, logStart, highWatermark),
                    new OffsetRange(logStart, Math.max(logStart, highWatermark)),
                    logBytes);
        }
    }

    private final Key key;
    private final UnreadGauges gauges;
    private final AtomicLong records = new AtomicLong();
    private final AtomicLong seconds = new AtomicLong();
    private Uuid topicId = Uuid.ZERO_UUID;
    private int partition;
    private long committedOffset;
    private int finished;
    private DeletedUnread deleted = DeletedUnread.NONE;
    private long lastRound;
    private Measurement measurement = Measurement.NO_LAG;

    /// The offset whose batch timestamp has been looked up.
    private long timestampOffset = NO_OFFSET;

    private long timestampMs = NO_TIMESTAMP;

    private ArrivalTime ofUncommitted = new ArrivalTime();
    private final ArrivalTime ofUnread = new ArrivalTime();

    /// Null for a sum, and for a share group: its leaders pass the offsets that have nothing to read.
    private @Nullable UnreadPosition unread;

    /// See [EmptyRange#firstUnread].
    private long firstUnread;

    PartitionLag(Key key, Metrics metrics) {
        this.key = key;
        this.gauges = new UnreadGauges(metrics, key);
        this.partition = key.partition();
        metrics.gauge(RECORDS, "Records a group has not committed yet." + LIMIT_HELP, records::get, key.labels());
        metrics.gauge(
                SECONDS,
                "Age of the oldest record a group has not committed yet; 0 without a replica on this node."
                        + LIMIT_HELP,
                seconds::get,
                key.labels());
    }

    void removeGauges(Metrics metrics) {
        metrics.remove(RECORDS, key.labels());
        metrics.remove(SECONDS, key.labels());
        gauges.remove();
    }

    Key key() {
        return key;
    }

    Uuid topicId() {
        return topicId;
    }

    int partition() {
        return partition;
    }

    /// The lag in a partition with these bounds.
    Measurement measure(long logStart, long highWatermark, long logBytes) {
        return Measurement.of(committedOffset, finished, logStart, highWatermark, logBytes);
    }

    /// The lag in a replica on this node. Runs on its loop.
    Measurement measure(Replica replica) {
        long bytes = Math.max(replica.sizeBytes(), replica.tiers().remote().bytes());
        var lag = measure(replica.logStartOffset(), replica.highWatermark(), bytes);
        if (lag.records() == 0) return lag;
        long maxAgeMs = replica.maxAgeMs(Math.max(firstUnread, lag.firstUncommitted()));
        return new Measurement(lag.firstUncommitted(), lag.records(), lag.log(), bytes, maxAgeMs);
    }

    @Nullable
    UnreadPosition unread() {
        return unread;
    }

    Measurement measurement() {
        return measurement;
    }

    /// How far the group is in this partition, or its lag in the partitions of this sum.
    ///
    /// @param isCurrent whether the last measurement is from this round
    GroupPosition position(boolean isCurrent, long nowNs) {
        long records = unread == null ? measurement.records() : unreadRecords();
        long lag = isCurrent && !measurement.equals(Measurement.NO_LAG) ? records : GroupPosition.UNKNOWN;
        if (key.isSum()) return new GroupPosition(key.group(), key.topic(), 0, 0, 0, lag, nowNs);
        long hash = (topicId.getLeastSignificantBits() | 1) * (partition + 1L);
        return new GroupPosition(
                key.group(), key.topic(), hash, measurement.log().end(), committedOffset + finished, lag, nowNs);
    }

    /// Stores the committed offset that round `round` has found.
    void onCommittedOffset(long round, Uuid topicId, long offset, int finished, DeletedUnread deleted) {
        lastRound = round;
        this.topicId = topicId;
        committedOffset = offset;
        firstUnread = offset;
        this.finished = finished;
        this.deleted = deleted;
    }

    /// Follows [#onCommittedOffset].
    ///
    /// @param readId of the topic or view that the group reads
    /// @param stored null for a share group
    void onStored(Uuid readId, @Nullable CommittedOffset stored, boolean hasMembers) {
        if (stored == null || !stored.mayBelongTo(readId)) {
            unread = null;
            return;
        }
        if (unread == null || !unread.partition().topicId().equals(readId))
            unread = new UnreadPosition(new PartitionId(readId, partition), !readId.equals(topicId), stored);
        unread.onStored(stored, hasMembers);
        firstUnread = stored.firstUnread();
    }

    /// Chooses the partition in which the age of a sum is looked up.
    void takeAgeFrom(PartitionId source) {
        if (!source.topicId().equals(topicId) || source.index() != partition) {
            timestampOffset = NO_OFFSET;
            ofUncommitted = new ArrivalTime();
        }
        topicId = source.topicId();
        partition = source.index();
    }

    boolean isFromRound(long round) {
        return lastRound == round;
    }

    void onMeasured(Measurement latest) {
        measurement = latest;
        records.set(latest.records());
        if (unread != null && !latest.equals(Measurement.NO_LAG)) unread.onMeasured(latest.log());
    }

    /// Whether the timestamp of the first uncommitted record must be looked up.
    boolean needsTimestamp() {
        return measurement.records() > 0 && measurement.firstUncommitted() != timestampOffset;
    }

    /// @param timeMs the timestamp of the batch that contains `offset`; negative if it has none
    void onTimestamp(long offset, long timeMs) {
        timestampOffset = offset;
        timestampMs = Math.max(NO_TIMESTAMP, timeMs);
    }

    /// Updates the lag in seconds. Until the timestamp of a new first record is known, the age of the previous one
    /// keeps growing. Before the first lookup has succeeded, the lag is the time that records were seen waiting.
    void updateSeconds(long nowMs) {
        if (measurement.records() == 0) {
            timestampMs = NO_TIMESTAMP;
            timestampOffset = NO_OFFSET;
        }
        ofUncommitted.update(measurement.firstUncommitted(), measurement.log().end(), nowMs);
        seconds.set(Math.max(0, ageMs(nowMs) / 1000));
    }

    private long ageMs(long nowMs) {
        if (timestampMs != NO_TIMESTAMP) return nowMs - timestampMs;
        boolean awaitsFirstLookup = measurement.records() > 0 && timestampOffset == NO_OFFSET;
        return awaitsFirstLookup ? ofUncommitted.minAgeMs(nowMs) : 0;
    }

    /// Whether the start of the log changes what is stored with the offset.
    boolean hasNewLogStart() {
        if (measurement.equals(Measurement.NO_LAG)) return false;
        long start = measurement.log().first();
        var empty = unread == null ? EmptyRange.NONE : unread.stored().empty();
        return deleted.isOutdatedBy(start, firstUnread)
                || !empty.withLogStart(start, committedOffset).equals(empty);
    }

    /// Called after [#updateSeconds].
    void updateUnread(LogConfig config, long nowMs) {
        gauges.setDeleted(deleted.count(firstUnread));
        if (measurement.equals(Measurement.NO_LAG)) return;
        long next = nextToRead();
        ofUnread.update(next, measurement.log().end(), nowMs);
        long count = unreadRecords();
        long ageMs = count == 0 ? 0 : unreadAgeMs(next, nowMs);
        gauges.setRecords(count, measurement.records());
        gauges.setSeconds(ageMs / 1000, seconds.get());
        gauges.setUsage(new Measurement(next, count, measurement.log(), measurement.logBytes()), ageMs, config);
    }

    /// The lag without the offsets at its start that have nothing to read, such as transaction markers.
    private long unreadRecords() {
        return Math.clamp(measurement.log().end() - nextToRead(), 0, measurement.records());
    }

    private long nextToRead() {
        return unread == null ? measurement.firstUncommitted() : unread.next();
    }

    /// By the record's timestamp, as far as that can be the time of its arrival.
    private long unreadAgeMs(long next, long nowMs) {
        long ageMs = 0;
        if (next == measurement.firstUncommitted()) ageMs = ageMs(nowMs);
        else if (unread != null && unread.timestampMs() >= 0) ageMs = nowMs - unread.timestampMs();
        long maxAgeMs = Math.min(measurement.maxAgeMs(), ofUnread.maxAgeMs(nowMs));
        return Math.max(0, Math.max(ofUnread.minAgeMs(nowMs), Math.min(ageMs, maxAgeMs)));
    }
}
