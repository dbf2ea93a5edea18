package io.millrace.node.sso;

import io.millrace.model.InsertionOrdered;
import io.millrace.request.login.TokenVerifier;
import java.util.List;
import java.util.Map;

/// The bearer tokens of users who have logged in to the console. Only the HTTP port accepts them.
final class SessionTokens implements TokenVerifier {

    private final ClaimsCipher cipher;

    SessionTokens(ClaimsCipher cipher) {
        this.cipher = cipher;
    }

    String issue(Result.Valid login) {
        return cipher.encrypt(Map.of("user", login.user(), "groups", List.copyOf(login.groups())), login.remaining());
    }

    @Override
    public Result verify(String token) {
        return cipher.decrypt(token)
                .<Result>map(claims -> new Result.Valid(
                        claims.text("user"), claims.remaining(), InsertionOrdered.copyOf(claims.texts("groups"))))
                .orElseGet(() -> new Result.Invalid("its console session has expired, or is not of this cluster"));
    }
}
