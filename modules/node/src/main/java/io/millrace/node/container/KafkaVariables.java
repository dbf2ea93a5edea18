package io.millrace.node.container;

import io.millrace.config.SettingRegistry;
import io.millrace.config.startup.PropertiesParser;
import io.millrace.node.startup.SettingsFile;
import io.millrace.node.startup.StartupException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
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

    /// `NAME_FILE` names a file with the value of `NAME`, as in Bitnami's image.
    private static final String FILE_SUFFIX = ".file";

    /// The names besides settings whose values can be in a file.
    private static final Set<String> BITNAMI_NAMES =
            Set.of("client.users", "client.passwords", "certificate.password", "tls.type", "tls.client.auth", "opts");

    /// An empty value turns delegation tokens off. Other empty variables are skipped: Compose passes a variable
    /// that is not defined as an empty one, and an empty authorizer would open the cluster.
    private static final Pattern RESTRICTS_IF_EMPTY = Pattern.compile("delegation\\.token\\.(secret|master)\\.key");

    /// What Kubernetes defines for each service whose name begins with `kafka`, as `NAME=VALUE`.
    private static final Pattern SERVICE_LINK =
            Pattern.compile("\\w+_(SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)\\w*=|PORT=(tcp|udp|sctp)://).*");

    private KafkaVariables() {}

    static DraftSettings read(Container container, MountedFiles files) throws StartupException {
        var draft = new DraftSettings();
        for (var file : files.find("server.properties")) {
            readFile(file, draft);
            files.markUsed(file);
        }
        for (var entry : variables(container).entrySet()) {
            var variable = entry.getKey();
            var name = settingName(variable);
            var value = entry.getValue();
            if (namesFile(name) && isReadableFile(container.file(value))) {
                files.markUsed(container.file(value));
                set(
                        draft,
                        withoutFileSuffix(name),
                        SettingsFile.read(container.file(value), variable).strip(),
                        variable);
            } else {
                set(draft, name, isKnown(name) ? unescape(value) : value, variable);
            }
        }
        container.variable("CLUSTER_ID").ifPresent(id -> draft.set("cluster.id", id, "CLUSTER_ID"));
        return draft;
    }

    private static void set(DraftSettings draft, String name, String value, String variable) {
        if (!value.isBlank()) {
            draft.override(name, value, variable);
        } else if (RESTRICTS_IF_EMPTY.matcher(name).matches() && !draft.has(name)) {
            draft.set(name, "", variable);
            draft.warn(variable + " is empty, and an empty key turns delegation tokens off");
        } else {
            draft.warn(variable
                    + " has no effect: it is empty. To set an empty value, mount /etc/kafka/server.properties");
        }
    }

    /// Whether this is the name for a file that has the value of another name.
    static boolean namesFile(String name) {
        if (!name.endsWith(FILE_SUFFIX) || isKnown(name)) return false;
        return isKnown(withoutFileSuffix(name)) || BITNAMI_NAMES.contains(withoutFileSuffix(name));
    }

    private static String withoutFileSuffix(String name) {
        return name.substring(0, name.length() - FILE_SUFFIX.length());
    }

    private static boolean isKnown(String name) {
        return SettingRegistry.findForServer(name) instanceof SettingRegistry.Known;
    }

    private static boolean isReadableFile(Path file) {
        return Files.isRegularFile(file) && Files.isReadable(file);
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
        for (var entry : properties.entries()) draft.override(entry.name(), entry.value(), file + ":" + entry.line());
    }
}
