package io.millrace.http.rest.share;

import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.json.JsonFields;
import io.millrace.wire.LeaseField;

/// Reads what the requests for share groups have in common.
final class ShareRequest {

    /// The most messages that one request receives or acknowledges.
    static final int MAX_MESSAGES = 10_000;

    /// Longer names may not fit into a Kafka request.
    private static final int MAX_GROUP_CHARS = 10_000;

    private ShareRequest() {}

    static String group(RestRequest request) throws Problem {
        var group = request.parameter("group");
        if (group.isBlank() || group.length() > MAX_GROUP_CHARS)
            throw Problem.invalid("the name of the group is empty or too long", "");
        return group;
    }

    /// The body, which has at most `maxBytes`.
    static byte[] body(RestRequest request, int maxBytes) throws Problem {
        if (request.body().remaining() <= maxBytes) return request.body().array();
        throw Problem.of(
                413, "too large", "this body has at most %d KiB".formatted(maxBytes >> 10), "send less at once");
    }

    /// The value of the field `lock_ms`.
    static int lockMs(JsonFields<Problem> json) throws Problem {
        return (int) RequestJson.millis(json, 1, LeaseField.MAX_MS);
    }
}
