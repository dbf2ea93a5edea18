package io.millrace.cli.query;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.config.SpellingSuggestion;
import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that select a config resource, of which exactly one is given: `--topic`, `--broker`, `--group` or
/// `--client-metrics`. Also explains names of settings that a resource lacks.
public final class ConfigTarget {

    private static final String ALL_BROKERS = "default";

    @Option(names = "--topic", paramLabel = "NAME", description = "A topic.")
    private @Nullable String topic;

    @Option(
            names = "--broker",
            paramLabel = "ID",
            description = "A broker, or 'default' for the defaults of all brokers.")
    private @Nullable String broker;

    @Option(names = "--group", paramLabel = "NAME", description = "A group.")
    private @Nullable String group;

    @Option(names = "--client-metrics", paramLabel = "NAME", description = "A client metrics subscription.")
    private @Nullable String clientMetrics;

    /// The selected resource. Fails if the topic or broker does not exist; groups and client metrics are not
    /// checked.
    public ConfigResource resolve(RequestSender kafka) throws Exception {
        if (topic != null) {
            TopicQueries.describe(kafka, topic);
            return new ConfigResource(ConfigResource.Type.TOPIC, topic);
        }
        if (group != null) return new ConfigResource(ConfigResource.Type.GROUP, group);
        if (clientMetrics != null) return new ConfigResource(ConfigResource.Type.CLIENT_METRICS, clientMetrics);
        var id = String.valueOf(broker);
        if (id.equals(ALL_BROKERS)) return new ConfigResource(ConfigResource.Type.BROKER, "");
        // A request for an unknown broker would run into the timeout.
        var ids = NodeRequests.unfencedWithControllers(kafka).stream()
                .map(String::valueOf)
                .toList();
        if (!ids.contains(id)) {
            throw CommandException.notFound(
                    "no broker " + id, "brokers: " + String.join(", ", ids) + ", or 'default' for all");
        }
        return new ConfigResource(ConfigResource.Type.BROKER, id);
    }

    /// `topic orders`, `broker 1`, `all brokers`
    public static String format(ConfigResource resource) {
        if (isAllBrokers(resource)) return "all brokers";
        return kindName(resource) + " " + resource.name();
    }

    public static String kindName(ConfigResource resource) {
        return resource.type().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// The error for reading a setting that is not among the settings of `resource`: not set, or unknown.
    public static CommandException missingSetting(RequestSender kafka, ConfigResource resource, String key)
            throws Exception {
        var names = settingNames(kafka, resource);
        if (!names.contains(key)) return unknownSetting(resource, key, names);
        return CommandException.notFound(
                key + " is not set for " + format(resource) + "; the default holds",
                "or the value a broker was started with; see: millrace config get " + shellWord(key) + " --broker ID");
    }

    /// The error for a setting that does not exist for `resource`.
    ///
    /// @param valid the settings that do exist
    private static CommandException unknownSetting(ConfigResource resource, String key, Collection<String> valid) {
        return CommandException.notFound(
                (isAllBrokers(resource) ? "brokers have" : format(resource) + " has") + " no setting " + key,
                SpellingSuggestion.suggestWord(key, valid)
                        .map(near -> "did you mean: " + near)
                        .orElse(null));
    }

    /// Fails if a setting to unset does not exist. Brokers accept unknown names there, as Kafka does, so a typing
    /// error would go unnoticed.
    public static void requireKnown(RequestSender kafka, ConfigResource resource, Collection<String> unset)
            throws Exception {
        var names = settingNames(kafka, resource);
        for (var key : unset) {
            if (!names.contains(key)) throw unknownSetting(resource, key, names);
        }
    }

    /// The names of all settings that exist for `resource`.
    private static Set<String> settingNames(RequestSender kafka, ConfigResource resource) throws Exception {
        var names = new HashSet<String>();
        for (var entry : Setting.require(kafka, resource)) names.add(entry.name());
        // DescribeConfigs lists only settings that were changed for all brokers. One broker lists all names.
        if (isAllBrokers(resource)) names.addAll(settingNames(kafka, node(kafka.nodeId())));
        return names;
    }

    public static ConfigResource node(int id) {
        return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
    }

    private static boolean isAllBrokers(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.BROKER && resource.name().isEmpty();
    }

    /// The value of a setting for text output.
    public static String format(Setting entry) {
        if (entry.isSecret()) return "(hidden)";
        return entry.value() == null ? "-" : entry.value();
    }
}
