package io.millrace.cli.rabbitmq;

import io.millrace.cli.rabbitmq.Definitions.Binding;
import io.millrace.cli.rabbitmq.Definitions.Exchange;
import io.millrace.cli.rabbitmq.Definitions.Queue;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.json.JsonValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the definitions that RabbitMQ 3 and 4 export, of a whole cluster or of one virtual host.
final class DefinitionsReader {

    private static final List<String> TOPOLOGY = List.of("exchanges", "queues", "bindings");

    /// The types of the exchanges that RabbitMQ itself declares. Exports leave most of them out.
    private static final Map<String, String> BUILT_IN = Map.of(
            "amq.direct",
            "direct",
            "amq.fanout",
            "fanout",
            "amq.topic",
            "topic",
            "amq.headers",
            "headers",
            "amq.match",
            "headers",
            "amq.rabbitmq.trace",
            "topic",
            "amq.rabbitmq.log",
            "topic",
            "amq.rabbitmq.event",
            "topic");

    /// The names of what bridges declare, which an export during the move has.
    private static final Predicate<String> IS_OF_BRIDGE = Pattern.compile(
                    "millrace\\..+\\.(refused|via|[\\w-]{22}(\\.(dropped|classic|probe|canary|expired))?)")
            .asMatchPredicate();

    private final JsonObject document;
    private final String virtualHost;
    private final List<ReportLine> leftOut = new ArrayList<>();

    private DefinitionsReader(JsonObject document, String virtualHost) {
        this.document = document;
        this.virtualHost = virtualHost;
    }

    /// @param virtualHost null for the only one that has exchanges or queues
    /// @throws IllegalArgumentException if the text is no such export
    static Definitions read(String text, @Nullable String virtualHost) {
        var document = JsonValues.parseObject(text);
        if (TOPOLOGY.stream().noneMatch(document.members()::containsKey))
            throw new IllegalArgumentException("it has no \"exchanges\", \"queues\" or \"bindings\"");
        return new DefinitionsReader(document, chooseVirtualHost(document, virtualHost)).read();
    }

    private static String chooseVirtualHost(JsonObject document, @Nullable String wanted) {
        var used = new TreeSet<String>();
        for (var section : TOPOLOGY)
            for (var entry : document.objects(section))
                Optional.ofNullable(entry.string("vhost")).ifPresent(used::add);
        if (wanted == null ? used.size() > 1 : !used.isEmpty() && !used.contains(wanted))
            throw new IllegalArgumentException(
                    "choose one of its virtual hosts with --vhost: " + String.join(", ", used));
        return Objects.requireNonNullElse(wanted, used.isEmpty() ? "/" : used.first());
    }

    private Definitions read() {
        var policies = policies();
        var bindings = each("bindings", DefinitionsReader::binding).stream()
                .filter(binding -> !binding.source().isEmpty() && !IS_OF_BRIDGE.test(binding.destination()))
                .toList();
        var exchanges = new TreeMap<String, Exchange>();
        for (var binding : bindings) {
            var name = binding.source();
            var type = BUILT_IN.get(name);
            if (type != null)
                exchanges.put(name, new Exchange(name, type, false, false, policies.ofExchange(name, Map.of())));
        }
        for (var exchange : each("exchanges", entry -> exchange(entry, policies)))
            if (!BUILT_IN.containsKey(exchange.name())) exchanges.put(exchange.name(), exchange);
        exchanges.keySet().removeIf(IS_OF_BRIDGE.or(String::isEmpty));
        var queues = new TreeMap<String, Queue>();
        for (var queue : each("queues", entry -> queue(entry, policies))) queues.put(queue.name(), queue);
        queues.keySet().removeIf(IS_OF_BRIDGE);
        addUsers();
        return new Definitions(List.copyOf(exchanges.values()), List.copyOf(queues.values()), bindings, leftOut);
    }

