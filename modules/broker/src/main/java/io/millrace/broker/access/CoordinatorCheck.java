package io.millrace.broker.access;

import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.FindCoordinatorHandler;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.Errors;

/// FindCoordinator needs the right to describe the group or the transactional id. Only brokers ask for share
/// coordinators.
final class CoordinatorCheck implements AccessCheck<FindCoordinatorRequestData, FindCoordinatorResponseData> {

    private static final int FIRST_VERSION_WITH_SEVERAL_KEYS = 4;
    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;
    private static final byte SHARE = 2;

    private static final AccessCheck<FindCoordinatorRequestData, FindCoordinatorResponseData> OF_KEYS =
            (context, request, handler) ->
                    AccessCheck.<FindCoordinatorRequestData, FindCoordinatorResponseData, String>forEach(
                                    FindCoordinatorRequestData::coordinatorKeys,
                                    (_, key) -> check(context, request.keyType(), key) == Errors.NONE,
                                    FindCoordinatorResponseData::new,
                                    (_, response, refused) -> response.setCoordinators(AccessCheck.joined(
                                            response.coordinators(),
                                            refused,
                                            key -> FindCoordinatorHandler.notFound(
                                                    context, key, check(context, request.keyType(), key)))))
                            .handle(context, request, handler);

    @Override
    public Promise<FindCoordinatorResponseData> handle(
            RequestContext context,
            FindCoordinatorRequestData request,
            ApiHandler<FindCoordinatorRequestData, FindCoordinatorResponseData> handler) {
        if (context.version() >= FIRST_VERSION_WITH_SEVERAL_KEYS) return OF_KEYS.handle(context, request, handler);
        var code = check(context, request.keyType(), request.key());
        return code == Errors.NONE ? handler.handle(context, request) : AccessCheck.refuse(context, code);
    }

    /// The handler refuses other types.
    private static Errors check(RequestContext context, byte keyType, String key) {
        return switch (keyType) {
            case GROUP ->
                AccessCheck.errorUnless(GroupChecks.mayDescribe(context, key), Errors.GROUP_AUTHORIZATION_FAILED);
            case TRANSACTION ->
                AccessCheck.errorUnless(
                        TransactionChecks.mayDescribe(context, key), Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
            case SHARE ->
                AccessCheck.errorUnless(
                        context.access().allowsInCluster(Operation.CLUSTER_ACTION),
                        Errors.CLUSTER_AUTHORIZATION_FAILED);
            default -> Errors.NONE;
        };
    }
}
