package io.millrace.http.rest.route;

import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;

/// What is wrong with a body that is not JSON. The parser's own words are for programmers who use it.
public final class InvalidJson {

    private InvalidJson() {}

    /// @param next what to do
    public static Problem of(JacksonException e, String next) {
        return Problem.invalid("the body is not valid JSON: " + reason(e), next);
    }

    private static String reason(JacksonException e) {
        if (e instanceof UnexpectedEndOfInputException) return "it ends too early";
        var place = e.getLocation();
        var where = place == null ? "" : " in line %d, column %d".formatted(place.getLineNr(), place.getColumnNr());
        return e instanceof StreamConstraintsException
                ? "too many levels, or a too long name or number" + where
                : "a mistake" + where;
    }
}