    /// The entries of a section for the virtual host. In the export of one virtual host, entries do not name it.
    private <T> List<T> each(String section, Function<JsonObject, T> reader) {
        var entries = document.objects(section);
        var values = new ArrayList<T>();
        for (int i = 0; i < entries.size(); i++) {
            try {
                if (text(entries.get(i), "vhost", virtualHost).equals(virtualHost))
                    values.add(reader.apply(entries.get(i)));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "entry %d of \"%s\": %s".formatted(i + 1, section, e.getMessage()), e);
            }
        }
        return values;
    }

    private static Exchange exchange(JsonObject entry, Policies policies) {
        var name = required(entry, "name");
        return new Exchange(
                name,
                required(entry, "type"),
                isTemporary(entry),
                flag(entry, "internal", false),
                policies.ofExchange(name, table(entry, "arguments")));
    }

    private static Queue queue(JsonObject entry, Policies policies) {
        var name = required(entry, "name");
        var arguments = table(entry, "arguments");
        var declared = text(new JsonObject(arguments), "x-queue-type", text(entry, "type", "classic"));
        // some releases export the name of the module, such as rabbit_quorum_queue
        var type = Stream.of("quorum", "stream")
                .filter(declared::contains)
                .findFirst()
                .orElse("classic");
        return new Queue(name, type, isTemporary(entry), policies.ofQueue(name, type, arguments));
    }

    private static Binding binding(JsonObject entry) {
        var type = text(entry, "destination_type", "queue");
        if (!type.equals("queue") && !type.equals("exchange"))
            throw new IllegalArgumentException("\"destination_type\" is neither queue nor exchange");
        return new Binding(
                required(entry, "source"),
                required(entry, "destination"),
                type.equals("queue"),
                text(entry, "routing_key", ""),
                table(entry, "arguments"));
    }

    /// The values of other parameters are never shown: those of shovels have passwords.
    private Policies policies() {
        var ofOperators = new ArrayList<Policies.Policy>();
        for (var parameter : each("parameters", Function.identity())) {
            var component = text(parameter, "component", "parameter");
            if (component.equals("operator_policy")) ofOperators.add(policy(new JsonObject(table(parameter, "value"))));
            else leftOut.add(ReportLine.differs(component, text(parameter, "name", ""), "not imported"));
        }
        return new Policies(each("policies", DefinitionsReader::policy), ofOperators);
    }

    private static Policies.Policy policy(JsonObject entry) {
        try {
            return new Policies.Policy(
                    Pattern.compile(required(entry, "pattern")),
                    text(entry, "apply-to", "all"),
                    Objects.requireNonNullElse(Definitions.number(entry.get("priority")), 0L),
                    table(entry, "definition"));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "cannot read the pattern %s: %s".formatted(e.getPattern(), e.getDescription()), e);
        }
    }

    private void addUsers() {
        for (var user : each("users", entry -> required(entry, "name")))
            leftOut.add(ReportLine.differs(
                    "user", user, "its password hash cannot be used; see: millrace user create --help"));
        var withRights = new TreeSet<>(each("permissions", entry -> required(entry, "user")));
        withRights.addAll(each("topic_permissions", entry -> required(entry, "user")));
        for (var user : withRights)
            leftOut.add(ReportLine.differs(
                    "user", user, "its permissions are not imported; see: millrace acl allow --help"));
    }

    private static boolean isTemporary(JsonObject entry) {
        return !flag(entry, "durable", true) || flag(entry, "auto_delete", false);
    }

    /// Erlang writes some tables as lists of pairs, and so an empty table as `[]`.
    private static Map<String, JsonValue> table(JsonObject entry, String name) {
        var table = new TreeMap<String, JsonValue>();
        if (entry.get(name) instanceof JsonArray(var pairs)) {
            for (var pair : pairs) {
                if (!(pair instanceof JsonArray(var parts)) || parts.size() != 2)
                    throw new IllegalArgumentException("\"" + name + "\" is not an object");
                table.put(Definitions.text(parts.getFirst()), parts.getLast());
            }
        } else {
            Optional.ofNullable(entry.object(name)).ifPresent(object -> table.putAll(object.members()));
        }
        return table;
    }

    private static boolean flag(JsonObject entry, String name, boolean otherwise) {
        if (entry.get(name) instanceof JsonString(var text) && text.matches("true|false"))
            return Boolean.parseBoolean(text);
        return Objects.requireNonNullElse(entry.flag(name), otherwise);
    }

    private static String text(JsonObject entry, String name, String otherwise) {
        return Objects.requireNonNullElse(entry.string(name), otherwise);
    }

    private static String required(JsonObject entry, String name) {
        var text = entry.string(name);
        if (text == null) throw new IllegalArgumentException("\"" + name + "\" is missing");
        return text;
    }
}
