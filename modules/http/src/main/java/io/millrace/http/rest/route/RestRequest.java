package io.millrace.http.rest.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.Headers;
import io.millrace.client.KafkaSession;
import io.millrace.model.DurationText;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// A request to the REST API.
///
/// @param parameters the variable parts of the path, by name
/// @param query      the parameters after the `?`, by name; the last one counts
/// @param body       all of it, in an array
/// @param watchClient for a route that waits; see [ClientWatch#start]
/// @param sessionEnd for a route that reports errors after its response has begun
/// @param memory     has the body, and its values unless the route [counts them][Route#countsMemory]
public record RestRequest(
        KafkaSession kafka,
        Map<String, String> parameters,
        Map<String, String> query,
        Headers headers,
        ByteBuffer body,
        Supplier<CompletableFuture<?>> watchClient,
        SessionEnd sessionEnd,
        BodyMemory memory) {

    private static final Pattern DRY_RUN = Pattern.compile("\"dry_run\"\\s*+:\\s*+(?!false|null)");

    /// A request whose client never goes away.
    public RestRequest(
            KafkaSession kafka,
            Map<String, String> parameters,
            Map<String, String> query,
            Headers headers,
            ByteBuffer body) {
        this(
                kafka,
                parameters,
                query,
                headers,
                body,
                CompletableFuture::new,
                SessionEnd::closed,
                BodyMemory.unlimited());
    }

    /// @throws Problem when an escape sequence is invalid
    public static Map<String, String> parseQuery(String raw) throws Problem {
        var query = new LinkedHashMap<String, String>();
        if (raw.isEmpty()) return query;
        for (var pair : raw.split("&", -1)) {
            int equals = pair.indexOf('=');
            var name = equals < 0 ? pair : pair.substring(0, equals);
            query.put(
                    PercentEncoding.decode(name), equals < 0 ? "" : PercentEncoding.decode(pair.substring(equals + 1)));
        }
        return query;
    }

    /// A part of the path.
    public String parameter(String name) {
        var value = parameters.get(name);
        if (value == null) throw new IllegalArgumentException("the route has no parameter " + name);
        return value;
    }

    /// A parameter after the `?`.
    public Optional<String> option(String name) {
        return Optional.ofNullable(query.get(name));
    }

    /// Refuses parameters that would be ignored, such as misspelt ones.
    public void requireKnown(Set<String> names) throws Problem {
        for (var name : query.keySet())
            if (!names.contains(name))
                throw Problem.invalid(
                        "there is no parameter '%s' here".formatted(name),
                        "the parameters are " + String.join(", ", new TreeSet<>(names)));
    }

    /// For routes that do not read the body, and so would make the change that the client only wants to see.
    void refuseDryRunInBody() throws Problem {
        if (DRY_RUN.matcher(ISO_8859_1.decode(body.duplicate())).find())
            throw Problem.invalid(
                    "dry_run in the body has no effect here", "where a deletion has a dry run, it is ?dry_run=true");
    }

    /// A number after the `?`.
    public long number(String name, long defaultValue, long min, long max) throws Problem {
        var text = query.get(name);
        if (text == null) return defaultValue;
        try {
            long value = Long.parseLong(text);
            if (value >= min && value <= max) return value;
        } catch (NumberFormatException _) {
            // refused below
        }
        throw Problem.invalid("%s=%s is not a number from %d to %d".formatted(name, text, min, max), "");
    }

    /// A time after the `?`, in milliseconds from 0 to `max`. It may have a unit, as in `5s`.
    public long millis(String name, long defaultValue, long max) throws Problem {
        var text = query.get(name);
        if (text == null) return defaultValue;
        var time = DurationText.parse(text).filter(parsed -> parsed.toMillis() <= max);
        return time.isPresent() ? time.get().toMillis() : number(name, defaultValue, 0, max);
    }

    /// `true` or `false` after the `?`.
    public boolean flag(String name, boolean defaultValue) throws Problem {
        return switch (option(name).orElse(String.valueOf(defaultValue))) {
            case "true" -> true;
            case "false" -> false;
            default -> throw Problem.invalid(name + " is true or false", "leave it out for " + defaultValue);
        };
    }

    /// The value of a header; empty if it is missing.
    public String header(String name) {
        var value = headers.getFirst(name);
        return value == null ? "" : value;
    }

    /// All values of the headers whose names begin with `prefix`, by the rest of the name.
    public Map<String, List<String>> headersWithPrefix(String prefix) {
        var found = new LinkedHashMap<String, List<String>>();
        headers.forEach((name, values) -> {
            if (name.regionMatches(true, 0, prefix, 0, prefix.length()))
                found.put(name.substring(prefix.length()), values);
        });
        return found;
    }

    /// The type of the body, without parameters and in lower case.
    public String contentType() {
        return header("Content-Type").split(";", 2)[0].trim().toLowerCase(Locale.ROOT);
    }
}
