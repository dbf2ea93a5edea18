package io.millrace.request.login;

import io.millrace.metadata.image.AccessControlImage;
import io.millrace.model.Clock;
import java.util.function.Supplier;

/// The client sends the secret of a delegation token. Only the HTTP port allows this, whose clients have no SCRAM.
record TokenSecretExchange(Supplier<AccessControlImage> accessControl, DelegationTokenSecrets secrets, Clock clock)
        implements SaslExchange {

    private static final String REFUSAL = "the token is wrong, has expired, or was revoked";

    @Override
    public LoginStep respond(byte[] secret) {
        if (!secrets.isEnabled()) return new LoginStep.Refuse("delegation tokens are turned off", REFUSAL);
        long nowMs = clock.wallMs();
        return secrets.find(secret)
                .map(accessControl.get().delegationTokens()::get)
                .filter(token -> !token.isExpired(nowMs))
                .<LoginStep>map(token -> new LoginStep.Accept(LoggedInUser.ownerOf(token, nowMs), ""))
                .orElseGet(() -> new LoginStep.Refuse("a login has failed: " + REFUSAL, REFUSAL));
    }
}
