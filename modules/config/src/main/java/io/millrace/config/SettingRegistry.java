package io.millrace.config;

import io.millrace.model.InsertionOrdered;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Looks up settings by name: those defined here, and all names of Kafka 4.4.
///
/// Every name that Kafka accepts is accepted, so that configuration files and scripts for Kafka keep working. An
/// unknown name is rejected with a spelling suggestion.
public final class SettingRegistry {

    /// The kind of resource that a setting belongs to.
    public enum Scope {
        SERVER,
        TOPIC,
        GROUP,
        CLIENT_METRICS
    }

    /// The outcome of a lookup.
    public sealed interface LookupResult {}

    /// A setting that has an effect.
    public record Known(ConfigKey<?> key) implements LookupResult {}

    /// A setting of Kafka that is accepted but has no effect.
    ///
    /// @param key    to validate values with; null when any text is accepted
    /// @param reason without a subject: "`name` `reason`"
    public record Accepted(String name, @Nullable ConfigKey<?> key, String reason) implements LookupResult {}

    /// An unknown setting.
    ///
    /// @param nearest the most similar existing name, or null when none is similar
    public record Unknown(String name, @Nullable String nearest) implements LookupResult {

        /// The error without a subject: "`name` is not a setting ...".
        public String reason() {
            var suggestion = nearest == null ? "" : "; did you mean " + nearest + "?";
            return "is not a setting"
                    + RemovedKafkaSettings.hintFor(name)
                            .map(hint -> "; " + hint)
                            .orElse(suggestion);
        }
    }

    private static final String NO_EFFECT = "is accepted and has no effect here";

    /// Settings that must be the same on all nodes. Their values in the startup configuration of a node have no
    /// effect.
    private static final Set<String> CLUSTER_WIDE = Set.of(ServerSettings.LEADERSHIP_ALLOWED.name());

    /// Settings about one node that other nodes obey, so they are only in the metadata log.
    private static final Set<String> OF_ONE_NODE = Set.of(
            ServerSettings.CORDONED_LOG_DIRS.name(),
            ServerSettings.REPLICAS_MOVE_TO.name(),
            ServerSettings.LEADER_THROTTLED_RATE.name());

    private static final Map<Scope, Map<String, ConfigKey<?>>> KEYS = Map.of(
            Scope.SERVER, byName(ServerSettings.ALL),
            Scope.TOPIC, byName(TopicSettings.ALL),
            Scope.GROUP, byName(GroupSettings.ALL),
            Scope.CLIENT_METRICS, byName(ClientMetricsSettings.ALL));

    private static final Map<Scope, Set<String>> NAMES = Map.of(
            Scope.SERVER, allNames(Scope.SERVER, KafkaSettingNames.SERVER, KafkaSettingNames.SERVER_EXTRA),
            Scope.TOPIC, allNames(Scope.TOPIC, KafkaSettingNames.TOPIC, List.of()),
            Scope.GROUP, allNames(Scope.GROUP, KafkaSettingNames.GROUP, List.of()),
            Scope.CLIENT_METRICS, allNames(Scope.CLIENT_METRICS, KafkaSettingNames.CLIENT_METRICS, List.of()));

    /// Words in the names of settings whose values are secrets.
    private static final List<String> SECRETS = List.of("password", "secret", "jaas.config", "credential", "token");

    /// Dynamic server settings: topic defaults, compaction, scrubbing, throttles, balancing, TLS,
    /// logins, and what an operator decides about nodes. A change takes effect without a restart.
    private static final Set<String> DYNAMIC = dynamicNames();

    private SettingRegistry() {}

    /// Looks up the setting `name` of resources of the kind `scope`.
    public static LookupResult find(Scope scope, String name) {
        var key = KEYS.getOrDefault(scope, Map.of()).get(name);
        if (key != null) return key.documentation().hasEffect() ? new Known(key) : new Accepted(name, key, NO_EFFECT);
        if (names(scope).contains(name)) return new Accepted(name, null, NO_EFFECT);
        if (scope == Scope.SERVER) {
            var ofOneListener = TlsSettings.ofOneListener(name).or(() -> SaslSettings.ofOneListener(name));
            if (ofOneListener.isPresent()) return new Known(ofOneListener.get());
            for (var prefix : KafkaSettingNames.SERVER_PREFIXES)
                if (name.startsWith(prefix) && name.length() > prefix.length())
                    return new Accepted(name, null, NO_EFFECT);
        }
        return new Unknown(name, SpellingSuggestion.suggest(name, names(scope)));
    }

    /// Looks up `name` in the startup configuration of a server. Kafka's configuration files may also contain
    /// settings of other scopes; they have no effect there.
    public static LookupResult findForServer(String name) {
        var found = find(Scope.SERVER, name);
        if (found instanceof Known(var key) && CLUSTER_WIDE.contains(name))
            return new Accepted(
                    name,
                    key,
                    "is a setting of the cluster and has no effect at startup; set it with: millrace config set " + name
                            + "=VALUE --broker default");
        if (found instanceof Known(var key) && OF_ONE_NODE.contains(name))
            return new Accepted(
                    name,
                    key,
                    "has no effect at startup; set it while the node runs: millrace config set " + name
                            + "=VALUE --broker ID");
        if (!(found instanceof Unknown)) return found;
        for (var scope : List.of(Scope.TOPIC, Scope.GROUP, Scope.CLIENT_METRICS))
            if (names(scope).contains(name)) return new Accepted(name, null, otherScopeReason(scope, name));
        return found;
    }

