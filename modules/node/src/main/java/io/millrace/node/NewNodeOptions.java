package io.millrace.node;

import static io.millrace.model.NameText.shellWord;

import io.millrace.certificate.SecretFile;
import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigKey;
import io.millrace.config.HostPort;
import io.millrace.config.ListenerSpec.Protocol;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.config.OidcSettings;
import io.millrace.config.SaslSettings;
import io.millrace.config.TopicDefaults;
import io.millrace.node.startup.Administrator;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.node.tls.OwnCertificate;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The options of `millrace start` with which clients can use a new node of the cluster in the same way as this
/// one. They are in a file in the data directory, from which `millrace cluster invite` reads them.
final class NewNodeOptions {

    private static final String FILE_NAME = "invite.options";

    /// For listeners that no other option describes, and for single sign-on.
    private static final String SETTINGS_FILE = "--config server.properties";

    private NewNodeOptions() {}

    /// @param clusterAddress the address of this node for other nodes
    static void write(NodeConfig config, HostPort clusterAddress) throws StartupException {
        try {
            SecretFile.write(config.dataDir().resolve(FILE_NAME), String.join(" ", of(config, clusterAddress)) + "\n");
        } catch (IOException e) {
            throw DataDirSetup.startupException(config.dataDir(), e);
        }
    }

    /// The options as they are typed in a shell, without addresses and directories.
    static List<String> of(NodeConfig config, HostPort clusterAddress) {
        if (config.listeners().specs().size() != 1 || OidcSettings.isEnabled(config.values()))
            return List.of(SETTINGS_FILE);
        var listener = config.listeners().specs().getFirst();
        boolean isLoopback = listener.address().isLoopback();
        // the command listens for clients and for nodes on the same network
        if (isLoopback != clusterAddress.isLoopback()) return List.of(SETTINGS_FILE);
        var options = new ArrayList<String>();
        if (listener.name().equals(StartOptions.OPEN) && listener.protocol() == Protocol.PLAINTEXT) {
            if (!isLoopback) options.add(StartOptions.INSECURE);
        } else if (!hasDefaultLogins(listener.name(), config)) {
            return List.of(SETTINGS_FILE);
        }
        addAccessControl(config, options);
        addObjectStore(config, options);
        return options;
    }

    /// Without credentials: the command is printed.
    private static void addObjectStore(NodeConfig config, List<String> options) {
        if (!config.layers().hasObjectStore()) return;
        var keys = new ArrayList<>(ObjectStoreSettings.ALL);
        keys.add(TopicDefaults.REMOTE_STORAGE);
        for (var key : keys) {
            var text = config.layers().startup().get(key.name());
            if (text == null || key.type() == ConfigKey.Type.PASSWORD) continue;
            options.add(
                    key.equals(ObjectStoreSettings.URL)
                            ? StartOptions.OBJECT_STORE + " " + shellWord(text)
                            : "--set " + shellWord(key.name() + "=" + text));
        }
    }

    /// Whether the listener is the one that [StartOptions] opens on a network by default.
    private static boolean hasDefaultLogins(String listener, NodeConfig config) {
        return listener.equals(StartOptions.WITH_LOGIN)
                && OwnCertificate.isUsedBy(listener, config.values(), config.dataDir())
                && StartOptions.DEFAULT_MECHANISMS.equals(config.values().text(SaslSettings.MECHANISMS.name()));
    }

    private static void addAccessControl(NodeConfig config, List<String> options) {
        for (var key : AccessSettings.ALL) {
            var text = config.layers().startup().get(key.name());
            boolean isDefault = key.equals(AccessSettings.SUPER_USERS) && ("User:" + Administrator.NAME).equals(text);
            if (text != null && !(isDefault && AccessSettings.rules(config.values()) == null))
                options.add("--set " + shellWord(key.name() + "=" + text));
        }
    }
}
