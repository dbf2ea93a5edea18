package io.millrace.node.container;

import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import io.millrace.config.Listeners;
import io.millrace.config.SaslSettings;
import io.millrace.config.SettingRegistry;
import io.millrace.config.TlsSettings;
import io.millrace.config.startup.KafkaSettingNotes;
import io.millrace.node.startup.StartupException;
import java.util.regex.Pattern;

/// Removes the settings that have no effect here, and says why. A setting that would restrict clients is refused
/// instead: without it, the node would be more open than its user believes.
final class UnusedSettings {

    /// Plugins that decide who a client is, or what it may do.
    private static final Pattern SECURITY_PLUGIN = Pattern.compile(
            ".*(server\\.callback\\.handler|principal\\.builder|jwt\\.validator|engine\\.factory|policy)\\.class(\\.name)?");

    /// Such a name that is not a setting is misspelt, or belongs to a feature that is missing here.
    private static final Pattern ABOUT_SECURITY =
            Pattern.compile("\\b(ssl|tls|sasl|jaas|acls?|users|auth\\w*|security)\\b");

    /// Connections that a broker of Kafka opens itself, and ports that a node does not have.
    private static final Pattern NOT_ABOUT_CLIENTS =
            Pattern.compile("\\b(zookeeper|confluent|jmx|log4j|inter\\.broker)\\b");

    private static final Pattern JVM_OPTIONS = Pattern.compile("(.*\\.)?opts|jmx\\..*|(.*\\.)?log4j\\..*");

    private final DraftSettings draft;
    private final ContainerListeners listeners;

    UnusedSettings(DraftSettings draft, ContainerListeners listeners) {
        this.draft = draft;
        this.listeners = listeners;
    }

    /// Removes the names that mean nothing to a node.
    void removeUnsupported() throws StartupException {
        // a setting of clients, which Apache's examples give to brokers too
        for (var listener : listeners.forClients())
            if (listener.protocol().name().equals(draft.text("security.protocol")))
                draft.ignore("security.protocol", "each listener has its own protocol");
        for (var name : draft.names()) {
            if (name.startsWith("config.providers")) continue;
            if (listeners.isForController(name)) {
                draft.ignore(name, "nodes always authenticate each other, and encrypt their connections");
                continue;
            }
            switch (SettingRegistry.findForServer(name)) {
                case SettingRegistry.Known _ -> {}
                case SettingRegistry.Accepted accepted -> removeAccepted(accepted);
                case SettingRegistry.Unknown unknown -> removeUnknown(unknown);
            }
        }
    }

    /// Removes the settings for TLS and SASL that no listener uses.
    ///
    /// @param values the valid settings
    void removeWithoutListener(ConfigValues values) throws StartupException {
        boolean isOpen = !Listeners.of(values).withoutLogin(values).isEmpty();
        for (var name : draft.names()) {
            if (Listeners.use(values, name) || isForHttp(name, values)) continue;
            boolean asksForLogins = name.endsWith("sasl.jaas.config")
                    || (name.endsWith(TlsSettings.CLIENT_AUTH.name())
                            && draft.text(name).equalsIgnoreCase("required"));
            if (asksForLogins && isOpen) throw refusal(name, "no listener uses it");
            draft.ignore(name, "no listener uses it");
        }
    }

    /// The HTTP port takes tokens also if no listener has SASL.
    private static boolean isForHttp(String name, ConfigValues values) {
        if (name.startsWith(ContainerListeners.prefixOf(TlsSettings.HTTP))) return true;
        var mechanisms = TlsSettings.get(values, TlsSettings.HTTP, SaslSettings.MECHANISMS);
        boolean takesTokens = mechanisms.contains(SaslSettings.OAUTHBEARER) || values.isSet("http.oidc.issuer");
        return takesTokens && name.startsWith("sasl.");
    }

    private void removeAccepted(SettingRegistry.Accepted accepted) throws StartupException {
        var name = accepted.name();
        // what Kafka's own classes do is built in
        if (SECURITY_PLUGIN.matcher(name).matches() && !draft.text(name).startsWith("org.apache.kafka."))
            throw refusal(name, "plugins in Java cannot be loaded");
        // every name with this prefix is accepted, also a misspelt name
        if (name.startsWith("listener.name.")
                && SettingRegistry.names(SettingRegistry.Scope.SERVER).stream().noneMatch(name::endsWith))
            removeUnknown(new SettingRegistry.Unknown(name, null));
        else draft.ignore(name, KafkaSettingNotes.of(name).orElse("it " + accepted.reason()));
    }

    private void removeUnknown(SettingRegistry.Unknown unknown) throws StartupException {
        var name = unknown.name();
        boolean isAboutSecurity = ABOUT_SECURITY.matcher(name).find()
                || AccessSettings.AUTHORIZER.name().equals(unknown.nearest());
        if (isAboutSecurity && !NOT_ABOUT_CLIENTS.matcher(name).find()) throw refusal(name, explain(unknown));
        draft.ignore(name, explain(unknown));
    }

    private static String explain(SettingRegistry.Unknown unknown) {
        var name = unknown.name();
        if (JVM_OPTIONS.matcher(name).matches())
            return "MILLRACE_JVM_OPTS has the options of the JVM and the log level";
        if (KafkaVariables.namesFile(name)) return "it does not name a readable file";
        if (name.startsWith("zookeeper.")) return "a node needs no ZooKeeper";
        return switch (name) {
            case "cluster.id", "kraft.cluster.id" -> "a new cluster chooses its own id";
            case "create.topics" -> "create topics with `millrace topic create` or `millrace apply`";
            case "client.users", "client.passwords" -> "no listener has SASL";
            case "tls.type", "tls.client.auth", "tls.truststore.file" ->
                "no listener uses certificates in /opt/bitnami/kafka/config/certs";
            default -> KafkaSettingNotes.of(name).orElse("it " + unknown.reason());
        };
    }

    private StartupException refusal(String name, String reason) {
        return draft.refusal(
                name,
                "this security setting cannot be applied (%s); fix it, or remove it to start without it"
                        .formatted(reason));
    }
}
