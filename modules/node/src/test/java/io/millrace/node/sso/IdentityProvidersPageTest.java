package io.millrace.node.sso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import io.millrace.config.ConfigValues;
import io.millrace.config.SettingRegistry;
import io.millrace.config.TlsSettings;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.sso.SingleSignOn;
import io.millrace.model.Clock;
import io.millrace.node.listener.ListenerLogins;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.node.token.SavedKeys;
import io.millrace.request.login.SaslLogin;
import io.millrace.request.login.TokenVerifier;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/// The tokens of the usual providers, with the settings that the manual gives. Only the URLs are replaced.
class IdentityProvidersPageTest implements RevokedSessions {

    private static final Path PAGE = Path.of("..", "..", "docs", "operate", "identity-providers.md");
    private static final String ANN = "ann@example.com";
    private static final String REFUSED = "refused";

    /// The claims of a provider's tokens, without the issuer, the times and a person's address.
    ///
    /// @param flag says whether the address is verified
    record Shapes(String provider, String flag, String idToken, String person, String application, Users users) {}

    record Users(String person, String application) {}

    static final List<Shapes> PROVIDERS = List.of(
            new Shapes(
                    "Entra",
                    "xms_edov",
                    "'ver':'2.0', 'sub':'pairwise1', 'oid':'o1', 'tid':'TENANT', 'roles':['sales']",
                    "'ver':'2.0', 'aud':'API_CLIENT_ID', 'sub':'pairwise2', 'oid':'o1', 'tid':'TENANT', 'azp':'c1',"
                            + "'azpacr':'0', 'scp':'use', 'preferred_username':'ann@example.com', 'roles':['sales']",
                    "'ver':'2.0', 'aud':'API_CLIENT_ID', 'sub':'o2', 'oid':'o2', 'tid':'TENANT', 'azp':'c1',"
                            + "'azpacr':'1', 'roles':['writers']",
                    new Users(ANN + " [Group:sales]", "app/c1 [Group:writers]")),
            new Shapes(
                    "Okta",
                    "email_verified",
                    "'ver':1, 'sub':'00u1', 'amr':['pwd'], 'idp':'00o1', 'groups':['sales']",
                    "'ver':1, 'aud':'api://default', 'sub':'ann@example.com', 'uid':'00u1', 'cid':'0oa1',"
                            + "'scp':['openid'], 'groups':['sales']",
                    "'ver':1, 'aud':'api://default', 'sub':'0oa1', 'cid':'0oa1', 'scp':['kafka']",
                    new Users(ANN + " [Group:sales]", "app/0oa1 []")),
            new Shapes(
                    "Cognito",
                    "email_verified",
                    "'token_use':'id', 'sub':'u1', 'cognito:username':'ann', 'cognito:groups':['sales']",
                    "'token_use':'access', 'sub':'u1', 'client_id':'c1', 'username':'ann', 'cognito:groups':['sales']",
                    "'token_use':'access', 'sub':'c1', 'client_id':'c1', 'scope':'kafka/use', 'version':2",
                    new Users(ANN + " [Group:sales]", "app/c1 []")),
            new Shapes(
                    "Google",
                    "email_verified",
                    "'sub':'101', 'azp':'console', 'hd':'example.com'",
                    "'aud':'DESKTOP_CLIENT_ID', 'sub':'101', 'azp':'DESKTOP_CLIENT_ID', 'hd':'example.com'",
                    "'aud':'https://kafka.example.com', 'sub':'117', 'azp':'117'",
                    new Users(ANN + " []", "app/117 []")),
            new Shapes(
                    "Keycloak",
                    "email_verified",
                    "'typ':'ID', 'sub':'u1', 'azp':'console', 'preferred_username':'ann', 'groups':['sales']",
                    "'typ':'Bearer', 'aud':['kafka','account'], 'sub':'u1', 'azp':'Shop', 'sid':'s1',"
                            + "'preferred_username':'ann', 'groups':['sales']",
                    "'typ':'Bearer', 'aud':['kafka','account'], 'sub':'u2', 'azp':'Shop', 'client_id':'Shop',"
                            + "'preferred_username':'service-account-shop', 'email_verified':false",
                    new Users(ANN + " [Group:sales]", "app/Shop []")));

    private final MockProvider provider;
    private final Map<String, String> settings = new HashMap<>();
    private final Clock clock = new SystemClock();
    private final Path dir;

