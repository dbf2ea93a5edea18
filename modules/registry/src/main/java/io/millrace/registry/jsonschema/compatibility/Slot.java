package io.millrace.registry.jsonschema.compatibility;

import io.millrace.registry.jsonschema.pattern.Patterns;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Places in an object or array to which the same subschemas apply.
sealed interface Slot {

    /// What a schema demands of the value, besides [#unevaluatedKeyword]; none if it does not evaluate the slot.
    List<Subschema> schemasIn(Subschema container);

    default JsonType containerType() {
        return this instanceof Item ? JsonType.ARRAY : JsonType.OBJECT;
    }

    default String unevaluatedKeyword() {
        return this instanceof Item ? "unevaluatedItems" : "unevaluatedProperties";
    }

    /// The item at a position. The position after all `prefixItems` stands for the later items, too.
    record Item(int position) implements Slot {

        @Override
        public List<Subschema> schemasIn(Subschema container) {
            var own = container.members("prefixItems").get(String.valueOf(position));
            return own == null ? List.copyOf(container.items("items")) : List.of(own);
        }
    }

    record Property(String name, Patterns patterns) implements Slot {

        @Override
        public List<Subschema> schemasIn(Subschema container) {
            var property = container.members("properties").get(name);
            return select(container, property, expression -> patterns.matches(expression, name));
        }
    }

    /// The properties that no schema names, and whose names match some expressions and do not match others.
    record Unnamed(List<String> matching, List<String> notMatching) implements Slot {

        @Override
        public List<Subschema> schemasIn(Subschema container) {
            return select(container, null, matching::contains);
        }

        /// Slots that cover this slot, and that each match one of the expressions or none of them.
        List<Unnamed> split(Set<String> expressions) {
            if (matching.stream().anyMatch(expressions::contains)) return List.of(this);
            var parts = new ArrayList<Unnamed>();
            for (var added : expressions) {
                if (notMatching.contains(added) || matching.stream().anyMatch(own -> Patterns.areDisjoint(own, added)))
                    continue;
                parts.add(new Unnamed(
                        Stream.concat(matching.stream(), Stream.of(added)).toList(), notMatching));
            }
            parts.add(new Unnamed(
                    matching,
                    Stream.concat(notMatching.stream(), expressions.stream()).toList()));
            return parts;
        }
    }

    private static List<Subschema> select(Subschema container, @Nullable Subschema named, Predicate<String> matches) {
        var schemas = new ArrayList<Subschema>();
        if (named != null) schemas.add(named);
        container.members("patternProperties").forEach((expression, schema) -> {
            if (matches.test(expression)) schemas.add(schema);
        });
        if (schemas.isEmpty()) schemas.addAll(container.items("additionalProperties"));
        return schemas;
    }
}
