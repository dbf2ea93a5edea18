package io.millrace.acceptance;

import static java.util.stream.Collectors.partitioningBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The outcome of a command or an HTTP request, reduced to the facts of [Answers].
///
/// @param text   the exit code or status, and the whole output
/// @param values a fact such as `.created = true` for each JSON value
/// @param fields the last value of each JSON field, by its name
record ScriptedReply(String text, Set<String> facts, Set<String> values, Map<String, String> fields) {

    /// The fact of a command on a terminal that ends without an answer.
    static final String DOES_NOT_ASK = "does not ask";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z-]*");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    private ScriptedReply(String outcome, String output) {
        this(outcome + "\n" + output, new TreeSet<>(Set.of(outcome)), new TreeSet<>(), new HashMap<>());
    }

    static ScriptedReply done() {
        return new ScriptedReply("done", "");
    }

    static ScriptedReply ofCommand(List<String> arguments, int exitCode, String out, String err) throws IOException {
        var reply = new ScriptedReply("exit " + exitCode, out + err);
        if (arguments.contains("--help"))
            OPTION.matcher(out).results().forEach(option -> reply.facts.add(option.group()));
        if (!arguments.contains("--json")) return reply;
        var documents = new ArrayList<JsonNode>();
        for (var line : out.lines().toList()) documents.add(JSON.readTree(line));
        reply.addJson("", documents);
        return reply;
    }

    /// A terminal mixes standard error into the output, so only the lines that begin like JSON are parsed.
    static ScriptedReply ofTerminal(List<String> arguments, TerminalRun run) throws IOException {
        var isJson = run.lines().stream().collect(partitioningBy(line -> line.matches("[{\\[].*")));
        var reply = ofCommand(
                arguments,
                run.exitCode(),
                String.join("\n", isJson.getOrDefault(true, List.of())),
                "\n" + String.join("\n", isJson.getOrDefault(false, List.of())));
        reply.facts.add(run.hasAsked() ? "asks" : DOES_NOT_ASK);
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
            reply.addJson("", List.of(JSON.readTree(response.body())));
        return reply;
    }

    /// The facts to compare: with the values that the request names.
    Set<String> factsFor(ScriptedRequest request) {
        var all = new TreeSet<>(facts);
        for (var name : request.values())
            values.stream()
                    .filter(fact -> fact.split(" ", 2)[0].endsWith("." + name))
                    .forEach(all::add);
        return all;
    }

    /// The facts to record: only the names of varying fields, and no field that a longer fact implies.
    List<String> stableFacts(ScriptedRequest request) {
        var stable = new ArrayList<>(factsFor(request));
        for (var name : request.varying()) stable.replaceAll(fact -> fact.replaceFirst("(\\." + name + ")\\b.*", "$1"));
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

    /// Paths are as in jq. All elements of an array have the same path, so a field that some lack is marked.
    ///
    /// @param nodes all values at `path`
    private void addJson(String path, List<JsonNode> nodes) {
        var name = path.isEmpty() ? "." : path;
        var elements = new ArrayList<JsonNode>();
        var children = new LinkedHashMap<String, List<JsonNode>>();
        for (var node : nodes) {
            if (node.isNull()) facts.add(name);
            else if (!path.isEmpty() || !node.isObject())
                facts.add(name + " " + node.getNodeType().name().toLowerCase(Locale.ROOT));
            if (node.isValueNode()) values.add(name + " = " + node);
            // Clients of the schema registry tell errors apart by this code.
            if (path.equals(".error_code")) facts.add("error code " + node);
            if (node.isArray()) node.forEach(elements::add);
            for (var field : node.properties())
                children.computeIfAbsent(field.getKey(), _ -> new ArrayList<>()).add(field.getValue());
        }
        if (!elements.isEmpty()) addJson(name + "[]", elements);
        long objects = nodes.stream().filter(JsonNode::isObject).count();
        children.forEach((field, all) -> {
            if (all.size() < objects) facts.add(Answers.OPTIONAL + path + "." + field);
            fields.put(field, all.getLast().asText());
            addJson(path + "." + field, all);
        });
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
