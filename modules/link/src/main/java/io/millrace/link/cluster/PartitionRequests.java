package io.millrace.link.cluster;

import io.millrace.link.connection.Call;
import io.millrace.log.EpochEnd;
import io.millrace.model.OffsetRange;
import io.millrace.model.Task;
import io.millrace.model.record.RecordBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks the leaders of partitions for offsets and batches, as a consumer with `read_uncommitted`.
public final class PartitionRequests {

    public static final long EARLIEST = -2;
    public static final long LATEST = -1;

    /// Kafka 2.1, with leader epochs and zstd.
    private static final int MIN_FETCH_VERSION = 10;

    private static final int FETCH_VERSION_WITH_TOPIC_IDS = 13;

    /// How long a read waits for records that are on a disk or in an object store.
    private static final int READ_WAIT_MS = 2_000;

    /// @param highWatermark -1 if it is unknown
    public record Read(boolean isOutOfRange, long highWatermark, List<RecordBatch> batches) {}

    private PartitionRequests() {}

    /// A fetch by topic id where that is possible, so that no other topic of the same name answers.
    public static Call<FetchResponseData> fetchCall(FetchRequestData request, boolean hasTopicIds) {
        int maxVersion = hasTopicIds ? FETCH_VERSION_WITH_TOPIC_IDS : FETCH_VERSION_WITH_TOPIC_IDS - 1;
        return new Call<>(ApiKeys.FETCH, MIN_FETCH_VERSION, maxVersion, _ -> request, FetchResponseData.class);
    }

    /// Adds a partition to a request.
    public static void addTo(FetchRequestData request, PartitionAddress address, long offset, int maxBytes) {
        var topics = request.topics();
        if (topics.isEmpty() || !topics.getLast().topic().equals(address.topic()))
            topics.add(
                    new FetchRequestData.FetchTopic().setTopic(address.topic()).setTopicId(address.topicId()));
        topics.getLast()
                .partitions()
                .add(new FetchRequestData.FetchPartition()
                        .setPartition(address.index())
                        .setCurrentLeaderEpoch(address.leaderEpoch())
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(maxBytes));
    }

    /// Reads up to `maxBytes`, but at least the batch at `offset`. Waits for a moment if there is none.
    public static Task<Read> read(Brokers brokers, PartitionAddress address, long offset, int maxBytes) {
        var request = new FetchRequestData().setMaxBytes(maxBytes);
        return read(brokers, address, offset, request.setMinBytes(1).setMaxWaitMs(READ_WAIT_MS));
    }

    private static Task<Read> read(Brokers brokers, PartitionAddress address, long offset, FetchRequestData request) {
        return fetch(brokers, address, offset, request).then(partition -> {
            if (partition.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code())
                return Task.of(new Read(true, -1, List.of()));
            if (partition.errorCode() != 0) return failed(address, partition.errorCode());
            var fetched = FetchedBatches.copyOf(partition);
            if (fetched.batches().isEmpty() && !fetched.problem().isEmpty() && request.minBytes() > 0)
                return Task.failed(
                        "the batch at offset %d of %s is invalid: %s".formatted(offset, address, fetched.problem()));
            return Task.of(new Read(false, partition.highWatermark(), fetched.batches()));
        });
    }

    /// Reads the batch with the offset before `end`, and waits for it only if the log has that offset.
    ///
    /// A broker handles one fetch of a connection at a time, so the waits for many partitions would add up to a
    /// timeout.
    public static Task<Read> readBefore(Brokers brokers, PartitionAddress address, long end) {
        return read(brokers, address, end - 1, new FetchRequestData().setMaxBytes(1))
                .then(atOnce -> {
                    if (atOnce.isOutOfRange() || !atOnce.batches().isEmpty()) return Task.of(atOnce);
                    return isOutOfRange(brokers, address, end)
                            .then(isMissing -> isMissing ? Task.of(atOnce) : read(brokers, address, end - 1, 1));
                });
    }

    private static Task<FetchResponseData.PartitionData> fetch(
            Brokers brokers, PartitionAddress address, long offset, FetchRequestData request) {
        addTo(request, address, offset, request.maxBytes());
        return brokers.send(address.leader(), fetchCall(request, address.hasTopicId()))
                .then(response -> response.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .findFirst()
                        .map(Task::of)
                        .orElseGet(() -> failed(address, response.errorCode())));
    }

    /// Where the earliest aborted transaction begins that is open at `offset`; `offset` itself if there is none.
    public static Task<Long> startOfAborted(Brokers brokers, PartitionAddress address, long offset) {
        var request = new FetchRequestData()
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setMaxBytes(1)
                .setMinBytes(1)
                .setMaxWaitMs(READ_WAIT_MS);
        return fetch(brokers, address, offset, request).then(partition -> {
            if (partition.errorCode() != 0) return failed(address, partition.errorCode());
            if (FetchedBatches.of(partition).batches().isEmpty() && partition.lastStableOffset() != offset)
                return Task.failed("offset %d of %s cannot be read yet".formatted(offset, address));
            return Task.of(Stream.ofNullable(partition.abortedTransactions())
                    .flatMap(List::stream)
                    .map(FetchResponseData.AbortedTransaction::firstOffset)
                    .reduce(offset, Math::min));
        });
    }

    /// Why the batch at `offset` cannot be copied; empty if it can, or there is none.
    public static Task<String> problemAt(Brokers brokers, PartitionAddress address, long offset) {
        return fetch(brokers, address, offset, new FetchRequestData().setMaxBytes(1))
                .then(partition -> partition.errorCode() != 0
                        ? failed(address, partition.errorCode())
                        : Task.of(FetchedBatches.of(partition).problem()));
    }

