package io.millrace.acceptance;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// The settings with which Java clients log in to a [SecureBroker].
record JavaLogins(SecureBroker broker) {

    private static final String MODULES = "org.apache.kafka.common.security.";

    /// @param way a SASL mechanism, or `certificate`
    Map<String, Object> settings(String way) {
        return switch (way) {
            case "SCRAM-SHA-256" -> withPassword(way, "scram.ScramLoginModule", "ada");
            case "SCRAM-SHA-512" -> withPassword(way, "scram.ScramLoginModule", "bob");
            case "PLAIN" -> withPassword(way, "plain.PlainLoginModule", "alice");
            case "OAUTHBEARER" -> withToken("orders-app", broker.provider.issuer());
            case "certificate" -> withCertificate();
            default -> throw new IllegalArgumentException(way);
        };
    }

    private static Map<String, Object> tls(String address, String protocol, Path directory) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                address,
                "security.protocol",
                protocol,
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                directory.resolve("ca.pem").toString()));
    }

    private Map<String, Object> withPassword(String mechanism, String module, String user) {
        var settings = tls(broker.loginAddress, "SASL_SSL", broker.directory);
        settings.put("sasl.mechanism", mechanism);
        settings.put(
                "sasl.jaas.config",
                "%s%s required username=\"%s\" password=\"%s-secret\";".formatted(MODULES, module, user, user));
        return settings;
    }

    /// The client fetches its tokens itself.
    ///
    /// @param application who it is there
    Map<String, Object> withToken(String application, String issuer) {
        return withTokenFrom(IdentityProvider.tokenUrl(issuer), application);
    }

    /// @param source an URL, or a file with a token
    Map<String, Object> withTokenFrom(String source, String application) {
        return withTokenFrom(source, application, broker.loginAddress, broker.directory);
    }

    /// The same for any node.
    ///
    /// @param directory has the file `ca.pem`
    static Map<String, Object> withTokenFrom(String source, String application, String address, Path directory) {
        System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", source);
        System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.files", source);
        var settings = tls(address, "SASL_SSL", directory);
        settings.put("sasl.mechanism", "OAUTHBEARER");
        settings.put("sasl.oauthbearer.token.endpoint.url", source);
        settings.put("sasl.login.callback.handler.class", MODULES + "oauthbearer.OAuthBearerLoginCallbackHandler");
        settings.put("sasl.jaas.config", """
                %soauthbearer.OAuthBearerLoginModule required clientId="%s" clientSecret="%s" \
                ssl.truststore.type="PEM" ssl.truststore.location="%s";\
                """.formatted(MODULES, application, application, directory.resolve("ca.pem")));
        return settings;
    }

    private Map<String, Object> withCertificate() {
        var settings = tls(broker.certificateAddress, "SSL", broker.directory);
        settings.put("ssl.keystore.type", "PEM");
        settings.put(
                "ssl.keystore.location", broker.directory.resolve("client.pem").toString());
        return settings;
    }
}
