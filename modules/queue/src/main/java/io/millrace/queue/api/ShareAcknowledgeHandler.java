package io.millrace.queue.api;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.queue.delivery.ShareSession;
import io.millrace.request.ApiHandler;
import io.millrace.request.LeaderHints;
import io.millrace.request.RequestContext;
import io.millrace.wire.LeaseField;
import io.millrace.wire.LeaseField.Lease;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/// ShareAcknowledge, versions 1 and 2: applies what a member of a share group did with its records, and may end
/// its share session.
public final class ShareAcknowledgeHandler
        implements ApiHandler<ShareAcknowledgeRequestData, ShareAcknowledgeResponseData> {

    private final ShareRequests requests;

    public ShareAcknowledgeHandler(ShareRequests requests) {
        this.requests = requests;
    }

    @Override
    public Promise<ShareAcknowledgeResponseData> handle(RequestContext context, ShareAcknowledgeRequestData request) {
        var invalid = ShareRequests.invalidReason(request.groupId(), request.memberId());
        if (!invalid.isEmpty()) return refuse(context, Errors.INVALID_REQUEST, invalid);
        var lease = LeaseField.read(request);
        if (lease.isPresent()) return acknowledgeLease(context, request, lease.get());
        int epoch = request.shareSessionEpoch();
        if (epoch == ShareSessions.INITIAL_EPOCH) return refuse(context, Errors.INVALID_SHARE_SESSION_EPOCH);
        var sessions = requests.sessions();
        return switch (sessions.of(context, request.groupId(), request.memberId(), epoch)) {
            case ShareSessions.Result.Refused(var code) -> refuse(context, code);
            case ShareSessions.Result.Active(var session) ->
                acknowledgements(context, request).apply(session).map(codes -> {
                    if (epoch == ShareSessions.FINAL_EPOCH) sessions.end(session);
                    return response(context, session, codes);
                });
        };
    }

    private Promise<ShareAcknowledgeResponseData> acknowledgeLease(
            RequestContext context, ShareAcknowledgeRequestData request, Lease lease) {
        var refusal = ShareRequests.refusal(context, lease);
        if (refusal != Errors.NONE) return refuse(context, refusal);
        var session = ShareSession.ofLease(request.groupId(), request.memberId(), lease);
        return acknowledgements(context, request).apply(session).map(codes -> response(context, session, codes));
    }

    private ShareAcknowledgements acknowledgements(RequestContext context, ShareAcknowledgeRequestData request) {
        var all = requests.acknowledgements(context, request.isRenewAck());
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var ofPartition = all.of(new PartitionId(topic.topicId(), partition.partitionIndex()));
                for (var batch : partition.acknowledgementBatches())
                    ofPartition.add(batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes());
            }
        }
        return all;
    }

    private ShareAcknowledgeResponseData response(
            RequestContext context, ShareSession session, Map<PartitionId, Errors> codes) {
        var hints = new LeaderHints(context, 0);
        var topics = new LinkedHashMap<Uuid, ShareAcknowledgeTopicResponse>();
        codes.forEach((partition, code) -> topics.computeIfAbsent(
                        partition.topicId(), id -> new ShareAcknowledgeTopicResponse().setTopicId(id))
                .partitions()
                .add(partitionData(partition, code, hints)));
        var response = new ShareAcknowledgeResponseData()
                .setAcquisitionLockTimeoutMs(requests.deliveries().lockDurationMs(context.shard(), session));
        topics.values().forEach(response.responses()::add);
        hints.leaderEndpoints((node, endpoint) -> new NodeEndpoint()
                        .setNodeId(node.id())
                        .setHost(endpoint.host())
                        .setPort(endpoint.port())
                        .setRack(node.rack().isEmpty() ? null : node.rack()))
                .forEach(response.nodeEndpoints()::add);
        return response;
    }

    private static PartitionData partitionData(PartitionId partition, Errors code, LeaderHints hints) {
        var data = new PartitionData().setPartitionIndex(partition.index()).setErrorCode(code.code());
        if (code != Errors.NONE) data.setErrorMessage(code.message());
        hints.leader(partition.topicId(), partition.index(), code)
                .ifPresent(state -> data.setCurrentLeader(
                        new LeaderIdAndEpoch().setLeaderId(state.leader()).setLeaderEpoch(state.leaderEpoch())));
        return data;
    }

    private static Promise<ShareAcknowledgeResponseData> refuse(RequestContext context, Errors code) {
        return refuse(context, code, code.message());
    }

    private static Promise<ShareAcknowledgeResponseData> refuse(RequestContext context, Errors code, String message) {
        return Promise.completed(new ShareAcknowledgeResponseData()
                .setErrorCode(context.countError(code).code())
                .setErrorMessage(message));
    }
}