    /// Whether `offset` is before the log start or after the log end.
    public static Task<Boolean> isOutOfRange(Brokers brokers, PartitionAddress address, long offset) {
        return read(brokers, address, offset, new FetchRequestData().setMaxBytes(1))
                .map(Read::isOutOfRange);
    }

    /// The first offset at or after a time, [#EARLIEST] or [#LATEST]; -1 if no record is that late.
    public static Task<Long> offset(Brokers brokers, PartitionAddress address, long timestamp) {
        return offsets(brokers, List.of(address), timestamp).map(found -> found.getOrDefault(address.name(), -1L));
    }

    /// From the log start to the high watermark.
    public static Task<OffsetRange> range(Brokers brokers, PartitionAddress address) {
        return offset(brokers, address, EARLIEST)
                .then(start -> offset(brokers, address, LATEST).map(end -> new OffsetRange(Math.min(start, end), end)));
    }

    /// Where the records from a time on begin, or else an earlier transaction that is open. The ends are looked up
    /// first, so that no record is missed that arrives between the two requests.
    public static Task<Map<TopicPartition, Long>> offsetsSince(
            Brokers brokers, List<PartitionAddress> addresses, long timeMs) {
        return offsets(brokers, addresses, LATEST, IsolationLevel.READ_COMMITTED)
                .then(ends -> offsets(brokers, addresses, timeMs, IsolationLevel.READ_COMMITTED)
                        .onSuccess(found -> found.replaceAll(
                                (partition, offset) -> offset < 0 ? ends.getOrDefault(partition, 0L) : offset)));
    }

    /// Like [#offset], for many partitions. Fails unless all of them answer.
    public static Task<Map<TopicPartition, Long>> offsets(
            Brokers brokers, List<PartitionAddress> addresses, long timestamp) {
        return offsets(brokers, addresses, timestamp, IsolationLevel.READ_UNCOMMITTED);
    }

    private static Task<Map<TopicPartition, Long>> offsets(
            Brokers brokers, List<PartitionAddress> addresses, long timestamp, IsolationLevel isolation) {
        var requests = new TreeMap<Integer, ListOffsetsRequestData>();
        for (var address : addresses) {
            var topics = requests.computeIfAbsent(
                            address.leader(),
                            _ -> new ListOffsetsRequestData().setReplicaId(-1).setIsolationLevel(isolation.id()))
                    .topics();
            if (topics.isEmpty() || !topics.getLast().name().equals(address.topic()))
                topics.add(new ListOffsetsTopic().setName(address.topic()));
            topics.getLast()
                    .partitions()
                    .add(new ListOffsetsPartition()
                            .setPartitionIndex(address.index())
                            .setCurrentLeaderEpoch(address.leaderEpoch())
                            .setTimestamp(timestamp));
        }
        var responses = Task.collect(
                requests.entrySet(),
                entry -> brokers.send(entry.getKey(), Call.of(entry.getValue(), 4, 7, ListOffsetsResponseData.class)));
        return responses.then(all -> offsetsIn(all, addresses));
    }

    private static Task<Map<TopicPartition, Long>> offsetsIn(
            List<ListOffsetsResponseData> responses, List<PartitionAddress> addresses) {
        var answers = new HashMap<TopicPartition, ListOffsetsPartitionResponse>();
        for (var response : responses)
            for (var topic : response.topics())
                for (var partition : topic.partitions())
                    answers.put(new TopicPartition(topic.name(), partition.partitionIndex()), partition);
        var offsets = new HashMap<TopicPartition, Long>();
        for (var address : addresses) {
            var answer = answers.get(address.name());
            if (answer == null || answer.errorCode() != 0)
                return failed(address, answer == null ? 0 : answer.errorCode());
            if (answer.offset() > FetchedBatches.MAX_OFFSET)
                return Task.failed("offset %d of %s is too large".formatted(answer.offset(), address));
            offsets.put(address.name(), answer.offset());
        }
        return Task.of(offsets);
    }

    /// Where a leader epoch ends. [EpochEnd#UNKNOWN] also if the broker tells that only to other brokers, as Kafka
    /// does before 2.3.
    public static Task<EpochEnd> endOfEpoch(Brokers brokers, PartitionAddress address, int epoch) {
        var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        var wanted = new OffsetForLeaderPartition()
                .setPartition(address.index())
                .setCurrentLeaderEpoch(address.leaderEpoch())
                .setLeaderEpoch(epoch);
        request.topics()
                .add(new OffsetForLeaderTopic().setTopic(address.topic()).setPartitions(List.of(wanted)));
        var call = Call.of(request, 2, 4, OffsetForLeaderEpochResponseData.class);
        return brokers.send(address.leader(), call).then(response -> {
            var end = response.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .findFirst()
                    .orElse(null);
            if (end == null) return failed(address, (short) 0);
            if (end.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code()) return Task.of(EpochEnd.UNKNOWN);
            return end.errorCode() == 0
                    ? Task.of(new EpochEnd(end.leaderEpoch(), end.endOffset()))
                    : failed(address, end.errorCode());
        });
    }

    private static <T> Task<T> failed(PartitionAddress address, short code) {
        return Task.failed(explain(address, Errors.forCode(code)));
    }

    /// An error of a leader, for operators.
    public static String explain(PartitionAddress address, Errors code) {
        return switch (code) {
            case NONE -> "the leader of " + address + " leaves it out of its answer";
            case TOPIC_AUTHORIZATION_FAILED ->
                "the link's user needs permission to read " + address.topic() + " at the source";
            default -> "the leader of %s answers %s".formatted(address, code);
        };
    }
}
