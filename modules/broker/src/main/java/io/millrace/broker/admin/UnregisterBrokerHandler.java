package io.millrace.broker.admin;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.request.ApiHandler;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.Errors;

/// UnregisterBroker, version 0: removes a stopped node from the cluster for good. Its replicas are moved to other
/// nodes.
public final class UnregisterBrokerHandler
        implements ApiHandler<UnregisterBrokerRequestData, UnregisterBrokerResponseData> {

    private final Quorum quorum;
    private final MetadataBarrier barrier;

    public UnregisterBrokerHandler(Quorum quorum, MetadataBarrier barrier) {
        this.quorum = quorum;
        this.barrier = barrier;
    }

    @Override
    public Promise<UnregisterBrokerResponseData> handle(RequestContext context, UnregisterBrokerRequestData request) {
        return quorum.submitWithRetries(
                        new UnregisterNode(request.brokerId()), context.shard().loop(), context.requester())
                .flatMap(result -> barrier.whenApplied(context.shard()).map(_ -> result))
                .map(result -> switch (result) {
                    case ControllerResponse.Refused(var code, var message) ->
                        new UnregisterBrokerResponseData()
                                .setErrorCode(context.countError(code).code())
                                .setErrorMessage(message);
                    default -> new UnregisterBrokerResponseData().setErrorCode(Errors.NONE.code());
                });
    }
}