    IdentityProvidersPageTest(@TempDir Path dir) throws Exception {
        this.dir = dir;
        provider = new MockProvider();
    }

    @AfterEach
    void stop() {
        provider.close();
    }

    @ParameterizedTest
    @FieldSource("PROVIDERS")
    void peopleAndApplicationsLogInUnderTheirOwnNames(Shapes shapes) throws Exception {
        configure(shapes.provider());
        assertEquals(shapes.users().application(), userOfToken(shapes.application()));
        var verified = address(ANN, shapes.flag(), true);
        assertEquals(shapes.users().person(), userOfToken(shapes.person() + verified));
        assertEquals(REFUSED, userOfToken(shapes.idToken() + verified + ", 'aud':'console'"));
        try (var console = console()) {
            var session =
                    console.renew(logIn(console, shapes.idToken() + verified).ticket());
            assertEquals(shapes.users().person(), userOf(console.addTo(logins(TlsSettings.HTTP)), session.token()));

            for (var unusable :
                    List.of("", address(ANN, shapes.flag(), false), address("app/c1", shapes.flag(), true))) {
                assertEquals(REFUSED, userOfToken(shapes.person() + unusable), unusable);
                var problem = assertThrows(Problem.class, () -> logIn(console, shapes.idToken() + unusable));
                assertTrue(problem.toString().contains("claim 'email'"), problem.toString());
            }
        }
        settings.remove("sasl.oauthbearer.fallback.claim.name");
        assertEquals(REFUSED, userOfToken(shapes.application()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Entra    | 'aud':'API_CLIENT_ID', 'sub':'s', 'azp':'c1', 'idtyp':'app'                   | app/c1 []
            Entra    | 'aud':'API_CLIENT_ID', 'sub':'s', 'idtyp':'app'                               | refused
            Entra    | 'aud':'API_CLIENT_ID', 'sub':'o1', 'oid':'o1', 'azp':'c1', 'scp':'use'        | refused
            Okta     | 'aud':'api://default', 'sub':'0oa1', 'cid':'0oa1', 'uid':'00u1'               | refused
            Cognito  | 'sub':'a@b.org', 'client_id':'a@b.org'                                        | app/a@b.org []
            Google   | 'aud':'https://kafka.example.com', 'sub':'1', 'azp':'1', 'email':'job@b.org', 'email_verified':true  | job@b.org []
            Keycloak | 'aud':'kafka', 'sub':'u', 'azp':'a', 'preferred_username':'service-account-a' | refused
            """)
    void theFallbackIsOnlyForApplicationsWithoutAName(String name, String claims, String user) throws Exception {
        configure(name);
        assertEquals(user, userOfToken(claims));
    }

    @Test
    void aFallbackOnAnyListenerReservesTheNamesOfApplications() throws Exception {
        configure("Cognito");
        settings.remove("sasl.oauthbearer.fallback.claim.name");
        assertEquals("app/c1 []", userOfToken("'email':'app/c1', 'email_verified':true"));
        settings.put("listener.name.other.oauthbearer.sasl.oauthbearer.fallback.claim.name", "client_id");
        assertEquals(REFUSED, userOfToken("'email':'app/c1', 'email_verified':true"));
    }

    @Test
    void anExpectedAudienceIsAlwaysChecked() throws Exception {
        configure("Cognito");
        assertEquals("ann []", userOfToken("'email':'ann', 'email_verified':true, 'aud':'other'"));
        settings.put("sasl.oauthbearer.expected.audience", "kafka");
        assertEquals(REFUSED, userOfToken("'email':'ann', 'email_verified':true, 'aud':'other'"));
        assertEquals(REFUSED, userOfToken("'email':'ann', 'email_verified':true"));
    }

    @Test
    void entraNeedsNoUserInfo() throws Exception {
        configure("Entra");
        provider.failUserInfo(503);
        try (var console = console()) {
            assertEquals(
                    "ann",
                    logIn(console, "'sub':'1', 'email':'ann', 'email_verified':true")
                            .user());
        }
        settings.remove("http.oidc.userinfo.enable");
        try (var console = console()) {
            var problem = assertThrows(
                    Problem.class, () -> logIn(console, "'sub':'1', 'email':'ann', 'email_verified':true"));
            assertEquals(503, problem.status());
            assertTrue(problem.toString().contains("http.oidc.userinfo.enable=false"), problem.toString());
        }
    }

    @Test
    void googleIsAskedForARefreshToken() throws Exception {
        configure("Google");
        try (var console = console()) {
            var request = AuthenticationRequest.parse(console.start().url());
            assertEquals(List.of("offline"), request.getCustomParameter("access_type"));
            assertEquals("consent", request.getPrompt().toString());
        }
    }

    @Test
    void cognitoIsToldWhereToGoAfterALogout() throws Exception {
        configure("Cognito");
        try (var console = console()) {
            var query = console.logout(logIn(console, "'sub':'1', 'email':'ann', 'email_verified':true")
                            .ticket())
                    .page()
                    .getRawQuery();
            assertTrue(query.contains("client_id=console"), query);
            assertTrue(query.endsWith("&logout_uri=https%3A%2F%2Fmillrace.example.com%2F"), query);
        }
    }

    @ParameterizedTest
    @CsvSource({"login, offline", "login, 'a=b,c=d'", "login, a=%zz", "login, a=b&nonce=1", "logout, client_id=a"})
    void malformedAndReservedParametersStopTheStart(String page, String parameters) throws Exception {
        configure("Google");
        var setting = "http.oidc.%s.parameters".formatted(page);
        settings.put(setting, parameters);
        var refusal = assertThrows(StartupException.class, this::console).toString();
        assertTrue(refusal.contains(setting), refusal);
    }

    private void configure(String name) throws IOException {
        boolean applies = true;
        for (var line : Files.readAllLines(PAGE)) {
            if (line.startsWith("## ")) applies = line.equals("## " + name);
            var parts = line.split("=", 2);
            if (applies && line.matches("[a-z.]+=.*")) settings.put(parts[0], parts[1]);
        }
        assertTrue(SettingRegistry.names(SettingRegistry.Scope.SERVER).containsAll(settings.keySet()));
        var keys = Files.writeString(dir.resolve("keys"), provider.keys());
        settings.replace("sasl.oauthbearer.jwks.endpoint.url", keys.toUri().toString());
        settings.replace("sasl.oauthbearer.expected.issuer", provider.issuer());
        settings.replace("http.oidc.issuer", provider.issuer());
        settings.put("http.oidc.client.id", "console");
        settings.put("http.oidc.redirect.url", "http://localhost/");
    }

    private static String address(String address, String flag, boolean isVerified) {
        return ", 'email':'%s', '%s':%s".formatted(address, flag, isVerified);
    }

    private Map<String, Object> claims(String members) throws Exception {
        var claims = JSONObjectUtils.parse("{" + members.replace('\'', '"') + "}");
        long nowSeconds = clock.wallMs() / 1000;
        claims.putAll(Map.of("iss", provider.issuer(), "iat", nowSeconds, "exp", nowSeconds + 600));
        return claims;
    }

    /// Also checks that a Kafka listener and the HTTP port agree.
    private String userOfToken(String members) throws Exception {
        var token = provider.sign(claims(members)).serialize();
        var user = userOf(logins("CLIENT"), token);
        assertEquals(user, userOf(logins(TlsSettings.HTTP), token));
        return user;
    }

    private static String userOf(SaslLogin.Settings logins, String token) {
        return logins.tokens().verify(token) instanceof TokenVerifier.Result.Valid valid
                ? valid.user() + " " + valid.groups()
                : REFUSED;
    }

    private SaslLogin.Settings logins(String listener) throws Exception {
        var logins = ListenerLogins.read(ConfigValues.of(settings), listener, clock);
        Objects.requireNonNull(logins.keys()).refresh(new SavedKeys(dir.resolve("saved")));
        return logins.settings();
    }

    private OidcLogin console() throws StartupException {
        return new OidcLogin(ConfigValues.of(settings), KeyRing.of(ClusterKey.parse("a".repeat(64))), this, clock);
    }

    private SingleSignOn.Session logIn(OidcLogin console, String members) throws Exception {
        var attempt = console.start();
        var request = AuthenticationRequest.parse(attempt.url());
        var claims = claims(members + ", 'aud':'console', 'nonce':'%s'".formatted(request.getNonce()));
        provider.offer(provider.sign(claims));
        provider.documents.put("/user", "{\"sub\": \"%s\"}".formatted(claims.get("sub")));
        return console.finish(attempt.ticket(), "code=c&state=" + request.getState());
    }

    @Override
    public boolean contains(Uuid session) {
        return false;
    }

    @Override
    public boolean add(Uuid session, Duration period) {
        return true;
    }
}
