package io.millrace.acceptance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.registry.rest.RegistryApi;
import io.millrace.registry.state.RecentSchemas;
import io.millrace.registry.state.RegistryRules;
import io.millrace.registry.state.RegistryState;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Builds requests from the description of the REST API and the routes of the schema registry. In each request,
/// one parameter, or one array, map or string of the body, has any wanted size. All else is small and valid, and
/// names objects of a [LargeState].
final class LargeHttpRequests {

    static final String QUEUE = "queue";

    private static final int MAX_URL_BYTES = 32_000;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

    /// The registry has no description. These are the members of all its bodies, and all its parameters.
    private static final String REGISTRY_OPERATION = """
        {"parameters": [%s], "requestBody": {"content": {"application/json": {"schema": {
          "required": ["schema", "mode"],
          "properties": {
            "schema": {"type": "string"}, "schemaType": {"type": "string"}, "mode": {"type": "string"},
            "alias": {"type": "string"}, "compatibilityGroup": {"type": "string"},
            "references": {"type": "array", "items": {"required": ["name", "subject", "version"], "properties": {
              "name": {"type": "string"}, "subject": {"type": "string"}, "version": {"type": "integer"}}}},
            "metadata": {"properties": {
              "properties": {"additionalProperties": {"type": "string"}}, "sensitive": {"type": "array"}}},
            "defaultMetadata": {"properties": {"properties": {"additionalProperties": {"type": "string"}}}},
            "ruleSet": {"properties": {"domainRules": {"type": "array", "items": {
              "required": ["name"], "properties": {"name": {"type": "string"}}}}}},
            "schemaTagsToAdd": {"type": "array", "items": {"required": ["schemaEntity", "tags"], "properties": {
              "tags": {"type": "array"},
              "schemaEntity": {"required": ["entityPath", "entityType"], "properties": {
                "entityPath": {"type": "string"}, "entityType": {"enum": ["sr_field"]}}}}}}}}}}}}""".formatted(
                    List.of("subject", "subjectPrefix", "format", "key").stream()
                            .map("{\"name\": \"%s\", \"in\": \"query\"}"::formatted)
                            .collect(Collectors.joining(",")));

    /// The elements of a list.
    enum Elements {
        /// They name objects that exist, as long as there are enough.
        DISTINCT,
        REPEATED,
        UNKNOWN
    }

    /// A request at one size.
    record Sized(String path, String body) {}

    /// @param maxBytes the limit for the part that grows; 0 if no part grows
    /// @param ofSize   the request in which that part has about so many bytes
    record Request(String name, String method, int maxBytes, IntFunction<Sized> ofSize) {}

    /// A place in a body.
    ///
    /// @param ofSize the JSON at that place, with about so many bytes
    private record Growing(String name, IntFunction<String> ofSize) {
        Growing within(String prefix, UnaryOperator<String> parent) {
            return new Growing(prefix + name, bytes -> parent.apply(ofSize.apply(bytes)));
        }
    }

    private final JsonNode description;
    private final IdentityHashMap<JsonNode, Map<String, JsonNode>> propertiesBySchema = new IdentityHashMap<>();
    private final List<Request> requests = new ArrayList<>();
    private int names;

    private LargeHttpRequests(JsonNode description) {
        this.description = description;
    }

    /// @param description the content of `openapi.json`
    static List<Request> of(JsonNode description) throws IOException {
        var all = new LargeHttpRequests(description);
        for (var path : description.path("paths").properties())
            for (var operation : path.getValue().properties())
                if (operation.getValue().has("operationId"))
                    all.add(operation.getKey(), "/api/v1" + path.getKey(), operation.getValue(), 32 << 20);
        var registry = new RegistryApi(new RegistryRules(new RegistryState(), new RecentSchemas()), "", "");
        for (var route : registry.routes()) {
            var parts = route.split(" ", 2);
            var operation = (ObjectNode) JSON.readTree(REGISTRY_OPERATION);
            if (!List.of("POST", "PUT").contains(parts[0])) operation.remove("requestBody");
            all.add(parts[0], "/registry/" + parts[1], operation, 2 << 20);
        }
        return all.requests;
    }

