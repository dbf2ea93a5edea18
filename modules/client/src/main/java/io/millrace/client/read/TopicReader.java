package io.millrace.client.read;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.Failure.MessageTooLarge;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.UnansweredException;
import io.millrace.client.read.CommittedRecords.Page;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.model.access.Operation;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads committed messages of one topic, and remembers up to where. One thread at a time may use it.
public final class TopicReader {

    private static final Logger LOG = LoggerFactory.getLogger(TopicReader.class);

    private static final int MIN_FETCH_BYTES = 64 << 10;
    private static final int MAX_FETCH_BYTES = 4 << 20;

    /// Messages are assumed to have about this size, so that few bytes are read in vain.
    private static final long TYPICAL_MESSAGE_BYTES = 2 << 10;

    /// A large message may take three waits for memory: for its decompressor, for its bytes, and for its text.
    private static final int MAX_ATTEMPTS = 5;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final String topic;

    private final boolean mayRestart;

    /// Empty for none.
    private final String group;

    /// The offset of the next message, by partition.
    private final Map<Integer, Long> positions = new TreeMap<>();

    /// The high watermarks, as far as they are known.
    private final Map<Integer, Long> endOffsets = new TreeMap<>();

    /// Why the last read has left out a partition; `NONE` if it has read all.
    private Errors missing = Errors.NONE;

    /// A message that the last read has stopped at, because no page can have it.
    private @Nullable MessageTooLarge tooLarge;

    private boolean isPageFull;

    /// The memory that the message needs at which the page was full.
    private long neededBytes;

    /// The partition that the next read begins with, so that none has to wait for the others forever.
    private int firstPartition;

    /// @param mayRestart whether to begin at the first message when the wanted offset is after the end, as in a
    ///     topic that was deleted and created again. Otherwise that is an error.
    public TopicReader(String topic, boolean mayRestart) {
        this(topic, mayRestart, "");
    }

    /// For a member of a group, whose fetches are paused while the group waits at a split.
    public TopicReader(String topic, boolean mayRestart, String group) {
        this.group = group;
        this.topic = topic;
        this.mayRestart = mayRestart;
    }

