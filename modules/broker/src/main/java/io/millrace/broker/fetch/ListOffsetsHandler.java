package io.millrace.broker.fetch;

import io.millrace.model.Promise;
import io.millrace.model.record.RecordReader;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.replica.Replica;
import io.millrace.replica.Shard;
import io.millrace.replica.read.TimeResult;
import io.millrace.request.ApiHandler;
import io.millrace.request.ColdReads;
import io.millrace.request.ConnectionState;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.PartitionLookup;
import io.millrace.request.RequestContext;
import io.millrace.request.TimeSearch;
import io.millrace.wire.DeletedOnRequestField;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.RetentionPreviewField;
import io.millrace.wire.RetentionPreviewField.When;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/// ListOffsets, versions 1 to 11: returns the earliest or latest offset of a partition, that of the record with
/// the greatest timestamp, or that of the first record at or after a timestamp. For READ_COMMITTED clients the
/// last stable offset is the end of the partition.
///
/// Lookups by timestamp read the log or the object store ([TimeSearch]), at most two at a time per connection.
public final class ListOffsetsHandler implements ApiHandler<ListOffsetsRequestData, ListOffsetsResponseData> {

    private static final int FIRST_VERSION_WITH_EPOCHS = 4;
    private static final int FIRST_VERSION_WITH_NOT_AVAILABLE = 5;

    /// Values of the timestamp in a request that have a special meaning.
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_LOCAL = -4;
    private static final long LATEST_TIERED = -5;
    private static final long EARLIEST_PENDING_UPLOAD = -6;

    private final PartitionLookup lookup;
    private final ColdReads coldReads;
    private final RecordReader reader;

    public ListOffsetsHandler(PartitionLookup lookup, FileTaskRunner fileTasks, RecordReader reader) {
        this.lookup = lookup;
        this.coldReads = new ColdReads(fileTasks);
        this.reader = reader;
    }

    /// The request for one partition.
    ///
    /// @param isReadCommitted isolation level READ_COMMITTED
    /// @param wantsDeletions  asks for the [DeletedOnRequestField]
    /// @param wantsUnreadTime asks for [PrivateTag#UNREAD_TIME] instead of an offset
    private record PartitionRequest(
            ListOffsetsPartition partition, boolean isReadCommitted, boolean wantsDeletions, boolean wantsUnreadTime) {

        int index() {
            return partition.partitionIndex();
        }

        Optional<RetentionPreviewField> preview() {
            return partition.timestamp() == EARLIEST ? RetentionPreviewField.read(partition) : Optional.empty();
        }

        /// The end of the partition as the client sees it.
        long end(Replica partition) {
            return isReadCommitted ? partition.lastStableOffset() : partition.highWatermark();
        }
    }

    @Override
    public Promise<ListOffsetsResponseData> handle(RequestContext context, ListOffsetsRequestData request) {
        boolean isReadCommitted = request.isolationLevel() == IsolationLevel.READ_COMMITTED.id();
        boolean wantsDeletions = PrivateTag.DELETED_ON_REQUEST.isIn(request);
        boolean wantsUnreadTime = PrivateTag.UNREAD_TIME.isIn(request) && ConnectionState.isNode(context.connection());
        var counts = countPartitions(request);
        var topics = new ArrayList<Promise<ListOffsetsTopicResponse>>();
        for (var topic : request.topics()) {
            var ofTopic = counts.getOrDefault(topic.name(), Map.of());
            var partitions = topic.partitions().stream()
                    .map(partition -> ofTopic.getOrDefault(partition.partitionIndex(), 0) > 1
                            ? Promise.completed(
                                    errorResponse(context, partition.partitionIndex(), Errors.INVALID_REQUEST))
                            : response(
                                    context,
                                    topic.name(),
                                    new PartitionRequest(partition, isReadCommitted, wantsDeletions, wantsUnreadTime)))
                    .toList();
            topics.add(Promise.allOf(partitions)
                    .map(all ->
                            new ListOffsetsTopicResponse().setName(topic.name()).setPartitions(all)));
        }
        return Promise.allOf(topics).map(all -> new ListOffsetsResponseData().setTopics(all));
    }