    private void add(String anyCaseMethod, String pattern, JsonNode operation, int maxBodyBytes) {
        var method = anyCaseMethod.toUpperCase(Locale.ROOT);
        var name = method + " " + pattern;
        var parameters =
                operation.path("parameters").valueStream().map(this::resolve).toList();
        var query = new LinkedHashMap<String, String>();
        for (var parameter : parameters) {
            var key = parameter.path("name").asText();
            // so that the next request finds the same state
            if (key.equals("dry_run") && method.equals("DELETE")) query.put(key, "true");
            if (parameter.path("required").asBoolean()) query.put(key, text(key, Elements.REPEATED, 0));
        }
        var schema = operation.at("/requestBody/content/application~1json/schema");
        var body = schema.isMissingNode() ? "" : example(schema, "", Elements.REPEATED, 0);
        var path = url(pattern, Map.of(), query);
        requests.add(new Request(name, method, 0, _ -> new Sized(path, body)));
        for (var variable : VARIABLE.matcher(pattern).results().toList()) {
            var key = variable.group(1);
            IntFunction<Sized> ofSize = bytes -> new Sized(url(pattern, Map.of(key, "a".repeat(bytes)), query), body);
            requests.add(new Request(name + " {" + key + "}", method, MAX_URL_BYTES, ofSize));
        }
        for (var parameter : parameters)
            if (parameter.path("in").asText().equals("query"))
                for (var growing : inParameter(parameter)) {
                    IntFunction<Sized> ofSize = bytes -> {
                        var changed = new LinkedHashMap<>(query);
                        changed.put(
                                parameter.path("name").asText(),
                                growing.ofSize().apply(bytes));
                        return new Sized(url(pattern, Map.of(), changed), body);
                    };
                    requests.add(new Request(name + " ?" + growing.name(), method, MAX_URL_BYTES, ofSize));
                }
        if (schema.isMissingNode()) return;
        for (var growing : inBody(schema, ""))
            requests.add(new Request(
                    name + " " + growing.name(),
                    method,
                    maxBodyBytes - 1_000,
                    bytes -> new Sized(path, growing.ofSize().apply(bytes))));
    }

    private static String url(String pattern, Map<String, String> variables, Map<String, String> query) {
        var path = VARIABLE.matcher(pattern)
                .replaceAll(found -> Matcher.quoteReplacement(
                        variables.getOrDefault(found.group(1), text(found.group(1), Elements.REPEATED, 0))));
        var pairs = new ArrayList<String>();
        query.forEach((key, value) -> pairs.add(key + "="
                + URLEncoder.encode(value, StandardCharsets.UTF_8)
                        .replace("%2C", ",")
                        .replace("%3A", ":")));
        return pairs.isEmpty() ? path : path + "?" + String.join("&", pairs);
    }

    /// A text may be a list of positions. Numbers that tell how much to return get their maximum.
    private List<Growing> inParameter(JsonNode parameter) {
        var name = parameter.path("name").asText();
        var schema = resolve(parameter.path("schema"));
        if (name.startsWith("max") || name.equals("hours"))
            return List.of(new Growing(name, _ -> schema.path("maximum").asText("1000000")));
        if (schema.has("enum") || !(schema.isMissingNode() || hasType(schema, "string"))) return List.of();
        var all = new ArrayList<>(List.of(new Growing(name, "a"::repeat)));
        if (name.equals("offset") || name.equals("from"))
            for (var elements : Elements.values())
                all.add(new Growing(name + " " + elements, bytes -> join(bytes, i -> number(elements, i) + ":0")));
        return all;
    }

