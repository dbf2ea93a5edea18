package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// An OpenID Connect server in a process of its own, which issues tokens to applications. Its program describes
/// which ones.
final class IdentityProvider implements AutoCloseable {

    /// How long the tokens of `hasty` are valid.
    static final Duration HASTY_LIFETIME = Duration.ofSeconds(8);

    private final ChildProcess process;
    private final String url;

    /// @param certificate a file with the key and the certificate of the server
    IdentityProvider(Path certificate) {
        this(List.of(certificate.toString()));
    }

    /// A provider at which people can also log in to the console at this URL.
    IdentityProvider(Path certificate, URI console) {
        this(List.of(certificate.toString(), console.toString()));
    }

    private IdentityProvider(List<String> arguments) {
        process = ClientPrograms.node("identity_provider.mjs", arguments, Map.of());
        process.awaitLine("listening");
        url = "https://127.0.0.1:" + process.lines("listening").getFirst();
    }

    /// What its tokens have as the issuer.
    String issuer() {
        return url;
    }

    /// Another issuer, with the same keys.
    String otherIssuer() {
        return url + "/other";
    }

    String keysUrl() {
        return url + "/jwks";
    }

    static String tokenUrl(String issuer) {
        return issuer + "/token";
    }

    /// Fetches a token as the clients do.
    ///
    /// @param trusted contains the issuer of the certificate
    String fetchToken(String application, KeyStore trusted) throws Exception {
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        var tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        var secret = Base64.getEncoder().encodeToString((application + ":" + application).getBytes(US_ASCII));
        var request = HttpRequest.newBuilder(URI.create(tokenUrl(url)))
                .header("Authorization", "Basic " + secret)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString("grant_type=client_credentials"))
                .build();
        try (var http = HttpClient.newBuilder().sslContext(tls).build()) {
            var body = http.send(request, BodyHandlers.ofString()).body();
            return body.replaceAll(".*\"access_token\":\"([^\"]*)\".*", "$1");
        }
    }

    /// Sets the groups in the next tokens of a person or an application.
    void setGroups(String name, String... groups) {
        int before = process.lines("grouped").size();
        process.writeLine("groups " + name + " " + String.join(" ", groups));
        Await.until("the groups of " + name, () -> process.lines("grouped").size() > before);
    }

    /// Replaces the keys with which it signs tokens.
    void replaceKeys() {
        process.writeLine("replace");
        process.awaitLine("rotated");
    }

    @Override
    public void close() {
        process.close();
    }
}
