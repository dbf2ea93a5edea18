package io.millrace.registry.jsonschema;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The expressions in `patternProperties`, compiled once for a comparison.
final class PropertyPatterns {

    private final Map<String, Optional<Pattern>> compiled = new HashMap<>();

    /// Expressions that RE2/J does not support match nothing.
    boolean matches(String expression, String name) {
        return compiled.computeIfAbsent(expression, PropertyPatterns::compile)
                .filter(pattern -> pattern.matcher(name).find())
                .isPresent();
    }

    private static Optional<Pattern> compile(String expression) {
        try {
            return Optional.of(Pattern.compile(expression));
        } catch (PatternSyntaxException _) {
            return Optional.empty();
        }
    }
}