    /// By topic, how often the request names each partition.
    private static Map<String, Map<Integer, Integer>> countPartitions(ListOffsetsRequestData request) {
        var counts = new HashMap<String, Map<Integer, Integer>>();
        for (var topic : request.topics()) {
            var ofTopic = counts.computeIfAbsent(topic.name(), _ -> new HashMap<>());
            for (var partition : topic.partitions()) ofTopic.merge(partition.partitionIndex(), 1, Integer::sum);
        }
        return counts;
    }

    private Promise<ListOffsetsPartitionResponse> response(
            RequestContext context, String topic, PartitionRequest requested) {
        int index = requested.index();
        StalePositions.correct(context, topic, requested.partition());
        var response = isTimeLookup(requested.partition().timestamp())
                ? context.connectionState()
                        .lookupLimiter()
                        .submit(
                                () -> lookUpPartition(context, topic, requested),
                                () -> errorResponse(context, index, Errors.REQUEST_TIMED_OUT))
                : lookUpPartition(context, topic, requested);
        return response.map(found -> context.version() < FIRST_VERSION_WITH_EPOCHS ? found.setLeaderEpoch(-1) : found);
    }

    private static boolean isTimeLookup(long time) {
        return time >= 0 || time == MAX_TIMESTAMP;
    }

    private Promise<ListOffsetsPartitionResponse> lookUpPartition(
            RequestContext context, String topic, PartitionRequest requested) {
        int index = requested.index();
        return lookup.callReadable(
                context,
                topic,
                index,
                replica -> knownResponse(context, replica, requested),
                (owner, partition) -> knownResponse(context, partition, requested)
                        .or(() -> requested.preview().map(retention -> preview(context, partition, index, retention)))
                        .map(Promise::completed)
                        .orElseGet(() -> search(context, owner, partition, requested)),
                code -> errorResponse(index, code));
    }

    /// The response if no record has to be read for it. Runs on the partition's loop.
    private static Optional<ListOffsetsPartitionResponse> knownResponse(
            RequestContext context, Replica partition, PartitionRequest requested) {
        int index = requested.index();
        if (requested.wantsUnreadTime()) return Optional.of(unreadTime(partition, index));
        var error = partition.checkLeaderEpoch(requested.partition().currentLeaderEpoch());
        if (error != Errors.NONE) return Optional.of(errorResponse(context, index, error));

        long time = requested.partition().timestamp();
        boolean isKnown = partition.hasAllCommittedRecords()
                || partition.servesWithoutQuorum()
                || time == EARLIEST
                || time == EARLIEST_LOCAL;
        if (!isKnown) return Optional.of(errorResponse(context, index, offsetNotAvailable(context)));
        if (time == LATEST) {
            int epoch = partition.state().leaderEpoch();
            return Optional.of(
                    offsetResponse(partition, index, requested.end(partition)).setLeaderEpoch(epoch));
        }
        if (time == EARLIEST)
            return requested.preview().isPresent() ? Optional.empty() : Optional.of(earliest(partition, requested));
        if (time == EARLIEST_LOCAL)
            return Optional.of(
                    offsetResponse(partition, index, partition.tiers().localStartOffset()));
        if (time == LATEST_TIERED) return Optional.of(latestTiered(partition, index));
        if (time == EARLIEST_PENDING_UPLOAD) return Optional.of(earliestPendingUpload(partition, index));
        if (!isTimeLookup(time)) return Optional.of(errorResponse(context, index, Errors.UNSUPPORTED_VERSION));
        return partition instanceof DormantReplica && partition.logEndOffset() == 0
                ? Optional.of(emptyResponse(index))
                : Optional.empty();
    }

