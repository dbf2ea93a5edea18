package io.millrace.client.read;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.UnansweredException;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.record.CommittedBatches;
import io.millrace.wire.record.RecordCursor;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/// Counts the messages that a consumer of committed messages gets from a topic. One thread at a time may use it.
///
/// The distance between offsets is only an upper bound: transaction markers, aborted and delayed messages, and
/// what compaction or a view leaves out have offsets too. So this fetches the batches, and adds up what their
/// headers say.
public final class MessageCounter {

    private static final int FETCH_BYTES = 1 << 20;

    /// A step ends when it has fetched this much, or after [#STEP_TIME].
    private static final int STEP_BYTES = 4 << 20;

    private static final Duration STEP_TIME = Duration.ofSeconds(2);
    private static final int MAX_BRIEF_STEPS = 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// How far a partition is counted.
    ///
    /// @param messages before `next`
    /// @param end      the end of the partition when the count began, before open transactions
    public record Count(long messages, long next, long end) {

        boolean isComplete() {
            return next >= end;
        }
    }

    private final RequestSender kafka;
    private final String topic;
    private final Map<Integer, Integer> leaders = new TreeMap<>();
    private final SortedMap<Integer, Count> counts = new TreeMap<>();

    private MessageCounter(RequestSender kafka, String topic) {
        this.kafka = kafka;
        this.topic = topic;
    }

    /// Finds the offsets between which to count.
    ///
    /// @param firsts where to begin, by partition; other partitions are counted from their first message
    public static MessageCounter start(RequestSender kafka, MetadataResponseTopic topic, Map<Integer, Long> firsts)
            throws IOException, InterruptedException {
        var counter = new MessageCounter(kafka, topic.name());
        for (var partition : topic.partitions()) counter.leaders.put(partition.partitionIndex(), partition.leaderId());
        var byLeader = counter.leaders.keySet().stream().collect(Collectors.groupingBy(counter::leaderOf));
        for (var leader : byLeader.entrySet()) {
            if (leader.getKey() < 0) continue;
            var starts = counter.offsets(leader.getKey(), leader.getValue(), OffsetLookup.EARLIEST);
            if (starts.isEmpty()) continue;
            counter.offsets(leader.getKey(), List.copyOf(starts.keySet()), OffsetLookup.LATEST)
                    .forEach((partition, end) -> {
                        long first = Math.max(starts.getOrDefault(partition, 0L), firsts.getOrDefault(partition, 0L));
                        counter.counts.put(partition, new Count(0, first, end));
                    });
        }
        return counter;
    }

    private int leaderOf(int partition) {
        return leaders.getOrDefault(partition, -1);
    }

    private Map<Integer, Long> offsets(int leader, List<Integer> partitions, long timestamp)
            throws IOException, InterruptedException {
        var offsets = new TreeMap<Integer, Long>();
        try {
            for (var found : OffsetLookup.ask(
                    kafka, leader, topic, partitions, timestamp, IsolationLevel.READ_COMMITTED, NodeRequests.TIMEOUT))
                if (found.errorCode() == Errors.NONE.code()) offsets.put(found.partitionIndex(), found.offset());
            return offsets;
        } catch (UnansweredException _) {
            return Map.of(); // its partitions are reported as missing
        }
    }

    /// Counts on for a few MiB. Returns whether it has got further.
    ///
    /// @throws ClientException if the client may not read the topic
    public boolean step() throws IOException, InterruptedException {
        return step((_, _) -> {});
    }

    /// The same, and shows each batch that it counts to a visitor, with the number of its partition.
    private boolean step(ObjIntConsumer<RecordBatch> visitor) throws IOException, InterruptedException {
        var before = counts();
        long deadlineNs = System.nanoTime() + STEP_TIME.toNanos();
        long bytes = 0;
        for (int partition : before.keySet()) {
            for (var count = counts.get(partition);
                    count != null && !count.isComplete();
                    count = counts.get(partition)) {
                if (bytes >= STEP_BYTES || System.nanoTime() - deadlineNs >= 0) return !counts.equals(before);
                var budget = ReadBudget.current();
                budget.beginFetch();
                try {
                    bytes += countNext(partition, count, visitor);
                } finally {
                    budget.endFetch();
                }
                // the leader is loading the records from its object store, or the client is over its quota
                if (count.equals(counts.get(partition))) Thread.sleep(MessageSource.RETRY);
            }
        }
        return !counts.equals(before);
    }

