package io.millrace.broker.security;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.LoginCommand;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.net.Connection;
import io.millrace.quorum.Quorum;
import io.millrace.request.ConnectionState;
import java.util.List;

/// Notes the groups of each login in the user's delegation tokens, so that the tokens get the denials of groups
/// that their owner has joined since. Runs on the loop of the connection.
public final class OwnerGroups {

    private final Quorum quorum;

    public OwnerGroups(Quorum quorum) {
        this.quorum = quorum;
    }

    /// Does not delay the login. If the controller fails, the next login tries again.
    public void onLoggedIn(Connection connection) {
        var state = ConnectionState.of(connection);
        var image = quorum.image();
        if (state.userGroups().isEmpty()
                || state.principal().tokenAuthenticated()
                || !image.level().includes(ClusterLevel.STORED_LOGINS)) return;
        var owner = state.principal().toString();
        var groups = List.copyOf(state.userGroups());
        if (image.accessControl().tokens().ownedBy(owner).stream().noneMatch(token -> token.lacksGroups(owner, groups)))
            return;
        quorum.submitWithRetries(new LoginCommand.AddOwnerGroups(owner, groups), connection.loop())
                .thenAccept(response -> {
                    // one command changes a limited number of tokens
                    if (response instanceof ControllerResponse.Done
                            && quorum.image().index() > image.index()) onLoggedIn(connection);
                });
    }
}
