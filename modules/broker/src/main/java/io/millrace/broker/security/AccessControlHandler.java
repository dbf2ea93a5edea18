package io.millrace.broker.security;

import io.millrace.client.operation.AccessControlOperation.Action;
import io.millrace.metadata.command.AccessCommand.SetAccessControl;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import io.millrace.wire.operation.Done;
import io.millrace.wire.operation.Reply;

/// Turns access control on for the cluster, or prepares that. Responds when every event loop of this node obeys it.
public record AccessControlHandler(Quorum quorum, MetadataBarrier barrier) {

    public Promise<Reply<Done>> change(RequestContext context, Action action) {
        var mode = switch (action) {
            case PREPARE -> AccessControlMode.PREPARING;
            case ENABLE -> AccessControlMode.enforcedIn(context.image().accessControl());
        };
        return quorum.submitWithRetries(
                        new SetAccessControl(mode), context.shard().loop(), context.requester())
                .flatMap(result -> barrier.whenApplied(context.shard()).map(_ -> result))
                .map(result -> result instanceof ControllerResponse.Refused(var code, var reason)
                        ? Reply.refused(code, reason)
                        : Reply.of(new Done()));
    }
}
