package io.millrace.link.connection;

import io.millrace.json.Json;
import io.millrace.link.connection.CachedCredential.Issued;
import io.millrace.model.Clock;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.security.auth.SaslExtensions;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;

/// OAUTHBEARER logins with tokens of the client credentials grant. Kafka's own retriever is not used: it reads
/// answers of any size, and needs a system property for each URL.
final class OAuthLogin implements SaslSteps {

    private static final int MAX_ANSWER_BYTES = 64 << 10;
    private static final long TIMEOUT_SECONDS = 10;

    private final OAuthClient client;
    private final CachedCredential<String> token;

    OAuthLogin(OAuthClient client, Clock clock) {
        this.client = client;
        token = new CachedCredential<>(clock);
    }

    @Override
    public byte[] first() throws IOException {
        return new OAuthBearerClientInitialResponse(
                        token.get(this::requestToken), new SaslExtensions(client.extensions()))
                .toBytes();
    }

    private Issued<String> requestToken() throws IOException {
        var request = HttpRequest.newBuilder(client.endpoint())
                .header("Authorization", client.authorization())
                .header("Accept", "application/json")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(client.form()))
                .build();
        var http = newHttpClient();
        try {
            return parse(http.sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_ANSWER_BYTES))
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (ExecutionException e) {
            var advice = e.getCause() instanceof SSLException ? " (is its authority in https.ca.location?)" : "";
            throw failure("cannot be read" + advice + ": " + e.getCause());
        } catch (TimeoutException _) {
            throw failure("did not answer within " + TIMEOUT_SECONDS + " s");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw failure("was not read, because this node is stopping");
        } finally {
            http.shutdownNow();
        }
    }

    private HttpClient newHttpClient() throws IOException {
        var tls = client.tls();
        if (tls == null) return HttpClient.newHttpClient();
        try {
            return HttpClient.newBuilder()
                    .sslContext(tls.client(client.endpoint().getHost()).context())
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IOException("the trust store for the token endpoint is damaged", e);
        }
    }

    /// No failure quotes the body, which may contain secrets.
    private static Issued<String> parse(HttpResponse<byte[]> response) throws IOException {
        if (response.statusCode() != 200) throw failure("answered with HTTP status " + response.statusCode());
        try {
            if (!(Json.parse(response.body()) instanceof Map<?, ?> fields
                    && fields.get("access_token") instanceof String token))
                throw failure("answered without an access_token");
            return new Issued<>(token, fields.get("expires_in") instanceof Long seconds ? seconds : 0);
        } catch (IllegalArgumentException _) {
            throw failure("did not answer with JSON");
        }
    }

    private static IOException failure(String reason) {
        return new IOException("the token endpoint (%s) %s".formatted(OAuthClient.URL, reason));
    }
}
