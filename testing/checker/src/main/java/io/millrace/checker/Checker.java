package io.millrace.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks the recorded history of all clients of a topic, and reports every violation of Kafka's guarantees.
/// Events must be passed in the order of time.
///
/// A record that was neither acknowledged nor refused may be in the log or not. A record counts as missing
/// only if the partition was read to its end after the test ([Event.EndReached]), and if retention or compaction
/// was not allowed to delete it ([Event.MayBeDeleted]). Acknowledgements and reads both say which record is at
/// an offset; all later ones must agree with the first.
public final class Checker implements Event.Listener {

    /// The position of one consumer in one partition.
    private static final class ConsumerPosition {
        long nextOffset = -1; // -1: at the committed offset of its group
        long committedOffset = -1;
        long highWatermark = -1;
    }

    /// The committed offsets of the group in one partition.
    private static final class GroupOffsets {
        long committed = -1;
        long maxCommitting = -1;
    }

    private record Gap(int partition, long first, long end, String reader) {}

    private record Duplicate(int partition, long offset, long recordId, long firstOffset) {}

    private final Findings findings;
    private final List<String> historyNames;
    private final Map<Integer, RecordOutcomes> producers = new HashMap<>();
    private final Map<Integer, ObservedOffsets> partitions = new HashMap<>();
    private final Map<Integer, ConsumerPosition> consumers = new HashMap<>();
    private final Map<Integer, GroupOffsets> committedOffsets = new HashMap<>();
    private final List<Gap> gaps = new ArrayList<>();
    private final List<Duplicate> duplicates = new ArrayList<>();
    private long ackedRecords;
    private long readRecords;

    /// @param historyNames the names of the clients, by the number of their history
    public Checker(Findings findings, List<String> historyNames) {
        this.findings = findings;
        this.historyNames = historyNames;
    }

    @Override
    public void onEvent(int history, Event event) {
        switch (event) {
            case Event.ProducerStarted(var _, int producer, boolean isIdempotent) ->
                producers.put(producer, new RecordOutcomes(isIdempotent));
            case Event.Sent(var _, int partition, long recordId) ->
                outcomesOf(recordId).onSent(RecordId.sequence(recordId), partition);
            case Event.Acked acked -> onAcked(acked);
            case Event.Refused(var _, var _, long recordId) ->
                outcomesOf(recordId).onRefused(RecordId.sequence(recordId));
            case Event.PositionSet(var _, int partition, long offset) ->
                onPositionSet(consumerOf(history, partition), partition, offset);
            case Event.Read read -> onRead(history, read);
            case Event.Committing(var _, int partition, long offset) -> {
                var groupOffsets = groupOffsetsOf(partition);
                groupOffsets.maxCommitting = Math.max(groupOffsets.maxCommitting, offset);
            }
            case Event.Committed(var _, int partition, long offset) -> groupOffsetsOf(partition).committed = offset;
            case Event.OutOfRange(long at, int partition, long offset) ->
                findings.add(Anomaly.OUT_OF_RANGE, describeOffset(partition, offset) + describeClient(history, at));
            case Event.Watermark(long at, int partition, long end) -> onWatermark(history, at, partition, end);
            case Event.MayBeDeleted(var _, int partition, long first, long end) ->
                onMayBeDeleted(partition, first, end);
            case Event.Kept kept -> onKept(kept);
            case Event.EndReached(var _, int partition, var _) ->
                offsetsOf(partition).markReadAll();
        }
    }

    /// Reports the violations that only the complete history shows. Call it once, after the last event.
    public void finish() {
        producers.forEach(this::checkAtEnd);
        partitions.forEach((partition, offsets) -> {
            if (offsets.isReadAll()) checkAtEnd(partition, offsets);
        });
        for (var duplicate : duplicates) {
            if (!outcomesOf(duplicate.recordId).hasGivenUp(duplicate.partition))
                findings.add(
                        Anomaly.DUPLICATE,
                        "%s: %s, also at %d"
                                .formatted(
                                        describeOffset(duplicate.partition, duplicate.offset),
                                        RecordId.describe(duplicate.recordId),
                                        duplicate.firstOffset));
        }
        for (var gap : gaps) {
            if (offsetsOf(gap.partition).hasKept(gap.first, gap.end)) {
                findings.add(Anomaly.SKIPPED, describeOffset(gap.partition, gap.first) + " to " + gap.end + gap.reader);
            }
        }
    }

