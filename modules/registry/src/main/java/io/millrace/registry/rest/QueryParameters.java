package io.millrace.registry.rest;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks the flags of a query. Unknown parameters are ignored, as in Confluent's registry, and an empty value
/// counts as none.
final class QueryParameters {

    private static final Set<String> FLAGS = Set.of(
            "aliases",
            "cascadeLifecycle",
            "defaultToGlobal",
            "deleted",
            "deletedAsNegative",
            "deletedOnly",
            "dryRun",
            "fetchMaxId",
            "force",
            "latestOnly",
            "normalize",
            "permanent",
            "recursive",
            "verbose");

    /// How Confluent's Python client spells some names.
    private static final Map<String, String> SPELLINGS =
            Map.of("deleted_only", "deletedOnly", "reference_format", "referenceFormat");

    private QueryParameters() {}

    static Map<String, List<String>> withUsualNames(Map<String, List<String>> parameters) {
        var renamed = new LinkedHashMap<String, List<String>>();
        parameters.forEach((name, values) -> renamed.put(SPELLINGS.getOrDefault(name, name), values));
        return renamed;
    }

    /// @throws IllegalArgumentException if a flag cannot be read, or a dry run would change something
    static void check(Call call) {
        call.parameters().forEach((name, values) -> {
            if (FLAGS.contains(name)) values.forEach(value -> checkFlag(name, value));
        });
        if (call.flag("dryRun") && !call.variables().containsKey("resourceId")) {
            throw new IllegalArgumentException("only associations have a dry run");
        }
    }

    private static void checkFlag(String name, String value) {
        // A user who writes `?dryRun` does not expect a change.
        if (value.isEmpty() && !name.equals("dryRun")) return;
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException(name + " must be true or false");
        }
    }
}
