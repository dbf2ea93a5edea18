package io.millrace.queue.api;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.coordinator.delivery.Acknowledgement;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient.Outcome;
import io.millrace.wire.LeaseField;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Passes the acknowledgements of a member on to the new leader of their partition, which has inherited the locks.
///
/// Kafka's clients send acknowledgements only to the node from which they got the records, and drop them if that
/// node refuses them. Any event loop may use this.
final class AcknowledgementRelay {

    private static final int VERSION = 2;

    /// The member's response waits so long at most, and with it the news of the new leader.
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// The new leader may learn of its role later than this node, and is asked again for a second.
    private static final int MAX_ATTEMPTS = 20;

    private static final long RETRY_DELAY_NS = 50_000_000;

    private final Function<Shard, BrokerClients> brokers;

    /// @param brokers returns the clients of a shard's event loop
    AcknowledgementRelay(Function<Shard, BrokerClients> brokers) {
        this.brokers = brokers;
    }

    /// Completes with NONE if the leader has stored them, and else with `NOT_LEADER_OR_FOLLOWER`.
    Promise<Errors> send(Shard caller, SharePartition key, String member, List<Acknowledgement> acknowledgements) {
        return send(caller, key, request(key, member, acknowledgements), 1);
    }

    private Promise<Errors> send(Shard caller, SharePartition key, ShareAcknowledgeRequestData request, int attempt) {
        var image = caller.image();
        int leader = image.partition(new PartitionId(image.sourceId(key.topicId()), key.partition()))
                .map(PartitionState::leader)
                .orElse(PartitionState.NO_LEADER);
        if (leader == PartitionState.NO_LEADER) return Promise.completed(Errors.NOT_LEADER_OR_FOLLOWER);
        return brokers.apply(caller)
                .send(leader, ApiKeys.SHARE_ACKNOWLEDGE, VERSION, request, TIMEOUT)
                .flatMap(outcome -> {
                    if (has(outcome, Errors.NONE)) return Promise.completed(Errors.NONE);
                    if (attempt == MAX_ATTEMPTS || !has(outcome, Errors.NOT_LEADER_OR_FOLLOWER))
                        return Promise.completed(Errors.NOT_LEADER_OR_FOLLOWER);
                    var later = new Promise<Errors>();
                    caller.loop()
                            .schedule(
                                    RETRY_DELAY_NS,
                                    () -> send(caller, key, request, attempt + 1)
                                            .thenAccept(later::complete));
                    return later;
                });
    }

    /// As a lease, which needs no session and is not passed on again.
    private static ShareAcknowledgeRequestData request(
            SharePartition key, String member, List<Acknowledgement> acknowledgements) {
        var batches = acknowledgements.stream()
                .map(each -> new AcknowledgementBatch()
                        .setFirstOffset(each.offsets().first())
                        .setLastOffset(each.offsets().end() - 1)
                        .setAcknowledgeTypes(List.of(each.type().number())))
                .toList();
        var topic = new AcknowledgeTopic().setTopicId(key.topicId());
        topic.partitions()
                .add(new AcknowledgePartition()
                        .setPartitionIndex(key.partition())
                        .setAcknowledgementBatches(batches));
        var request = new ShareAcknowledgeRequestData()
                .setGroupId(key.group())
                .setMemberId(member)
                .setIsRenewAck(acknowledgements.stream().anyMatch(each -> each.type() == AcknowledgeType.RENEW));
        request.topics().add(topic);
        LeaseField.write(new LeaseField.Lease(LeaseField.OF_GROUP, LeaseField.OF_GROUP, false), request);
        return request;
    }

    private static boolean has(Outcome outcome, Errors code) {
        return outcome instanceof Outcome.Response(ShareAcknowledgeResponseData response)
                && response.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(partition -> partition.errorCode() == code.code());
    }
}
