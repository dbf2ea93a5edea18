package io.millrace.node.container;

import io.millrace.config.PropertiesParser;
import io.millrace.config.SettingRegistry;
import io.millrace.node.startup.SettingsFile;
import io.millrace.node.startup.StartupException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads settings as Kafka's images do: `KAFKA_CFG_*` overrides `KAFKA_*`, and both override a mounted
/// `server.properties`.
final class KafkaVariables {

    private static final String PREFIX = "KAFKA_";
    private static final String BITNAMI_PREFIX = "KAFKA_CFG_";

    /// The shell of the launcher drops variables whose names have hyphens or dots. The launcher passes them on in
    /// this variable, a `NAME=VALUE` in each line, with a carriage return for each line break of a value.
    private static final String DROPPED_BY_SHELL = "MILLRACE_KAFKA_VARIABLES";

    private static final List<String> CONFIG_DIRECTORIES = List.of(
            "/etc/kafka",
            "/opt/kafka/config",
            "/opt/bitnami/kafka/config",
            "/opt/bitnami/kafka/conf",
            "/bitnami/kafka/config",
            "/mnt/shared/config");

    /// What Kubernetes defines for each service whose name begins with `kafka`, as `NAME=VALUE`.
    private static final Pattern SERVICE_LINK =
            Pattern.compile("\\w+_(SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)\\w*=|PORT=(tcp|udp|sctp)://).*");

    private KafkaVariables() {}

    static DraftSettings read(Container container) throws StartupException {
        var draft = new DraftSettings();
        for (var directory : CONFIG_DIRECTORIES) {
            var file = container.file(directory + "/server.properties");
            // a file that cannot be read may turn on access control
            if (!Files.notExists(file)) readFile(file, draft);
        }
        variables(container).forEach((variable, value) -> {
            var name = settingName(variable);
            draft.ignore(name, variable + " overrides it");
            boolean isProperty = SettingRegistry.findForServer(name) instanceof SettingRegistry.Known;
            draft.set(name, isProperty ? unescape(value) : value, variable);
        });
        container.variable("CLUSTER_ID").ifPresent(id -> draft.set("cluster.id", id, "CLUSTER_ID"));
        return draft;
    }

    /// In the order in which they override each other.
    private static Map<String, String> variables(Container container) {
        var variables =
                new TreeMap<String, String>(Comparator.comparing((String name) -> name.startsWith(BITNAMI_PREFIX))
                        .thenComparing(Comparator.naturalOrder()));
        container.variable(DROPPED_BY_SHELL).stream()
                .flatMap(lines -> Stream.of(lines.split("\n", -1)))
                .map(line -> line.replace('\r', '\n').split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> variables.put(parts[0], parts[1]));
        variables.putAll(container.environment());
        variables.entrySet().removeIf(variable -> !isSetting(variable.getKey(), variable.getValue()));
        return variables;
    }

    private static boolean isSetting(String variable, String value) {
        return variable.startsWith(PREFIX)
                && !value.isBlank()
                && !SERVICE_LINK.matcher(variable + "=" + value).matches();
    }

    /// One underscore stands for a dot, two for an underscore, and three for a hyphen.
    private static String settingName(String variable) {
        return variable.substring((variable.startsWith(BITNAMI_PREFIX) ? BITNAMI_PREFIX : PREFIX).length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '.')
                .replace("...", "-")
                .replace("..", "_");
    }

    /// Kafka's images write the values into a property file, so a backslash continues a line or begins an escape.
    private static String unescape(String value) {
        var property = "name=" + value.replaceAll("(?<!\\\\)\n", "\\\\n");
        var entries = PropertiesParser.parse(property).entries();
        return entries.size() == 1 ? entries.getFirst().value() : value;
    }

    /// The source of a setting is its line: in a malformed file, a part of a password may look like a name.
    private static void readFile(Path file, DraftSettings draft) throws StartupException {
        var properties = PropertiesParser.parse(SettingsFile.read(file, "the settings file"));
        if (!properties.invalidLines().isEmpty()) {
            var invalid = properties.invalidLines().getFirst();
            throw StartupException.usage("%s:%d: %s".formatted(file, invalid.line(), invalid.message()));
        }
        for (var entry : properties.entries()) draft.set(entry.name(), entry.value(), file + ":" + entry.line());
    }
}
