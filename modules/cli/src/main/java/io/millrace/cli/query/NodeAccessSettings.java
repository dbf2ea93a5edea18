package io.millrace.cli.query;

import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigValues;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads the settings for access control, which each node has in its own configuration.
public final class NodeAccessSettings {

    private NodeAccessSettings() {}

    /// The values of [AccessSettings] by node id.
    public static SortedMap<Integer, ConfigValues> read(RequestSender kafka) throws Exception {
        var names = AccessSettings.ALL.stream().map(ConfigKey::name).toList();
        var byNode = new TreeMap<Integer, ConfigValues>();
        for (int node : NodeRequests.unfencedWithControllers(kafka)) {
            var texts = Setting.values(Setting.require(kafka, ConfigTarget.node(node)));
            texts.keySet().retainAll(names);
            byNode.put(node, ConfigValues.of(texts));
        }
        return byNode;
    }
}
