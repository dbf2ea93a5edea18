package io.millrace.client.cost;

import io.millrace.client.RequestSender;
import io.millrace.client.read.MessageCounter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Which offsets of a topic have records, as far as a short scan gets. The markers of transactions, aborted and
/// delayed records, and what compaction has removed have offsets too.
final class OccupiedOffsets {

    /// Of a topic that is not scanned, so any offset may have a record.
    static final OccupiedOffsets UNKNOWN = new OccupiedOffsets();

    /// The offsets from `first` to before `end` have so many records.
    private record Run(long first, long end, long records) {

        boolean hasGaps() {
            return records < end - first;
        }
    }

    private final Map<Integer, List<Run>> runs = new HashMap<>();
    private final Map<Integer, Long> scannedEnds = new HashMap<>();

    private OccupiedOffsets() {}

    static OccupiedOffsets scan(RequestSender kafka, MetadataResponseTopic topic)
            throws IOException, InterruptedException {
        var found = new OccupiedOffsets();
        var counter = MessageCounter.start(kafka, topic, Map.of());
        counter.countBriefly(found::add, () -> false);
        counter.counts().forEach((partition, count) -> found.scannedEnds.put(partition, count.next()));
        return found;
    }

    private void add(RecordBatch batch, int partition) {
        var ofPartition = runs.computeIfAbsent(partition, _ -> new ArrayList<>());
        var count = batch.countOrNull();
        long offsets = batch.nextOffset() - batch.baseOffset();
        var run = new Run(batch.baseOffset(), batch.nextOffset(), count == null ? offsets : count);
        var last = ofPartition.isEmpty() ? null : ofPartition.getLast();
        if (last != null && last.end == run.first && !last.hasGaps() && !run.hasGaps())
            ofPartition.set(ofPartition.size() - 1, new Run(last.first, run.end, last.records + run.records));
        else if (run.records > 0) ofPartition.add(run);
    }

    /// The records from `first` to before `end`: an upper bound, unless the partition [is exact][#isExact].
    long count(int partition, long first, long end) {
        long scannedEnd = scannedEnds.getOrDefault(partition, 0L);
        long count = Math.max(0, end - Math.max(first, scannedEnd));
        for (var run : runs.getOrDefault(partition, List.of()))
            count += Math.clamp(
                    Math.min(Math.min(end, scannedEnd), run.end) - Math.max(first, run.first), 0, run.records);
        return count;
    }

    /// Whether every count in a partition that ends at this offset is exact.
    boolean isExact(int partition, long end) {
        return scannedEnds.getOrDefault(partition, 0L) >= end
                && runs.getOrDefault(partition, List.of()).stream().noneMatch(Run::hasGaps);
    }
}
