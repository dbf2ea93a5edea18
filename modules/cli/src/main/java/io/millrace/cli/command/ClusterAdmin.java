package io.millrace.cli.command;

import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ForwardingAdmin;

/// Kafka's Admin client, which also knows its settings, so that other connections can use the same TLS and login.
public final class ClusterAdmin extends ForwardingAdmin {

    private final AdminClientConfig config;

    public ClusterAdmin(Map<String, Object> properties) {
        super(properties);
        config = new AdminClientConfig(properties);
    }

    public AdminClientConfig config() {
        return config;
    }
}
