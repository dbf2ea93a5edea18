package io.millrace.client.produce;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.produce.TransactionalProducer.Target;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.topic.TopicKeys;
import io.millrace.client.topic.TopicMetadata;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;

/// Writes messages and commits the offsets of a group in one transaction.
///
/// **A repetition writes nothing twice.** It has the same transactional id, so it first ends the earlier attempt.
/// The committed offsets then tell whether that attempt has succeeded.
///
/// **Transactions that share a partition run one after the other.** Each claims the transactional ids of all its
/// partitions, and confirms the claims when its offsets are pending. Another transaction has then either fenced it, or
/// waits for those offsets.
///
/// @param topic    that the group has read
/// @param offsets  by partition, not empty
/// @param messages by the topic that they are for
public record OffsetTransaction(
        String group, String topic, Map<Integer, Committed> offsets, Map<String, List<NewMessage>> messages) {

    /// @return false if the group has these offsets already; then nothing is written
    public boolean run(RequestSender kafka) throws IOException, InterruptedException {
        var batches = batches(kafka);
        var coordinator = new CoordinatorRequests(group);
        var claims = new ArrayDeque<TransactionalProducer>();
        for (int partition : new TreeSet<>(offsets.keySet()))
            claims.add(TransactionalProducer.start(kafka, "%s.http.%s.%d".formatted(group, topic, partition)));
        var producer = claims.removeFirst();
        if (!advances(
                coordinator.committed(kafka, Map.of(topic, offsets.keySet())).getOrDefault(topic, Map.of())))
            return false;
        producer.useVersion2();
        producer.begin(coordinator);
        try {
            producer.commitOffsets(topic, offsets);
            for (var claim : claims) claim.nextEpoch();
            for (var batch : batches.entrySet()) write(producer, batch.getKey(), batch.getValue());
        } catch (IOException e) {
            abort(producer, e);
            throw e;
        }
        producer.end(true);
        return true;
    }

    private Map<Target, List<NewMessage>> batches(RequestSender kafka) throws IOException, InterruptedException {
        var batches = new LinkedHashMap<Target, List<NewMessage>>();
        for (var entry : messages.entrySet()) {
            var layout = TopicKeys.of(TopicMetadata.require(kafka, entry.getKey()));
            int partitions = layout.partitions();
            int withoutKey = ThreadLocalRandom.current().nextInt(partitions);
            for (var message : entry.getValue()) {
                int partition = TopicProducer.partitionOf(message, layout, withoutKey);
                if (partition >= partitions)
                    throw new ClientException(new Failure.NoSuchPartition(entry.getKey(), partitions));
                batches.computeIfAbsent(new Target(entry.getKey(), partition), _ -> new ArrayList<>())
                        .add(message);
            }
        }
        return batches;
    }

    private boolean advances(Map<Integer, Committed> committed) throws ClientException {
        boolean advances = false;
        for (var wanted : offsets.entrySet()) {
            var before = committed.get(wanted.getKey());
            long offset = wanted.getValue().offset();
            if (before != null && before.offset() > offset)
                throw new ClientException(new Failure.Conflict(
                        "group %s is at offset %d in partition %d of %s already"
                                .formatted(group, before.offset(), wanted.getKey(), topic),
                        "nothing was written; read on from the committed offsets"));
            advances |= before == null || before.offset() < offset;
        }
        return advances;
    }

    private static void write(TransactionalProducer producer, Target target, List<NewMessage> messages)
            throws IOException, InterruptedException {
        var batch = producer.newBatch(target);
        long nowMs = System.currentTimeMillis();
        for (var message : messages) {
            long timestampMs = Objects.requireNonNullElse(message.timestamp(), nowMs);
            batch.add(new StoredMessage(
                            target.partition(), 0, timestampMs, message.key(), message.value(), message.headers())
                    .toLogRecord());
        }
        var refusal = producer.write(target, batch.build());
        if (refusal.isPresent()) throw new ClientException(refusal.get());
    }

    /// If this fails too, the coordinator aborts the transaction after its timeout.
    private static void abort(TransactionalProducer producer, IOException cause) throws InterruptedException {
        try {
            producer.end(false);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
