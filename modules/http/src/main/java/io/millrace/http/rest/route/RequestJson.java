package io.millrace.http.rest.route;

import io.millrace.json.JsonFields;
import io.millrace.model.Unit;

/// Reads the body of a request with [JsonFields]. An invalid body is a [Problem] with status 400.
public final class RequestJson {

    private RequestJson() {}

    /// Reads a body with one object.
    ///
    /// @param example for the client, if the body is something else
    public static <T> T parse(byte[] body, String example, JsonFields.Content<T, Problem> content) throws Problem {
        return JsonFields.parse(body, detail -> Problem.invalid(detail, example), content);
    }

    /// The value of a field that is a time or a size: a whole number of `unit`, or text such as `7d` or `10MiB`.
    public static long quantity(JsonFields<Problem> json, Unit unit, long min, long max) throws Problem {
        if (!json.isText()) return json.number(min, max);
        var field = "%s: '%s'".formatted(json.name(), json.text());
        try {
            long value = unit.parse(json.text());
            if (value >= min && value <= max) return value;
        } catch (IllegalArgumentException e) {
            throw json.invalid(field + " " + e.getMessage());
        }
        throw json.invalid("%s is not from %d to %d %s".formatted(field, min, max, unit));
    }

    /// The value of a field in milliseconds; see [#quantity].
    public static long millis(JsonFields<Problem> json, long min, long max) throws Problem {
        return quantity(json, Unit.MILLISECONDS, min, max);
    }
}
