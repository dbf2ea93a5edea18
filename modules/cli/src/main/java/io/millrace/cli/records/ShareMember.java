package io.millrace.cli.records;

import io.millrace.cli.records.ShareMembership.Assigned;
import io.millrace.cli.records.ShareSession.Place;
import io.millrace.cli.records.ShareSession.Verdict;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.client.topic.TopicMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Fetches and acknowledges the records of one topic for a member of a share group. Belongs to one thread.
///
/// **It holds no record that [#poll] has not returned.** Each record that a member gets counts as a delivery, even
/// if the member releases it. Kafka's `KafkaShareConsumer` fetches in the background, and cannot promise that.
final class ShareMember implements AutoCloseable {

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(250);

    /// A former leader need not refuse a fetch, so the leaders are also looked up without an error.
    private static final long MAX_LEADERS_AGE_NS = Duration.ofSeconds(30).toNanos();

    /// The records of one fetch.
    ///
    /// @param lockMs for how long they are locked; 0 if the node does not tell
    record Delivery(ShareSession session, Uuid topicId, List<ConsumerRecord<byte[], byte[]>> records, int lockMs) {

        /// Returns why the node has not taken the verdict for these of the records; empty if it has.
        Optional<String> acknowledge(List<ConsumerRecord<byte[], byte[]>> some, Verdict verdict)
                throws InterruptedException {
            var code = session.acknowledge(topicId, some.stream().map(Place::of).toList(), verdict);
            return switch (code) {
                case NONE -> Optional.empty();
                case NOT_LEADER_OR_FOLLOWER -> Optional.of("its partition has got another leader");
                case INVALID_RECORD_STATE -> Optional.of("its lock has expired");
                default -> Optional.of(code.message());
            };
        }
    }

    private final RequestSender kafka;
    private final ShareMembership membership;

    /// By node.
    private final Map<Integer, ShareSession> sessions = new HashMap<>();

    /// The assigned partitions that have a leader, by that leader.
    private final Map<Integer, Set<Assigned>> leaders = new TreeMap<>();

    /// The assignment for which all leaders are known; null if they have to be looked up.
    private @Nullable Set<Assigned> located;

    private long locatedNs;

    /// Chooses the node that is asked next.
    private int turn;

    /// @param kafka for this object alone: a node may end a session together with its connection
    ShareMember(RequestSender kafka, ShareMembership membership) {
        this.kafka = kafka;
        this.membership = membership;
    }

    /// The records that the group delivers within a moment. Asks one node at a time: first all without waiting.
    ///
    /// @param isExact whether `max` is a limit; otherwise a node may add the rest of a batch
    Optional<Delivery> poll(int max, boolean isExact) throws Exception {
        long startNs = System.nanoTime();
        findLeaders(membership.assignment());
        var nodes = List.copyOf(leaders.entrySet());
        for (int i = nodes.size() == 1 ? 1 : 0; i < 2 * nodes.size(); i++) {
            turn = (turn + 1) % nodes.size();
            var leader = nodes.get(turn);
            var session = sessions.computeIfAbsent(
                    leader.getKey(), node -> new ShareSession(kafka, node, membership.group(), membership.id()));
            if (session.isThrottled()) continue;
            var maxWait = i < nodes.size() ? Duration.ZERO : POLL_TIMEOUT.dividedBy(nodes.size());
            var delivery = read(session, session.fetch(leader.getValue(), max, isExact, maxWait));
            if (delivery.isPresent()) return delivery;
        }
        // errors come at once
        Thread.sleep(POLL_TIMEOUT.minusNanos(System.nanoTime() - startNs));
        return Optional.empty();
    }

