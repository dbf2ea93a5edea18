package io.millrace.link.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.HostPort;
import io.millrace.model.link.SourceConfig;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings of the client credentials grant, as Kafka's Java client, Strimzi or librdkafka spells them.
///
/// @param authorization the header of the token request
/// @param form          the body of the token request
/// @param tls           null to trust what the JDK trusts
/// @param extensions    are sent to the broker with the token
record OAuthClient(
        URI endpoint,
        String authorization,
        String form,
        @Nullable SourceTls tls,
        Map<String, String> extensions) {

    private static final String PREFIX = "sasl.oauthbearer.";
    static final String URL = PREFIX + "token.endpoint.url";
    private static final String CLIENT = PREFIX + "client.credentials.client.";
    private static final String GRANT = "client_credentials";
    private static final String KAFKA_PACKAGE = "org.apache.kafka.common.security.oauthbearer.";
    private static final String STRIMZI_HANDLER = "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler";

    /// With these options, Strimzi would log in as someone else than the client, or without its secret.
    private static final Pattern OTHER_GRANT = Pattern.compile(
            "oauth\\.((access|refresh)\\.token|client\\.assertion|password\\.grant\\.username)(\\.location)?");

    /// @param options those of `sasl.jaas.config`
    static OAuthClient parse(SourceSettings settings, Map<String, String> options) {
        var handler = settings.oneOf(
                SourceSasl.LOGIN_HANDLER,
                List.of(
                        KAFKA_PACKAGE + "OAuthBearerLoginCallbackHandler",
                        KAFKA_PACKAGE + "secured.OAuthBearerLoginCallbackHandler",
                        STRIMZI_HANDLER));
        settings.oneOf(PREFIX + "method", List.of("oidc"));
        settings.oneOf(PREFIX + "grant.type", List.of(GRANT));
        settings.oneOf(
                PREFIX + "jwt.retriever.class",
                List.of(KAFKA_PACKAGE + "DefaultJwtRetriever", KAFKA_PACKAGE + "ClientCredentialsJwtRetriever"));
        settings.ignore(PREFIX + "scope.claim.name", PREFIX + "sub.claim.name"); // a link does not look into tokens
        return handler.equals(STRIMZI_HANDLER) ? ofStrimzi(settings, options) : ofKafka(settings, options);
    }

    private static OAuthClient ofKafka(SourceSettings settings, Map<String, String> options) {
        var endpoint = parseEndpoint(URL, settings.text(URL));
        var id =
                settings.text(CLIENT + "id", settings.text(PREFIX + "client.id", options.getOrDefault("clientId", "")));
        var secret = settings.text(
                CLIENT + "secret", settings.text(PREFIX + "client.secret", options.getOrDefault("clientSecret", "")));
        if (id.isEmpty() || secret.isEmpty())
            throw new IllegalArgumentException("OAUTHBEARER needs %sid and %ssecret".formatted(CLIENT, CLIENT));
        boolean isEncoded = settings.oneOf(PREFIX + "header.urlencode", List.of("false", "true"))
                .equals("true");
        var extensions = withPrefix("extension_", options);
        for (var extension : settings.list(PREFIX + "extensions")) {
            var parts = extension.split("=", 2);
            if (parts.length < 2) throw new IllegalArgumentException(PREFIX + "extensions has the form NAME=VALUE,...");
            extensions.put(parts[0], parts[1]);
        }
        return new OAuthClient(
                endpoint,
                isEncoded ? basic(encode(id), encode(secret)) : basic(id, secret),
                form(GRANT, settings.text(PREFIX + "scope", options.getOrDefault("scope", "")), ""),
                trusting(settings.text(SourceConfig.TOKEN_AUTHORITIES)),
                extensions);
    }

    private static OAuthClient ofStrimzi(SourceSettings settings, Map<String, String> options) {
        for (var name : options.keySet())
            if (OTHER_GRANT.matcher(name).matches())
                throw new IllegalArgumentException(
                        "a link does not support %s; use oauth.client.id and oauth.client.secret".formatted(name));
        var authorities = settings.text(
                SourceConfig.TOKEN_AUTHORITIES, options.getOrDefault("oauth.ssl.truststore.certificates", ""));
        if (authorities.isEmpty() && options.containsKey("oauth.ssl.truststore.location"))
            throw new IllegalArgumentException(
                    "oauth.ssl.truststore.location names a file, which the nodes do not read; put its PEM text into "
                            + SourceConfig.TOKEN_AUTHORITIES);
        var uri = "oauth.token.endpoint.uri";
        return new OAuthClient(
                parseEndpoint(uri, SourceSasl.required(options, uri)),
                basic(
                        SourceSasl.required(options, "oauth.client.id"),
                        SourceSasl.required(options, "oauth.client.secret")),
                form(
                        options.getOrDefault("oauth.client.credentials.grant.type", GRANT),
                        options.getOrDefault("oauth.scope", ""),
                        options.getOrDefault("oauth.audience", "")),
                trusting(authorities),
                withPrefix("oauth.sasl.extension.", options));
    }

    private static String basic(String id, String secret) {
        return "Basic " + Base64.getEncoder().encodeToString((id + ":" + secret).getBytes(UTF_8));
    }

    private static String form(String grant, String scope, String audience) {
        return "grant_type=" + encode(grant) + (scope.isEmpty() ? "" : "&scope=" + encode(scope))
                + (audience.isEmpty() ? "" : "&audience=" + encode(audience));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    private static Map<String, String> withPrefix(String prefix, Map<String, String> options) {
        var found = new TreeMap<String, String>();
        options.forEach((name, value) -> {
            if (name.startsWith(prefix)) found.put(name.substring(prefix.length()), value);
        });
        return found;
    }

    private static @Nullable SourceTls trusting(String authorities) {
        if (authorities.isEmpty()) return null;
        if (!authorities.contains("CERTIFICATE-----"))
            throw new IllegalArgumentException(SourceConfig.TOKEN_AUTHORITIES + " is no PEM text");
        return new SourceTls(
                new SourceSettings(new SourceConfig(new TreeMap<>(Map.of(SourceTls.TRUSTED, authorities)))));
    }

    private static URI parseEndpoint(String name, String text) {
        try {
            var uri = new URI(text);
            var host = uri.getHost();
            if (host != null
                    && ("https".equals(uri.getScheme())
                            || ("http".equals(uri.getScheme()) && new HostPort(host, 0).isLoopback()))) return uri;
            throw new IllegalArgumentException(name + " must begin with https://");
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(name + " is no URL: " + e.getReason(), e);
        }
    }

    /// Does not contain the secret.
    @Override
    public String toString() {
        return "OAuthClient at " + endpoint.getHost();
    }
}
