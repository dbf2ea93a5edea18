package io.millrace.node.token;

import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import io.millrace.config.SaslSettings;
import io.millrace.model.InsertionOrdered;
import io.millrace.model.access.Client;
import io.millrace.request.login.TokenVerifier;
import io.millrace.request.login.TokenVerifier.Result.Invalid;
import io.millrace.request.login.TokenVerifier.Result.Valid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// Which claims of a token say who its user is. They are the same for Kafka clients and the console.
///
/// @param user   the claim with the name
/// @param groups the claim with the groups, or a path to it with dots; empty if users have no groups
public record UserClaims(String user, String groups) {

    /// @param listener the listener's name
    public static UserClaims of(ConfigValues values, String listener) {
        return new UserClaims(
                SaslSettings.get(values, listener, SaslSettings.OAUTHBEARER, SaslSettings.TOKEN_USER_CLAIM),
                values.get(AccessSettings.GROUPS_CLAIM));
    }

    /// The user of a verified token. Groups that cannot be read make it invalid, because they may have denials.
    ///
    /// @param remaining for how long the token is still valid
    public TokenVerifier.Result read(Map<String, Object> claims, Duration remaining) {
        if (!(claims.get(user) instanceof String name) || name.isBlank())
            return new Invalid("it has no claim '%s'".formatted(user));
        if (groups.isEmpty()) return new Valid(name, remaining);
        if (areGroupsElsewhere(claims))
            return new Invalid(
                    "the identity provider has left out its claim '%s': let it send fewer groups".formatted(groups));
        var principals = new TreeSet<String>();
        for (var item : itemsAt(claims, groups)) {
            if (!(item instanceof String group))
                return new Invalid("its claim '%s' is not a list of names".formatted(groups));
            principals.add(Client.GROUP_PREFIX + group);
        }
        return new Valid(name, remaining, InsertionOrdered.copyOf(principals));
    }

    /// A distributed claim (OpenID Connect Core, 5.6.2) only says where its value can be fetched.
    private boolean areGroupsElsewhere(Map<String, Object> claims) {
        return claims.get("_claim_names") instanceof Map<?, ?> distributed && distributed.containsKey(groups);
    }

    /// The whole path is tried as a name first, because names of claims may be URLs. Providers omit an empty list,
    /// and some send a single group without a list.
    private static List<?> itemsAt(Map<?, ?> claims, String path) {
        var value = claims.get(path);
        if (value != null) return value instanceof List<?> list ? list : List.of(value);
        int dot = path.indexOf('.');
        return dot > 0 && claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested
                ? itemsAt(nested, path.substring(dot + 1))
                : List.of();
    }
}
