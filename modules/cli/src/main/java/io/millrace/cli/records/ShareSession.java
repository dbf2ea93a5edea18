package io.millrace.cli.records;

import io.millrace.cli.records.ShareMembership.Assigned;
import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The share session of a member at one node: its fetches and acknowledgements there. Belongs to one thread.
///
/// After a failure the next fetch begins a new session, which releases the records of the old session.
final class ShareSession {

    private static final int FIRST_EPOCH = 0;
    private static final int LAST_EPOCH = -1;

    /// A leader sends its first batch even if that is larger.
    private static final int MAX_BYTES = 16 << 20;

    /// The values of `ShareAcquireMode`.
    private static final byte WHOLE_BATCHES = 0;

    private static final byte RECORD_LIMIT = 1;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /// What a member says about a record.
    enum Verdict {
        /// The offset has no record, as after a compaction.
        GAP(0),
        ACCEPT(1),
        RELEASE(2),
        RENEW(4);

        /// In Kafka's protocol.
        private final byte number;

        Verdict(int number) {
            this.number = (byte) number;
        }
    }

    /// Where a record is in its topic.
    record Place(int partition, long offset) {

        static Place of(ConsumerRecord<?, ?> record) {
            return new Place(record.partition(), record.offset());
        }
    }

    private final RequestSender kafka;
    private final int node;
    private final String group;
    private final String memberId;

    /// Of the next request.
    private int epoch = FIRST_EPOCH;

    /// Those of the last fetch.
    private Set<Assigned> partitions = Set.of();

    /// Until then the node reads no request, because of a quota.
    private long throttledUntilNs = System.nanoTime();

    ShareSession(RequestSender kafka, int node, String group, String memberId) {
        this.kafka = kafka;
        this.node = node;
        this.group = group;
        this.memberId = memberId;
    }

    /// Locks records for the member. A missing response is reported as an error in the result.
    ///
    /// @param isExact whether `max` is a limit; otherwise the node may add the rest of a batch
    ShareFetchResponseData fetch(Set<Assigned> wanted, int max, boolean isExact, Duration maxWait)
            throws InterruptedException {
        var request = new ShareFetchRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setShareSessionEpoch(epoch)
                .setMaxWaitMs((int) maxWait.toMillis())
                .setMinBytes(1)
                .setMaxBytes(MAX_BYTES)
                .setMaxRecords(max)
                .setBatchSize(max)
                .setShareAcquireMode(isExact ? RECORD_LIMIT : WHOLE_BATCHES);
        if (epoch == FIRST_EPOCH) partitions = Set.of();
        for (var partition : wanted) if (!partitions.contains(partition)) add(partition, request);
        for (var partition : partitions)
            if (!wanted.contains(partition))
                request.forgottenTopicsData()
                        .add(new ForgottenTopic()
                                .setTopicId(partition.topicId())
                                .setPartitions(List.of(partition.index())));
        partitions = wanted;
        try {
            var response = kafka.send(node, Call.of(request), timeout().plus(maxWait));
            onResponse(response.errorCode(), response.throttleTimeMs());
            return response;
        } catch (UnansweredException _) {
            epoch = FIRST_EPOCH;
            return new ShareFetchResponseData().setErrorCode(Errors.NETWORK_EXCEPTION.code());
        }
    }

    private static void add(Assigned partition, ShareFetchRequestData request) {
        var topic = request.topics().find(partition.topicId());
        if (topic == null) {
            topic = new FetchTopic().setTopicId(partition.topicId());
            request.topics().add(topic);
        }
        topic.partitions().add(new FetchPartition().setPartitionIndex(partition.index()));
    }

    /// Returns the first error; `NONE` if the node has taken the verdict for all places.
    ///
    /// @param places of the last fetch, ascending in each partition
    Errors acknowledge(Uuid topicId, List<Place> places, Verdict verdict) throws InterruptedException {
        if (places.isEmpty()) return Errors.NONE;
        if (epoch == FIRST_EPOCH) return Errors.SHARE_SESSION_NOT_FOUND;
        var topic = new AcknowledgeTopic().setTopicId(topicId);
        for (var place : places) add(place, verdict, topic);
        var request = acknowledgement(epoch).setIsRenewAck(verdict == Verdict.RENEW);
        request.topics().add(topic);
        try {
            var response = kafka.send(node, Call.of(request), timeout());
            onResponse(response.errorCode(), response.throttleTimeMs());
            var codes = new ArrayList<>(List.of(response.errorCode()));
            for (var each : response.responses()) each.partitions().forEach(result -> codes.add(result.errorCode()));
            return codes.stream()
                    .map(Errors::forCode)
                    .filter(code -> code != Errors.NONE)
                    .findFirst()
                    .orElse(Errors.NONE);
        } catch (UnansweredException _) {
            epoch = FIRST_EPOCH;
            return Errors.NETWORK_EXCEPTION;
        }
    }

    /// Consecutive offsets share a batch.
    private static void add(Place place, Verdict verdict, AcknowledgeTopic topic) {
        var partition = topic.partitions().find(place.partition());
        if (partition == null) {
            partition = new AcknowledgePartition().setPartitionIndex(place.partition());
            topic.partitions().add(partition);
        }
        var batches = partition.acknowledgementBatches();
        if (batches.isEmpty() || batches.getLast().lastOffset() != place.offset() - 1)
            batches.add(new AcknowledgementBatch()
                    .setFirstOffset(place.offset())
                    .setAcknowledgeTypes(List.of(verdict.number)));
        batches.getLast().setLastOffset(place.offset());
    }

    private ShareAcknowledgeRequestData acknowledgement(int sessionEpoch) {
        return new ShareAcknowledgeRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setShareSessionEpoch(sessionEpoch);
    }

    private void onResponse(short errorCode, int throttleMs) {
        if (errorCode != Errors.NONE.code()) epoch = FIRST_EPOCH;
        else epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        throttledUntilNs = System.nanoTime() + Duration.ofMillis(throttleMs).toNanos();
    }

    /// Whether the user is above its quota at the node.
    boolean isThrottled() {
        return throttledUntilNs - System.nanoTime() > 0;
    }

    private Duration timeout() {
        return kafka.timeout().plusNanos(Math.max(0, throttledUntilNs - System.nanoTime()));
    }

    /// Ends the session. The node releases the records that are not acknowledged.
    void close() throws InterruptedException {
        if (epoch == FIRST_EPOCH) return;
        epoch = FIRST_EPOCH;
        try {
            var _ = kafka.send(node, Call.of(acknowledgement(LAST_EPOCH)), CLOSE_TIMEOUT);
        } catch (UnansweredException _) {
            // the session also ends after its connection
        }
    }
}
