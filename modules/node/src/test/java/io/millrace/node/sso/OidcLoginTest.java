package io.millrace.node.sso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import io.millrace.config.ConfigValues;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.sso.SingleSignOn;
import io.millrace.model.Clock;
import io.millrace.node.startup.StartupException;
import io.millrace.request.login.SaslLogin;
import io.millrace.request.login.TokenVerifier;
import io.millrace.request.login.TokenVerifier.Result.Invalid;
import io.millrace.request.login.TokenVerifier.Result.Valid;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a real provider does not send.
class OidcLoginTest implements Clock, RevokedSessions {

    private final MockProvider provider = new MockProvider();
    private final Map<String, String> documents = provider.documents;
    private final Map<String, Object> claims = new HashMap<>();
    private final Map<String, String> settings = new HashMap<>();
    private final String issuer = provider.issuer();
    private final Set<Uuid> revoked = new HashSet<>();
    private boolean hasQuorum = true;
    private final OidcLogin login;
    private final SingleSignOn.Attempt attempt;
    private final String query;
    private long nowMs = System.currentTimeMillis();

    OidcLoginTest() throws Exception {
        documents.put("/user", "{\"sub\": \"1\"}");
        settings.put("http.oidc.issuer", issuer);
        settings.put("http.oidc.client.id", "console");
        settings.put("http.oidc.redirect.url", "http://localhost/");
        settings.put("sasl.oauthbearer.sub.claim.name", "email");
        settings.put("authorizer.groups.claim", "groups");
        login = newLogin("a");
        attempt = login.start();
        var request = AuthenticationRequest.parse(attempt.url());
        query = "code=c&state=" + request.getState();
        claims.putAll(Map.of(
                "iss",
                issuer,
                "aud",
                "console",
                "sub",
                "1",
                "email",
                "ann@example.org",
                "email_verified",
                true,
                "groups",
                "sales"));
        claims.putAll(Map.of("iat", nowMs / 1000, "exp", nowMs / 1000 + 86_400));
        claims.put("nonce", request.getNonce().getValue());
    }

    @AfterEach
    void stop() {
        login.close();
        provider.close();
    }

    @Test
    void aSessionIsValidInItsClusterForAnHourAtMost() throws Exception {
        var session = finish(query);
        try (var sameCluster = newLogin("a");
                var otherCluster = newLogin("b")) {
            assertEquals(
                    new Valid(
                            "ann@example.org",
                            Duration.ofHours(1),
                            Set.of("Group:sales"),
                            userOf(session).session(),
                            userOf(session).signingKey()),
                    verify(sameCluster, session.token()));
            assertInstanceOf(Invalid.class, verify(otherCluster, session.token()));
        }
        nowMs += Duration.ofHours(1).toMillis();
        assertInstanceOf(Invalid.class, verify(login, session.token()));
    }

    @Test
    void aSessionEndsWhenTheTokenOfTheClusterIsReplaced() throws Exception {
        var session = finish(query);
        var keys = KeyRing.of(ClusterKey.parse("a".repeat(64)));
        var next = ClusterKey.parse("b".repeat(64));
        try (var node = new OidcLogin(ConfigValues.of(settings), keys, this, this)) {
            var tokens = node.addTo(new SaslLogin.Settings(Map.of(), Map.of(), TokenVerifier.NONE))
                    .tokens();
            keys.set(List.of(keys.current(), next));
            var key = String.valueOf(assertInstanceOf(Valid.class, tokens.verify(session.token()))
                    .signingKey());
            assertTrue(tokens.hasKey(key));

            keys.set(List.of(next));
            assertInstanceOf(Invalid.class, tokens.verify(session.token()));
            assertFalse(tokens.hasKey(key), "its open requests end");
        }
    }

    @Test
    void ticketsAndTruncatedTokensAreNoSessionTokens() throws Exception {
        var session = finish(query);
        assertInstanceOf(Invalid.class, verify(login, attempt.ticket()));
        assertInstanceOf(Invalid.class, verify(login, session.ticket()));
        for (int end = 0; end < session.token().length(); end++)
            assertInstanceOf(Invalid.class, verify(login, session.token().substring(0, end)));
    }