    private List<Growing> inBody(JsonNode unresolved, String field) {
        var schema = resolve(unresolved);
        var all = new ArrayList<Growing>();
        for (var choice : schema.path("oneOf")) all.addAll(inBody(choice, field));
        if (schema.has("oneOf") || schema.has("enum") || schema.path("readOnly").asBoolean()) return all;
        var properties = properties(schema);
        boolean isAny = !schema.has("type") && properties.isEmpty() && !schema.has("additionalProperties");
        if (isAny || hasType(schema, "string")) all.addAll(texts(field));
        if (hasType(schema, "array") || (isAny && !field.isEmpty())) all.addAll(inArray(schema, field));
        var values = schema.path("additionalProperties");
        if (values.isObject() || values.asBoolean()) all.addAll(inMap());
        properties.forEach((name, property) -> {
            for (var growing : inBody(property, name))
                all.add(growing.within("." + name, json -> object(schema, Elements.REPEATED, 0, Map.of(name, json))));
        });
        return all;
    }

    private static List<Growing> texts(String field) {
        var all = new ArrayList<>(List.of(
                new Growing(" ASCII", bytes -> '"' + "a".repeat(bytes) + '"'),
                new Growing(" ESCAPED", bytes -> '"' + "aaaaaaaaaaa€\\n".repeat(bytes / 16) + '"')));
        if (!field.equals("schema")) return all;
        IntFunction<String> avro = i -> "{\\\"name\\\":\\\"f%d\\\",\\\"type\\\":\\\"int\\\"}".formatted(i);
        IntFunction<String> json = "\\\"f%d\\\":{}"::formatted;
        IntFunction<String> protobuf = "message M%d{}"::formatted;
        all.add(new Growing(
                " AVRO",
                bytes -> "\"{\\\"type\\\":\\\"record\\\",\\\"name\\\":\\\"R\\\",\\\"fields\\\":[%s]}\""
                        .formatted(join(bytes, avro))));
        all.add(new Growing(
                " JSON",
                bytes -> "\"{\\\"properties\\\":{%s}}\",\"schemaType\":\"JSON\"".formatted(join(bytes, json))));
        all.add(new Growing(
                " PROTOBUF",
                bytes -> "\"%s\",\"schemaType\":\"PROTOBUF\""
                        .formatted(join(bytes, protobuf).replace(',', ' '))));
        return all;
    }

    private List<Growing> inArray(JsonNode schema, String field) {
        var items = schema.path("items");
        int maxItems = schema.path("maxItems").asInt(Integer.MAX_VALUE);
        var all = new ArrayList<Growing>();
        for (var elements : Elements.values())
            all.add(new Growing(
                    "[] " + elements,
                    bytes -> "[" + join(bytes, maxItems, i -> example(items, field, elements, i)) + "]"));
        if (!items.isEmpty())
            for (var growing : inBody(items, field)) all.add(growing.within("[0]", json -> "[" + json + "]"));
        return all;
    }

    private static List<Growing> inMap() {
        return List.of(
                new Growing("{} DISTINCT", bytes -> "{" + join(bytes, i -> "\"key." + i + "\":\"1\"") + "}"),
                new Growing("{} REPEATED", bytes -> "{" + join(bytes, _ -> "\"retention.ms\":\"-1\"") + "}"),
                new Growing("{} KEY", bytes -> "{\"" + "a".repeat(bytes) + "\":\"1\"}"),
                new Growing("{} VALUE", bytes -> "{\"cleanup.policy\":\"" + join(bytes, _ -> "delete") + "\"}"));
    }

