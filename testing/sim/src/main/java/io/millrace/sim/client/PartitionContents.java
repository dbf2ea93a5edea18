package io.millrace.sim.client;

import io.millrace.model.Promise;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import io.millrace.sim.cluster.CompactedBatches;
import io.millrace.sim.cluster.ReplicaLogReader;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// What a consumer gets that reads a partition from its start to its end.
///
/// @param batches all of them, with markers and aborted batches
/// @param records the texts that the application gets, by offset, see [SiteClient#text]
public record PartitionContents(long startOffset, List<RecordBatch> batches, NavigableMap<Long, String> records) {

    public static Promise<Outcome<PartitionContents>> read(
            SiteClient client, String topic, int partition, IsolationLevel isolation) {
        return client.listOffset(topic, partition, ListOffsetsRequest.EARLIEST_TIMESTAMP)
                .flatMap(start -> {
                    if (!start.isOk()) return Promise.completed(new Outcome<PartitionContents>(start.error(), null));
                    var contents = new PartitionContents(start.value().offset(), new ArrayList<>(), new TreeMap<>());
                    return contents.readRest(offset -> client.fetch(topic, partition, offset, isolation));
                });
    }

    /// What one fetch from `offset` has returned.
    public static PartitionContents of(long offset, FetchResponseData.PartitionData fetched) {
        var contents = new PartitionContents(offset, new ArrayList<>(), new TreeMap<>());
        contents.add(fetched);
        return contents;
    }

    private Promise<Outcome<PartitionContents>> readRest(
            LongFunction<Promise<Outcome<FetchResponseData.PartitionData>>> fetch) {
        long position = endOffset();
        return fetch.apply(position).flatMap(outcome -> {
            if (outcome.isOk()) add(outcome.value());
            // a response is also empty while its records are downloaded from an object store
            boolean hasMore = outcome.isOk()
                    && (endOffset() > position || position < outcome.value().lastStableOffset());
            return hasMore ? readRest(fetch) : Promise.completed(outcome.map(_ -> this));
        });
    }

    public long endOffset() {
        return batches.isEmpty() ? startOffset : batches.getLast().endOffset();
    }

    private void add(FetchResponseData.PartitionData fetched) {
        if (!(fetched.records() instanceof MemoryRecords bytes)) return;
        var aborted = new ArrayList<>(Objects.requireNonNullElse(fetched.abortedTransactions(), List.of()));
        ReplicaLogReader.readBatches(bytes.buffer().slice(), batch -> {
            batches.add(batch);
            Predicate<FetchResponseData.AbortedTransaction> covers = transaction ->
                    transaction.producerId() == batch.producerId() && transaction.firstOffset() < batch.endOffset();
            if (batch.isControl()) {
                var marker = TransactionMarker.parse(batch);
                if (marker != null && !marker.isCommit()) aborted.removeIf(covers);
            } else if (!batch.isTransactional() || aborted.stream().noneMatch(covers)) {
                CompactedBatches.records(batch).forEach((offset, record) -> {
                    if (offset >= startOffset) records.put(offset, SiteClient.text(record));
                });
            }
        });
    }
}
