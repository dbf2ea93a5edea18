package io.millrace.queue.api;

import io.millrace.model.PartitionId;
import io.millrace.model.metrics.ClientState;
import io.millrace.queue.api.WaitingShareFetch.Outcome;
import io.millrace.queue.delivery.AcquireResult;
import io.millrace.request.LeaderHints;
import io.millrace.request.RequestContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ShareFetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Builds the response to a ShareFetch from what the member got and what became of its acknowledgements.
/// Partitions with neither are left out.
final class ShareFetchResponseBuilder {

    private final RequestContext context;
    private final boolean isLease;
    private final LeaderHints hints;
    private final Map<PartitionId, PartitionData> partitions = new LinkedHashMap<>();

    /// @param isLease whether the request has a `LeaseField`
    ShareFetchResponseBuilder(RequestContext context, boolean isLease) {
        this.isLease = isLease;
        this.context = context;
        this.hints = new LeaderHints(context, 0);
    }

    ShareFetchResponseData build(List<Outcome> outcomes, Map<PartitionId, Errors> acknowledged) {
        for (var outcome : outcomes) add(outcome);
        acknowledged.forEach((partition, code) -> {
            var data = of(partition).setAcknowledgeErrorCode(forClient(code).code());
            if (code != Errors.NONE) data.setAcknowledgeErrorMessage(code.message());
            addLeader(partition, code, data);
        });
        var topics = new LinkedHashMap<Uuid, ShareFetchableTopicResponse>();
        partitions.forEach((partition, data) -> topics.computeIfAbsent(
                        partition.topicId(), id -> new ShareFetchableTopicResponse().setTopicId(id))
                .partitions()
                .add(data));
        var response = new ShareFetchResponseData();
        topics.values().forEach(response.responses()::add);
        hints.leaderEndpoints((node, endpoint) -> new NodeEndpoint()
                        .setNodeId(node.id())
                        .setHost(endpoint.host())
                        .setPort(endpoint.port())
                        .setRack(node.rack().isEmpty() ? null : node.rack()))
                .forEach(response.nodeEndpoints()::add);
        return response;
    }

    private PartitionData of(PartitionId partition) {
        return partitions.computeIfAbsent(
                partition,
                id -> new PartitionData().setPartitionIndex(id.index()).setRecords(MemoryRecords.EMPTY));
    }

    private void add(Outcome outcome) {
        var data = of(outcome.partition());
        switch (outcome.result()) {
            case AcquireResult.Acquired acquired -> {
                data.setRecords(acquired.batches());
                for (var part : acquired.records())
                    data.acquiredRecords()
                            .add(new AcquiredRecords()
                                    .setFirstOffset(part.offsets().first())
                                    .setLastOffset(part.offsets().end() - 1)
                                    .setDeliveryCount((short) part.deliveryCount()));
            }
            // The session has ended on another connection. Clients do not expect this error for a partition.
            case AcquireResult.Refused(var code) when code == Errors.SHARE_SESSION_NOT_FOUND -> {}
            case AcquireResult.Refused(var code)
            when code == Errors.POLICY_VIOLATION ->
                data.setErrorCode(forClient(context.countError(code)).code())
                        .setErrorMessage(ClientState.SHARE_STATES_FULL);
            case AcquireResult.Refused(var code) -> {
                data.setErrorCode(context.countError(code).code()).setErrorMessage(code.message());
                addLeader(outcome.partition(), code, data);
            }
            case AcquireResult.Nothing _, AcquireResult.Available _ -> {}
        }
    }

    /// Kafka's consumers fail at the error of a full budget, and would stop working on their other partitions.
    /// After `UNKNOWN_SERVER_ERROR` they try again.
    private Errors forClient(Errors code) {
        return code == Errors.POLICY_VIOLATION && !isLease ? Errors.UNKNOWN_SERVER_ERROR : code;
    }

    private void addLeader(PartitionId partition, Errors code, PartitionData data) {
        hints.leader(partition.topicId(), partition.index(), code)
                .ifPresent(state -> data.setCurrentLeader(
                        new LeaderIdAndEpoch().setLeaderId(state.leader()).setLeaderEpoch(state.leaderEpoch())));
    }
}
