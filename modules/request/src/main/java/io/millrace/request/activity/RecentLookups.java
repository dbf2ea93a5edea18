package io.millrace.request.activity;

import io.millrace.model.PartitionId;
import io.millrace.model.activity.OffsetLookups;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// The [OffsetLookups] of one client on one event loop.
///
/// Sarama asks for both ends of a partition wherever it begins. So a question for the start is forgotten if the
/// next fetch on the same connection is at the end.
public final class RecentLookups {

    /// Beyond that, the partition whose lookup is oldest is forgotten.
    private static final int MAX_PARTITIONS = 256;

    private static final class Entry {
        private long end = -1;
        private long endNs = ClientActivity.NO_TIME;
        private long otherNs = ClientActivity.NO_TIME;
        private long previousOtherNs;

        /// Has asked for the start at `otherNs`, and not fetched since.
        private @Nullable ConnectedClient undecided;
    }

    private final SequencedMap<PartitionId, Entry> entries = new LinkedHashMap<>();

    /// @param timestamp of the ListOffsets request
    /// @param offset    of its response; -1 if there is none
    public void onLookup(PartitionId partition, long timestamp, long offset, ConnectedClient connection, long nowNs) {
        var entry = entries.getOrDefault(partition, new Entry());
        entries.putLast(partition, entry);
        if (entries.size() > MAX_PARTITIONS) entries.pollFirstEntry();
        if (timestamp != ListOffsetsRequest.LATEST_TIMESTAMP) {
            boolean isStart = timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP && offset >= 0;
            entry.undecided = isStart && offset < entry.end ? connection : null;
            entry.previousOtherNs = entry.otherNs;
            entry.otherNs = nowNs;
        } else if (offset >= 0) {
            entry.end = offset;
            entry.endNs = nowNs;
        }
    }

    void onFetch(Uuid topic, int partition, long offset, ConnectedClient connection) {
        var entry = entries.isEmpty() || partition < 0 ? null : entries.get(new PartitionId(topic, partition));
        if (entry == null || !connection.equals(entry.undecided)) return;
        entry.undecided = null;
        if (offset == entry.end) entry.otherNs = entry.previousOtherNs;
    }

    public OffsetLookups of(PartitionId partition, long nowNs) {
        var entry = entries.getOrDefault(partition, new Entry());
        return new OffsetLookups(
                entry.end, ClientActivity.ageMs(entry.endNs, nowNs), ClientActivity.ageMs(entry.otherNs, nowNs));
    }
}
