package io.millrace.node.sso;

import static io.millrace.node.sso.OidcProvider.refusal;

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
import io.millrace.rpc.ClusterKey;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// Logs users in with OpenID Connect's authorization code flow and PKCE.
///
/// A node remembers nothing: tickets and session tokens are encrypted with keys derived from the cluster's key.
public final class OidcLogin implements SingleSignOn, AutoCloseable {

    /// For how long a user may stay on the provider's login page.
    private static final Duration ATTEMPT_LIFETIME = Duration.ofMinutes(15);

    /// A session token cannot be revoked, so it expires after this time even if the ID token lasts longer.
    private static final Duration MAX_TOKEN_LIFETIME = Duration.ofHours(1);

    /// A session that is not renewed within this time needs a new login.
    private static final Duration RENEWAL_LIFETIME = Duration.ofDays(1);

    private final OidcClient client;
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
    public OidcLogin(ConfigValues values, ClusterKey key, Clock clock) throws StartupException {
        this.clock = clock;
        client = OidcClient.read(values);
        userClaims = UserClaims.of(values, TlsSettings.HTTP);
        clockSkew = Duration.ofSeconds(Math.max(
                0,
                SaslSettings.get(values, TlsSettings.HTTP, SaslSettings.OAUTHBEARER, SaslSettings.TOKEN_CLOCK_SKEW)));
        // with other settings, the name or the groups in a session may be wrong
        var settings =
                String.join(" ", client.issuer().toString(), client.id(), userClaims.user(), userClaims.groups());
        attempts = new ClaimsCipher(key.derive("console logins " + settings), clock);
        renewals = new ClaimsCipher(key.derive("console renewals " + settings), clock);
        sessionTokens = new SessionTokens(new ClaimsCipher(key.derive("console sessions " + settings), clock));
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
        return session(provider.verify(tokens.getIDToken(), new Nonce(attempt.text("nonce")), clockSkew), tokens, "");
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
        var renewal = renewal(ticket);
        var refreshToken = renewal.text("refresh_token");
        if (refreshToken.isEmpty()) throw refusal("the session has expired");
        var provider = OidcProvider.discover(client, requests);
        var tokens = provider.redeem(new RefreshTokenGrant(new RefreshToken(refreshToken)));
        var claims = provider.verify(tokens.getIDToken(), null, clockSkew);
        if (!claims.getSubject().equals(renewal.text("subject"))) throw refusal("the new ID token is of another user");
        return session(claims, tokens, refreshToken);
    }

    @Override
    public URI logout(String ticket) throws Problem, InterruptedException {
        var renewal = renewal(ticket);
        var provider = OidcProvider.discover(client, requests);
        var refreshToken = renewal.text("refresh_token");
        if (!refreshToken.isEmpty()) provider.revoke(new RefreshToken(refreshToken));
        try {
            return provider.logoutPage(JWTParser.parse(renewal.text("id_token")));
        } catch (java.text.ParseException e) {
            throw new IllegalStateException("a verified ID token is malformed", e);
        }
    }

    private ClaimsCipher.Claims renewal(String ticket) throws Problem {
        return renewals.decrypt(ticket).orElseThrow(() -> refusal("the session has expired"));
    }

    /// @param lastRefreshToken stays in use unless `tokens` replaces it; empty if there is none
    private Session session(JWTClaimsSet claims, OIDCTokens tokens, String lastRefreshToken) throws Problem {
        var login = userOf(claims);
        var refreshToken = tokens.getRefreshToken() == null
                ? lastRefreshToken
                : tokens.getRefreshToken().getValue();
        Map<String, Object> renewal = Map.of(
                "subject", claims.getSubject(), "refresh_token", refreshToken, "id_token", tokens.getIDTokenString());
        var ticket = renewals.encrypt(renewal, RENEWAL_LIFETIME);
        return new Session(login.user(), sessionTokens.issue(login), ticket);
    }

    private Valid userOf(JWTClaimsSet claims) throws Problem {
        if (userClaims.user().equals("email")
                && String.valueOf(claims.getClaim("email_verified")).equals("false"))
            throw refusal("the identity provider has not verified the email address");
        long expiryMs = claims.getExpirationTime().toInstant().plus(clockSkew).toEpochMilli();
        var lifetime = Duration.ofMillis(Math.min(expiryMs - clock.wallMs(), MAX_TOKEN_LIFETIME.toMillis()));
        return switch (userClaims.read(claims.getClaims(), lifetime)) {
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
        return new SaslLogin.Settings(
                sessions,
                logins.passwords(),
                token -> (ClaimsCipher.isEncrypted(token) ? sessionTokens : others).verify(token));
    }

    @Override
    public void close() {
        requests.close();
    }
}