    /// Returns the bytes that were fetched.
    private int countNext(int partition, Count count, ObjIntConsumer<RecordBatch> visitor)
            throws IOException, InterruptedException {
        var data = fetch(partition, count.next());
        var code = Errors.forCode(data.errorCode());
        if (code == Errors.OFFSET_OUT_OF_RANGE || OffsetLookup.isTemporary(code)) {
            // if retention has overtaken the count, all that was counted is deleted
            var first = offsets(leaderOf(partition), List.of(partition), OffsetLookup.EARLIEST)
                    .get(partition);
            if (first == null) counts.remove(partition);
            else if (first > count.next()) counts.put(partition, new Count(0, first, count.end()));
            return 0;
        }
        if (code != Errors.NONE) throw ClientException.refused(code, Optional.empty(), Subject.topic(topic));
        counts.put(partition, add(count, data, batch -> visitor.accept(batch, partition)));
        return FetchResponse.recordsSize(data);
    }

    private PartitionData fetch(int partition, long offset) throws IOException, InterruptedException {
        var wanted = new FetchPartition()
                .setPartition(partition)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(FETCH_BYTES);
        var request = new FetchRequestData()
                .setMaxBytes(FETCH_BYTES)
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setTopics(List.of(new FetchTopic().setTopic(topic).setPartitions(List.of(wanted))));
        var topics = kafka.send(
                        leaderOf(partition),
                        Call.of(PrivateTag.SCAN.add(request)).withVersion(NodeFetches.VERSION),
                        TIMEOUT)
                .responses();
        return topics.isEmpty()
                ? new PartitionData()
                : topics.getFirst().partitions().getFirst();
    }

    /// The count after a fetch from its next offset.
    static Count add(Count count, PartitionData data, Consumer<RecordBatch> visitor) {
        if (!(data.records() instanceof MemoryRecords records)) return count;
        var committed = new CommittedBatches(data);
        long messages = count.messages();
        long next = count.next();
        for (var batch : records.batches()) {
            if (committed.accept(batch)) {
                messages += countFrom(next, batch);
                visitor.accept(batch);
            }
            next = Math.max(next, batch.nextOffset());
        }
        return new Count(messages, next, count.end());
    }

    /// Only a batch that begins before `first` has to be decompressed.
    private static int countFrom(long first, RecordBatch batch) {
        var all = batch.countOrNull();
        if (all != null && batch.baseOffset() >= first) return all;
        int count = 0;
        try (var each = new RecordCursor(batch)) {
            while (each.next()) if (each.offset() >= first) count++;
        }
        return count;
    }

    /// Counts for as long as a person would wait for a preview, or until `isEnough` says so.
    public void countBriefly(ObjIntConsumer<RecordBatch> visitor, BooleanSupplier isEnough)
            throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + STEP_TIME.toNanos();
        for (int steps = 0; steps < MAX_BRIEF_STEPS && System.nanoTime() - deadlineNs < 0; steps++)
            if (isComplete() || isEnough.getAsBoolean() || !step(visitor)) return;
    }

    /// Whether all partitions but the [#missingPartitions] are counted to their end.
    public boolean isComplete() {
        return counts.values().stream().allMatch(Count::isComplete);
    }

    /// The messages that are counted so far.
    public long messages() {
        return counts.values().stream().mapToLong(Count::messages).sum();
    }

    /// By partition, without the [#missingPartitions].
    public SortedMap<Integer, Count> counts() {
        return new TreeMap<>(counts);
    }

    /// The partitions that have no leader, or whose leader does not respond or has changed.
    public List<Integer> missingPartitions() {
        return leaders.keySet().stream()
                .filter(partition -> !counts.containsKey(partition))
                .toList();
    }
}
