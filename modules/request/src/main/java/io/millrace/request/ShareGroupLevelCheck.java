package io.millrace.request;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Promise;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Refuses requests about share groups while the cluster may have nodes of a release that does not know them.
///
/// @param <Q> the generated request class of kafka-clients
/// @param <R> the generated response class
public final class ShareGroupLevelCheck<Q extends ApiMessage, R extends ApiMessage> implements ApiHandler<Q, R> {

    private static final String REASON =
            "The nodes of this cluster may run a release without share groups. When all of them run the new release,"
                    + " type `millrace cluster upgrade`.";

    private final ApiHandler<Q, R> handler;

    public ShareGroupLevelCheck(ApiHandler<Q, R> handler) {
        this.handler = handler;
    }

    @Override
    public Promise<R> handle(RequestContext context, Q request) {
        return context.image().level().includes(ClusterLevel.SHARE_GROUPS)
                ? handler.handle(context, request)
                : refuse(context);
    }

    @SuppressWarnings("unchecked") // Kafka builds the response that belongs to the request
    private static <R extends ApiMessage> Promise<R> refuse(RequestContext context) {
        var response = context.errorResponse(Errors.UNSUPPORTED_VERSION, REASON);
        // Kafka leaves its message out
        if (response instanceof ShareGroupHeartbeatResponseData heartbeat) heartbeat.setErrorMessage(REASON);
        return Promise.completed((R) response);
    }
}
