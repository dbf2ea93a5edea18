package io.millrace.config;

/// Where the value of a setting comes from, as DescribeConfigs reports it.
public enum ConfigSource {
    /// A topic's own setting.
    TOPIC(1),
    /// A dynamic setting of this node, in the metadata log.
    NODE(2),
    /// A dynamic setting of all nodes, in the metadata log.
    CLUSTER(3),
    /// The configuration the server was started with: a file, `--set`, or a flag.
    STARTUP(4),
    /// The default.
    DEFAULT(5),
    /// A setting of a client metrics subscription.
    CLIENT_METRICS(7),
    /// A group's own setting.
    GROUP(8);

    private final byte id;

    ConfigSource(int id) {
        this.id = (byte) id;
    }

    /// The id in a DescribeConfigs response.
    public byte id() {
        return id;
    }
}
