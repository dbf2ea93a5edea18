package io.millrace.broker.operation;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/// Who may run a private operation. The check of the carrier (`ApiAccess`) always comes first, so a permission can
/// only demand more.
///
/// @param <Q> what the sender asks for
public final class Permission<Q> {

    private final Function<RequestContext, Decision> ofSender;
    private final BiFunction<RequestContext, Q, Decision> ofQuestion;

    private Permission(
            Function<RequestContext, Decision> ofSender, BiFunction<RequestContext, Q, Decision> ofQuestion) {
        this.ofSender = ofSender;
        this.ofQuestion = ofQuestion;
    }

    /// Only nodes of this cluster. For a client, the node ignores the operation.
    public static <Q> Permission<Q> nodesOnly() {
        return bySender(context -> Decision.ignoredUnless(ConnectionState.isNode(context.connection())));
    }

    /// Whoever may do `operation` with the cluster.
    public static <Q> Permission<Q> inCluster(Operation operation) {
        return bySender(context -> Decision.refusedUnless(
                context.access().allowsInCluster(operation),
                Errors.CLUSTER_AUTHORIZATION_FAILED,
                context.missingRight(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
                        .message()));
    }

    /// The permission depends on what is asked for.
    public static <Q> Permission<Q> byQuestion(BiFunction<RequestContext, Q, Decision> check) {
        return new Permission<>(_ -> Decision.ALLOWED, check);
    }

    /// The check of the carrier demands all that the operation needs.
    public static <Q> Permission<Q> sameAsCarrier() {
        return bySender(_ -> Decision.ALLOWED);
    }

    /// Whoever may send the carrier may ask, and the handler leaves out what the sender may not know.
    public static <Q> Permission<Q> filteredByHandler() {
        return sameAsCarrier();
    }

    private static <Q> Permission<Q> bySender(Function<RequestContext, Decision> check) {
        return new Permission<>(check, (_, _) -> Decision.ALLOWED);
    }

    /// The same permission, but the node ignores the operation while the cluster is below `level`.
    public Permission<Q> fromLevel(ClusterLevel level) {
        return new Permission<>(
                context -> context.image().level().includes(level) ? ofSender.apply(context) : Decision.IGNORED,
                ofQuestion);
    }

    /// What can be decided before the request is decoded.
    Decision checkSender(RequestContext context) {
        return ofSender.apply(context);
    }

    /// The rest of the check, for a sender that has passed [#checkSender].
    Decision checkQuestion(RequestContext context, Q question) {
        return ofQuestion.apply(context, question);
    }
}
