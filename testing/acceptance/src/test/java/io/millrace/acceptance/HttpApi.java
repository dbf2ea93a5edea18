package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Sends requests to the REST API of a node.
///
/// @param base    the URI of a path of the node
/// @param headers of all requests
record HttpApi(Function<String, URI> base, Map<String, String> headers) {

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PATH = "/api/v1/";

    /// The descriptions of the API by the address of the node.
    private static final Map<String, ApiDocument> DOCUMENTS = new ConcurrentHashMap<>();

    /// @param json the body
    record Response(int status, JsonNode json) {

        /// The text or number at a place such as `/partitions/0/leader`.
        String at(String pointer) {
            return json.at(pointer).asText();
        }
    }

    /// Waits until the broker serves the API: Kafka clients can connect a little earlier.
    static HttpApi of(BrokerProcess broker) {
        var description =
                HttpRequest.newBuilder(broker.httpUri(PATH + "openapi.json")).build();
        Await.until("the REST API", () -> sendOnly(description).statusCode() != HttpURLConnection.HTTP_UNAVAILABLE);
        return new HttpApi(broker::httpUri, Map.of());
    }

    static HttpApi of(Cluster cluster, int node) {
        return new HttpApi(path -> cluster.httpUri(node, path), Map.of());
    }

    /// The same node for a user with this password.
    HttpApi as(String user, String password) {
        var encoded = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
        return with("Authorization", "Basic " + encoded);
    }

    /// The same with one more header.
    HttpApi with(String header, String value) {
        var all = new HashMap<>(headers);
        all.put(header, value);
        return new HttpApi(base, all);
    }

    /// @param path below `/api/v1/`
    /// @param body empty for none
    Response send(String method, String path, String body) {
        var request = HttpRequest.newBuilder(base.apply(PATH + path))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        headers.forEach(request::header);
        return send(request.build());
    }

    /// Sends a request, and compares the response with the description of the API.
    static Response send(HttpRequest request) {
        var response = sendOnly(request);
        var type = response.headers().firstValue("Content-Type").orElse("");
        var json = parse(response.body());
        var path = request.uri().getRawPath().substring(PATH.length() - 1);
        var errors = DOCUMENTS
                .computeIfAbsent(request.uri().getAuthority(), _ -> new ApiDocument(describe(request)))
                .findErrors(request.method(), path, response.statusCode(), type, json);
        assertEquals(List.of(), errors, () -> "%s %s: %s".formatted(request.method(), request.uri(), json));
        return new Response(response.statusCode(), json);
    }

    /// @param request to the same node, by the same user
    private static JsonNode describe(HttpRequest request) {
        var description = HttpRequest.newBuilder(request.uri().resolve(PATH + "openapi.json"));
        request.headers().firstValue("Authorization").ifPresent(login -> description.header("Authorization", login));
        var response = sendOnly(description.build());
        assertEquals(200, response.statusCode());
        return parse(response.body());
    }

    /// The node's description of its API.
    ApiDocument description() {
        return new ApiDocument(get("openapi.json"));
    }

    private static HttpResponse<byte[]> sendOnly(HttpRequest request) {
        try {
            return HTTP.send(request, BodyHandlers.ofByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private static JsonNode parse(byte[] json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new AssertionError(new String(json, UTF_8), e);
        }
    }

    /// Sends a request that must succeed with this status, and returns the response.
    JsonNode expect(int status, String method, String path, String body) {
        var response = send(method, path, body);
        assertEquals(status, response.status(), () -> "%s %s: %s".formatted(method, path, response.json()));
        return response.json();
    }

    JsonNode get(String path) {
        return expect(200, "GET", path, "");
    }
}
