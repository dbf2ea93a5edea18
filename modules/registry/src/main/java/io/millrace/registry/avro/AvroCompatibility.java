package io.millrace.registry.avro;

import io.millrace.registry.schema.ParsedSchema;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.Incompatibility;

/// Finds what keeps one schema from reading the data of another, by the rules of the Avro library.
///
/// The library lists an obstacle once for each path to it, and shared types have exponentially many paths. So this
/// class walks the types that contain other types, and asks the library only about enums and fixed types.
final class AvroCompatibility {

    /// The types and fields that one check compares at most. The largest schema has some 50,000 of each.
    private static final int MAX_COMPARISONS = 250_000;

    /// So many names of a union are looked at in the time of one comparison.
    private static final int NAMES_PER_COMPARISON = 32;

    /// The other types that a type can read.
    private static final Map<Schema.Type, Set<Schema.Type>> PROMOTIONS = Map.of(
            Schema.Type.LONG, Set.of(Schema.Type.INT),
            Schema.Type.FLOAT, Set.of(Schema.Type.INT, Schema.Type.LONG),
            Schema.Type.DOUBLE, Set.of(Schema.Type.INT, Schema.Type.LONG, Schema.Type.FLOAT),
            Schema.Type.BYTES, Set.of(Schema.Type.STRING),
            Schema.Type.STRING, Set.of(Schema.Type.BYTES));

    private static final Set<Schema.Type> NAMED = Set.of(Schema.Type.RECORD, Schema.Type.ENUM, Schema.Type.FIXED);

    /// The full names of two types.
    private record Pair(String reader, String writer) {}

    /// Only named types can be shared. A pair that is being compared has no obstacles, which ends the recursion of
    /// a type.
    private final Map<Pair, List<String>> known = new HashMap<>();

    private int comparisons;

    private AvroCompatibility() {}

    /// Empty if `reader` can read all data of `writer`.
    static List<String> obstacles(Schema reader, Schema writer) {
        var check = new AvroCompatibility();
        try {
            var obstacles = check.compare(reader, writer, "");
            return check.comparisons > MAX_COMPARISONS
                    ? List.of("the unions have too many types to be compared")
                    : obstacles;
        } catch (StackOverflowError _) {
            return List.of("the schemas are nested too deeply to be compared");
        }
    }

    /// @param path of the reader's type, as a JSON pointer
    private List<String> compare(Schema reader, Schema writer, String path) {
        var pair = new Pair(reader.getFullName(), writer.getFullName());
        boolean isNamed = NAMED.contains(reader.getType()) && NAMED.contains(writer.getType());
        var earlier = isNamed ? known.get(pair) : null;
        if (earlier != null) return earlier;
        if (++comparisons > MAX_COMPARISONS) return List.of();
        if (isNamed) known.put(pair, List.of());
        var found = new LinkedHashSet<String>();
        addObstacles(reader, writer, path, found);
        var obstacles = found.stream().limit(ParsedSchema.MAX_OBSTACLES).toList();
        if (isNamed) known.put(pair, obstacles);
        return obstacles;
    }

    private void addObstacles(Schema reader, Schema writer, String path, Set<String> found) {
        var type = reader.getType();
        if (writer.isUnion()) addOfBranches(reader, writer, path, found);
        else if (reader.isUnion()) {
            if (reader.getTypes().stream().noneMatch(branch -> mayRead(branch, writer) && reads(branch, writer)))
                found.add(missingBranch(writer, path));
            comparisons += reader.getTypes().size() / NAMES_PER_COMPARISON;
        } else if (type != writer.getType()) {
            if (!PROMOTIONS.getOrDefault(type, Set.of()).contains(writer.getType()))
                found.add("TYPE_MISMATCH at %s: reader type: %s not compatible with writer type: %s"
                        .formatted(path.isEmpty() ? "/" : path, type, writer.getType()));
        } else if (type == Schema.Type.ARRAY)
            found.addAll(compare(reader.getElementType(), writer.getElementType(), path + "/items"));
        else if (type == Schema.Type.MAP)
            found.addAll(compare(reader.getValueType(), writer.getValueType(), path + "/values"));
        else if (type == Schema.Type.RECORD) addOfRecord(reader, writer, path, found);
        else if (type == Schema.Type.ENUM || type == Schema.Type.FIXED) addOfLibrary(reader, writer, path, found);
    }

    /// Spares a union of many named types the comparison of each with each.
    private static boolean mayRead(Schema branch, Schema writer) {
        return branch.getType() != writer.getType()
                ? PROMOTIONS.containsKey(branch.getType())
                : !NAMED.contains(branch.getType()) || SchemaCompatibility.schemaNameEquals(branch, writer);
    }

    private boolean reads(Schema reader, Schema writer) {
        return compare(reader, writer, "").isEmpty();
    }

    private void addOfBranches(Schema reader, Schema writer, String path, Set<String> found) {
        for (int i = 0; i < writer.getTypes().size(); i++) {
            var branch = writer.getTypes().get(i);
            if (!reader.isUnion()) found.addAll(compare(reader, branch, path + "/" + i));
            else if (!reads(reader, branch)) found.add(missingBranch(branch, path + "/" + i));
        }
    }

    private void addOfRecord(Schema reader, Schema writer, String path, Set<String> found) {
        if (!SchemaCompatibility.schemaNameEquals(reader, writer))
            found.add("NAME_MISMATCH at %s/name: the name is different, expected: %s"
                    .formatted(path, writer.getFullName()));
        for (var field : reader.getFields()) {
            if (found.size() >= ParsedSchema.MAX_OBSTACLES || ++comparisons > MAX_COMPARISONS) return;
            var written = SchemaCompatibility.lookupWriterField(writer, field);
            var place = path + "/fields/" + field.pos();
            if (written != null) found.addAll(compare(field.schema(), written.schema(), place + "/type"));
            else if (!field.hasDefaultValue())
                found.add(
                        "READER_FIELD_MISSING_DEFAULT_VALUE at %s: %s".formatted(place, missingDefault(field.name())));
        }
    }

    /// For types that the library compares without looking at other types.
    private static void addOfLibrary(Schema reader, Schema writer, String path, Set<String> found) {
        var result = SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
                .getResult();
        for (var each : result.getIncompatibilities()) found.add(describe(each, path));
    }

    private static String missingBranch(Schema written, String path) {
        return "MISSING_UNION_BRANCH at %s: reader union lacking writer type: %s"
                .formatted(path.isEmpty() ? "/" : path, written.getType());
    }

    private static String missingDefault(String field) {
        return "the field '" + field + "' has no default value, and the data does not have it";
    }

    /// @param path of the types that the library has compared
    static String describe(Incompatibility found, String path) {
        String what = switch (found.getType()) {
            case READER_FIELD_MISSING_DEFAULT_VALUE -> missingDefault(found.getMessage());
            case MISSING_ENUM_SYMBOLS -> "the enum does not have the symbols " + found.getMessage();
            case NAME_MISMATCH -> "the name is different, " + found.getMessage();
            case FIXED_SIZE_MISMATCH -> "the size is different, " + found.getMessage();
            case TYPE_MISMATCH, MISSING_UNION_BRANCH -> found.getMessage();
        };
        var place = found.getLocation().equals("/") && !path.isEmpty() ? path : path + found.getLocation();
        return found.getType() + " at " + place + ": " + what;
    }
}