    private Promise<ListOffsetsPartitionResponse> search(
            RequestContext context, Shard owner, Partition partition, PartitionRequest requested) {
        int index = requested.index();
        long time = requested.partition().timestamp();
        var search = new TimeSearch(owner, partition, coldReads, reader, requested.end(partition));
        return (time == MAX_TIMESTAMP ? search.maxTimestamp() : search.firstAtOrAfter(time))
                .map(result -> switch (result) {
                    case TimeResult.Found(var found) ->
                        new ListOffsetsPartitionResponse()
                                .setPartitionIndex(index)
                                .setOffset(found.offset())
                                .setTimestamp(found.timestampMs())
                                .setLeaderEpoch(found.leaderEpoch());
                    case TimeResult.None() -> emptyResponse(index);
                    case TimeResult.Failed(var code) -> errorResponse(context, index, code);
                });
    }

    private static ListOffsetsPartitionResponse earliest(Replica partition, PartitionRequest requested) {
        var start = offsetResponse(partition, requested.index(), partition.logStartOffset());
        return requested.wantsDeletions() ? DeletedOnRequestField.with(partition.deletedOnRequest(), start) : start;
    }

    private static ListOffsetsPartitionResponse preview(
            RequestContext context, Partition partition, int index, RetentionPreviewField retention) {
        long storeTimeMs = context.image().remoteLogs().clock().nowMs();
        long start = partition.tiers().startOffsetWith(retention.ms(), retention.bytes(), storeTimeMs);
        if (retention.when() != When.NOW)
            start = Math.max(
                    start, partition.tiers().endOfExcess(retention.bytes(), retention.when() == When.AFTER_ROLL));
        return PrivateTag.RETENTION_PREVIEW.add(emptyResponse(index).setOffset(start));
    }

    private static ListOffsetsPartitionResponse unreadTime(Replica replica, int index) {
        var time = ByteBuffer.allocate(Long.BYTES).putLong(replica.unreadNs());
        return PrivateTag.UNREAD_TIME.add(time.array(), emptyResponse(index));
    }

    /// The last offset in the object store (KIP-1005).
    private static ListOffsetsPartitionResponse latestTiered(Replica partition, int index) {
        var objects = partition.tiers().remote().objects();
        return objects == null
                ? emptyResponse(index)
                : emptyResponse(index).setOffset(objects.offsets().end() - 1).setLeaderEpoch(objects.lastEpoch());
    }

    /// The first offset that is still to be uploaded (KIP-1023).
    private static ListOffsetsPartitionResponse earliestPendingUpload(Replica partition, int index) {
        if (!partition.tiers().isTiered()) return emptyResponse(index);
        return offsetResponse(
                partition, index, Math.max(partition.tiers().remote().endOffset(), partition.logStartOffset()));
    }

    /// The error while this node cannot be certain of the high watermark. A new leader does not know yet what was
    /// committed under its predecessor (KIP-207). A leader without contact to the quorum may have been replaced,
    /// and does not know what was committed under its successor. Only when the quorum stays away, readers get what
    /// this node has.
    private static Errors offsetNotAvailable(RequestContext context) {
        return context.version() < FIRST_VERSION_WITH_NOT_AVAILABLE
                ? Errors.LEADER_NOT_AVAILABLE
                : Errors.OFFSET_NOT_AVAILABLE;
    }

    private static ListOffsetsPartitionResponse offsetResponse(Replica partition, int index, long offset) {
        int epoch = offset == partition.highWatermark()
                ? partition.state().leaderEpoch()
                : partition.tiers().epochOf(offset);
        return new ListOffsetsPartitionResponse()
                .setPartitionIndex(index)
                .setTimestamp(-1)
                .setOffset(offset)
                .setLeaderEpoch(epoch);
    }

    private static ListOffsetsPartitionResponse emptyResponse(int index) {
        return new ListOffsetsPartitionResponse()
                .setPartitionIndex(index)
                .setTimestamp(-1)
                .setOffset(-1);
    }

    private static ListOffsetsPartitionResponse errorResponse(RequestContext context, int index, Errors code) {
        return errorResponse(index, context.countError(code));
    }

    private static ListOffsetsPartitionResponse errorResponse(int index, Errors code) {
        return emptyResponse(index).setErrorCode(code.code());
    }
}
