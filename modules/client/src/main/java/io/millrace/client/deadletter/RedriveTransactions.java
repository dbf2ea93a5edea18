package io.millrace.client.deadletter;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.produce.TransactionalProducer;
import io.millrace.client.produce.TransactionalProducer.Target;
import io.millrace.model.record.BatchCompressor;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.wire.record.KafkaBatchCompressor;
import io.millrace.wire.record.KafkaRecordReader;
import io.millrace.wire.record.LargeBatchCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// Writes the records of a redrive in short transactions, each of which stores the progress with them. So each
/// dead letter is sent back once, also if the redrive is interrupted. Not thread-safe.
///
/// Consumer groups that read uncommitted records get those of an aborted transaction too. So a record that is
/// refused aborts nothing: it is left out, and the others are committed.
final class RedriveTransactions {

    /// Where records go, and in which kind of batch.
    ///
    /// @param isRedriven  whether the cluster takes redriven batches
    /// @param isAddressed whether the records are [AddressedRecords]
    record Route(Target target, boolean isRedriven, boolean isAddressed) {}

    /// A record with the place of its dead letter.
    record Outgoing(DeadLetterStates.Place place, LogRecord record) {}

    /// Records that are written together, or not at all.
    private record Batch(Route route, List<Outgoing> records) {}

    /// Records are collected until there are so many, or they have this size.
    private static final int MAX_RECORDS = 500;

    private static final long MAX_BYTES = 512 << 10;

    /// A larger record is compressed at once: a node may not even read a request of its size.
    private static final int MAX_PLAIN_BYTES = 8 << 20;

    private static final BatchCompressor COMPRESSOR =
            new KafkaBatchCompressor(new KafkaRecordReader(Integer.MAX_VALUE));

    private final RequestSender kafka;
    private final DeadLetterTopicId topic;
    private final TransactionalProducer producer;
    private final CoordinatorRequests group;
    private final Redrive redrive;
    private final DeadLetterStates states;
    private final Map<Route, List<Outgoing>> collected = new LinkedHashMap<>();

    /// The partitions that take no record at all. They are not tried again in this redrive.
    private final Map<Target, Failure.Refused> closed = new HashMap<>();

    private int count;
    private long sizeBytes;

    /// @param group stores the progress
    RedriveTransactions(
            RequestSender kafka,
            DeadLetterTopicId topic,
            TransactionalProducer producer,
            CoordinatorRequests group,
            Redrive redrive,
            DeadLetterStates states) {
        this.kafka = kafka;
        this.topic = topic;
        this.producer = producer;
        this.group = group;
        this.redrive = redrive;
        this.states = states;
    }

    /// Adds a record, and sends if there are enough. A large record gets a transaction of its own.
    void add(Route route, Outgoing outgoing) throws IOException, InterruptedException {
        long recordBytes = outgoing.record().sizeBytes();
        if (sizeBytes + recordBytes > MAX_BYTES) sendRecords();
        collected.computeIfAbsent(route, _ -> new ArrayList<>()).add(outgoing);
        sizeBytes += recordBytes;
        if (++count == MAX_RECORDS || sizeBytes >= MAX_BYTES) sendRecords();
    }

    /// Sends what was added. Then the redrive knows the outcome of each record.
    void sendRecords() throws IOException, InterruptedException {
        if (count == 0) return;
        var batches = new ArrayDeque<Batch>();
        collected.forEach((route, records) -> batches.add(new Batch(route, records)));
        collected.clear();
        count = 0;
        sizeBytes = 0;
        while (!batches.isEmpty()) commit(batches);
    }

    /// The same at the end, when there may be progress without records: duplicates.
    void finish() throws IOException, InterruptedException {
        sendRecords();
        if (!states.hasChanges()) return;
        requireRoom(List.of());
        commit(new ArrayDeque<>());
    }