    public long ackedRecords() {
        return ackedRecords;
    }

    public long readRecords() {
        return readRecords;
    }

    private void onAcked(Event.Acked event) {
        ackedRecords++;
        outcomesOf(event.recordId()).onAcked(RecordId.sequence(event.recordId()), event.atNs());
        if (event.offset() >= 0)
            checkOffset(event.partition(), event.offset(), event.recordId(), event.atNs(), "acknowledged");
    }

    private void onPositionSet(ConsumerPosition position, int partition, long offset) {
        position.nextOffset = offset;
        position.committedOffset = groupOffsetsOf(partition).committed;
    }

    private void onRead(int history, Event.Read event) {
        readRecords++;
        int partition = event.partition();
        long offset = event.offset();
        var position = consumerOf(history, partition);
        if (position.nextOffset < 0) {
            checkGroupPosition(history, event, position.committedOffset);
        } else if (offset < position.nextOffset) {
            findings.add(
                    Anomaly.READ_AGAIN,
                    "%s instead of %d%s"
                            .formatted(
                                    describeOffset(partition, offset),
                                    position.nextOffset,
                                    describeClient(history, event.atNs())));
        } else if (offset > position.nextOffset) {
            gaps.add(new Gap(partition, position.nextOffset, offset, describeClient(history, event.atNs())));
        }
        position.nextOffset = offset + 1;
        if (isFromKnownProducer(partition, offset, event.recordId())) {
            outcomesOf(event.recordId()).onSeen(RecordId.sequence(event.recordId()));
            checkOffset(partition, offset, event.recordId(), event.atNs(), "read");
        }
    }

    /// Checks the first offset that a group member reads: it must continue at the committed offset. A commit
    /// without a response may have succeeded or not.
    private void checkGroupPosition(int history, Event.Read event, long committed) {
        long maxCommitting = groupOffsetsOf(event.partition()).maxCommitting;
        if (event.offset() >= Math.max(committed, 0) && event.offset() <= Math.max(maxCommitting, 0)) return;
        findings.add(
                event.offset() < committed ? Anomaly.COMMIT_LOST : Anomaly.COMMIT_AHEAD,
                "%s, committed %d%s"
                        .formatted(
                                describeOffset(event.partition(), event.offset()),
                                committed,
                                describeClient(history, event.atNs())));
    }

    private void onWatermark(int history, long atNs, int partition, long end) {
        var position = consumerOf(history, partition);
        if (end < position.highWatermark) {
            findings.add(
                    Anomaly.WATERMARK_BACK,
                    "partition %d from %d to %d%s"
                            .formatted(partition, position.highWatermark, end, describeClient(history, atNs)));
        }
        position.highWatermark = end;
    }

    private void onMayBeDeleted(int partition, long first, long end) {
        var offsets = offsetsOf(partition);
        for (int offset = Math.toIntExact(first); offset < Math.min(end, offsets.end()); offset++) {
            offsets.markDeletable(offset);
            long recordId = offsets.recordAt(offset);
            if (recordId != ObservedOffsets.NO_RECORD) outcomesOf(recordId).markDeletable(RecordId.sequence(recordId));
        }
    }

    private void onKept(Event.Kept event) {
        int partition = event.partition();
        long offset = event.offset();
        long recordId = event.recordId();
        var offsets = offsetsOf(partition);
        offsets.markKept(offset);
        if (!isFromKnownProducer(partition, offset, recordId)) return;

        checkOffset(partition, offset, recordId, event.atNs(), "read in the end");
        var outcomes = outcomesOf(recordId);
        int sequence = RecordId.sequence(recordId);
        long before = outcomes.keptOffset(sequence);
        int last = offsets.replaceLastKept(RecordId.producer(recordId), sequence);
        outcomes.onKept(sequence, offset);
        if (!outcomes.isIdempotent) return;
        if (before >= 0) {
            duplicates.add(new Duplicate(partition, offset, recordId, before));
        } else if (sequence < last) {
            findings.add(
                    Anomaly.REORDERED,
                    describeOffset(partition, offset) + ": " + RecordId.describe(recordId) + " after " + last);
        }
    }

