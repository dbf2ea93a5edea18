package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import io.millrace.metadata.command.AccessCommand.TokenLifetime;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.LoginCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class LoginRulesTest {
    private static final Uuid SESSION = new Uuid(1, 1);

    private ClusterImage image = ClusterImage.EMPTY.after(
            List.of(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.NEWEST.number())), 1);

    @Test
    void aSessionThatHasLoggedOutAtAnotherNodeCreatesNoToken() {
        var token = new CreateDelegationToken(
                new Uuid(2, 2), "User:a", false, "User:a", List.of(), new TokenLifetime(9, 9));
        run(new LoginCommand.RevokeSession(SESSION, 10), 0);

        assertInstanceOf(Refused.class, run(new LoginCommand.CreateTokenWithGroups(token, List.of(), SESSION), 1));
    }

    @Test
    void aLogoutIsForgottenAfterTheSessionHasExpired() {
        run(new LoginCommand.RevokeSession(SESSION, 10), 0);
        run(new LoginCommand.RevokeSession(new Uuid(1, 2), 10), 10);
        assertTrue(image.accessControl().revokedSessions().containsKey(SESSION));

        run(new LoginCommand.RevokeSession(new Uuid(1, 3), 10), 11);
        assertFalse(image.accessControl().revokedSessions().containsKey(SESSION));
    }

    @Test
    void nothingIsStoredThatAnOlderReleaseCannotRead() {
        image = ClusterImage.EMPTY;
        assertInstanceOf(Refused.class, run(new LoginCommand.RevokeSession(SESSION, 10), 0));
    }

    private ControllerResponse run(LoginCommand command, long nowMs) {
        var result = LoginRules.decide(image, command, nowMs);
        image = image.after(result.records(), image.index() + 1);
        return result.response();
    }
}
