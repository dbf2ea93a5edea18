package io.millrace.broker.admin;

import io.millrace.model.Promise;
import io.millrace.request.RequestContext;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.protocol.Errors;

/// AddRaftVoter (versions 0 and 1), RemoveRaftVoter and UnregisterController (version 0): refused, because the
/// cluster chooses its voters by itself. The message says how the same is done here.
public final class VoterHandlers {

    private VoterHandlers() {}

    public static Promise<AddRaftVoterResponseData> add(RequestContext context, AddRaftVoterRequestData request) {
        return Promise.completed(new AddRaftVoterResponseData()
                .setErrorCode(context.countError(Errors.INVALID_REQUEST).code())
                .setErrorMessage("The cluster chooses its voters by itself. A node that joins becomes one if there are"
                        + " too few; see 'millrace cluster invite'."));
    }

    public static Promise<RemoveRaftVoterResponseData> remove(
            RequestContext context, RemoveRaftVoterRequestData request) {
        return Promise.completed(new RemoveRaftVoterResponseData()
                .setErrorCode(context.countError(Errors.INVALID_REQUEST).code())
                .setErrorMessage("The cluster chooses its voters by itself. 'millrace node remove %d' removes the node."
                        .formatted(request.voterId())));
    }

    /// Every node is registered once, with all its roles.
    public static Promise<UnregisterControllerResponseData> unregister(
            RequestContext context, UnregisterControllerRequestData request) {
        int id = request.controllerId();
        boolean exists = context.image().node(id).isPresent();
        var code = exists ? Errors.INVALID_REQUEST : Errors.CONTROLLER_ID_NOT_REGISTERED;
        var message = exists
                ? "Node %d can only be removed as a whole. 'millrace node remove %d' removes it.".formatted(id, id)
                : "The cluster has no node %d.".formatted(id);
        return Promise.completed(new UnregisterControllerResponseData()
                .setErrorCode(context.countError(code).code())
                .setErrorMessage(message));
    }
}