    private void checkAtEnd(int producer, RecordOutcomes outcomes) {
        for (int sequence = 0; sequence < outcomes.count(); sequence++) {
            int partition = outcomes.partition(sequence);
            long recordId = RecordId.of(producer, sequence);
            if (outcomes.isAcked(sequence)
                    && outcomes.keptOffset(sequence) < 0
                    && !outcomes.isDeletable(sequence)
                    && offsetsOf(partition).isReadAll()) {
                findings.add(
                        Anomaly.LOST,
                        "partition %d: %s, acknowledged at %s"
                                .formatted(
                                        partition,
                                        RecordId.describe(recordId),
                                        findings.time(outcomes.ackedAtNs(sequence))));
            }
            if (outcomes.isRefusedAndSeen(sequence)) {
                findings.add(
                        Anomaly.REFUSED_AND_THERE,
                        "partition %d: %s".formatted(partition, RecordId.describe(recordId)));
            }
        }
    }

    /// Reports offsets where a record was seen that is missing in the end. Records already reported as lost
    /// are not reported again.
    private void checkAtEnd(int partition, ObservedOffsets offsets) {
        for (int offset = 0; offset < offsets.end(); offset++) {
            long recordId = offsets.recordAt(offset);
            if (recordId == ObservedOffsets.NO_RECORD || offsets.isKept(offset)) continue;
            int sequence = RecordId.sequence(recordId);
            if (outcomesOf(recordId).isDeletable(sequence)) continue;
            boolean isReportedAsLost = outcomesOf(recordId).isAcked(sequence)
                    && outcomesOf(recordId).keptOffset(sequence) < 0;
            if (!isReportedAsLost)
                findings.add(Anomaly.VANISHED, describeOffset(partition, offset) + ": " + RecordId.describe(recordId));
        }
    }

    private boolean isFromKnownProducer(int partition, long offset, long recordId) {
        var outcomes = recordId == RecordId.FOREIGN ? null : producers.get(RecordId.producer(recordId));
        boolean isKnown = outcomes != null
                && RecordId.sequence(recordId) < outcomes.count()
                && outcomes.partition(RecordId.sequence(recordId)) == partition;
        if (!isKnown)
            findings.add(Anomaly.FOREIGN, describeOffset(partition, offset) + ": " + RecordId.describe(recordId));
        return isKnown;
    }

    private void checkOffset(int partition, long offset, long recordId, long atNs, String how) {
        long first = offsetsOf(partition).observe(offset, recordId);
        if (first == recordId) return;
        findings.add(
                Anomaly.TWO_AT_ONE_OFFSET,
                "%s: %s, %s at %s, and before that %s"
                        .formatted(
                                describeOffset(partition, offset),
                                RecordId.describe(recordId),
                                how,
                                findings.time(atNs),
                                RecordId.describe(first)));
    }

    private RecordOutcomes outcomesOf(long recordId) {
        var outcomes = producers.get(RecordId.producer(recordId));
        if (outcomes == null) throw new IllegalStateException("unknown producer of " + RecordId.describe(recordId));
        return outcomes;
    }

    private ObservedOffsets offsetsOf(int partition) {
        return partitions.computeIfAbsent(partition, _ -> new ObservedOffsets());
    }

    private ConsumerPosition consumerOf(int history, int partition) {
        return consumers.computeIfAbsent(history << 8 | partition, _ -> new ConsumerPosition());
    }

    private GroupOffsets groupOffsetsOf(int partition) {
        return committedOffsets.computeIfAbsent(partition, _ -> new GroupOffsets());
    }

    private static String describeOffset(int partition, long offset) {
        return "partition " + partition + ", offset " + offset;
    }

    private String describeClient(int history, long atNs) {
        return " (" + historyNames.get(history) + " at " + findings.time(atNs) + ")";
    }
}
