package io.millrace.http.rest.route;

import com.sun.net.httpserver.HttpExchange;
import io.millrace.client.FieldNames;
import io.millrace.client.plan.Consent;
import io.millrace.client.plan.Costs;
import io.millrace.client.read.ReadBudget;
import io.millrace.json.Json;
import io.millrace.json.JsonOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A response of the REST API.
///
/// @param headers  besides `Content-Type`
/// @param streamed writes the body; null if it is just `body`
public record RestResponse(
        int status,
        String contentType,
        Map<String, String> headers,
        ByteBuffer body,
        @Nullable StreamedBody streamed) {

    public static final String JSON = "application/json";
    public static final String JSON_LINES = "application/x-ndjson";
    private static final String PROBLEM = "application/problem+json";

    /// A response with a JSON document.
    public static RestResponse json(int status, Consumer<JsonOutput> content) {
        return of(status, JSON, content);
    }

    /// A JSON document with messages. Large messages are not copied, and stay in the [ReadBudget] until they are
    /// sent.
    public static RestResponse ofMessages(Consumer<JsonOutput> content) {
        var json = new JsonOutput();
        content.accept(json);
        json.newLine();
        if (!json.hasDeferredValues())
            return new RestResponse(200, JSON, Map.of(), ByteBuffer.wrap(json.toBytes()), null);
        return new RestResponse(200, JSON, Map.of(), ByteBuffer.allocate(0), new LargeDocument(json));
    }

    private record LargeDocument(JsonOutput json) implements StreamedBody {

        @Override
        public void writeTo(OutputStream client) throws IOException {
            ReadBudget.current().releaseAllBut(json.heapBytes());
            var out = StreamedBody.buffered(client);
            json.endTo(out);
            out.flush();
        }

        @Override
        public void close() {}
    }

    /// @param document a tree of maps and lists
    public static RestResponse ofTree(int status, Object document) {
        var body = ByteBuffer.wrap((Json.toJson(document) + "\n").getBytes(StandardCharsets.UTF_8));
        return new RestResponse(status, JSON, Map.of(), body, null);
    }
    /// A response with JSON or JSON lines.
    public static RestResponse of(int status, String contentType, Consumer<JsonOutput> content) {
        var out = new JsonOutput();
        content.accept(out);
        if (!contentType.equals(JSON_LINES)) out.newLine(); // for shells
        return new RestResponse(status, contentType, Map.of(), ByteBuffer.wrap(out.toBytes()), null);
    }

    /// A response whose body is written while it is sent. The header keeps nginx from holding it back.
    public static RestResponse stream(String contentType, StreamedBody body) {
        return new RestResponse(200, contentType, Map.of("X-Accel-Buffering", "no"), ByteBuffer.allocate(0), body);
    }

    /// A response with a problem document.
    public static RestResponse problem(Problem problem) {
        var response = of(problem.status(), PROBLEM, problem::writeTo);
        return switch (problem.status()) {
            case 429, 503 -> response.with("Retry-After", "1");
            default -> response;
        };
    }

    /// The same, but this writes the body.
    public RestResponse writtenBy(StreamedBody writer) {
        return new RestResponse(status, contentType, headers, body, writer);
    }

    /// The same response with a further header.
    public RestResponse with(String header, String value) {
        var all = new LinkedHashMap<>(headers);
        all.put(header, value);
        return new RestResponse(status, contentType, all, body, streamed);
    }

    /// The same response with the field `costs`. Its body must be a JSON object that has fields.
    public RestResponse with(Costs costs) {
        var fields = StandardCharsets.UTF_8.decode(body.duplicate()).toString();
        var json = "%s,\"costs\":%s,\"consent\":\"%s\"}\n"
                .formatted(
                        fields.substring(0, fields.lastIndexOf('}')),
                        Json.toJson(costs.toJson(FieldNames.SNAKE_CASE)),
                        Consent.none().plus(costs).toText());
        return new RestResponse(
                status, contentType, headers, ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8)), streamed);
    }

    /// Sets the headers of this response, and the headers that all responses have.
    public void setHeaders(HttpExchange exchange) {
        var all = exchange.getResponseHeaders();
        all.set("Content-Type", contentType);
        all.set("Cache-Control", "no-store");
        all.set("X-Content-Type-Options", "nosniff");
        headers.forEach(all::set);
    }

    /// Sends the status, the headers that are set, and a body that is not streamed.
    public void sendBody(HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(status, body.hasRemaining() ? body.remaining() : -1);
        try (var out = exchange.getResponseBody()) {
            out.write(body.array(), body.arrayOffset() + body.position(), body.remaining());
        }
    }
}
