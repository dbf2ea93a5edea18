package io.millrace.metadata.command;

import io.millrace.metadata.command.AccessCommand.ScramChange;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A step in the replacement of the cluster's token. Both can be repeated. Response: [ControllerResponse.Done].
public sealed interface TokenCommand extends ControllerCommand {

    /// Lets nodes save the token with this id.
    ///
    /// @param abandoned the id of an announced token that no node has; zero if no token is announced
    /// @param recipients further nodes that are about to be sent the token
    record AnnounceToken(Uuid id, Uuid abandoned, List<Integer> recipients) implements TokenCommand {}

    /// Makes nodes drop the token in use for the announced token, and replaces what was derived from it.
    ///
    /// @param nodes                   those that have the announced token
    /// @param administrator           its new password; null if it keeps its password
    /// @param derivesDelegationTokens whether their secrets follow from the cluster's token, and not from a
    ///                                setting
    record SwitchToken(
            Uuid id,
            List<Integer> nodes,
            List<ResealedLink> links,
            @Nullable ScramChange administrator,
            boolean derivesDelegationTokens)
            implements TokenCommand {}

    /// The login of a link, as it is stored and encrypted with the announced token.
    record ResealedLink(Uuid link, String before, String after) {}
}