    /// Reads the next messages, and waits for leaders that cannot send them yet. So an empty result means that all
    /// partitions are at their end.
    ///
    /// @param max of messages; less are returned if they are large
    /// @throws ClientException with a retriable error if there is neither a message nor the end within `timeout`
    public List<StoredMessage> readWithRetries(RequestSender kafka, int max, Duration timeout)
            throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (true) {
            var messages = read(kafka, max);
            // a new leader reports no high watermark until it knows what is committed
            boolean areEndsKnown = endOffsets.values().stream().allMatch(end -> end >= 0);
            if (!messages.isEmpty() || (missing == Errors.NONE && areEndsKnown)) return messages;
            if (!kafka.mayRetryUntil(deadlineNs))
                throw ClientException.refused(
                        missing == Errors.NONE ? Errors.OFFSET_NOT_AVAILABLE : missing,
                        Optional.of("its messages cannot be read now: a leader or the object store does not respond"),
                        Subject.topic(topic));
            Thread.sleep(MessageSource.RETRY);
        }
    }

    /// Reads what there is now. An empty result is not the end if a partition is [#missing].
    ///
    /// @param max of messages; less are returned if they are large
    /// @throws ClientException if the only messages to read are too large for the [ReadBudget] of the request
    public List<StoredMessage> read(RequestSender kafka, int max) throws IOException, InterruptedException {
        return read(kafka, max, ReadBudget.current());
    }

    /// The same within another budget.
    public List<StoredMessage> read(RequestSender kafka, int max, ReadBudget budget)
            throws IOException, InterruptedException {
        budget.release(); // the caller is done with the previous page
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            var messages = readPage(kafka, max, budget);
            if (!messages.isEmpty()) return messages;
            budget.release(); // the caller may now wait for long
            if (!isPageFull) return messages;
            // without the response to the fetch
            budget.await(neededBytes);
        }
        throw new ClientException(new Failure.NoMemory());
    }

    private List<StoredMessage> readPage(RequestSender kafka, int max, ReadBudget budget)
            throws IOException, InterruptedException {
        budget.beginFetch();
        var before = positions();
        try {
            return fetchAll(kafka, max, budget);
        } catch (IOException e) {
            positions.putAll(before); // the caller does not get what was read before the failure
            throw e;
        } finally {
            budget.endFetch();
        }
    }

    private List<StoredMessage> fetchAll(RequestSender kafka, int max, ReadBudget budget)
            throws IOException, InterruptedException {
        var messages = new ArrayList<StoredMessage>();
        boolean hasAdvanced = true;
        boolean isBehind = false;
        tooLarge = null;
        isPageFull = false;
        while (messages.isEmpty() && hasAdvanced && !isPageFull) {
            missing = Errors.NONE;
            hasAdvanced = false;
            isBehind = false;
            var byLeader = PartitionLeaders.group(kafka, topic, partitionsInTurn());
            if (byLeader.values().stream().mapToInt(List::size).sum() < positions.size()) {
                if (!PartitionLeaders.exists(kafka, topic)) throw PartitionLeaders.missing(kafka, topic);
                missing = Errors.LEADER_NOT_AVAILABLE;
            }
            for (var leader : byLeader.entrySet()) {
                if (isPageFull) break;
                for (var data : fetch(kafka, leader.getKey(), leader.getValue(), max)) {
                    hasAdvanced |=
                            take(kafka, data, new Page(budget, max - messages.size(), messages.isEmpty()), messages);
                    isBehind |= positions.getOrDefault(data.partitionIndex(), 0L) < data.lastStableOffset();
                }
            }
        }
        if (messages.isEmpty() && !isPageFull && tooLarge != null) throw new ClientException(tooLarge);
        // no records although there are some: the leader is still loading them from its object store
        if (messages.isEmpty() && isBehind && missing == Errors.NONE) missing = Errors.REQUEST_TIMED_OUT;
        return messages;
    }

    private List<Integer> partitionsInTurn() {
        var first = new ArrayList<Integer>();
        var others = new ArrayList<Integer>();
        for (int partition : positions.keySet()) (partition >= firstPartition ? first : others).add(partition);
        first.addAll(others);
        return first;
    }

    private List<PartitionData> fetch(RequestSender kafka, int leader, List<Integer> partitions, int max)
            throws InterruptedException {
        int maxBytes = Math.clamp(max * TYPICAL_MESSAGE_BYTES, MIN_FETCH_BYTES, MAX_FETCH_BYTES);
        var wanted = new FetchTopic().setTopic(topic);
        for (int partition : partitions)
            wanted.partitions()
                    .add(new FetchPartition()
                            .setPartition(partition)
                            .setFetchOffset(positions.getOrDefault(partition, 0L))
                            .setPartitionMaxBytes(maxBytes));
        var request = new FetchRequestData()
                .setMaxBytes(maxBytes)
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setTopics(List.of(wanted));
        PrivateTag.READER_GROUP.add(group.getBytes(StandardCharsets.UTF_8), request);
        try {
            var response = kafka.send(leader, Call.of(request).withVersion(NodeFetches.VERSION), TIMEOUT);
            return response.responses().isEmpty()
                    ? List.of()
                    : response.responses().getFirst().partitions();
        } catch (UnansweredException _) {
            missing = Errors.REQUEST_TIMED_OUT; // the other leaders may answer
            return List.of();
        }
    }

    /// Takes over what a leader has sent. Returns whether the position has changed.
    private boolean take(RequestSender kafka, PartitionData data, Page page, List<StoredMessage> messages)
            throws IOException, InterruptedException {
        int partition = data.partitionIndex();
        long position = positions.getOrDefault(partition, 0L);
        var code = Errors.forCode(data.errorCode());
        if (code == Errors.OFFSET_OUT_OF_RANGE) {
            positions.put(partition, validPosition(kafka, partition, position));
            return true;
        }
        if (code != Errors.NONE) {
            if (!OffsetLookup.isTemporary(code)) throw refusal(kafka, code, partition);
            missing = code;
            return false;
        }
        endOffsets.put(partition, data.highWatermark());
        if (isPageFull) return false;
        var found = committedRecords(kafka, data, position, page);
        messages.addAll(found.messages());
        positions.put(partition, found.nextOffset());
        if (tooLarge == null) tooLarge = found.tooLarge();
        var full = found.full();
        if (full != null) neededBytes = full.neededBytes();
        isPageFull = full != null || found.messages().size() == page.max();
        // a large message that did not fit is the first of the next page
        if (isPageFull) firstPartition = found.messages().isEmpty() ? partition : partition + 1;
        return found.nextOffset() != position;
    }

    private CommittedRecords committedRecords(RequestSender kafka, PartitionData data, long position, Page page)
            throws ClientException, InterruptedException {
        try {
            return CommittedRecords.of(topic, data, position, page);
        } catch (CorruptRecordException e) {
            LOG.warn(
                    "what node {} has received of partition {} of {}, from offset {} on, is damaged",
                    kafka.nodeId(),
                    data.partitionIndex(),
                    topic,
                    position,
                    e);
            throw refusal(kafka, Errors.CORRUPT_MESSAGE, data.partitionIndex());
        }
    }

    private ClientException refusal(RequestSender kafka, Errors code, int partition) throws InterruptedException {
        return TopicMetadata.refusal(kafka, code, topic, Subject.partition(topic, partition), Operation.READ);
    }

    /// Where to continue when the partition does not have the wanted offset. Messages that were deleted are
    /// skipped.
    private long validPosition(RequestSender kafka, int partition, long position)
            throws IOException, InterruptedException {
        var partitions = Set.of(partition);
        long first = OffsetLookup.find(kafka, topic, partitions, OffsetLookup.EARLIEST)
                .getOrDefault(partition, 0L);
        if (position < first || mayRestart) return first;
        long end =
                OffsetLookup.find(kafka, topic, partitions, OffsetLookup.LATEST).getOrDefault(partition, 0L);
        throw new ClientException(new Failure.OffsetAfterEnd(topic, partition, position, end));
    }

    /// The offsets of the next messages.
    public Map<Integer, Long> positions() {
        return new TreeMap<>(positions);
    }

    /// The high watermarks, as the last read has seen them.
    public Map<Integer, Long> endOffsets() {
        return endOffsets;
    }

    /// Why the last read has left out a partition; `NONE` if it has read all.
    public Errors missing() {
        return missing;
    }

    /// Continues at this offset.
    public void seek(int partition, long offset) {
        positions.put(partition, offset);
        endOffsets.putIfAbsent(partition, 0L);
    }

    /// Reads this partition no longer.
    public void remove(int partition) {
        positions.remove(partition);
        endOffsets.remove(partition);
    }
}