    /// A value as people type it, with a plain number for a time or a size; see [ConfigKey#plainText]. The value
    /// of a setting without a definition stays as it is.
    ///
    /// @throws IllegalArgumentException if the value is not understood, or is [implausible][ImplausibleValues]
    public static String plainText(Scope scope, String name, String typed) {
        var key = find(scope, name) instanceof Known(var known) ? known : key(scope, name);
        if (key == null) return typed;
        ImplausibleValues.requirePlausible(name, typed);
        return key.plainText(typed);
    }

    /// Every valid name, except those that contain the name of a listener or plugin.
    public static Set<String> names(Scope scope) {
        return NAMES.getOrDefault(scope, Set.of());
    }

    /// The definition of `name`, or null when the name is unknown or accepts any value.
    public static @Nullable ConfigKey<?> key(Scope scope, String name) {
        return KEYS.getOrDefault(scope, Map.of()).get(name);
    }

    /// The definition of a server setting, also of one that belongs to a listener or has no effect here. Of the
    /// latter it only says whether the value is a secret.
    public static ConfigKey<?> describedKey(String serverSetting) {
        if (find(Scope.SERVER, serverSetting) instanceof Known(var key)) return key;
        boolean isSecret = SECRETS.stream().anyMatch(serverSetting::contains);
        return isSecret ? ConfigKey.ofPassword(serverSetting) : ConfigKey.ofString(serverSetting, "");
    }

    /// Whether Kafka has this topic setting too. If not, Kafka refuses to create a topic with it.
    public static boolean isTopicSettingOfKafka(String name) {
        return KafkaSettingNames.TOPIC.contains(name);
    }

    /// Whether a server setting is dynamic: it can be changed at run time, through the metadata log.
    public static boolean isDynamic(String serverSetting) {
        boolean isUndefined = key(Scope.SERVER, serverSetting) == null;
        if (!isUndefined) return DYNAMIC.contains(serverSetting);
        return KafkaSettingNames.SERVER_DYNAMIC.contains(serverSetting) || serverSetting.startsWith("listener.name.");
    }

    /// Whether this release can use `text` as the value of a server setting. An earlier one may have stored others.
    public static boolean isValid(String serverSetting, String text) {
        if (!(find(Scope.SERVER, serverSetting) instanceof Known(var key))) return true;
        try {
            key.parse(text);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static String otherScopeReason(Scope scope, String name) {
        var synonyms = TopicDefaults.of(name);
        return switch (scope) {
            case TOPIC ->
                "is a setting of topics and has no effect here"
                        + (synonyms.isEmpty()
                                ? ""
                                : "; the default of all topics is "
                                        + synonyms.getFirst().key().name());
            case GROUP -> "is a setting of groups and has no effect here";
            case CLIENT_METRICS -> "is a setting of client metrics and has no effect here";
            case SERVER -> NO_EFFECT;
        };
    }

    private static Map<String, ConfigKey<?>> byName(Collection<ConfigKey<?>> keys) {
        var map = new HashMap<String, ConfigKey<?>>();
        for (var key : keys)
            if (map.put(key.name(), key) != null) throw new AssertionError("two keys are named " + key.name());
        return InsertionOrdered.copyOf(map);
    }

    private static Set<String> allNames(Scope scope, List<String> kafkaNames, List<String> moreNames) {
        var names = new HashSet<>(kafkaNames);
        names.addAll(moreNames);
        names.addAll(KEYS.getOrDefault(scope, Map.of()).keySet());
        return InsertionOrdered.copyOf(names);
    }

    private static Set<String> dynamicNames() {
        var names = new ArrayList<String>();
        names.add(ServerSettings.PRODUCER_EXPIRATION_MS.name());
        for (var key : TopicDefaults.ALL)
            if (KafkaSettingNames.SERVER_DYNAMIC.contains(key.name())) names.add(key.name());
        for (var key : ServerSettings.ALL) {
            boolean isCompactionSetting = key.name().startsWith("log.cleaner.");
            if (isCompactionSetting && KafkaSettingNames.SERVER_DYNAMIC.contains(key.name())) names.add(key.name());
            boolean isTlsSetting = key.name().startsWith("ssl.");
            if (isTlsSetting && KafkaSettingNames.SERVER_DYNAMIC.contains(key.name())) names.add(key.name());
            if (key.name().startsWith("log.scrub.")
                    || key.name().startsWith("cluster.balance")
                    || DemotionSettings.ALL.contains(key)) names.add(key.name());
        }
        names.add(ServerSettings.LEADERSHIP_ALLOWED.name());
        names.addAll(List.of("log.durability", "log.record.validation"));
        names.addAll(OF_ONE_NODE);
        names.add(TelemetrySettings.CLIENT_METRICS.name());
        names.add(SaslSettings.MECHANISMS.name());
        names.add(SaslSettings.KERBEROS_SERVICE.name());
        names.add(SaslSettings.KERBEROS_RULES.name());
        names.add(ServerSettings.MAX_CONNECTION_RATE.name());
        names.add(ServerSettings.CATCH_UP_RATE.name());
        names.add(OutageSettings.RESTART_WAIT.name());
        names.add(ServerSettings.FOLLOWER_THROTTLED_RATE.name());
        return InsertionOrdered.copyOf(names);
    }
}
