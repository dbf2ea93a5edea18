package io.millrace.node.sso;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.millrace.http.rest.route.Problem;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Sends requests to the identity provider. Unlike the library's own client, it limits the size of a response and
/// the time for all of it.
final class ProviderRequests implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /// The document at a URL.
    String get(URI url) throws Problem, InterruptedException {
        var response = send(new HTTPRequest(HTTPRequest.Method.GET, url));
        if (!response.indicatesSuccess()) throw failure(url, response.getStatusCode());
        return response.getBody();
    }

    /// @throws Problem when the provider does not respond, fails, or is overloaded
    HTTPResponse send(HTTPRequest request) throws Problem, InterruptedException {
        var pending =
                http.sendAsync(convert(request), BodyHandlers.limiting(BodyHandlers.ofString(), MAX_RESPONSE_BYTES));
        try {
            var received = pending.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            int status = received.statusCode();
            if (status >= 500 || status == 429) throw failure(request.getURI(), status);
            var response = new HTTPResponse(status);
            received.headers().firstValue("Content-Type").ifPresent(type -> response.setHeader("Content-Type", type));
            response.setBody(received.body());
            return response;
        } catch (ExecutionException e) {
            var reason = e.getCause() instanceof ConnectException ? "no connection" : e.getMessage();
            throw failure("%s: %s".formatted(request.getURI(), reason));
        } catch (TimeoutException _) {
            throw failure("%s has not responded in %d s".formatted(request.getURI(), TIMEOUT.toSeconds()));
        } finally {
            pending.cancel(true);
        }
    }

    private static HttpRequest convert(HTTPRequest request) {
        var body = request.getBody() == null ? BodyPublishers.noBody() : BodyPublishers.ofString(request.getBody());
        var converted = HttpRequest.newBuilder(request.getURI())
                .method(request.getMethod().name(), body);
        request.getHeaderMap().forEach((name, values) -> values.forEach(value -> converted.header(name, value)));
        return converted.build();
    }

    private static Problem failure(URI url, int status) {
        return failure("%s responds with status %d".formatted(url, status));
    }

    /// The provider cannot be used now. That says nothing about the user.
    static Problem failure(String reason) {
        var detail = "the identity provider cannot be used: " + reason;
        return Problem.of(503, "identity provider unavailable", detail, "retry later, or log in with a password");
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
