package io.millrace.http.rest.route;

import io.millrace.json.JsonFields;

/// Reads the body of a request with [JsonFields]. An invalid body is a [Problem] with status 400.
public final class RequestJson {

    private RequestJson() {}

    /// Reads a body with one object.
    ///
    /// @param example for the client, if the body is something else
    public static <T> T parse(byte[] body, String example, JsonFields.Content<T, Problem> content) throws Problem {
        return JsonFields.parse(body, detail -> Problem.invalid(detail, example), content);
    }
}