    /// A small value, as the element `index` of a list.
    private String example(JsonNode unresolved, String field, Elements elements, int index) {
        var schema = resolve(unresolved);
        if (schema.has("oneOf")) return example(schema.at("/oneOf/0"), field, elements, index);
        // an object that exists would be refused before the rest of the request is looked at
        if (field.equals("name") && elements == Elements.REPEATED) return "\"new-" + ++names + '"';
        if (schema.has("enum")) return schema.at("/enum/0").toString();
        if (schema.has("properties") || schema.has("allOf")) return object(schema, elements, index, Map.of());
        if (hasType(schema, "array")) return "[" + example(schema.path("items"), field, elements, index) + "]";
        if (hasType(schema, "boolean")) return "false";
        if (!hasType(schema, "string") && (hasType(schema, "integer") || hasType(schema, "number")))
            return Integer.toString(field.equals("partition") ? number(elements, index) : 1);
        return '"' + text(field, elements, index) + '"';
    }

    /// @param chosen the JSON of fields that get no example
    private String object(JsonNode schema, Elements elements, int index, Map<String, String> chosen) {
        var members = new ArrayList<String>();
        properties(schema).forEach((name, property) -> {
            // a message needs a value, in one of two fields
            boolean isNeeded = isRequired(schema, name) || (name.equals("value") && !chosen.containsKey("valueBase64"));
            if (chosen.containsKey(name)) members.add('"' + name + "\":" + chosen.get(name));
            else if (isNeeded) members.add('"' + name + "\":" + example(property, name, elements, index));
        });
        return "{" + String.join(",", members) + "}";
    }

    private static int number(Elements elements, int index) {
        return switch (elements) {
            case DISTINCT -> index;
            case REPEATED -> 0;
            case UNKNOWN -> 1_000_000 + index;
        };
    }

    /// A valid text for a field or parameter with this name.
    private static String text(String field, Elements elements, int index) {
        int number = number(elements, index);
        return switch (field) {
            case "topic", "topics", "exclude", "source", "resource_name" -> LargeState.topic(number);
            case "group", "groups", "exclude_groups" -> LargeState.group(number);
            case "user" -> LargeState.user(number);
            case "subject" -> "subject-" + number;
            case "queue" -> QUEUE;
            case "node", "id", "version", "value" -> "1";
            case "from" -> "127.0.0.1:1";
            case "to" -> "earliest";
            case "principal" -> "User:" + LargeState.user(number);
            case "operation" -> "read";
            case "resource_type" -> "topic";
            case "password" -> "a long password";
            case "schema" -> "\\\"int\\\"";
            case "mode" -> "READWRITE";
            default -> field + "-" + number;
        };
    }

    private static String join(int maxBytes, IntFunction<String> element) {
        return join(maxBytes, Integer.MAX_VALUE, element);
    }

    private static String join(int maxBytes, int maxCount, IntFunction<String> element) {
        var text = new StringBuilder(element.apply(0));
        for (int i = 1; i < maxCount; i++) {
            var next = element.apply(i);
            if (text.length() + 1 + next.length() > maxBytes) break;
            text.append(',').append(next);
        }
        return text.toString();
    }

    private Map<String, JsonNode> properties(JsonNode schema) {
        var known = propertiesBySchema.get(schema);
        if (known != null) return known;
        var all = new LinkedHashMap<String, JsonNode>();
        for (var part : schema.path("allOf")) all.putAll(properties(resolve(part)));
        for (var property : schema.path("properties").properties()) all.put(property.getKey(), property.getValue());
        propertiesBySchema.put(schema, all);
        return all;
    }

    private boolean isRequired(JsonNode schema, String name) {
        for (var part : schema.path("allOf")) if (isRequired(resolve(part), name)) return true;
        for (var each : schema.path("required")) if (each.asText().equals(name)) return true;
        return false;
    }

    private static boolean hasType(JsonNode schema, String type) {
        var types = schema.path("type");
        for (var each : types) if (each.asText().equals(type)) return true;
        return types.asText().equals(type);
    }

    private JsonNode resolve(JsonNode node) {
        var reference = node.path("$ref").asText();
        return reference.isEmpty() ? node : description.at(reference.substring(1));
    }
}