    /// One transaction, with as many of the batches as there is time for, and room in the progress.
    private void commit(Deque<Batch> batches) throws IOException, InterruptedException {
        if (!batches.isEmpty()) requireRoom(batches.getFirst().records());
        topic.requireUnchanged(kafka);
        producer.begin(group);
        try {
            while (!batches.isEmpty()) {
                write(batches.removeFirst(), batches);
                if (producer.isDue()
                        || (!batches.isEmpty()
                                && overflow(batches.getFirst().records()).isPresent())) break;
            }
            var offsets = new TreeMap<Integer, Committed>();
            states.takeChanges()
                    .forEach((partition, progress) ->
                            offsets.put(partition, new Committed(progress.offset(), progress.metadata())));
            if (!offsets.isEmpty()) producer.commitOffsets(topic.name(), offsets);
        } catch (IOException e) {
            abort(e);
            throw e;
        }
        producer.end(true);
    }

    private Optional<Failure.TooManyGaps> overflow(List<Outgoing> records) {
        return states.overflow(records.stream().map(Outgoing::place).toList());
    }

    private void requireRoom(List<Outgoing> records) throws ClientException {
        var overflow = overflow(records);
        if (overflow.isPresent()) throw new ClientException(overflow.get());
    }

    /// Often fails for the same reason as the transaction, which is what the user has to know. Then the timeout or
    /// the next redrive ends the transaction.
    private void abort(IOException cause) throws InterruptedException {
        try {
            producer.end(false);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    /// If a single record may be why the batch is refused, its halves are the next in `rest`.
    private void write(Batch batch, Deque<Batch> rest) throws IOException, InterruptedException {
        var target = batch.route().target();
        var records = batch.records();
        var refusal = closed.containsKey(target) ? Optional.of(closed.get(target)) : write(batch);
        if (refusal.isEmpty()) {
            for (var sent : records)
                redrive.onSent(target.topic(), sent.place(), batch.route().isAddressed());
        } else if (isAboutRecords(refusal.get()) && records.size() > 1) {
            int half = records.size() / 2;
            rest.addFirst(new Batch(batch.route(), records.subList(half, records.size())));
            rest.addFirst(new Batch(batch.route(), records.subList(0, half)));
        } else {
            if (!isAboutRecords(refusal.get())) closed.put(target, refusal.get());
            for (var failed : records) redrive.onFailed(target.topic(), failed.place(), refusal.get());
        }
    }

    /// A single record that is too large is compressed, as its producer may have done.
    private Optional<Failure.Refused> write(Batch batch) throws IOException, InterruptedException {
        var route = batch.route();
        var builder = producer.newBatch(route.target());
        if (route.isRedriven()) builder.redriven(route.isAddressed());
        for (var outgoing : batch.records()) builder.add(outgoing.record());
        var plain = builder.build();
        Optional<Failure.Refused> refusal = Optional.empty();
        if (plain.remaining() <= MAX_PLAIN_BYTES) {
            refusal = producer.write(route.target(), plain);
            if (!isTooLarge(refusal) || batch.records().size() > 1) return refusal;
        }
        for (var codec : LargeBatchCodec.values()) {
            var compressed = compress(plain, codec);
            if (refusal.isPresent() && compressed.remaining() == plain.remaining()) continue;
            refusal = producer.write(route.target(), compressed);
            if (!isTooLarge(refusal)) break;
        }
        return refusal;
    }

    /// The batch itself if the codec does not make it smaller.
    private static ByteBuffer compress(ByteBuffer batch, LargeBatchCodec codec) {
        try {
            return codec.compress(batch, COMPRESSOR)
                    .filter(compressed -> compressed.remaining() < batch.remaining())
                    .orElse(batch);
        } catch (MalformedRecords e) {
            throw new IllegalStateException("a batch that was just built cannot be read", e);
        }
    }

    private static boolean isTooLarge(Optional<Failure.Refused> refusal) {
        return refusal.filter(RedriveTransactions::isTooLarge).isPresent();
    }

    private static boolean isTooLarge(Failure.Refused refusal) {
        return refusal.code() == Errors.MESSAGE_TOO_LARGE || refusal.code() == Errors.RECORD_LIST_TOO_LARGE;
    }

    private static boolean isAboutRecords(Failure.Refused refusal) {
        return isTooLarge(refusal) || refusal.code() == Errors.INVALID_RECORD;
    }
}
