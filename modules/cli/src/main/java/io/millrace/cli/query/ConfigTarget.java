package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.config.SpellingSuggestion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that select a config resource, of which exactly one is given: `--topic`, `--broker`, `--group` or
/// `--client-metrics`. Also reads and changes the settings of a resource.
public final class ConfigTarget {

    /// Asks for what [#source] needs.
    public static final DescribeConfigsOptions WITH_SOURCES = new DescribeConfigsOptions().includeSynonyms(true);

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
    public ConfigResource resolve(Admin admin) throws Exception {
        if (topic != null) {
            TopicQueries.describe(admin, topic);
            return new ConfigResource(ConfigResource.Type.TOPIC, topic);
        }
        if (group != null) return new ConfigResource(ConfigResource.Type.GROUP, group);
        if (clientMetrics != null) return new ConfigResource(ConfigResource.Type.CLIENT_METRICS, clientMetrics);
        var id = String.valueOf(broker);
        if (id.equals(ALL_BROKERS)) return new ConfigResource(ConfigResource.Type.BROKER, "");
        // A request for an unknown broker would run into the timeout.
        var ids = AdminCommand.await(admin.describeCluster().nodes()).stream()
                .map(Node::idString)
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
        return switch (resource.type()) {
            case TOPIC -> "topic";
            case BROKER -> "broker";
            case GROUP -> "group";
            case CLIENT_METRICS -> "client-metrics";
            case BROKER_LOGGER -> "logger";
            case UNKNOWN -> "unknown";
        };
    }

    /// All settings of `resource`, ordered by name.
    public static List<ConfigEntry> entries(Admin admin, ConfigResource resource) throws Exception {
        var configs = AdminCommand.await(
                admin.describeConfigs(List.of(resource), WITH_SOURCES).all());
        return configs.values().stream()
                .flatMap(config -> config.entries().stream())
                .sorted(Comparator.comparing(ConfigEntry::name))
                .toList();
    }

    /// The error for reading a setting that is not among the [#entries] of `resource`: not set, or unknown.
    public static CommandException missingSetting(Admin admin, ConfigResource resource, String key) throws Exception {
        var names = settingNames(admin, resource);
        if (!names.contains(key)) return unknownSetting(resource, key, names);
        return CommandException.notFound(
                key + " is not set for " + format(resource) + "; the default holds",
                "or the value a broker was started with; see: millrace config get " + key + " --broker ID");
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
    private static void requireKnown(Admin admin, ConfigResource resource, Collection<String> unset) throws Exception {
        var names = settingNames(admin, resource);
        for (var key : unset) {
            if (!names.contains(key)) throw unknownSetting(resource, key, names);
        }
    }

    /// The names of all settings that exist for `resource`.
    private static Set<String> settingNames(Admin admin, ConfigResource resource) throws Exception {
        var names = new HashSet<String>();
        for (var entry : entries(admin, resource)) names.add(entry.name());
        if (isAllBrokers(resource)) {
            // DescribeConfigs lists only settings that were changed for all brokers. One broker lists all names.
            var nodes = AdminCommand.await(admin.describeCluster().nodes());
            var anyBroker = new ConfigResource(
                    ConfigResource.Type.BROKER, nodes.iterator().next().idString());
            for (var entry : entries(admin, anyBroker)) names.add(entry.name());
        }
        return names;
    }

    private static boolean isAllBrokers(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.BROKER && resource.name().isEmpty();
    }

    /// Sets and unsets settings, all or none of them. Settings that are not named keep their values.
    public static void alter(Admin admin, ConfigResource resource, Map<String, String> set, Collection<String> unset)
            throws Exception {
        if (!unset.isEmpty()) requireKnown(admin, resource, unset);
        var operations = new ArrayList<AlterConfigOp>();
        set.forEach((key, value) ->
                operations.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        unset.forEach(key -> operations.add(new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE)));
        AdminCommand.await(
                admin.incrementalAlterConfigs(Map.of(resource, operations)).all());
    }

    /// The value of a setting for text output.
    public static String format(ConfigEntry entry) {
        if (entry.isSensitive()) return "(hidden)";
        return entry.value() == null ? "-" : entry.value();
    }

    /// Where the value comes from. Topic settings that Kafka does not have are listed as read-only defaults, so
    /// that nobody copies them to Kafka; their synonyms have the true source.
    public static ConfigEntry.ConfigSource source(ConfigEntry entry) {
        boolean hasTrueSource = entry.isReadOnly()
                && entry.source() == ConfigEntry.ConfigSource.DEFAULT_CONFIG
                && !entry.synonyms().isEmpty();
        return hasTrueSource ? entry.synonyms().getFirst().source() : entry.source();
    }

    /// The source of a value, as printed in the column SOURCE.
    public static String sourceName(ConfigEntry entry) {
        return switch (source(entry)) {
            case DYNAMIC_TOPIC_CONFIG -> "topic";
            case DYNAMIC_BROKER_CONFIG -> "broker";
            case DYNAMIC_DEFAULT_BROKER_CONFIG -> "cluster";
            case DYNAMIC_BROKER_LOGGER_CONFIG -> "logger";
            case DYNAMIC_CLIENT_METRICS_CONFIG -> "client-metrics";
            case DYNAMIC_GROUP_CONFIG -> "group";
            case STATIC_BROKER_CONFIG -> "static";
            case DEFAULT_CONFIG -> "default";
            case UNKNOWN -> "unknown";
        };
    }
}
