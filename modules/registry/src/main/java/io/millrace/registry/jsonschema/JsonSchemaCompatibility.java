package io.millrace.registry.jsonschema;

import io.millrace.json.JsonObjectBuilder;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds data that a schema allows and another one does not.
///
/// It goes through the keywords of the reader's schema, and looks whether the writer's schema guarantees each of
/// them. If it cannot tell, it reports an obstacle. There are two exceptions, as in Confluent's registry: a
/// property may become required if it has a default value, and the alternatives of `oneOf` are taken to exclude
/// each other.
final class JsonSchemaCompatibility {

    /// Schemas can combine others so that comparing takes exponential time.
    private static final int MAX_STEPS = 50_000;

    /// Comparing is recursive, and a chain of references can be long. A level takes up to 1 KB of the thread's stack.
    private static final int MAX_DEPTH = 200;

    /// Longer locations only occur in schemas that are made to take up memory.
    private static final int MAX_LOCATION_LENGTH = 4_000;

    /// Keywords that are compared as a whole: they have to be the same in both schemas.
    private static final List<String> COMPARED_AS_A_WHOLE = List.of(
            "not",
            "if",
            "then",
            "else",
            "contains",
            "minContains",
            "maxContains",
            "dependencies",
            "dependentRequired",
            "dependentSchemas",
            "unevaluatedProperties",
            "unevaluatedItems");

    private final JsonValue reader;
    private final JsonValue writer;
    private final PropertyPatterns patterns = new PropertyPatterns();

    /// Comparisons that have begun and not ended. A recursive schema leads to one of them again; then the rest of
    /// it decides.
    private final Set<String> open = new HashSet<>();

    private int steps;

    private JsonSchemaCompatibility(JsonValue reader, JsonValue writer) {
        this.reader = reader;
        this.writer = writer;
    }

    /// @param reader a bundle, as is `writer`
    /// @return empty if the reader's schema allows all data that the writer's does
    static List<String> obstacles(JsonValue reader, JsonValue writer) {
        if (reader.equals(writer)) return List.of();
        var check = new JsonSchemaCompatibility(reader, writer);
        var obstacles = new LinkedHashSet<String>();
        check.compare(new Constraints(List.of(new Subschema(writer, "#"))), new Subschema(reader, "#"), obstacles);
        return check.steps > MAX_STEPS
                ? List.of("the schemas are too complex to be compared; use fewer combinations of anyOf and oneOf")
                : List.copyOf(obstacles);
    }

    private void compare(Constraints written, Subschema read, Set<String> obstacles) {
        if (read.location().length() > MAX_LOCATION_LENGTH || open.size() > MAX_DEPTH) steps = MAX_STEPS;
        if (++steps > MAX_STEPS) return;
        var key = new StringBuilder(read.location());
        for (var schema : written.all()) key.append(' ').append(schema.location());
        if (!open.add(key.toString())) return;
        for (var possible : alternatives(written.all())) {
            if (!possible.allowNothing()) compareOne(possible, read, obstacles);
        }
        open.remove(key.toString());
    }

    /// All combinations of the alternatives in `anyOf` and `oneOf`, with references followed.
    private List<Constraints> alternatives(List<Subschema> schemas) {
        return expand(schemas, new HashSet<>()).stream().map(Constraints::new).toList();
    }

    /// @param seen locations that are part of each combination already
    private List<List<Subschema>> expand(List<Subschema> schemas, Set<String> seen) {
        List<List<Subschema>> combinations = new ArrayList<>();
        combinations.add(new ArrayList<>());
        var todo = new ArrayDeque<>(schemas);
        while (!todo.isEmpty() && steps <= MAX_STEPS) {
            var schema = todo.removeFirst();
            if (!seen.add(schema.location())) continue;
            steps += seen.size() > MAX_DEPTH ? MAX_STEPS : combinations.size();
            for (var one : combinations) one.add(schema);
            if (schema.keyword("$ref") instanceof JsonString(var path)) {
                todo.add(new Subschema(SchemaBundle.follow(writer, path), path));
            }
            todo.addAll(schema.items("allOf"));
            for (var keyword : List.of("anyOf", "oneOf")) {
                var branches = new ArrayList<List<Subschema>>();
                for (var branch : schema.items(keyword)) branches.addAll(expand(List.of(branch), new HashSet<>(seen)));
                if (!branches.isEmpty()) combinations = combine(combinations, branches);
            }
        }
        return combinations;
    }

