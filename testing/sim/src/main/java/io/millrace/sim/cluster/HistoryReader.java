package io.millrace.sim.cluster;

import io.millrace.model.PartitionId;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.ReadCommittedFilter;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.Workload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// A client that reads tiered partitions from random offsets, several in one request, and looks offsets up. What
/// it gets must be what was committed, whichever tier has it (O5). At the end it reads every partition whole.
final class HistoryReader implements Workload {

    private static final int FETCH = 18;
    private static final int RESPONSE_TIMEOUT_MS = 3_000;
    private static final int MAX_WAIT_MS = 300;
    private static final int MAX_PAUSE_MS = 400;
    private static final int RETRY_DELAY_MS = 50;
    private static final int MAX_FETCH_BYTES = 4_000;
    private static final int MAX_FETCHES_IN_A_ROW = 4;

    /// The errors of a node that does not lead, or whose store or disk fails.
    static final Set<Errors> RETRIABLE = Set.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.LEADER_NOT_AVAILABLE,
            Errors.OFFSET_NOT_AVAILABLE,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.REQUEST_TIMED_OUT,
            Errors.FENCED_LEADER_EPOCH,
            Errors.UNKNOWN_LEADER_EPOCH);

    private final SimKafkaClient client;
    private final TieringChecker checker;
    private final SplittableRandom random;
    private final OffsetLookups lookups;

    /// The next offset of each partition that is being read.
    private final Map<TieredPartition, Long> positions = new LinkedHashMap<>();

    private int fetchesLeft;
    private boolean isFinishing;
    private boolean isFinalRead;

    HistoryReader(SimKafkaClient client, TieringChecker checker, SplittableRandom random) {
        this.client = client;
        this.checker = checker;
        this.random = random;
        this.lookups = new OffsetLookups(client, random);
    }

    @Override
    public void start() {
        client.schedule(1 + random.nextInt(MAX_PAUSE_MS), this::readNext);
    }

    private void readNext() {
        var partitions = checker.partitions();
        positions.clear();
        if (isFinishing) {
            isFinalRead = true;
            partitions.forEach(partition -> positions.put(partition, partition.startOffset()));
            fetchesLeft = Integer.MAX_VALUE;
        } else if (!partitions.isEmpty() && random.nextBoolean()) {
            lookups.lookUp(partitions.get(random.nextInt(partitions.size()))).thenAccept(_ -> start());
            return;
        } else {
            for (var partition : partitions) positions.put(partition, partition.randomOffset(random));
            fetchesLeft = 1 + random.nextInt(MAX_FETCHES_IN_A_ROW);
        }
        fetch();
    }

    /// Fetches all partitions of one leader.
    private void fetch() {
        positions
                .entrySet()
                .removeIf(each -> each.getKey().isDeleted()
                        || each.getValue() >= each.getKey().log().endOffset());
        if (positions.isEmpty() || fetchesLeft-- == 0) {
            if (!isFinalRead) start();
            return;
        }
        var all = List.copyOf(positions.keySet());
        int leader = all.get(random.nextInt(all.size())).state().leader();
        if (leader < 0) {
            client.schedule(RETRY_DELAY_MS, this::fetch);
            return;
        }
        var ends = all.stream()
                .collect(
                        Collectors.toMap(Function.identity(), each -> each.log().endOffset()));
        var request = request(all.stream()
                .filter(partition -> partition.state().leader() == leader)
                .toList());
        client.<FetchResponseData>send(client.node(leader), request, FETCH, RESPONSE_TIMEOUT_MS)
                .thenAccept(result -> {
                    var before = Map.copyOf(positions);
                    result.ifPresent(response -> onResponse(request, response, ends));
                    client.schedule(before.equals(positions) ? RETRY_DELAY_MS : 1, this::fetch);
                });
    }

    private FetchRequestData request(List<TieredPartition> partitions) {
        var request = new FetchRequestData()
                .setMaxWaitMs(random.nextInt(MAX_WAIT_MS))
                .setMinBytes(1)
                .setIsolationLevel((byte) random.nextInt(2))
                .setMaxBytes(1 + random.nextInt(MAX_FETCH_BYTES))
                .setSessionEpoch(-1);
        var topics = new LinkedHashMap<Uuid, FetchTopic>();
        for (var partition : partitions)
            topics.computeIfAbsent(partition.id().topicId(), id -> new FetchTopic().setTopicId(id))
                    .partitions()
                    .add(new FetchPartition()
                            .setPartition(partition.id().index())
                            .setCurrentLeaderEpoch(partition.state().leaderEpoch())
                            .setFetchOffset(Objects.requireNonNull(positions.get(partition)))
                            .setPartitionMaxBytes(1 + random.nextInt(MAX_FETCH_BYTES)));
        return request.setTopics(List.copyOf(topics.values()));
    }

    /// Only a single batch may be larger than the request allows.
    ///
    /// @param ends where the committed records ended when the request was sent
    private void onResponse(FetchRequestData request, FetchResponseData response, Map<TieredPartition, Long> ends) {
        int batchCount = 0;
        int bytes = 0;
        for (var topic : response.responses()) {
            for (var data : topic.partitions()) {
                var id = new PartitionId(topic.topicId(), data.partitionIndex());
                var partition = ends.keySet().stream()
                        .filter(each -> each.id().equals(id))
                        .findFirst()
                        .orElseThrow();
                var batches = onFetched(
                        partition, data, Objects.requireNonNull(ends.get(partition)), request.isolationLevel() == 1);
                batchCount += batches.size();
                bytes += batches.stream().mapToInt(RecordBatch::sizeBytes).sum();
            }
        }
        if (batchCount > 1 && bytes > request.maxBytes())
            throw new InvariantViolation("O5", "a fetch of %d bytes returns %d".formatted(request.maxBytes(), bytes));
    }

    /// Returns the batches in the response.
    private List<RecordBatch> onFetched(
            TieredPartition partition, PartitionData data, long committedEnd, boolean isReadCommitted) {
        long offset = Objects.requireNonNull(positions.get(partition));
        var log = partition.log();
        var where = "a fetch at offset " + offset;
        var code = Errors.forCode(data.errorCode());
        if (code == Errors.OFFSET_OUT_OF_RANGE && offset < partition.startOffset())
            positions.put(partition, partition.startOffset());
        else if (code != Errors.NONE && !RETRIABLE.contains(code))
            throw log.violation("O5", where, "fails with " + code);
        if (!(data.records() instanceof MemoryRecords records)) return List.of();

        var batches = new ArrayList<RecordBatch>();
        ReplicaLogReader.readBatches(records.buffer().slice(), batches::add);
        if (batches.isEmpty()) return batches;
        long end = batches.getLast().endOffset();
        // after an unclean election, later batches may have been replaced
        var certain = batches.stream()
                .filter(batch -> batch.baseOffset() < committedEnd)
                .toList();
        log.checkRange("O5", where, certain, Math.max(offset, partition.startOffset()), Math.min(end, committedEnd));
        if (isReadCommitted) checkAborted(log, where, records, new ReadCommittedFilter(data.abortedTransactions()));
        positions.put(partition, Math.max(offset, end));
        return batches;
    }

    private static void checkAborted(
            CommittedLog log, String where, MemoryRecords records, ReadCommittedFilter filter) {
        for (var batch : records.batches()) {
            boolean isVisible = filter.isVisible(batch);
            if (!batch.isControlBatch() && batch.iterator().hasNext() && isVisible == log.isAborted(batch.baseOffset()))
                throw log.violation(
                        "O5",
                        where,
                        "%s the batch at %d".formatted(isVisible ? "does not abort" : "aborts", batch.baseOffset()));
        }
    }

    @Override
    public void finish() {
        isFinishing = true;
    }

    @Override
    public boolean isFinished() {
        return isFinalRead && positions.isEmpty();
    }

    @Override
    public String toString() {
        return "the reader of history at " + positions;
    }
}
