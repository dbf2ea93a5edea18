package io.millrace.sim.readers;

import io.millrace.sim.client.PartitionContents;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Where a consumer is in one partition.
final class Cursor {

    /// The records that are fetched, but not processed, by offset.
    final NavigableMap<Long, String> buffered = new TreeMap<>();

    /// The leader epochs of the fetched batches, by their first offsets.
    private final NavigableMap<Long, Integer> epochs = new TreeMap<>();

    /// Of the next fetch; negative until the consumer has applied its `auto.offset.reset`.
    long fetchOffset = -1;

    /// At which the application stops.
    long end = Long.MAX_VALUE;

    /// At that end, a client has usually sent its next fetch before the application pauses the partition.
    boolean isPaused;

    /// What an automatic commit has.
    long position() {
        return Math.min(end, buffered.isEmpty() ? fetchOffset : buffered.firstKey());
    }

    /// -1 if the record before this offset was not fetched.
    int epochBefore(long offset) {
        var batch = epochs.lowerEntry(offset);
        return batch == null ? -1 : batch.getValue();
    }

    void onFetched(FetchResponseData.PartitionData data) {
        long truncatedAt = data.divergingEpoch().endOffset();
        if (truncatedAt >= 0 || data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
            fetchOffset = truncatedAt;
            epochs.clear();
            return;
        }
        isPaused = fetchOffset >= end;
        var contents = PartitionContents.of(fetchOffset, data);
        for (var batch : contents.batches()) epochs.put(batch.baseOffset(), batch.partitionLeaderEpoch());
        buffered.putAll(contents.records().headMap(end));
        fetchOffset = contents.endOffset();
    }
}