    private List<List<Subschema>> combine(List<List<Subschema>> combinations, List<List<Subschema>> branches) {
        var combined = new ArrayList<List<Subschema>>();
        for (var one : combinations) {
            for (var branch : branches) {
                if (++steps > MAX_STEPS) return combined;
                var more = new ArrayList<>(one);
                more.addAll(branch);
                combined.add(more);
            }
        }
        return combined;
    }

    private void compareOne(Constraints written, Subschema read, Set<String> obstacles) {
        if (read.allowsNothing()) {
            obstacles.add(read.location() + " allows nothing");
            return;
        }
        if (read.keyword("$ref") instanceof JsonString(var path)) {
            compare(written, new Subschema(SchemaBundle.follow(reader, path), path), obstacles);
        }
        for (var schema : read.items("allOf")) compare(written, schema, obstacles);
        compareAlternatives(written, read, "anyOf", obstacles);
        compareAlternatives(written, read, "oneOf", obstacles);

        var types = written.types();
        var missing = new TreeSet<>(types);
        missing.removeAll(Constraints.types(read));
        if (!missing.isEmpty()) add(obstacles, read, "type", "does not allow " + String.join(", ", missing));
        compareValues(written, read, obstacles);
        if (types.contains("integer") || types.contains("number")) compareNumbers(written, read, obstacles);
        if (types.contains("string")) compareTexts(written, read, obstacles);
        if (types.contains("array")) compareArrays(written, read, obstacles);
        if (types.contains("object")) compareObjects(written, read, obstacles);
        for (var keyword : COMPARED_AS_A_WHOLE) {
            var value = read.keyword(keyword);
            if (value != null && !written.contain(keyword, value)) add(obstacles, read, keyword, "is new or different");
        }
    }

    private static void add(Set<String> obstacles, Subschema read, String keyword, String problem) {
        obstacles.add(read.location() + "/" + keyword + " " + problem);
    }

    /// Each type of data must fit to one of the alternatives.
    private void compareAlternatives(Constraints written, Subschema read, String keyword, Set<String> obstacles) {
        var branches = read.items(keyword);
        if (branches.isEmpty()) return;
        for (var type : written.types()) {
            var only = new JsonObjectBuilder().put("type", type).build();
            var narrowed = written.with(new Subschema(only, "type " + type));
            boolean fits = branches.stream().anyMatch(branch -> {
                var reasons = new LinkedHashSet<String>();
                compare(narrowed, branch, reasons);
                return reasons.isEmpty();
            });
            if (!fits) add(obstacles, read, keyword, "has no alternative for all data of the type " + type);
        }
    }

    private static void compareValues(Constraints written, Subschema read, Set<String> obstacles) {
        var allowed = Constraints.values(read);
        if (allowed == null) return;
        var values = written.values();
        if (values == null || !new HashSet<>(allowed).containsAll(values)) {
            add(obstacles, read, read.keyword("const") == null ? "enum" : "const", "does not allow all values");
        }
    }

    private static void compareNumbers(Constraints written, Subschema read, Set<String> obstacles) {
        if (!written.areBelow(read, "maximum", "exclusiveMaximum")) add(obstacles, read, "maximum", "is lower");
        if (!written.areAbove(read, "minimum", "exclusiveMinimum")) add(obstacles, read, "minimum", "is higher");
        if (!written.areMultiples(read)) add(obstacles, read, "multipleOf", "is new or different");
    }

    private static void compareTexts(Constraints written, Subschema read, Set<String> obstacles) {
        compareSizes(written, read, "maxLength", "minLength", obstacles);
        var pattern = read.keyword("pattern");
        if (pattern != null && !written.contain("pattern", pattern)) {
            add(obstacles, read, "pattern", "is new or different");
        }
    }

    private static void compareSizes(
            Constraints written, Subschema read, String maximum, String minimum, Set<String> obstacles) {
        if (!written.areBelow(read, maximum, "")) add(obstacles, read, maximum, "is lower");
        boolean isZero = read.keyword(minimum) instanceof JsonValue.JsonNumber(var number) && number.signum() == 0;
        if (!isZero && !written.areAbove(read, minimum, "")) add(obstacles, read, minimum, "is higher");
    }

