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
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Turns the claims of an identity provider into a user, for the console, the REST API and Kafka's protocol.
///
/// @param user             the claim with the name
/// @param groups           the claim with the groups, or a path to it with dots; empty if users have no groups
/// @param fallback         the claim with the name of an application whose token lacks `user`; may be empty
/// @param isPrefixReserved whether any listener has a fallback claim: all listeners share the names of users
public record UserClaims(String user, String groups, String fallback, boolean isPrefixReserved) {

    /// Invariant: a name from a token has this prefix exactly if it comes from a fallback claim.
    private static final String APPLICATION_PREFIX = "app/";

    /// Users can enter any value for these claims, until the provider has verified it (OpenID Connect Core, 5.1).
    /// Each has the flags that say so; `xms_edov` is Entra's.
    private static final Map<String, List<String>> VERIFICATION_FLAGS =
            Map.of("email", List.of("email_verified", "xms_edov"), "phone_number", List.of("phone_number_verified"));

    private static final Set<String> FALSE = Set.of("false", "0");
    private static final Set<String> TRUE = Set.of("true", "1");

    /// For a node without a fallback claim.
    public UserClaims(String user, String groups) {
        this(user, groups, "", false);
    }

    /// @param listener the listener's name
    public static UserClaims of(ConfigValues values, String listener) {
        return new UserClaims(
                SaslSettings.get(values, listener, SaslSettings.OAUTHBEARER, SaslSettings.TOKEN_USER_CLAIM),
                values.get(AccessSettings.GROUPS_CLAIM),
                SaslSettings.get(values, listener, SaslSettings.OAUTHBEARER, SaslSettings.TOKEN_FALLBACK_CLAIM),
                SaslSettings.hasFallbackClaim(values));
    }

    /// The same rules for a login that only people use.
    public UserClaims forPeople() {
        return new UserClaims(user, groups, "", isPrefixReserved);
    }

    /// The user of a verified token. Groups that cannot be read make it invalid, because they may have denials.
    ///
    /// @param remaining for how long the token is still valid
    public TokenVerifier.Result read(Map<String, Object> claims, Duration remaining) {
        if (!(claims.get(user) instanceof String name) || name.isBlank()) return readApplication(claims, remaining);
        if (flagsIn(claims).anyMatch(FALSE::contains))
            return new Invalid("the identity provider has not verified its claim '%s'".formatted(user));
        if (!flags().isEmpty() && flagsIn(claims).noneMatch(TRUE::contains))
            return new Invalid("it does not say that its claim '%s' is verified: let the identity provider add %s"
                    .formatted(user, String.join(" or ", flags())));
        if (isPrefixReserved && name.startsWith(APPLICATION_PREFIX))
            return new Invalid("its claim '%s' begins with %s, which is reserved for applications"
                    .formatted(user, APPLICATION_PREFIX));
        return readGroups(name, claims, remaining);
    }

    /// A person without a name is refused: under any other name, the person's denials would not apply.
    private TokenVerifier.Result readApplication(Map<String, Object> claims, Duration remaining) {
        var reason = "it has no claim '%s'".formatted(user);
        if (!ApplicationTokens.isOfApplication(claims))
            return new Invalid(
                    fallback.isEmpty() ? reason : reason + ", and is not marked as an application's own token");
        if (fallback.isEmpty())
            return new Invalid(reason + "; to accept applications, set " + SaslSettings.TOKEN_FALLBACK_CLAIM.name());
        return claims.get(fallback) instanceof String name && !name.isBlank()
                ? readGroups(APPLICATION_PREFIX + name, claims, remaining)
                : new Invalid("%s or '%s'".formatted(reason, fallback));
    }

    private TokenVerifier.Result readGroups(String name, Map<String, Object> claims, Duration remaining) {
        if (groups.isEmpty()) return new Valid(name, remaining);
        if (areGroupsElsewhere(claims))
            return new Invalid(
                    "the identity provider has left out its claim '%s': let it send fewer groups".formatted(groups));
        var principals = new TreeSet<String>();
        return addGroups(claims, groups, principals)
                ? new Valid(name, remaining, InsertionOrdered.copyOf(principals))
                : new Invalid("its claim '%s' is not a list of names".formatted(groups));
    }

    /// The same user, who is also in the groups of further claims, as far as those can be read.
    public Valid withGroupsOf(Map<String, Object> claims, Valid login) {
        if (groups.isEmpty()) return login;
        var principals = new TreeSet<>(login.groups());
        addGroups(claims, groups, principals);
        return new Valid(login.user(), login.remaining(), InsertionOrdered.copyOf(principals), login.session());
    }

    /// Some providers send a flag as text.
    private Stream<String> flagsIn(Map<String, Object> claims) {
        return flags().stream().map(flag -> String.valueOf(claims.get(flag)).toLowerCase(Locale.ROOT));
    }

    private List<String> flags() {
        return VERIFICATION_FLAGS.getOrDefault(user, List.of());
    }

    /// Whether the claims have everything that [#read] looks at.
    public boolean areAllIn(Map<String, Object> claims) {
        return has(claims, user)
                && (groups.isEmpty() || has(claims, groups))
                && (flags().isEmpty() || flags().stream().anyMatch(flag -> has(claims, flag)));
    }

    private static boolean has(Map<?, ?> claims, String path) {
        for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1))
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested && has(nested, path.substring(dot + 1)))
                return true;
        return claims.get(path) != null;
    }

    /// A distributed claim (OpenID Connect Core, 5.6.2) only says where its value can be fetched.
    private boolean areGroupsElsewhere(Map<String, Object> claims) {
        return claims.get("_claim_names") instanceof Map<?, ?> distributed
                && distributed.keySet().stream().anyMatch(name -> groups.equals(name) || groups.startsWith(name + "."));
    }

    /// Adds the groups at a path, and returns whether they could be read. Any dot may be part of a name, as in a URL
    /// or a client id. Providers omit an empty list.
    private static boolean addGroups(Map<?, ?> claims, String path, Set<String> principals) {
        var value = claims.get(path);
        if (value != null) return addNames(value, principals);
        for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
            var parent = claims.get(path.substring(0, dot));
            if (parent == null) continue;
            if (!(parent instanceof Map<?, ?> nested) || !addGroups(nested, path.substring(dot + 1), principals))
                return false;
        }
        return true;
    }

    /// Some providers send a single group without a list.
    private static boolean addNames(Object value, Set<String> principals) {
        boolean areAllNames = true;
        for (var item : value instanceof List<?> list ? list : List.of(value)) {
            if (item instanceof String group) principals.add(Client.GROUP_PREFIX + group);
            else areAllNames = false;
        }
        return areAllNames;
    }
}
