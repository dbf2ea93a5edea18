package io.millrace.node.sso;

import io.millrace.model.InsertionOrdered;
import io.millrace.request.login.TokenVerifier;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// The bearer tokens of users who have logged in to the console. Only the HTTP port accepts them.
final class SessionTokens implements TokenVerifier {

    /// The claim with the id of the session, which renewals keep.
    static final String ID = "session";

    private final ClaimsCipher cipher;
    private final RevokedSessions revoked;

    SessionTokens(ClaimsCipher cipher, RevokedSessions revoked) {
        this.cipher = cipher;
        this.revoked = revoked;
    }

    String issue(Uuid session, Result.Valid login) {
        return cipher.encrypt(
                Map.of(ID, session.toString(), "user", login.user(), "groups", List.copyOf(login.groups())),
                login.remaining());
    }

    /// Empty for a token or ticket of an older release.
    static Optional<Uuid> idIn(ClaimsCipher.Claims claims) {
        return Optional.of(claims.text(ID)).filter(id -> !id.isEmpty()).map(Uuid::fromString);
    }

    @Override
    public Result verify(String token) {
        // read first, so that a session is never taken for one of a later key
        var keyId = cipher.keyId();
        return cipher.decrypt(token)
                .map(claims -> userOf(claims, keyId))
                .orElseGet(() -> new Result.Invalid("its console session has expired, or is not of this cluster"));
    }

    @Override
    public boolean hasKey(String signingKey) {
        return signingKey.equals(cipher.keyId());
    }

    private Result userOf(ClaimsCipher.Claims claims, String keyId) {
        var session = idIn(claims).orElse(null);
        if (session != null && revoked.contains(session))
            return new Result.Invalid("its console session has logged out");
        return new Result.Valid(
                claims.text("user"),
                claims.remaining(),
                InsertionOrdered.copyOf(claims.texts("groups")),
                session,
                keyId);
    }
}
