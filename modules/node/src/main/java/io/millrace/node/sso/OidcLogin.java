package io.millrace.node.sso;

import static io.millrace.node.sso.OidcProvider.refusal;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationResponse;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.millrace.config.ConfigValues;
import io.millrace.config.SaslSettings;
import io.millrace.config.TlsSettings;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.sso.SingleSignOn;
import io.millrace.model.Clock;
import io.millrace.node.startup.StartupException;
import io.millrace.node.token.UserClaims;
import io.millrace.request.login.SaslLogin;
import io.millrace.request.login.TokenVerifier;
import io.millrace.request.login.TokenVerifier.Result.Invalid;
import io.millrace.request.login.TokenVerifier.Result.Unknown;
import io.millrace.request.login.TokenVerifier.Result.Valid;
import io.millrace.rpc.KeyRing;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs users in with OpenID Connect's authorization code flow and PKCE.
///
/// The cluster remembers only logouts. Tickets and session tokens are encrypted with keys derived from its key.
public final class OidcLogin implements SingleSignOn, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(OidcLogin.class);

    /// For how long a user may stay on the provider's login page.
    private static final Duration ATTEMPT_LIFETIME = Duration.ofMinutes(15);

    /// The provider is asked again after this time, even if its tokens last longer.
    private static final Duration MAX_TOKEN_LIFETIME = Duration.ofHours(1);

    /// A session that gets no new ID token within this time needs a new login.
    private static final Duration RENEWAL_LIFETIME = Duration.ofDays(1);

    /// What the ticket of a session holds.
    ///
    /// @param idToken      the latest, which was verified
    /// @param refreshToken empty if there is none
    /// @param remaining    for how long the ticket is valid
    private record Renewal(Uuid session, JWT idToken, JWTClaimsSet claims, String refreshToken, Duration remaining) {}

    private final OidcClient client;
    private final RevokedSessions revoked;
    private final UserClaims userClaims;
    private final Duration clockSkew;
    private final Clock clock;
    private final ClaimsCipher attempts;
    private final ClaimsCipher renewals;
    private final SessionTokens sessionTokens;
    private final ProviderRequests requests;

    /// Does not contact the provider, so a node starts while the provider is down.
    ///
    /// @throws StartupException when a setting is missing or invalid
    public OidcLogin(ConfigValues values, KeyRing keys, RevokedSessions revoked, Clock clock) throws StartupException {
        this.clock = clock;
        this.revoked = revoked;
        client = OidcClient.read(values);
        userClaims = UserClaims.of(values, TlsSettings.HTTP).forPeople();
        clockSkew = Duration.ofSeconds(Math.max(
                0,
                SaslSettings.get(values, TlsSettings.HTTP, SaslSettings.OAUTHBEARER, SaslSettings.TOKEN_CLOCK_SKEW)));
        // with other settings, the name or the groups in a session may be wrong
        var settings =
                String.join(" ", client.issuer().toString(), client.id(), userClaims.user(), userClaims.groups());
        if (userClaims.isPrefixReserved()) settings += " beside applications";
        attempts = new ClaimsCipher(keys, "console logins " + settings, clock);
        renewals = new ClaimsCipher(keys, "console renewals " + settings, clock);
        sessionTokens = new SessionTokens(new ClaimsCipher(keys, "console sessions " + settings, clock), revoked);
        requests = new ProviderRequests();
    }

    @Override
    public Attempt start() throws Problem, InterruptedException {
        var state = new State();
        var nonce = new Nonce();
        var verifier = new CodeVerifier();
        var ticket = attempts.encrypt(
                Map.of("state", state.getValue(), "nonce", nonce.getValue(), "verifier", verifier.getValue()),
                ATTEMPT_LIFETIME);
        return new Attempt(OidcProvider.discover(client, requests).loginPage(state, nonce, verifier), ticket);
    }

    @Override
    public Session finish(String ticket, String query) throws Problem, InterruptedException {
        var attempt = attempts.decrypt(ticket)
                .orElseThrow(() -> refusal("the login has taken too long, or was not started in this tab"));
        var code = codeIn(query, new State(attempt.text("state")));
        var provider = OidcProvider.discover(client, requests);
        var tokens = provider.redeem(
                new AuthorizationCodeGrant(code, client.console(), new CodeVerifier(attempt.text("verifier"))));
        var idToken = tokens.getIDToken();
        if (idToken == null) throw refusal("the identity provider has sent no ID token");
        var claims = provider.verify(idToken, new Nonce(attempt.text("nonce")), clockSkew);
        return session(provider, tokens, new Renewal(idOf(idToken.serialize()), idToken, claims, "", RENEWAL_LIFETIME));
    }

    private AuthorizationCode codeIn(String query, State expected) throws Problem {
        AuthorizationResponse response;
        try {
            response = AuthorizationResponse.parse(client.console(), URLUtils.parseParameters(query));
        } catch (ParseException | IllegalArgumentException e) {
            throw refusal("the response of the identity provider is malformed: " + e.getMessage());
        }
        if (!expected.equals(response.getState())) throw refusal("the response belongs to another login");
        if (response.getIssuer() != null && !response.getIssuer().equals(new Issuer(client.issuer())))
            throw refusal("the response is from another identity provider");
        if (!response.indicatesSuccess())
            throw refusal(response.toErrorResponse().getErrorObject());
        var code = response.toSuccessResponse().getAuthorizationCode();
        if (code == null) throw refusal("the response of the identity provider has no code");
        return code;
    }

    @Override
    public Session renew(String ticket) throws Problem, InterruptedException {
        var last = renewal(ticket);
        if (revoked.contains(last.session())) throw refusal("the session has logged out");
        if (last.refreshToken().isEmpty()) throw refusal("the session has expired");
        var provider = OidcProvider.discover(client, requests);
        var tokens = provider.redeem(new RefreshTokenGrant(new RefreshToken(last.refreshToken())));
        var idToken = tokens.getIDToken();
        if (idToken == null) return session(provider, tokens, last); // OpenID Connect Core, 12.2
        var claims = provider.verify(idToken, null, clockSkew);
        if (!claims.getSubject().equals(last.claims().getSubject()))
            throw refusal("the new ID token is of another user");
        return session(
                provider, tokens, new Renewal(last.session(), idToken, claims, last.refreshToken(), RENEWAL_LIFETIME));
    }

    @Override
    public Logout logout(String ticket) throws Problem, InterruptedException {
        var last = renewal(ticket);
        // first, because the provider may be down
        boolean isRevoked = revoked.add(last.session(), RENEWAL_LIFETIME.plus(MAX_TOKEN_LIFETIME));
        try {
            return new Logout(logoutAtProvider(last), isRevoked);
        } catch (Problem problem) {
            throw isRevoked ? problem : Logout.notRecorded();
        }
    }

    private URI logoutAtProvider(Renewal last) throws Problem, InterruptedException {
        var provider = OidcProvider.discover(client, requests);
        try {
            if (!last.refreshToken().isEmpty()) provider.revoke(new RefreshToken(last.refreshToken()));
        } catch (Problem problem) {
            // only the ticket has the refresh token, and the browser must still log out at the provider
            LOG.warn("a refresh token was not revoked: {}", problem.getMessage());
        }
        return provider.logoutPage(last.idToken());
    }

    private Renewal renewal(String ticket) throws Problem {
        var content = renewals.decrypt(ticket).orElseThrow(() -> refusal("the session has expired"));
        var text = content.text("id_token");
        var session = SessionTokens.idIn(content).orElseGet(() -> idOf(text));
        try {
            var idToken = JWTParser.parse(text);
            return new Renewal(
                    session, idToken, idToken.getJWTClaimsSet(), content.text("refresh_token"), content.remaining());
        } catch (java.text.ParseException e) {
            throw new IllegalStateException("a verified ID token is malformed", e);
        }
    }

    /// A session is named after its first ID token, which the nonce makes unique.
    private static Uuid idOf(String idToken) {
        var hash = UUID.nameUUIDFromBytes(idToken.getBytes(StandardCharsets.UTF_8));
        return new Uuid(hash.getMostSignificantBits(), hash.getLeastSignificantBits());
    }

    /// @param renewal its refresh token stays in use unless `tokens` replaces it
    private Session session(OidcProvider provider, OIDCTokens tokens, Renewal renewal)
            throws Problem, InterruptedException {
        var login = currentUser(provider, tokens, renewal.claims());
        var refreshToken = tokens.getRefreshToken() == null
                ? renewal.refreshToken()
                : tokens.getRefreshToken().getValue();
        Map<String, Object> content = Map.of(
                SessionTokens.ID,
                renewal.session().toString(),
                "subject",
                renewal.claims().getSubject(), // for nodes of older releases
                "refresh_token",
                refreshToken,
                "id_token",
                renewal.idToken().serialize());
        return new Session(
                login.user(),
                sessionTokens.issue(renewal.session(), login),
                renewals.encrypt(content, renewal.remaining()));
    }

    /// UserInfo completes a new ID token (OpenID Connect Core, 5.4), and overrides an old ID token. If it cannot
    /// be read, a login that needs its groups fails, because they may have denials.
    private Valid currentUser(OidcProvider provider, OIDCTokens tokens, JWTClaimsSet idToken)
            throws Problem, InterruptedException {
        var claims = idToken.getClaims();
        var lifetime = lifetime(tokens, idToken);
        if (tokens.getIDToken() == null)
            return userOf(
                    merge(claims, provider.userInfo(tokens.getAccessToken(), idToken.getSubject(), false)), lifetime);
        boolean isComplete = userClaims.areAllIn(claims);
        if (isComplete && userClaims.groups().isEmpty()) return userOf(claims, lifetime);
        // some providers refuse their own access token there, if it was issued for another API
        Map<String, Object> userInfo;
        try {
            userInfo = provider.userInfo(tokens.getAccessToken(), idToken.getSubject(), isComplete);
        } catch (Problem problem) {
            if (!isComplete) throw problem;
            LOG.warn("a console session has only the claims of its ID token: {}", problem.getMessage());
            return userOf(claims, lifetime);
        }
        return userClaims.withGroupsOf(userInfo, userOf(isComplete ? claims : merge(userInfo, claims), lifetime));
    }

    private static Map<String, Object> merge(Map<?, ?> claims, Map<?, ?> overrides) {
        var merged = new TreeMap<String, Object>();
        for (var source : List.of(claims, overrides))
            source.forEach((name, value) -> {
                if (value instanceof Map<?, ?> nested && merged.get(name.toString()) instanceof Map<?, ?> earlier)
                    merged.put(name.toString(), merge(earlier, nested));
                else if (value != null) merged.put(name.toString(), value);
            });
        return merged;
    }

    /// That of the new ID token, or else of the access token, or else as long as the last ID token had.
    private Duration lifetime(OIDCTokens tokens, JWTClaimsSet idToken) {
        var expiry = idToken.getExpirationTime().toInstant().plus(clockSkew);
        long accessSeconds = tokens.getAccessToken().getLifetime();
        Duration lifetime;
        if (tokens.getIDToken() != null) lifetime = Duration.between(Instant.ofEpochMilli(clock.wallMs()), expiry);
        else if (accessSeconds > 0) lifetime = Duration.ofSeconds(accessSeconds);
        else lifetime = Duration.between(idToken.getIssueTime().toInstant(), expiry);
        return lifetime.compareTo(MAX_TOKEN_LIFETIME) < 0 ? lifetime : MAX_TOKEN_LIFETIME;
    }

    private Valid userOf(Map<String, Object> claims, Duration lifetime) throws Problem {
        return switch (userClaims.read(claims, lifetime)) {
            case Valid valid -> valid;
            case Invalid(var reason) -> throw refusal("the ID token was refused: " + reason);
            case Unknown(var reason) -> throw ProviderRequests.failure(reason);
        };
    }

    /// The same logins, and also logins with the token of a [Session].
    public SaslLogin.Settings addTo(SaslLogin.Settings logins) {
        var sessions = new LinkedHashMap<>(logins.sessions());
        var others = sessions.containsKey(SaslSettings.OAUTHBEARER) ? logins.tokens() : TokenVerifier.NONE;
        sessions.putIfAbsent(SaslSettings.OAUTHBEARER, Duration.ZERO);
        return new SaslLogin.Settings(sessions, logins.passwords(), new BearerTokens(sessionTokens, others));
    }

    /// The tokens of console sessions, and those of the identity provider.
    private record BearerTokens(SessionTokens sessions, TokenVerifier provider) implements TokenVerifier {

        @Override
        public Result verify(String token) {
            return (ClaimsCipher.isEncrypted(token) ? sessions : provider).verify(token);
        }

        @Override
        public boolean hasKey(String signingKey) {
            return sessions.hasKey(signingKey) || provider.hasKey(signingKey);
        }
    }

    @Override
    public void close() {
        requests.close();
    }
}
