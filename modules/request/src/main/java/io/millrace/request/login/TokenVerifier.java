package io.millrace.request.login;

import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Checks the tokens of clients that log in with OAUTHBEARER.
@FunctionalInterface
public interface TokenVerifier {

    /// Refuses all tokens, for listeners without OAUTHBEARER.
    TokenVerifier NONE = _ -> new Result.Invalid("this listener takes no tokens");

    /// The outcome of a check.
    sealed interface Result {

        /// The token belongs to `user`.
        ///
        /// @param remaining  for how long the token is still valid
        /// @param groups     the principals of the user's groups, such as `Group:finance`
        /// @param session    the console session that the token belongs to, if any
        /// @param signingKey the key that has signed or encrypted the token, if any; see [#hasKey]
        record Valid(
                String user,
                Duration remaining,
                Set<String> groups,
                @Nullable Uuid session,
                @Nullable String signingKey)
                implements Result {

            /// A token of a console session.
            public Valid(String user, Duration remaining, Set<String> groups, @Nullable Uuid session) {
                this(user, remaining, groups, session, null);
            }

            /// A token of an identity provider.
            public Valid(String user, Duration remaining, Set<String> groups) {
                this(user, remaining, groups, null);
            }

            /// A token without groups.
            public Valid(String user, Duration remaining) {
                this(user, remaining, Set.of());
            }

            /// The same token, with the key that has signed it.
            public Valid signedBy(String key) {
                return new Valid(user, remaining, groups, session, key);
            }
        }

        /// @param reason for the log; does not contain the token
        record Invalid(String reason) implements Result {}

        /// The token cannot be checked now, but perhaps later.
        ///
        /// @param reason for the log; does not contain the token
        record Unknown(String reason) implements Result {}
    }

    /// Checks a token. Does not block.
    Result verify(String token);

    /// Whether this key can still sign tokens. An identity provider revokes tokens by withdrawing their key.
    ///
    /// @param signingKey from a [Result.Valid]
    default boolean hasKey(String signingKey) {
        return false;
    }
}
