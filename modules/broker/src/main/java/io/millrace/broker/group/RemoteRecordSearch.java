package io.millrace.broker.group;

import io.millrace.metadata.image.MirrorPartition.Stop;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient.Outcome;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.record.CommittedBatches;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Searches with the fetches of a `read_committed` consumer, so views, transactions, compaction, delays and the
/// object store need no rules of their own. Belongs to the loop of `shard`.
///
/// @param maxFetches in one search. The next search goes on from there
record RemoteRecordSearch(Shard shard, BrokerClients clients, int maxFetches) implements RecordSearch {
    private static final int FETCH_VERSION = 13;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// A fetch may wait for the object store, and must not delay other requests.
    private static final int FETCH_CHANNEL = 1;

    private static final int FETCH_WAIT_MS = 100;
    private static final int FETCH_BYTES = 64 << 10;

    @Override
    public Promise<Result> find(PartitionId partition, long first, long end) {
        return find(partition, first, end, maxFetches);
    }

    private Promise<Result> find(PartitionId partition, long offset, long end, int fetchesLeft) {
        if (offset >= end || fetchesLeft == 0) return Promise.completed(new Result(Stop.UNFINISHED, offset));
        // a fetch that may wait always does so at the end of a view
        return fetch(partition, offset, false)
                .flatMap(data -> isPostponed(data, offset) ? fetch(partition, offset, true) : Promise.completed(data))
                .map(data -> examine(data, offset))
                .flatMap(result -> result.stop() == Stop.UNFINISHED && result.offset() > offset
                        ? find(partition, result.offset(), end, fetchesLeft - 1)
                        : Promise.completed(result));
    }

    private static boolean isPostponed(PartitionData data, long offset) {
        return offset < data.lastStableOffset()
                && (data.records() == null || data.records().sizeInBytes() == 0);
    }

    private static Result examine(PartitionData data, long offset) {
        // a view may skip deleted offsets without an error
        if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code() || offset < data.logStartOffset())
            return new Result(Stop.OUT_OF_RANGE, offset);
        if (data.errorCode() != Errors.NONE.code() || !(data.records() instanceof MemoryRecords records))
            return new Result(Stop.UNFINISHED, offset);
        var committed = new CommittedBatches(data);
        long next = offset;
        for (var batch : records.batches()) {
            long first = committed.accept(batch) ? firstRecord(batch, next) : batch.nextOffset();
            if (first < batch.nextOffset()) return new Result(Stop.RECORD, first, batch.maxTimestamp());
            next = Math.max(next, batch.nextOffset());
        }
        return new Result(data.highWatermark() >= 0 && next >= data.highWatermark() ? Stop.END : Stop.UNFINISHED, next);
    }

    /// The end of the batch if it has no record from `offset` on. Views and compaction leave gaps in batches, but
    /// an event loop does not decompress.
    private static long firstRecord(RecordBatch batch, long offset) {
        if (batch.isCompressed()) return Math.max(offset, batch.baseOffset());
        try {
            for (var record : batch)
                if (record.offset() >= offset) return Math.max(offset, Math.min(record.offset(), batch.lastOffset()));
            return batch.nextOffset();
        } catch (InvalidRecordException _) {
            return offset; // the members meet the same batch
        }
    }

    private Promise<PartitionData> fetch(PartitionId partition, long offset, boolean mayWait) {
        var unanswered = new PartitionData().setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
        int leader = shard.image()
                .readableTopic(partition.topicId())
                .flatMap(topic -> topic.partition(partition.index()))
                .map(PartitionState::leader)
                .orElse(-1);
        if (leader < 0) return Promise.completed(unanswered);
        var wanted = new FetchRequestData.FetchPartition()
                .setPartition(partition.index())
                .setFetchOffset(offset)
                .setPartitionMaxBytes(FETCH_BYTES);
        var request = new FetchRequestData()
                .setMinBytes(mayWait ? 1 : 0)
                .setMaxWaitMs(FETCH_WAIT_MS)
                .setMaxBytes(FETCH_BYTES)
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopicId(partition.topicId())
                        .setPartitions(List.of(wanted))));
        return clients.send(leader, FETCH_CHANNEL, ApiKeys.FETCH, FETCH_VERSION, PrivateTag.SCAN.add(request), TIMEOUT)
                .map(outcome -> outcome instanceof Outcome.Response(FetchResponseData response)
                                && !response.responses().isEmpty()
                        ? response.responses().getFirst().partitions().getFirst()
                        : unanswered);
    }
}
