package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Clock;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.metrics.Reservation;
import io.millrace.model.record.AddressedRecords;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.BatchCompressor;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.net.MemoryWait;
import io.millrace.queue.sharestate.DeadLetterTopics.Target;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.RecordRangeReader;
import io.millrace.request.RecordRangeReader.Chunk;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.LeaderAppends;
import io.millrace.wire.record.LargeBatchCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes dead letters to the leaders of their topic, on any node: copies of the records with headers that tell
/// where they are from. The headers have the names and form of Kafka 4.4; the id of the topic and the timestamp
/// of the record are additions, which tell it from later records at the same offset.
///
/// Invariant: if a topic deletes what is consumed, each of its dead letters has the whole record.
///
/// The records of one partition go to one partition, in order. A write that is repeated can add a record twice;
/// both copies have the same headers.
final class DeadLetterWriter implements DeadLetters {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterWriter.class);

    static final String TOPIC_HEADER = "__dlq.errors.topic";
    static final String TOPIC_ID_HEADER = "__dlq.errors.topic.id";
    static final String PARTITION_HEADER = "__dlq.errors.partition";
    static final String OFFSET_HEADER = "__dlq.errors.offset";
    static final String TIMESTAMP_HEADER = "__dlq.errors.timestamp";
    static final String GROUP_HEADER = "__dlq.errors.group";
    static final String DELIVERY_COUNT_HEADER = "__dlq.errors.delivery.count";
    static final String MESSAGE_HEADER = "__dlq.errors.message";

    /// Marks the copy of a record without key, value and headers, which would look like a mere reference.
    static final String EMPTY_HEADER = "__dlq.errors.empty";

    /// The timestamp of a record that cannot be read.
    private static final long UNKNOWN_TIMESTAMP = -1;

    /// A batch has more than one record only up to this size.
    private static final long BATCH_BYTES = 1 << 20;

    /// The most bytes of records that are read at once, unless one is larger. That is more than a batch, because
    /// compressed records have to be decompressed from the beginning of their batch each time.
    private static final long READ_BYTES = 4 << 20;

    /// A write that gets no memory in this time fails, and is repeated.
    private static final long MEMORY_TIMEOUT_NS = 10_000_000_000L;

    /// Dead records that are closer to each other than this are read together.
    private static final long MAX_GAP = 1_000;

    /// How many writes an event loop runs at a time; the others wait. Each has [#READ_BYTES] in memory.
    private static final int MAX_RUNNING = 8;

    /// How many of them may be for the same group.
    private static final int MAX_RUNNING_PER_GROUP = 2;

    /// A share group and a topic that it consumes.
    private record GroupTopic(String group, Uuid topicId) {}

    /// Why the records of a topic cannot be sent to the dead-letter topic of a group, as it was logged last.
    /// Shared by all event loops.
    private final Map<GroupTopic, String> loggedProblems = new ConcurrentHashMap<>();

    /// After that many, all of them are logged again when they are retried.
    private static final int MAX_LOGGED_PROBLEMS = 1_000;

    private final DeadLetterTopics topics;
    private final Function<Shard, BrokerClients> brokers;
    private final RecordRangeReader reader;
    private final ColdReads fileThreads;
    private final BatchCompressor compressor;
    private final Clock clock;
    private final Metrics.Counter written;
    private final List<GroupWriteLimiter> limiters;

    /// @param brokers returns the clients of a shard's event loop
    DeadLetterWriter(
            ShardContext context, Shards shards, DeadLetterTopics topics, Function<Shard, BrokerClients> brokers) {
        this.topics = topics;
        this.brokers = brokers;
        this.fileThreads = new ColdReads(FileTaskRunner.of(context));
        this.reader = new RecordRangeReader(context.codecs().reader(), fileThreads);
        this.compressor = context.codecs().compressor();
        this.clock = context.clock();
        this.written = context.metrics()
                .counter(
                        "millrace_dead_letters_total",
                        "Records that share groups could not process, written to dead-letter topics");
        this.limiters = shards.all().stream()
                .map(_ -> new GroupWriteLimiter(MAX_RUNNING, MAX_RUNNING_PER_GROUP))
                .toList();
    }

    @Override
    public Promise<Errors> write(
            Shard owner, SharePartition partition, List<DeadRecords> records, LongConsumer onProgress) {
        return limiters.get(owner.loop().index())
                .submit(partition.group(), () -> findTopic(owner, partition, records, onProgress));
    }

    private Promise<Errors> findTopic(
            Shard owner, SharePartition id, List<DeadRecords> records, LongConsumer onProgress) {
        var consumed = owner.image().readableTopic(id.topicId());
        var partition = owner.partitionIfOpen(owner.image().sourceId(id.topicId()), id.partition());
        if (consumed.isEmpty() || partition == null || !partition.isLeader())
            return Promise.completed(Errors.NOT_LEADER_OR_FOLLOWER);
        return topics.find(owner, id.group(), consumed.get()).flatMap(target -> switch (target) {
            case Target.None _ -> Promise.completed(Errors.NONE);
            case Target.Refused(var code, var reason) -> {
                logProblem(id, consumed.get().name(), reason);
                yield Promise.completed(code);
            }
            case Target.Ready(var topic) -> new Copy(owner, partition, id, records, topic, onProgress).run();
        });
    }

    /// Once for each reason, although the records are retried.
    private void logProblem(SharePartition id, String consumed, String reason) {
        if (loggedProblems.size() >= MAX_LOGGED_PROBLEMS) loggedProblems.clear();
        if (reason.equals(loggedProblems.put(new GroupTopic(id.group(), id.topicId()), reason))) return;
        LOG.warn(
                "records of topic {} cannot be sent to the dead-letter topic of share group {}, and wait: {}",
                consumed,
                id.group(),
                reason);
    }

    /// Copies records from one partition to another, one batch after the other, until one cannot be written. The
    /// caller tries again later, so that others can write meanwhile.
    private final class Copy {

        private final Shard owner;
        private final Partition source;
        private final SharePartition id;

        /// By their first offset. Does not change, because file threads read it too.
        private final NavigableMap<Long, DeadRecords> dead = new TreeMap<>();

        private final Topic target;
        private final int targetPartition;
        private final LongConsumer onProgress;
        private final Promise<Errors> result = new Promise<>();

        /// For the records that were read last.
        private final Reservation memory;

        private Copy(
                Shard owner,
                Partition source,
                SharePartition id,
                List<DeadRecords> records,
                Topic target,
                LongConsumer onProgress) {
            this.owner = owner;
            this.memory = owner.memory().newReservation(MemoryAccount.Purpose.REQUEST);
            this.source = source;
            this.id = id;
            for (var range : records) dead.put(range.offsets().first(), range);
            this.target = target;
            this.targetPartition = id.partition() % target.partitions().size();
            this.onProgress = onProgress;
        }

        private Promise<Errors> run() {
            result.thenAccept(_ -> memory.close());
            readFrom(0);
            return result;
        }

        private void readFrom(long offset) {
            var offsets = nextToRead(offset);
            if (offsets.count() == 0) {
                loggedProblems.remove(new GroupTopic(id.group(), id.topicId()));
                result.complete(Errors.NONE);
                return;
            }
            read(offsets).thenAccept(chunk -> {
                memory.resize(chunk.heapBytes());
                switch (chunk) {
                    case Chunk.Records(var records, long next) -> write(records, 0, next);
                    case Chunk.Failed(var code) when code == Errors.CORRUPT_MESSAGE -> writeUnreadable(offsets);
                    case Chunk.Failed(var code) -> result.complete(code);
                }
            });
        }

        /// A large record is read again without a reservation, since the reader waits for its memory.
        private Promise<Chunk> read(OffsetRange offsets) {
            Function<RecordRangeReader, Promise<Chunk>> read =
                    with -> with.read(owner, source, offsets, this::isDead, READ_BYTES, packing(toDeadLetters()));
            memory.close();
            long bytes = Math.min(2 * READ_BYTES, owner.memory().maxReservationBytes());
            return MemoryWait.reserve(memory, bytes, owner.loop(), MEMORY_TIMEOUT_NS)
                    .flatMap(granted -> granted.bytes() == 0
                            ? Promise.<Chunk>completed(new Chunk.Failed(Errors.REQUEST_TIMED_OUT))
                            : read.apply(reader.refusingAbove(READ_BYTES)))
                    .flatMap(chunk -> {
                        if (!chunk.equals(new Chunk.Failed(Errors.MESSAGE_TOO_LARGE))) return Promise.completed(chunk);
                        memory.close();
                        return read.apply(reader);
                    });
        }

        /// The next dead records, and those in small gaps between them: they are often in the same batch, which is
        /// read and decompressed only once.
        private OffsetRange nextToRead(long offset) {
            var current = dead.floorEntry(offset);
            boolean isInside = current != null && current.getValue().offsets().end() > offset;
            var next = isInside ? current : dead.higherEntry(offset);
            if (next == null) return new OffsetRange(offset, offset);
            long end = next.getValue().offsets().end();
            for (var range : dead.tailMap(next.getKey(), false).values()) {
                if (range.offsets().first() - end > MAX_GAP) break;
                end = range.offsets().end();
            }
            return new OffsetRange(Math.max(offset, next.getKey()), end);
        }

        private boolean isDead(long offset) {
            var range = dead.floorEntry(offset);
            return range != null && range.getValue().offsets().contains(offset);
        }

        /// Writes the dead letters from `index` on, and then reads on at `next`.
        private void write(List<LogRecord> letters, int index, long next) {
            if (index == letters.size()) {
                readFrom(next);
                return;
            }
            var packed = PackedLetters.batchOf(letters.get(index));
            if (packed != null) {
                continueAfter(append(packed), letters, index, index + 1, next);
                return;
            }
            var batch = new BatchBuilder();
            long freeBytes = Math.min(BATCH_BYTES, maxRecordBytes());
            int end = index;
            do {
                batch.add(letters.get(end));
                freeBytes -= BatchBuilder.maxSizeOf(letters.get(end));
                end++;
            } while (end < letters.size()
                    && PackedLetters.batchOf(letters.get(end)) == null
                    && BatchBuilder.maxSizeOf(letters.get(end)) <= freeBytes);
            continueAfter(send(batch.build()), letters, index, end, next);
        }

        private void continueAfter(Promise<Errors> sent, List<LogRecord> letters, int index, int nextIndex, long next) {
            sent.thenAccept(code -> {
                if (code == Errors.POLICY_VIOLATION)
                    logProblem(id, source.topic(), "topic %s refuses them with %s".formatted(target.name(), code));
                if (code != Errors.NONE) {
                    result.complete(code);
                    return;
                }
                written.add(nextIndex - index);
                long writtenEnd = letters.get(nextIndex - 1).offset() + 1;
                if (writtenEnd < dead.lastEntry().getValue().offsets().end()) onProgress.accept(writtenEnd);
                write(letters, nextIndex, next);
            });
        }

        /// A single dead letter can be larger than the limit of its topic, also when it is compressed. The leader
        /// takes it from a node anyway. If the file threads are busy, the caller tries again.
        private Promise<Errors> send(ByteBuffer batch) {
            long maxBytes = topics.maxBatchBytes(owner.image(), target);
            if (batch.remaining() <= maxBytes) return append(batch);
            return fileThreads
                    .run(owner, () -> compress(batch, maxBytes), batch)
                    .map(compressing -> compressing.flatMap(this::append))
                    .orElseGet(() -> Promise.completed(Errors.REQUEST_TIMED_OUT));
        }

        private Promise<Errors> append(ByteBuffer batch) {
            return LeaderAppends.appendWithSameMetadata(
                    brokers.apply(owner), owner, new PartitionId(target.id(), targetPartition), targetPartition, batch);
        }

        /// The most bytes that the topic accepts for the records of a batch.
        private long maxRecordBytes() {
            return topics.maxBatchBytes(owner.image(), target) - RecordBatch.HEADER_BYTES;
        }

        private boolean isDeletedWhenConsumed() {
            return topics.deletesConsumedRecords(owner.image(), source.topic());
        }

        /// Whether retention only waits for some of these dead letters.
        private boolean isPastRetention() {
            var jobs = source.deletions().jobs();
            return !jobs.queues().isEmpty() && dead.firstKey() < Math.max(jobs.overdueEnd(), jobs.expiredEnd());
        }

        /// The dead letters keep the offsets of their records. A record that was sent back to the group alone is
        /// always copied, because no client can read it at its source.
        private RecordRangeReader.Mapping toDeadLetters() {
            boolean isCopied =
                    topics.copiesRecords(owner.image(), id.group()) || isDeletedWhenConsumed() || isPastRetention();
            long nowMs = clock.wallMs();
            return (batch, record) -> {
                if (!batch.isAddressed())
                    return isCopied ? copy(record, nowMs) : reference(record.offset(), record.timestampMs(), nowMs, "");
                var own = AddressedRecords.unwrap(record, id.group());
                return own == null ? null : copy(own, nowMs);
            };
        }

        private RecordRangeReader.Mapping packing(RecordRangeReader.Mapping mapping) {
            long maxBatchBytes = topics.maxBatchBytes(owner.image(), target);
            long maxDecompressedBytes = topics.maxDecompressedBytes(owner.image(), target);
            return (batch, record) -> {
                var letter = mapping.map(batch, record);
                return letter == null ? null : PackedLetters.packIfLarge(letter, maxBatchBytes, maxDecompressedBytes);
            };
        }

        private LogRecord copy(LogRecord record, long nowMs) {
            var added = new ArrayList<>(originHeaders(record.offset(), record.timestampMs(), ""));
            if (record.key() == null
                    && record.value() == null
                    && record.headers().isEmpty()) added.add(header(EMPTY_HEADER, "true"));
            return new LogRecord(record.offset(), nowMs, record.key(), record.value(), record.headersPlus(added));
        }

        /// A dead letter that has only headers: the record stays where it is.
        private LogRecord reference(long offset, long timestampMs, long nowMs, String remark) {
            return new LogRecord(offset, nowMs, null, null, originHeaders(offset, timestampMs, remark));
        }

        private List<Header> originHeaders(long offset, long timestampMs, String remark) {
            var about = Objects.requireNonNull(dead.floorEntry(offset)).getValue();
            return List.of(
                    header(TOPIC_HEADER, source.topic()),
                    header(TOPIC_ID_HEADER, source.id().topicId().toString()),
                    header(PARTITION_HEADER, Integer.toString(id.partition())),
                    header(OFFSET_HEADER, Long.toString(offset)),
                    header(TIMESTAMP_HEADER, Long.toString(timestampMs)),
                    header(GROUP_HEADER, id.group()),
                    header(DELIVERY_COUNT_HEADER, Integer.toString(about.deliveryCount())),
                    header(MESSAGE_HEADER, about.reason() + remark));
        }

        /// The first batch can never be read, for example because it is too large when it is decompressed. Without
        /// these dead letters, the group could not get past it. But the records must stay for them to be of
        /// use.
        private void writeUnreadable(OffsetRange offsets) {
            if (isDeletedWhenConsumed() || isPastRetention()) {
                logProblem(
                        id,
                        source.topic(),
                        ("the batch at offset %d of partition %d cannot be read, and would be deleted. Raise"
                                        + " max.decompressed.message.bytes of the nodes, or remove"
                                        + " the retention from the topic")
                                .formatted(offsets.first(), id.partition()));
                result.complete(Errors.POLICY_VIOLATION);
                return;
            }
            long end = Math.min(offsets.end(), reader.endOfBatch(source, offsets.first()));
            var letters = new ArrayList<LogRecord>();
            for (long offset = offsets.first(); offset < end; offset++)
                if (isDead(offset))
                    letters.add(reference(offset, UNKNOWN_TIMESTAMP, clock.wallMs(), "; the record cannot be read"));
            write(letters, 0, end);
        }
    }

    /// The first compressed form that fits, or else the smallest form. On a file thread.
    private ByteBuffer compress(ByteBuffer batch, long maxBytes) {
        var smallest = batch;
        try {
            for (var codec : LargeBatchCodec.values()) {
                var compressed = codec.compress(batch, compressor).orElse(batch);
                if (compressed.remaining() < smallest.remaining()) smallest = compressed;
                if (smallest.remaining() <= maxBytes) break;
            }
        } catch (MalformedRecords e) {
            LOG.debug("a dead letter of {} bytes is too large to be compressed", batch.remaining(), e);
        }
        return smallest;
    }

    private static Header header(String name, String value) {
        return new Header(name, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)));
    }
}
