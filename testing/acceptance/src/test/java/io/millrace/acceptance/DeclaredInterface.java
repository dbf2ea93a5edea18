package io.millrace.acceptance;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.Main;
import io.millrace.cli.command.CommandContext;
import io.millrace.config.SettingRegistry;
import io.millrace.registry.rest.RegistryApi;
import io.millrace.registry.state.RecentSchemas;
import io.millrace.registry.state.RegistryRules;
import io.millrace.registry.state.RegistryState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import picocli.CommandLine;

/// Lists what a build offers: its commands with their options, routes, settings, and versions of Kafka's APIs.
///
/// It also runs with the classes of a release, to which no accessors can be added. So it uses reflection.
final class DeclaredInterface {

    static final String COMMAND = "command ";
    static final String ROUTE = "route ";

    /// The initial values of options that have no default.
    private static final List<String> UNSET = List.of("", "false", "0", "0.0");

    private final CommandLine program;

    DeclaredInterface() throws ReflectiveOperationException {
        var nowhere = OutputStream.nullOutputStream();
        var context = CommandContext.of(InputStream.nullInputStream(), nowhere, nowhere, Map.of());
        var factory = Main.class.getDeclaredMethod("commandLine", CommandContext.class, String[].class);
        factory.setAccessible(true);
        program = (CommandLine) factory.invoke(null, context, new String[0]);
    }

    Answers list(BrokerProcess node) throws IOException, ReflectiveOperationException {
        var answers = commands();
        addRestRoutes(HttpApi.of(node).description().document(), answers);
        addRegistryRoutes(answers);
        addSettings(answers);
        addApiVersions(node, answers);
        return answers;
    }

    /// Whether the command with which `arguments` begin has this option.
    boolean hasOption(List<String> arguments, String option) {
        var command = program;
        for (var word : arguments) command = command.getSubcommands().getOrDefault(word, command);
        return command.getCommandSpec().optionsMap().containsKey(option);
    }

    /// The commands with their options, which takes no node.
    Answers commands() {
        var answers = new Answers();
        addCommand(program, answers);
        return answers;
    }

    private static void addCommand(CommandLine command, Answers answers) {
        var spec = command.getCommandSpec();
        var facts = new ArrayList<>(List.of("exists"));
        for (var alias : spec.aliases()) facts.add("alias " + alias);
        for (var option : spec.options()) {
            if (option.inherited()) continue;
            for (var name : option.names()) facts.add(name + (option.arity().min() > 0 ? " VALUE" : ""));
            var name = option.longestName();
            if (option.negatable()) facts.add(name + " is negatable");
            if (option.isMultiValue()) facts.add(name + " is repeatable");
            var value = option.defaultValue() == null ? option.initialValue() : option.defaultValue();
            if (value instanceof Comparable && !UNSET.contains(value.toString()))
                facts.add(name + " defaults to " + value);
        }
        answers.add(COMMAND + spec.qualifiedName(), facts);
        command.getSubcommands().values().forEach(subcommand -> addCommand(subcommand, answers));
    }

    /// The description also has the fields that appear only in states that the script does not reach.
    private static void addRestRoutes(JsonNode api, Answers answers) {
        for (var path : api.required("paths").properties()) {
            for (var method : path.getValue().properties()) {
                var operation = method.getValue();
                if (!operation.has("operationId")) continue;
                var facts = new ArrayList<>(
                        List.of("operation " + operation.required("operationId").asText()));
                for (var parameter : operation.path("parameters"))
                    facts.add("parameter "
                            + resolve(api, parameter).required("name").asText());
                addBody(api, operation.path("requestBody"), "takes ", facts);
                for (var response : operation.required("responses").properties())
                    if (response.getKey().startsWith("2")) addBody(api, response.getValue(), "returns ", facts);
                answers.add(ROUTE + method.getKey().toUpperCase(Locale.ROOT) + " /api/v1" + path.getKey(), facts);
            }
        }
    }

    private static void addBody(JsonNode api, JsonNode body, String prefix, List<String> facts) {
        for (var content : resolve(api, body).path("content")) addFields(api, content.path("schema"), prefix, facts);
    }

    private static void addFields(JsonNode api, JsonNode unresolved, String path, List<String> facts) {
        var schema = resolve(api, unresolved);
        for (var combination : List.of("allOf", "anyOf", "oneOf"))
            for (var part : schema.path(combination)) addFields(api, part, path, facts);
        if (schema.has("items")) addFields(api, schema.path("items"), path + "[]", facts);
        for (var field : schema.path("properties").properties()) {
            facts.add(path + "." + field.getKey());
            addFields(api, field.getValue(), path + "." + field.getKey(), facts);
        }
    }

    private static JsonNode resolve(JsonNode api, JsonNode node) {
        return node.has("$ref") ? api.requiredAt(node.required("$ref").asText().substring(1)) : node;
    }

    private static void addRegistryRoutes(Answers answers) throws ReflectiveOperationException {
        var api = new RegistryApi(new RegistryRules(new RegistryState(), new RecentSchemas()), "", "");
        for (var route : (List<?>) field(api, "routes")) {
            var path = ((List<?>) field(route, "pattern"))
                    .stream().map(Object::toString).collect(Collectors.joining("/"));
            answers.add(ROUTE + field(route, "method") + " /" + path, List.of("exists"));
        }
    }

    private static Object field(Object object, String name) throws ReflectiveOperationException {
        var field = object.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(object);
    }

    /// A default that depends on the machine is listed as on the smallest machine.
    private static void addSettings(Answers answers) {
        for (var scope : SettingRegistry.Scope.values()) {
            var facts = new ArrayList<String>();
            for (var name : SettingRegistry.names(scope)) {
                facts.add(name);
                var key = SettingRegistry.key(scope, name);
                if (key == null) continue;
                facts.add("%s defaults to %s '%s'".formatted(name, key.type(), key.defaultText()));
                if (scope == SettingRegistry.Scope.SERVER && SettingRegistry.isDynamic(name))
                    facts.add(name + " is dynamic");
            }
            answers.add("settings of scope " + scope, facts);
        }
    }

    private static void addApiVersions(BrokerProcess node, Answers answers) throws IOException {
        try (var connection = RawConnection.connect(node)) {
            ApiVersionsResponseData response = connection.call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
            for (var api : response.apiKeys()) {
                var name = ApiKeys.hasId(api.apiKey()) ? ApiKeys.forId(api.apiKey()).name : "API " + api.apiKey();
                var versions = IntStream.rangeClosed(api.minVersion(), api.maxVersion());
                answers.add(
                        "versions of " + name,
                        versions.mapToObj("%02d"::formatted).toList());
            }
        }
    }
}
