package io.millrace.http.rest;

import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;

/// `GET /api/v1/openapi.json`: describes the API in the format of OpenAPI.
final class ApiDescription {

    static final String NAME = "openapi.json";

    private ApiDescription() {}

    static RestResponse get(RestRequest request) {
        return new RestResponse(200, RestResponse.JSON, Map.of(), ByteBuffer.wrap(read()), null);
    }

    static byte[] read() {
        try (var in = Objects.requireNonNull(ApiDescription.class.getResourceAsStream(NAME), NAME)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
