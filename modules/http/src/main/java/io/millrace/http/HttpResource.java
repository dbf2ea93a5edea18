package io.millrace.http;

import com.sun.net.httpserver.Headers;
import io.millrace.json.JsonText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/// A page of the [MonitoringServer], served at one path. GET returns it; HEAD returns the same headers without the
/// body.
@FunctionalInterface
interface HttpResource {

    /// @param request the headers of the request
    Response respond(Headers request) throws IOException;

    /// An HTTP response.
    ///
    /// @param status      the HTTP status code
    /// @param contentType with its character set
    /// @param length      of the body in bytes, or [#UNKNOWN_LENGTH]
    /// @param headers     further headers, or other values for those that every response has
    /// @param body        writes the body; called at most once
    record Response(int status, String contentType, long length, Map<String, String> headers, Body body) {

        static final long UNKNOWN_LENGTH = -1;

        Response(int status, String contentType, long length, Body body) {
            this(status, contentType, length, Map.of(), body);
        }

        static Response json(int status, String json) {
            return of(status, "application/json; charset=utf-8", json + "\n");
        }

        static Response error(int status, String message) {
            return json(status, "{\"status\":%d,\"error\":%s}".formatted(status, JsonText.quoteWithCodes(message)));
        }

        static Response of(int status, String contentType, String text) {
            var bytes = text.getBytes(StandardCharsets.UTF_8);
            return new Response(status, contentType, bytes.length, out -> out.write(bytes));
        }
    }

    /// Writes the body of a response.
    @FunctionalInterface
    interface Body {
        void writeTo(OutputStream out) throws IOException;
    }
}
