package io.millrace.cli.rabbitmq;

import io.millrace.cli.rabbitmq.Definitions.Binding;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.json.JsonValues;
import io.millrace.model.link.BridgeHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Writes the bindings between one exchange and one queue as the filter of a view.
final class BindingFilter {

    /// The types of exchanges whose routing a filter can express.
    static final Set<String> TYPES = Set.of("direct", "fanout", "topic", "headers");

    /// How RabbitMQ exports an argument without a value, which asks only that the header exists.
    static final JsonValue EXPORTED_VOID = new JsonString("undefined");

    /// Stands for a condition that every record meets.
    private static final String ALWAYS = "";

    private BindingFilter() {}

    /// The view shows the records that are addressed to it, and of those without an address what a binding
    /// matches.
    ///
    /// @param type one of [#TYPES]
    static String of(String view, String type, List<Binding> bindings) {
        var alternatives = switch (type) {
            case "fanout" -> List.of(ALWAYS);
            case "headers" ->
                bindings.stream()
                        .flatMap(BindingFilter::ofHeaders)
                        .distinct()
                        .sorted()
                        .toList();
            default -> ofKeys(bindings, type.equals("topic"));
        };
        var addressed = BridgeHeaders.addressedTo(view);
        if (alternatives.isEmpty()) return addressed;
        var all = addressed + " OR NOT EXISTS " + BridgeHeaders.TO_QUEUE;
        return alternatives.contains(ALWAYS) ? all : all + " AND (" + String.join(" OR ", alternatives) + ")";
    }

    private static List<String> ofKeys(List<Binding> bindings, boolean hasWildcards) {
        var alternatives = new ArrayList<String>();
        var literals = new ArrayList<String>();
        for (var key : bindings.stream().map(Binding::key).distinct().sorted().toList()) {
            var words = List.of(key.split("\\.", -1));
            if (!hasWildcards || !(words.contains("*") || words.contains("#"))) literals.add(quote(key));
            else if (words.stream().allMatch("#"::equals)) alternatives.add(ALWAYS);
            else alternatives.add(BridgeHeaders.ROUTING_KEY + " MATCHES " + quote(key));
            // a bridge publishes a record without the header with an empty routing key
            if (key.isEmpty()) alternatives.add("NOT EXISTS " + BridgeHeaders.ROUTING_KEY);
        }
        if (!literals.isEmpty())
            alternatives.add(BridgeHeaders.ROUTING_KEY + " IN (" + String.join(", ", literals) + ")");
        return alternatives;
    }

    private static Stream<String> ofHeaders(Binding binding) {
        var match = binding.arguments().get("x-match") instanceof JsonString(var text) ? text : "all";
        var conditions = new ArrayList<String>();
        binding.arguments().forEach((name, value) -> {
            if (!name.equals("x-match") && (match.endsWith("-with-x") || !name.startsWith("x-")))
                conditions.add(ofHeader(name, value));
        });
        return match.startsWith("any") ? conditions.stream() : Stream.of(String.join(" AND ", conditions));
    }

    private static String ofHeader(String name, JsonValue value) {
        var header = '"' + BridgeHeaders.toRecord(name).replace("\"", "\"\"") + '"';
        if (isVoid(value)) return "EXISTS " + header;
        // RabbitMQ takes an empty array and an empty table for the same
        if (JsonValues.print(value).matches("\\[]|\\{}")) return header + " IN ('[]', '{}')";
        // an export does not tell whether a fraction has 32 or 64 bits
        var literals = Stream.of(literal(value, false), literal(value, true))
                .distinct()
                .toList();
        return header
                + (literals.size() == 1 ? " = " + literals.getFirst() : " IN (" + String.join(", ", literals) + ")");
    }

    private static String literal(JsonValue value, boolean prefersFloat) {
        var text = Definitions.text(asInRecord(value, prefersFloat));
        // the numbers of filters have no exponents
        return value instanceof JsonNumber && !text.contains("E") ? text : quote(text);
    }

    /// A bridge writes single values as strings, also in arrays and tables, and sorts tables.
    private static JsonValue asInRecord(JsonValue value, boolean prefersFloat) {
        if (isVoid(value)) return new JsonNull();
        if (value instanceof JsonArray(var items))
            return new JsonArray(
                    items.stream().map(item -> asInRecord(item, prefersFloat)).toList());
        if (value instanceof JsonObject(var members)) {
            var sorted = new TreeMap<>(members);
            sorted.replaceAll((_, member) -> asInRecord(member, prefersFloat));
            return new JsonObject(sorted);
        }
        if (!(value instanceof JsonNumber(var number)) || number.scale() == 0)
            return new JsonString(Definitions.text(value));
        boolean isFloat = prefersFloat && number.floatValue() == number.doubleValue();
        return new JsonString(isFloat ? Float.toString(number.floatValue()) : Double.toString(number.doubleValue()));
    }

    private static boolean isVoid(JsonValue value) {
        return value instanceof JsonNull || value.equals(EXPORTED_VOID);
    }

    /// Whether the binding compares a header with bytes that are no text, which no filter can.
    static boolean hasBinaryValue(Binding binding) {
        return binding.arguments().values().stream()
                .anyMatch(value -> Definitions.text(value).contains("Not UTF-8, base64 is: "));
    }

    private static String quote(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