    @ParameterizedTest
    @CsvSource({
        "iss, other, issuer",
        "aud, other, audience",
        "nonce, other, nonce",
        "email, '', no claim",
        "email_verified, false, not verified"
    })
    void aWrongClaimIsRefused(String claim, String value, String reason) {
        claims.put(claim, value);
        assertProblem(401, reason, () -> finish(query));
    }

    @Test
    void anExpiredIdTokenIsRefused() {
        claims.put("exp", nowMs / 1000 - 60);
        assertProblem(401, "Expired", () -> finish(query));
    }

    @Test
    void anIdTokenNeedsTheSignatureOfTheProvider() throws Exception {
        provider.useUnpublishedKey();
        assertProblem(401, "signature", () -> finish(query));
        provider.offer(new PlainJWT(JWTClaimsSet.parse(claims)));
        assertProblem(401, "Signed", () -> login.finish(attempt.ticket(), query));
    }

    @Test
    void theResponseMustBelongToTheAttempt() {
        assertProblem(401, "another login", () -> finish("code=c&state=other"));
        assertProblem(401, "another identity provider", () -> finish(query + "&iss=other"));
        assertProblem(401, "access_denied", () -> finish(query + "&error=access_denied"));
        for (var malformed : List.of("", "%zz=%", "response=x", "state=&code=", query.replace("code=c", "")))
            assertProblem(401, "response", () -> finish(malformed));
        nowMs += Duration.ofMinutes(15).toMillis();
        assertProblem(401, "too long", () -> finish(query));
    }

    @Test
    void aRenewalCannotChangeTheUser() throws Exception {
        var session = finish(query);
        claims.put("sub", "2");
        offerSigned();
        assertProblem(401, "another user", () -> login.renew(session.ticket()));
    }

    @Test
    void userInfoCompletesTheIdToken() throws Exception {
        claims.remove("groups");
        documents.put("/user", "{\"sub\": \"1\", \"groups\": [\"interns\"]}");
        assertEquals(Set.of("Group:interns"), userOf(finish(query)).groups());

        claims.remove("email_verified");
        assertProblem(401, "add email_verified", () -> finish(query));
        documents.put("/user", "{\"sub\": \"1\", \"email_verified\": false}");
        assertProblem(401, "not verified", () -> finish(query));
        documents.put("/user", "{\"sub\": \"2\"}");
        assertProblem(401, "another user", () -> finish(query));
        documents.remove("/user");
        assertProblem(503, "UserInfo is invalid", () -> finish(query));
    }

    @Test
    void aProviderMayRefuseUserInfoIfTheIdTokenHasTheNameAndTheGroups() throws Exception {
        provider.failUserInfo(401);
        assertEquals(Set.of("Group:sales"), userOf(finish(query)).groups());
        claims.remove("groups");
        assertProblem(401, "refused UserInfo", () -> finish(query));
    }

