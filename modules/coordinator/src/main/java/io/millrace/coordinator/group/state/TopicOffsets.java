package io.millrace.coordinator.group.state;

import io.millrace.model.DeletedUnread;
import io.millrace.model.EmptyRange;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The committed offsets of one group in one topic, in about ten bytes each and without an object per offset.
///
/// Each field is stored as its difference from the usual value, so most columns of [PackedRows] are empty.
final class TopicOffsets {

    private static final int PARTITION = 0;
    private static final int OFFSET = 1;
    private static final int LEADER_EPOCH = 2;
    private static final int COMMIT_TIME = 3;
    private static final int EXPIRE_TIME = 4;
    private static final int ID_HIGH = 5;
    private static final int ID_LOW = 6;
    private static final int EMPTY_FIRST = 7;
    private static final int EMPTY_END = 8;
    private static final int OFFSET_DELETED = 9;

    /// This object with its entry in a map.
    private static final int EMPTY_BYTES = 104;

    /// An empty string with its entry in a map.
    private static final int TEXT_BYTES = 96;

    /// A [DeletedUnread] with its entry in a map.
    private static final long DELETED_BYTES = 192;

    /// Sorted by partition.
    private final PackedRows rows = new PackedRows();

    private final long baseTimeMs;
    private final long baseIdHigh;
    private final long baseIdLow;

    /// The metadata that is not empty, by partition; null if there has been none.
    private @Nullable Map<Integer, String> metadata;

    private long metadataBytes;

    /// By partition, where records were deleted unread; null if there have been none.
    private @Nullable Map<Integer, DeletedUnread> deleted;

    /// @param typical has the usual time and topic id; it is not added
    TopicOffsets(CommittedOffset typical) {
        baseTimeMs = typical.commitTimeMs();
        baseIdHigh = typical.topicId().getMostSignificantBits();
        baseIdLow = typical.topicId().getLeastSignificantBits();
    }

    void put(int partition, CommittedOffset offset) {
        int row = rows.search(PARTITION, partition);
        if (row < 0) {
            row = -row - 1;
            rows.insert(row);
            rows.set(row, PARTITION, partition);
        }
        rows.set(row, OFFSET, offset.offset());
        rows.set(row, LEADER_EPOCH, offset.leaderEpoch() + 1L);
        rows.set(row, COMMIT_TIME, offset.commitTimeMs() - baseTimeMs);
        rows.set(row, EXPIRE_TIME, offset.expireTimeMs() + 1);
        rows.set(row, ID_HIGH, offset.topicId().getMostSignificantBits() - baseIdHigh);
        rows.set(row, ID_LOW, offset.topicId().getLeastSignificantBits() - baseIdLow);
        rows.set(row, EMPTY_FIRST, offset.empty().first());
        rows.set(row, EMPTY_END, offset.empty().end());
        rows.set(row, OFFSET_DELETED, offset.empty().isOffsetDeleted() ? 1 : 0);
        setMetadata(partition, offset.metadata());
        setDeleted(partition, offset.deleted());
    }

    @Nullable
    CommittedOffset get(int partition) {
        int row = rows.search(PARTITION, partition);
        return row < 0 ? null : offsetAt(row, partition);
    }

    void remove(int partition) {
        int row = rows.search(PARTITION, partition);
        if (row >= 0) rows.remove(row);
        setMetadata(partition, "");
        setDeleted(partition, DeletedUnread.NONE);
    }

    int size() {
        return rows.size();
    }

    boolean isEmpty() {
        return rows.size() == 0;
    }

    /// A copy, in the order of the partitions.
    Map<Integer, CommittedOffset> toMap() {
        var all = LinkedHashMap.<Integer, CommittedOffset>newLinkedHashMap(rows.size());
        for (int row = 0; row < rows.size(); row++) {
            int partition = (int) rows.get(row, PARTITION);
            all.put(partition, offsetAt(row, partition));
        }
        return all;
    }

    long heapBytes() {
        return EMPTY_BYTES + rows.heapBytes() + metadataBytes + (deleted == null ? 0 : deleted.size() * DELETED_BYTES);
    }

    private CommittedOffset offsetAt(int row, int partition) {
        return new CommittedOffset(
                rows.get(row, OFFSET),
                (int) (rows.get(row, LEADER_EPOCH) - 1),
                metadata == null ? "" : metadata.getOrDefault(partition, ""),
                rows.get(row, COMMIT_TIME) + baseTimeMs,
                rows.get(row, EXPIRE_TIME) - 1,
                new Uuid(rows.get(row, ID_HIGH) + baseIdHigh, rows.get(row, ID_LOW) + baseIdLow),
                deleted == null ? DeletedUnread.NONE : deleted.getOrDefault(partition, DeletedUnread.NONE),
                new EmptyRange(
                        rows.get(row, EMPTY_FIRST), rows.get(row, EMPTY_END), rows.get(row, OFFSET_DELETED) > 0));
    }

    private void setDeleted(int partition, DeletedUnread count) {
        if (count.equals(DeletedUnread.NONE)) {
            if (deleted != null) deleted.remove(partition);
            return;
        }
        if (deleted == null) deleted = new TreeMap<>();
        deleted.put(partition, count);
    }

    private void setMetadata(int partition, String text) {
        if (metadata == null) {
            if (text.isEmpty()) return;
            metadata = new TreeMap<>();
        }
        var before = text.isEmpty() ? metadata.remove(partition) : metadata.put(partition, text);
        metadataBytes += heapBytesOf(text) - heapBytesOf(before);
    }

    private static long heapBytesOf(@Nullable String text) {
        return text == null || text.isEmpty() ? 0 : TEXT_BYTES + (long) Character.BYTES * text.length();
    }
}