    private void findLeaders(Set<Assigned> assignment) throws IOException, InterruptedException {
        if (assignment.equals(located) && System.nanoTime() - locatedNs < MAX_LEADERS_AGE_NS) return;
        try {
            var topic = TopicMetadata.find(kafka, membership.topic(), false);
            check(topic.errorCode(), null);
            leaders.clear();
            for (var each : topic.partitions()) {
                var partition = new Assigned(topic.topicId(), each.partitionIndex());
                if (TopicMetadata.hasLeader(each) && assignment.contains(partition))
                    leaders.computeIfAbsent(each.leaderId(), _ -> new HashSet<>())
                            .add(partition);
            }
            boolean hasAll = leaders.values().stream().mapToInt(Set::size).sum() == assignment.size();
            located = hasAll ? assignment : null;
            locatedNs = System.nanoTime();
        } catch (UnansweredException _) {
            // the known leaders may still answer, and the next poll asks again
        }
    }

    /// The error of a partition counts only without records: to release them would use up a delivery.
    private Optional<Delivery> read(ShareSession session, ShareFetchResponseData response) throws InterruptedException {
        check(response.errorCode(), response.errorMessage());
        for (var topic : response.responses()) {
            var records = new ArrayList<ConsumerRecord<byte[], byte[]>>();
            var gaps = new ArrayList<Place>();
            for (var data : topic.partitions()) {
                if (data.errorCode() == Errors.NONE.code()) read(data, records, gaps);
                else located = null;
            }
            // if this fails, the gaps are delivered again
            var _ = session.acknowledge(topic.topicId(), gaps, Verdict.GAP);
            if (!records.isEmpty())
                return Optional.of(
                        new Delivery(session, topic.topicId(), records, response.acquisitionLockTimeoutMs()));
            for (var data : topic.partitions()) check(data.errorCode(), data.errorMessage());
        }
        return Optional.empty();
    }

    /// The batches may have other records than the acquired records, and none for some acquired offsets.
    private void read(PartitionData data, List<ConsumerRecord<byte[], byte[]>> records, List<Place> gaps) {
        var deliveryCounts = new TreeMap<Long, Short>();
        for (var run : data.acquiredRecords())
            for (long offset = run.firstOffset(); offset <= run.lastOffset(); offset++)
                deliveryCounts.put(offset, run.deliveryCount());
        var bytes = data.records() instanceof MemoryRecords inMemory ? inMemory : MemoryRecords.EMPTY;
        for (var batch : bytes.batches()) {
            if (deliveryCounts
                    .subMap(batch.baseOffset(), true, batch.lastOffset(), true)
                    .isEmpty()) continue;
            batch.ensureValid();
            if (batch.isControlBatch()) continue;
            for (var record : batch) {
                var deliveryCount = deliveryCounts.remove(record.offset());
                if (deliveryCount != null) records.add(convert(data.partitionIndex(), batch, record, deliveryCount));
            }
        }
        for (long offset : deliveryCounts.keySet()) gaps.add(new Place(data.partitionIndex(), offset));
    }

    private ConsumerRecord<byte[], byte[]> convert(int partition, RecordBatch batch, Record record, short deliveries) {
        return new ConsumerRecord<>(
                membership.topic(),
                partition,
                record.offset(),
                record.timestamp(),
                batch.timestampType(),
                record.keySize(),
                record.valueSize(),
                Utils.toNullableArray(record.key()),
                Utils.toNullableArray(record.value()),
                new RecordHeaders(record.headers()),
                Optional.empty(),
                Optional.of(deliveries));
    }

    /// Throws unless the error may pass.
    private void check(short errorCode, @Nullable String message) {
        var code = Errors.forCode(errorCode);
        switch (code) {
            case NONE -> {}
            case TOPIC_AUTHORIZATION_FAILED -> throw new TopicAuthorizationException(Set.of(membership.topic()));
            case GROUP_AUTHORIZATION_FAILED -> throw GroupAuthorizationException.forGroupId(membership.group());
            case UNKNOWN_SERVER_ERROR, UNKNOWN_MEMBER_ID, FENCED_STATE_EPOCH -> located = null;
            default -> {
                if (!(code.exception() instanceof RetriableException)) throw code.exception(message);
                located = null;
            }
        }
    }

    /// Releases the records that are not acknowledged.
    @Override
    public void close() {
        try {
            for (var session : sessions.values()) session.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
