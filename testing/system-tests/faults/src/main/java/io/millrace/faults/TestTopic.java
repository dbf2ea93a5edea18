package io.millrace.faults;

import java.util.HashMap;
import java.util.Map;

/// The topic of one [TopicRun].
record TestTopic(String name, int partitions, String bootstrapServers) {

    /// The client configuration with the bootstrap servers added.
    Map<String, Object> clientConfig(Map<String, Object> config) {
        var all = new HashMap<>(config);
        all.put("bootstrap.servers", bootstrapServers);
        return all;
    }
}
