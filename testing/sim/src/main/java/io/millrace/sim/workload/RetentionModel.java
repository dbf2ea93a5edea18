package io.millrace.sim.workload;

import io.millrace.checker.Event;
import io.millrace.checker.RecordId;
import io.millrace.config.TopicSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Knows which records of a topic may be gone: deleted by a request, older than the retention time, or replaced
/// by a later record with the same key.
public final class RetentionModel {

    private static final int KEY_COUNT = 25;

    /// The tolerance for clocks that run slightly fast.
    private static final double CLOCK_TOLERANCE = 1.001;

    private final boolean isCompacted;
    private final long retentionNs;
    private final Map<Long, Long> sentNs = new HashMap<>();
    private final Map<Integer, SortedMap<Long, Long>> recordIds = new TreeMap<>(); // by partition and offset
    private final Map<Integer, Map<Integer, Long>> lastOffsetByKey = new HashMap<>(); // offsets by partition and key
    private final Map<Integer, Long> deletedBefore = new TreeMap<>();
    private boolean allowsAnyStart;

    RetentionModel(TopicSpec spec) {
        this.isCompacted = spec.isCompacted();
        var retentionMs = spec.settings().get(TopicSettings.RETENTION.name());
        this.retentionNs =
                retentionMs == null ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(Long.parseLong(retentionMs));
        this.allowsAnyStart = spec.settings().containsKey(TopicSettings.RETENTION_BYTES.name());
    }

    /// The key of the record with this id; null when the topic is not compacted.
    @Nullable
    ByteBuffer keyOf(long recordId) {
        return isCompacted ? ByteBuffer.wrap(new byte[] {(byte) keyNumber(recordId)}) : null;
    }

    private static int keyNumber(long recordId) {
        return (RecordId.sequence(recordId) * 7 + RecordId.producer(recordId)) % KEY_COUNT;
    }

    void onEvent(Event event) {
        switch (event) {
            case Event.Sent(long atNs, var _, long recordId) -> sentNs.put(recordId, atNs);
            case Event.Acked(var _, int partition, long recordId, long offset) ->
                setPosition(partition, offset, recordId);
            case Event.Read(var _, int partition, long recordId, long offset) ->
                setPosition(partition, offset, recordId);
            case Event.Kept(var _, int partition, long recordId, long offset) -> {
                setPosition(partition, offset, recordId);
                lastOffsetByKey
                        .computeIfAbsent(partition, _ -> new HashMap<>())
                        .merge(keyNumber(recordId), offset, Math::max);
            }
            default -> {} // says nothing of where a record is
        }
    }

    private void setPosition(int partition, long offset, long recordId) {
        if (offset >= 0)
            recordIds.computeIfAbsent(partition, _ -> new TreeMap<>()).put(offset, recordId);
    }

    /// When the record at an offset was sent; 0 if that is not known.
    public long sentNs(int partition, long offset) {
        var recordId =
                recordIds.getOrDefault(partition, Collections.emptySortedMap()).get(offset);
        return recordId == null ? 0 : sentNs.getOrDefault(recordId, 0L);
    }

    /// Whether a record that was acknowledged or read has an offset from `first` to before `end`.
    public boolean hasRecordIn(int partition, long first, long end) {
        return !recordIds
                .getOrDefault(partition, new TreeMap<>())
                .subMap(first, end)
                .isEmpty();
    }

    /// A DeleteRecords request for everything before an offset was sent. Compacted topics refuse it.
    void onDeleteRequested(int partition, long before) {
        if (!isCompacted) deletedBefore.merge(partition, before, Math::max);
    }

    /// From now on the start of a partition depends on sizes and uploads, which clients do not know. The observer
    /// of the cluster checks it instead.
    void allowAnyStart() {
        allowsAnyStart = true;
    }

    /// Whether a consumer at `offset` may get OFFSET_OUT_OF_RANGE because the log starts later.
    public boolean mayStartAfter(int partition, long offset, long nowNs) {
        if (allowsAnyStart || offset < deletedBefore.getOrDefault(partition, 0L)) return true;
        var recordId = recordIds.getOrDefault(partition, new TreeMap<>()).get(offset);
        return retentionNs < Long.MAX_VALUE && (recordId == null || isExpired(recordId, nowNs));
    }

    private boolean isExpired(long recordId, long nowNs) {
        return (nowNs - sentNs.getOrDefault(recordId, nowNs)) * CLOCK_TOLERANCE >= retentionNs;
    }

    /// Whether the topic may delete any records.
    public boolean mayDelete() {
        return allowsAnyStart || isCompacted || retentionNs < Long.MAX_VALUE || !deletedBefore.isEmpty();
    }

    /// Whether a record may be gone. Called after all retained records were read. Replicas apply retention
    /// independently: one may still have a record that another has deleted.
    boolean mayBeGone(int partition, long offset, long nowNs) {
        if (allowsAnyStart || offset < deletedBefore.getOrDefault(partition, 0L)) return true;
        var recordId =
                recordIds.getOrDefault(partition, Collections.emptySortedMap()).get(offset);
        return recordId != null && (isReplaced(partition, offset, recordId) || isExpired(recordId, nowNs));
    }

    private boolean isReplaced(int partition, long offset, long recordId) {
        return isCompacted
                && lastOffsetByKey.getOrDefault(partition, Map.of()).getOrDefault(keyNumber(recordId), -1L) > offset;
    }

    /// All records that may be gone at the end, after all retained ones were read.
    List<Event> possibleDeletions(long nowNs) {
        var all = new ArrayList<Event>();
        recordIds.forEach((partition, ofPartition) -> {
            for (long offset : ofPartition.keySet())
                if (mayBeGone(partition, offset, nowNs))
                    all.add(new Event.MayBeDeleted(nowNs, partition, offset, offset + 1));
        });
        return all;
    }
}
