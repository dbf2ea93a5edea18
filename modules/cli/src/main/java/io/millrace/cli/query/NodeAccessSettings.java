package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigValues;
import java.util.HashMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;

/// Reads the settings for access control, which each node has in its own configuration.
public final class NodeAccessSettings {

    private NodeAccessSettings() {}

    /// The values of [AccessSettings] by node id.
    public static SortedMap<Integer, ConfigValues> read(Admin admin) throws Exception {
        var nodes = AdminCommand.await(admin.describeCluster().nodes()).stream()
                .map(node -> new ConfigResource(ConfigResource.Type.BROKER, node.idString()))
                .toList();
        var names = AccessSettings.ALL.stream().map(ConfigKey::name).toList();
        var byNode = new TreeMap<Integer, ConfigValues>();
        AdminCommand.await(admin.describeConfigs(nodes).all()).forEach((node, config) -> {
            var texts = new HashMap<String, String>();
            for (var entry : config.entries())
                if (entry.value() != null && names.contains(entry.name())) texts.put(entry.name(), entry.value());
            byNode.put(Integer.parseInt(node.name()), ConfigValues.of(texts));
        });
        return byNode;
    }
}
