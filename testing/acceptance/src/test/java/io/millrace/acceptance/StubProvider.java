package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;

/// An OpenID Connect provider in this JVM. Its authorization code is the ID token that it then returns. Each user
/// is in a group of the same name, which only UserInfo tells.
final class StubProvider implements AutoCloseable {

    /// Lets a Java client log in with the option `token` of its login module, also after the expiry.
    public static final class FixedToken implements AuthenticateCallbackHandler {
        private String token = "";

        @Override
        public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> modules) {
            token = String.valueOf(modules.getFirst().getOptions().get("token"));
        }

        @Override
        public void handle(Callback[] callbacks) {
            long expiryMs = Instant.now().plus(Duration.ofDays(1)).toEpochMilli();
            if (callbacks[0] instanceof OAuthBearerTokenCallback request)
                request.token(new BasicOAuthBearerToken(token, Set.of(), expiryMs, "user", null));
        }

        @Override
        public void close() {}
    }

    private final ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    final String issuer = "http://127.0.0.1:" + server.getAddress().getPort();

    StubProvider() throws IOException, JOSEException {
        server.createContext("/", exchange -> {
            try (exchange) {
                var body = JSONObjectUtils.toJSONString(respond(exchange));
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            } catch (java.text.ParseException e) {
                throw new IOException(e);
            }
        });
        server.start();
    }

    private Map<String, Object> respond(HttpExchange exchange) throws IOException, java.text.ParseException {
        return switch (exchange.getRequestURI().getPath()) {
            case "/keys" -> keys().toJSONObject();
            case "/token" -> {
                var code = parameter(new String(exchange.getRequestBody().readAllBytes(), UTF_8), "code");
                var user = SignedJWT.parse(code).getJWTClaimsSet().getSubject();
                yield Map.of("token_type", "Bearer", "access_token", user, "id_token", code);
            }
            case "/user" -> {
                var user = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"))
                        .replace("Bearer ", "");
                yield Map.of("sub", user, "groups", user);
            }
            default ->
                Map.of(
                        "issuer",
                        issuer,
                        "authorization_endpoint",
                        issuer,
                        "token_endpoint",
                        issuer + "/token",
                        "userinfo_endpoint",
                        issuer + "/user",
                        "jwks_uri",
                        issuer + "/keys",
                        "subject_types_supported",
                        List.of("public"));
        };
    }

    static String parameter(String query, String name) {
        return URLUtils.parseParameters(query).getOrDefault(name, List.of()).getFirst();
    }

    JWKSet keys() {
        return new JWKSet(key);
    }

    String sign(String user, Duration lifetime, Map<String, Object> more) throws Exception {
        return sign(key, user, lifetime, more);
    }

    String sign(ECKey key, String user, Duration lifetime, Map<String, Object> more) throws Exception {
        long now = Instant.now().getEpochSecond();
        var claims = new HashMap<>(more);
        claims.putAll(Map.of("iss", issuer, "sub", user, "iat", now, "exp", now + lifetime.toSeconds()));
        var token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), JWTClaimsSet.parse(claims));
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
