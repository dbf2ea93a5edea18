package io.millrace.registry.rest;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Checks the flags of a query. Unknown parameters are ignored, as in Confluent's registry, and a flag is false
/// unless it is `true`: clients send an unset flag as `None` or `undefined`.
final class QueryParameters {

    /// How Confluent's Python client spells some names.
    private static final Map<String, String> SPELLINGS =
            Map.of("deleted_only", "deletedOnly", "reference_format", "referenceFormat");

    private QueryParameters() {}

    static Map<String, List<String>> withUsualNames(Map<String, List<String>> parameters) {
        var renamed = new LinkedHashMap<String, List<String>>();
        parameters.forEach((name, values) -> renamed.put(SPELLINGS.getOrDefault(name, name), values));
        return renamed;
    }

    /// Only `dryRun` is checked: every other flag is harmless if it is mistaken for false.
    ///
    /// @throws IllegalArgumentException if a request that may be meant as a dry run would change something
    static void check(Call call) {
        for (var value : call.values("dryRun")) {
            if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false"))
                throw new IllegalArgumentException("dryRun must be true or false");
        }
        if (call.flag("dryRun") && !call.variables().containsKey("resourceId")) {
            throw new IllegalArgumentException("only associations have a dry run");
        }
    }
}
