package io.millrace.client.share;

import io.millrace.client.Call;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.Subject;
import io.millrace.client.UnansweredException;
import io.millrace.model.PartitionId;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.wire.LeaseField;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Sends ShareFetch and ShareAcknowledge requests with a [LeaseField] for one client and group.
record LeaseRequests(KafkaSession kafka, String group) {

    /// `ShareAcquireMode.RECORD_LIMIT`.
    private static final byte RECORD_LIMIT = 1;

    /// Long, because a fetch that is given up may still lock records. The wait for a stopped node ends earlier.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// The same while the locks at other leaders are running out.
    private static final Duration FURTHER_FETCH_TIMEOUT = Duration.ofSeconds(5);

    /// Locks records that are available now, in addition to those that `held` has. Does not add them.
    ///
    /// @param partitions in the order in which they should be read
    /// @param maxBytes   of all batches of `held`
    ShareFetchResponseData fetch(
            int node, List<PartitionId> partitions, ReceiveOptions options, int maxBytes, LeasedMessages held)
            throws UnansweredException, InterruptedException {
        int max = options.max() - held.count();
        var request = fetchRequest(partitions, held.lease())
                .setMaxRecords(max)
                .setBatchSize(max)
                .setMaxBytes((int) (maxBytes - held.batchBytes()));
        LeaseField.write(new LeaseField.Lease(options.lockMs(), LeaseField.OF_GROUP, false), request);
        var timeout = held.count() == 0 ? TIMEOUT : FURTHER_FETCH_TIMEOUT;
        return kafka.send(node, Call.of(request), timeout);
    }

    /// Waits until one of the partitions may have records, and locks none.
    ShareFetchResponseData probe(int node, List<PartitionId> partitions, Duration maxWait)
            throws UnansweredException, InterruptedException {
        var request = fetchRequest(partitions, Uuid.randomUuid())
                .setMaxRecords(1)
                .setBatchSize(1)
                .setMaxBytes(1)
                .setMaxWaitMs((int) maxWait.toMillis());
        LeaseField.write(new LeaseField.Lease(LeaseField.OF_GROUP, LeaseField.OF_GROUP, true), request);
        return kafka.send(node, Call.of(request), TIMEOUT);
    }

    private ShareFetchRequestData fetchRequest(List<PartitionId> partitions, Uuid lease) {
        var request = new ShareFetchRequestData()
                .setGroupId(group)
                .setMemberId(lease.toString())
                .setMinBytes(1)
                .setShareAcquireMode(RECORD_LIMIT);
        for (var partition : partitions) {
            var topic = request.topics().find(partition.topicId());
            if (topic == null) {
                topic = new FetchTopic().setTopicId(partition.topicId());
                request.topics().add(topic);
            }
            topic.partitions().add(new FetchPartition().setPartitionIndex(partition.index()));
        }
        return request;
    }

    /// Acknowledges all of the records, or none.
    ///
    /// @param offsets ascending, each once
    Errors acknowledge(int node, PartitionId partition, Uuid lease, List<Long> offsets, Acknowledgement what)
            throws UnansweredException, InterruptedException {
        var topic = new AcknowledgeTopic().setTopicId(partition.topicId());
        topic.partitions()
                .add(new AcknowledgePartition()
                        .setPartitionIndex(partition.index())
                        .setAcknowledgementBatches(batches(offsets, typeOf(what))));
        var request = new ShareAcknowledgeRequestData()
                .setGroupId(group)
                .setMemberId(lease.toString())
                .setIsRenewAck(what instanceof Acknowledgement.Renew);
        request.topics().add(topic);
        int lockMs = what instanceof Acknowledgement.Renew renew ? renew.lockMs() : LeaseField.OF_GROUP;
        int delayMs = what instanceof Acknowledgement.Release release ? release.delayMs() : LeaseField.OF_GROUP;
        LeaseField.write(new LeaseField.Lease(lockMs, delayMs, false, what.error()), request);
        var response = kafka.send(node, Call.of(request), TIMEOUT);
        if (response.errorCode() != Errors.NONE.code()) return Errors.forCode(response.errorCode());
        return Errors.forCode(
                response.responses().iterator().next().partitions().getFirst().errorCode());
    }

    /// One batch for each run of consecutive offsets.
    private static List<AcknowledgementBatch> batches(List<Long> offsets, byte type) {
        var batches = new ArrayList<AcknowledgementBatch>();
        for (long offset : offsets) {
            if (batches.isEmpty() || batches.getLast().lastOffset() != offset - 1)
                batches.add(new AcknowledgementBatch().setFirstOffset(offset).setAcknowledgeTypes(List.of(type)));
            batches.getLast().setLastOffset(offset);
        }
        return batches;
    }

    /// The number in Kafka's protocol.
    private static byte typeOf(Acknowledgement what) {
        return switch (what) {
            case Acknowledgement.Gap _ -> 0;
            case Acknowledgement.Accept _ -> 1;
            case Acknowledgement.Release _ -> 2;
            case Acknowledgement.Reject _ -> 3;
            case Acknowledgement.Renew _ -> 4;
        };
    }

    /// What an error that concerns the whole group stands for.
    ///
    /// @param message of the response
    Failure refusal(Errors code, @Nullable String message) throws InterruptedException {
        if (code != Errors.GROUP_AUTHORIZATION_FAILED)
            return Failure.Refused.of(code, Optional.ofNullable(message), Subject.group(group));
        var right = new MissingRight(kafka.user(), Operation.READ, ResourceType.GROUP, group);
        return Failure.Refused.lacking(right, Subject.group(group));
    }
}