    @Test
    void theGroupsOfUserInfoAreAddedToThoseOfTheIdToken() throws Exception {
        documents.put("/user", "{\"sub\": \"1\", \"groups\": [\"interns\"]}");
        assertEquals(
                Set.of("Group:sales", "Group:interns"), userOf(finish(query)).groups());
        claims.put("groups", List.of());
        assertEquals(Set.of("Group:interns"), userOf(finish(query)).groups());
        documents.put("/user", "{\"sub\": \"1\", \"groups\": [7, \"interns\"]}");
        assertEquals(Set.of("Group:interns"), userOf(finish(query)).groups());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{'sub': '2', 'groups': ['admins']}", "{'sub': '1', 'groups': [{'id': 7}]}"})
    void unusableUserInfoIsIgnoredIfTheIdTokenIsComplete(String userInfo) throws Exception {
        documents.put("/user", userInfo.replace('\'', '"'));
        assertEquals(Set.of("Group:sales"), userOf(finish(query)).groups());
    }

    @Test
    void userInfoMayBeDownOnlyIfTheIdTokenIsComplete() throws Exception {
        claims.remove("email_verified");
        provider.failUserInfo(503);
        assertProblem(503, "status 503", () -> finish(query));
        claims.put("email_verified", true);
        assertEquals(Set.of("Group:sales"), userOf(finish(query)).groups());
        claims.remove("groups");
        assertProblem(503, "status 503", () -> finish(query));
    }

    @Test
    void aRenewalNeedsNoIdTokenForADay() throws Exception {
        var first = finish(query);
        documents.put("/token", "{\"token_type\": \"Bearer\", \"access_token\": \"a\", \"expires_in\": 60}");
        nowMs += Duration.ofHours(23).toMillis();
        var second = login.renew(first.ticket());
        assertEquals(Set.of("Group:sales"), userOf(second).groups());
        assertEquals(Duration.ofMinutes(1), userOf(second).remaining());

        documents.put("/user", "{\"sub\": \"1\", \"groups\": []}");
        assertEquals(Set.of(), userOf(login.renew(second.ticket())).groups());
        nowMs += Duration.ofHours(1).toMillis();
        assertProblem(401, "expired", () -> login.renew(second.ticket()));
    }

    @Test
    void aLogoutNamesTheClientAndEndsAllTokensOfTheSession() throws Exception {
        var first = finish(query);
        var page = login.logout(login.renew(first.ticket()).ticket()).page();

        assertTrue(page.getQuery().contains("client_id=console"), page.toString());
        assertInstanceOf(Invalid.class, verify(login, first.token()));
        assertProblem(401, "logged out", () -> login.renew(first.ticket()));
    }

    @Test
    void aLogoutThatIsNotRecordedSaysSoAndCanBeRepeated() throws Exception {
        var session = finish(query);
        hasQuorum = false;
        assertFalse(login.logout(session.ticket()).isRecorded());
        assertInstanceOf(Valid.class, verify(login, session.token()));

        hasQuorum = true;
        assertTrue(login.logout(session.ticket()).isRecorded());
        assertInstanceOf(Invalid.class, verify(login, session.token()));
    }

    @Test
    void aBrokenProviderDoesNotHideThatALogoutIsNotRecorded() throws Exception {
        var session = finish(query);
        hasQuorum = false;
        documents.clear();
        assertProblem(503, "could not record", () -> login.logout(session.ticket()));
    }

    @Test
    void aBrokenProviderIsNamedAsTheCause() {
        provider.describe(issuer + "/", issuer + "/auth");
        assertProblem(503, "but http.oidc.issuer is", login::start);
        provider.describe(issuer, "ftp://localhost/");
        assertProblem(503, "not an https URL", login::start);
        provider.describe(issuer, issuer + "/" + "a".repeat(1 << 20));
        assertProblem(503, "exceeds", login::start);
        documents.clear();
        assertProblem(503, "is invalid", login::start);
    }

    @Test
    void aMissingSettingIsNamed() {
        settings.remove("http.oidc.client.id");
        assertEquals(
                "single sign-on needs the setting http.oidc.client.id",
                assertThrows(StartupException.class, () -> newLogin("a")).getMessage());
    }

    private OidcLogin newLogin(String keyDigit) throws StartupException {
        return new OidcLogin(ConfigValues.of(settings), KeyRing.of(ClusterKey.parse(keyDigit.repeat(64))), this, this);
    }

    private SingleSignOn.Session finish(String response) throws Exception {
        offerSigned();
        return login.finish(attempt.ticket(), response);
    }

    private void offerSigned() throws Exception {
        provider.offer(provider.sign(claims));
    }

    private static TokenVerifier.Result verify(OidcLogin node, String token) {
        return node.addTo(new SaslLogin.Settings(Map.of(), Map.of(), TokenVerifier.NONE))
                .tokens()
                .verify(token);
    }

    private static void assertProblem(int status, String reason, Executable step) {
        var problem = assertThrows(Problem.class, step);
        assertTrue(String.valueOf(problem.getMessage()).contains(reason), problem.getMessage());
        assertEquals(status, problem.status());
    }

    private Valid userOf(SingleSignOn.Session session) {
        return assertInstanceOf(Valid.class, verify(login, session.token()));
    }

    @Override
    public boolean contains(Uuid session) {
        return revoked.contains(session);
    }

    @Override
    public boolean add(Uuid session, Duration period) {
        if (hasQuorum) revoked.add(session);
        return hasQuorum;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long monotonicNs() {
        return 0;
    }
}
