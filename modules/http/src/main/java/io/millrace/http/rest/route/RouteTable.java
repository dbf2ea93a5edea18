package io.millrace.http.rest.route;

import io.millrace.model.SlashedNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The routes of the REST API by method and path. `openapi.json` describes each of them.
public final class RouteTable {

    /// The beginning of all paths.
    public static final String PATH = "/api/v1/";

    /// @param method     such as `GET`
    /// @param path       below [#PATH]; a part in braces is variable
    /// @param parts      of the path, between the slashes
    /// @param parameters the names that may stand after the `?`
    public record Entry(
            String method,
            String path,
            List<String> parts,
            Set<String> parameters,
            Route route,
            ResponseSize responseSize) {

        public Entry(String method, String path, Set<String> parameters, Route route) {
            this(method, path, List.of(path.split("/", -1)), parameters, route, new ResponseSize());
        }

        private boolean accepts(String requested) {
            return method.equals(requested.equals("HEAD") ? "GET" : requested);
        }

        /// See [Route#handle].
        public RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
            request.requireKnown(parameters);
            if (method.equals("DELETE")) request.refuseDryRunInBody();
            return route.handle(request);
        }
    }

    /// The route of a request.
    ///
    /// @param parameters the variable parts of the path, by name
    public record Match(Entry entry, Map<String, String> parameters) {}

    private final List<Entry> entries = new ArrayList<>();

    /// Adds a route; see [Entry].
    public void add(String method, String path, Set<String> parameters, Route route) {
        entries.add(new Entry(method, path, parameters, route));
    }

    /// All routes, in the order in which they were added.
    public List<Entry> entries() {
        return List.copyOf(entries);
    }

    /// @param path below [#PATH], with its escape sequences
    public Match find(String method, String path) throws Problem {
        var parts = new ArrayList<String>();
        for (var part : path.split("/", -1)) parts.add(decode(part));
        return find(method, parts);
    }

    private Match find(String method, List<String> parts) throws Problem {
        Set<String> otherMethods = new LinkedHashSet<>();
        for (var entry : entries) {
            var parameters = new LinkedHashMap<String, String>();
            if (!matches(entry.parts(), parts, parameters)) continue;
            if (entry.accepts(method)) return new Match(entry, parameters);
            otherMethods.add(entry.method());
        }
        var name = PATH + String.join("/", parts);
        if (!otherMethods.isEmpty())
            throw Problem.of(
                    405,
                    "method not allowed",
                    "%s has %s, not %s".formatted(name, String.join(", ", otherMethods), method),
                    "");
        var patterns = entries.stream()
                .filter(entry -> entry.accepts(method))
                .map(Entry::parts)
                .toList();
        var rejoined = SlashedNames.rejoin(parts, patterns, "{group}");
        if (rejoined.isPresent()) return find(method, rejoined.get());
        throw Problem.of(404, "no such path", name + " does not exist", "GET /api/v1/openapi.json lists all paths");
    }

    /// The methods of a path, for the header `Allow`.
    public String methodsOf(String path) {
        var parts = List.of(path.split("/", -1));
        return entries.stream()
                .filter(entry -> matches(entry.parts(), parts, new HashMap<>()))
                .map(entry -> entry.method().equals("GET") ? "GET, HEAD" : entry.method())
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /// A plus stands for itself in a path, unlike in a query.
    private static String decode(String part) throws Problem {
        return PercentEncoding.decode(part.replace("+", "%2B"));
    }

    private static boolean matches(List<String> pattern, List<String> path, Map<String, String> parameters) {
        if (pattern.size() != path.size()) return false;
        for (int i = 0; i < pattern.size(); i++) {
            var part = pattern.get(i);
            if (part.startsWith("{")) parameters.put(part.substring(1, part.length() - 1), path.get(i));
            else if (!part.equals(path.get(i))) return false;
        }
        return true;
    }
}
