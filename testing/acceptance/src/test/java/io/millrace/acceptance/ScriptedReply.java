package io.millrace.acceptance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The outcome of a command or an HTTP request, reduced to the facts of [Answers].
///
/// @param text   the exit code or status, and the whole output
/// @param fields the last value of each JSON field, by its name
record ScriptedReply(String text, Set<String> facts, Map<String, String> fields) {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z-]*");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    private ScriptedReply(String outcome, String output) {
        this(outcome + "\n" + output, new TreeSet<>(Set.of(outcome)), new HashMap<>());
    }

    static ScriptedReply done() {
        return new ScriptedReply("done", "");
    }

    static ScriptedReply ofCommand(List<String> arguments, int exitCode, String out, String err) throws IOException {
        var reply = new ScriptedReply("exit " + exitCode, out + err);
        if (arguments.contains("--help"))
            OPTION.matcher(out).results().forEach(option -> reply.facts.add(option.group()));
        if (arguments.contains("--json")) for (var line : out.lines().toList()) reply.addJson("", JSON.readTree(line));
        return reply;
    }

    static ScriptedReply ofResponse(HttpResponse<String> response) throws IOException {
        var reply = new ScriptedReply("status " + response.statusCode(), response.body());
        var type = response.headers().firstValue("Content-Type").orElse("none").split(";", 2)[0];
        reply.facts.add("type " + type);
        var path = response.uri().getPath();
        if (path.equals("/metrics")) response.body().lines().forEach(reply::addMetric);
        // The description of the API may be rearranged. DeclaredInterface has what it says.
        else if (type.endsWith("json") && !path.endsWith("/openapi.json"))
            reply.addJson("", JSON.readTree(response.body()));
        return reply;
    }

    /// The facts to record: only the names of `varying` fields, and no field that a longer fact implies.
    List<String> stableFacts(List<String> varying) {
        var stable = new ArrayList<>(facts);
        for (var name : varying) stable.replaceAll(fact -> fact.replaceFirst("(\\." + name + ")\\b.*", "$1"));
        return stable.stream()
                .filter(fact -> stable.stream().noneMatch(other -> implies(other, fact)))
                .toList();
    }

    private static boolean implies(String other, String fact) {
        var path = fact.split(" ", 2)[0];
        if (fact.endsWith(" object")) return other.startsWith(path + ".");
        if (fact.endsWith(" array")) return other.startsWith(path + "[]");
        return other.startsWith(fact + " ");
    }

    /// Paths are as in jq. All elements of an array have the same path.
    private void addJson(String path, JsonNode value) {
        var name = path.isEmpty() ? "." : path;
        if (value.isNull()) facts.add(name);
        else if (!path.isEmpty() || !value.isObject())
            facts.add(name + " " + value.getNodeType().name().toLowerCase(Locale.ROOT));
        // Clients of the schema registry tell errors apart by this code.
        if (path.equals(".error_code")) facts.add("error code " + value);
        if (value.isArray()) value.forEach(element -> addJson(name + "[]", element));
        for (var field : value.properties()) {
            fields.put(field.getKey(), field.getValue().asText());
            addJson(path + "." + field.getKey(), field.getValue());
        }
    }

    private void addMetric(String line) {
        // The library exports it only after a garbage collection that follows the first scrape.
        if (line.contains("jvm_memory_pool_allocated_bytes")) return;
        if (line.startsWith("# TYPE ")) facts.add(line.substring("# TYPE ".length()));
        if (line.startsWith("#")) return;
        var name = line.split("[{ ]", 2)[0];
        LABEL.matcher(line).results().forEach(label -> facts.add(name + " label " + label.group(1)));
    }
}
