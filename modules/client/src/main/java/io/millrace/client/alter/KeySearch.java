package io.millrace.client.alter;

import static io.millrace.client.LimitedSender.ifAnswered;

import io.millrace.client.RequestSender;
import io.millrace.client.read.MessageCounter;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.wire.record.RecordCursor;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Finds out whether a topic has a record with a key, whose order a growth would break.
public final class KeySearch {

    /// What the search has found.
    public enum Keys {
        NONE,
        SOME,
        /// The topic is too large to search, the user may not read it, or some of its records cannot be read yet.
        UNKNOWN
    }

    /// A batch whose decompressor takes more heap at once is not searched.
    private static final int MAX_BUFFER_BYTES = 4 << 20;

    private Keys found = Keys.NONE;

    private KeySearch() {}

    /// Searches for two seconds at most.
    public static Keys in(RequestSender kafka, MetadataResponseTopic topic) throws InterruptedException {
        var search = new KeySearch();
        boolean isComplete = ifAnswered(() -> search.searchAll(kafka, topic)).orElse(false);
        return search.found == Keys.NONE && !isComplete ? Keys.UNKNOWN : search.found;
    }

    /// Returns whether it has seen all records. Those of open transactions and delayed records cannot be read.
    private boolean searchAll(RequestSender kafka, MetadataResponseTopic topic)
            throws IOException, InterruptedException {
        var partitions =
                topic.partitions().stream().map(each -> each.partitionIndex()).toList();
        // before the search, so that only an open transaction keeps it from these ends
        var ends = OffsetLookup.highWatermarks(kafka, topic.name(), partitions);
        var counter = MessageCounter.start(kafka, topic, Map.of());
        counter.countBriefly((batch, _) -> search(batch), () -> found == Keys.SOME);
        var counts = counter.counts();
        for (int partition : partitions) {
            var count = counts.get(partition);
            if (count == null || count.next() < ends.getOrDefault(partition, Long.MAX_VALUE)) return false;
        }
        var delayed = DelayedRecordQueries.of(kafka);
        return !delayed.hasDelays(topic.name())
                || delayed.count(topic.name(), Uuid.ZERO_UUID).records() == 0;
    }

    private void search(RecordBatch batch) {
        if (found == Keys.SOME) return;
        if (RecordCursor.bufferBytes(batch) > MAX_BUFFER_BYTES) {
            found = Keys.UNKNOWN;
            return;
        }
        try (var records = new RecordCursor(batch)) {
            while (found != Keys.SOME && records.next()) if (records.hasKey()) found = Keys.SOME;
        }
    }
}
