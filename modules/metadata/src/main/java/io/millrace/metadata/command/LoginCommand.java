package io.millrace.metadata.command;

import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A request to the controller that concerns the users of an identity provider.
public sealed interface LoginCommand extends ControllerCommand {

    /// Creates a delegation token. Response: [ControllerResponse.DelegationTokenChanged].
    ///
    /// @param groups  of the owner
    /// @param session the console session that asks for it, if any; it may have logged out at another node
    record CreateTokenWithGroups(
            CreateDelegationToken token,
            List<String> groups,
            @Nullable Uuid session) implements LoginCommand {}

    /// Notes the groups of a login in some of the user's delegation tokens that lack them. Response:
    /// [ControllerResponse.Done].
    record AddOwnerGroups(String owner, List<String> groups) implements LoginCommand {}

    /// Ends a console session at all nodes. Response: [ControllerResponse.Done].
    ///
    /// @param periodMs after what time all its tokens and tickets have expired
    record RevokeSession(Uuid id, long periodMs) implements LoginCommand {}
}
