package io.millrace.json;

import java.io.Writer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;

/// Jackson's parsers and generators with their default limits, for code that needs the tokens of a document.
public final class JsonStreams {

    private static final JsonFactory FACTORY = new JsonFactory();

    private JsonStreams() {}

    /// A parser for one UTF-8 document.
    public static JsonParser parser(byte[] document) {
        return FACTORY.createParser(ObjectReadContext.empty(), document);
    }

    /// A generator that writes on one line.
    public static JsonGenerator generator(Writer writer) {
        return FACTORY.createGenerator(ObjectWriteContext.empty(), writer);
    }

    /// What is wrong with a body that is not JSON. The parser's own words are for programmers who use it.
    public static String describe(JacksonException e) {
        return "the body is not valid JSON: " + reason(e);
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