    private void compareArrays(Constraints written, Subschema read, Set<String> obstacles) {
        compareSizes(written, read, "maxItems", "minItems", obstacles);
        var unique = new JsonBoolean(true);
        if (unique.equals(read.keyword("uniqueItems")) && !written.contain("uniqueItems", unique)) {
            add(obstacles, read, "uniqueItems", "is new");
        }
        int positions = positions(read).size();
        for (var schema : written.all())
            positions = Math.max(positions, positions(schema).size());
        for (int i = 0; i <= positions; i++) {
            var item = itemAt(read, i);
            if (item == null) continue;
            var items = new ArrayList<Subschema>();
            for (var schema : written.all()) addIfPresent(items, itemAt(schema, i));
            compare(new Constraints(items), item, obstacles);
        }
    }

    /// The schemas of the first items, which have one each.
    private static List<Subschema> positions(Subschema schema) {
        return schema.keyword("items") instanceof JsonArray ? schema.items("items") : schema.items("prefixItems");
    }

    /// The schema of the item at a position; null if there is none.
    private static @Nullable Subschema itemAt(Subschema schema, int position) {
        var positions = positions(schema);
        if (position < positions.size()) return positions.get(position);
        return schema.child(schema.keyword("items") instanceof JsonArray ? "additionalItems" : "items");
    }

    private static void addIfPresent(List<Subschema> schemas, @Nullable Subschema schema) {
        if (schema != null) schemas.add(schema);
    }

    private void compareObjects(Constraints written, Subschema read, Set<String> obstacles) {
        compareSizes(written, read, "maxProperties", "minProperties", obstacles);
        if (read.keyword("required") instanceof JsonArray(var names)) {
            for (var name : names) {
                if (name instanceof JsonString(var property)
                        && !written.require(property)
                        && !hasDefault(read, property)) {
                    add(obstacles, read, "required", "has '" + property + "', which is not in all data");
                }
            }
        }
        var properties = new TreeSet<>(read.members("properties").keySet());
        for (var schema : written.all())
            properties.addAll(schema.members("properties").keySet());
        for (var property : properties) {
            for (var schema : schemasOf(read, property)) compare(property(written, property), schema, obstacles);
        }
        compareOtherProperties(written, read, obstacles);
        var names = read.child("propertyNames");
        if (names != null) {
            var writtenNames = new ArrayList<Subschema>();
            for (var schema : written.all()) addIfPresent(writtenNames, schema.child("propertyNames"));
            var text = new JsonObjectBuilder().put("type", "string").build();
            compare(new Constraints(writtenNames).with(new Subschema(text, "type string")), names, obstacles);
        }
    }

    private static boolean hasDefault(Subschema schema, String property) {
        var member = schema.member("properties", property);
        return member != null && member.keyword("default") != null;
    }

    /// What a schema demands of a property: by its name, by patterns, or else as one of all others.
    private List<Subschema> schemasOf(Subschema schema, String property) {
        var schemas = new ArrayList<Subschema>();
        addIfPresent(schemas, schema.member("properties", property));
        for (var pattern : schema.members("patternProperties").keySet()) {
            if (patterns.matches(pattern, property)) {
                schemas.add(Objects.requireNonNull(schema.member("patternProperties", pattern)));
            }
        }
        if (schemas.isEmpty()) addIfPresent(schemas, schema.child("additionalProperties"));
        return schemas;
    }

    private Constraints property(Constraints written, String property) {
        var schemas = new ArrayList<Subschema>();
        for (var schema : written.all()) schemas.addAll(schemasOf(schema, property));
        return new Constraints(schemas);
    }

    /// Properties that neither schema names.
    private void compareOtherProperties(Constraints written, Subschema read, Set<String> obstacles) {
        var others = new ArrayList<Subschema>();
        for (var schema : written.all()) addIfPresent(others, schema.child("additionalProperties"));
        var additional = read.child("additionalProperties");
        if (additional != null) compare(new Constraints(others), additional, obstacles);
        for (var pattern : read.members("patternProperties").keySet()) {
            var same = new ArrayList<Subschema>();
            for (var schema : written.all()) addIfPresent(same, schema.member("patternProperties", pattern));
            var member = Objects.requireNonNull(read.member("patternProperties", pattern));
            compare(new Constraints(same.isEmpty() ? others : same), member, obstacles);
        }
        if (additional == null) return;
        for (var schema : written.all()) {
            for (var pattern : schema.members("patternProperties").keySet()) {
                if (read.members("patternProperties").containsKey(pattern)) continue;
                var member = Objects.requireNonNull(schema.member("patternProperties", pattern));
                compare(new Constraints(List.of(member)), additional, obstacles);
            }
        }
    }
}
