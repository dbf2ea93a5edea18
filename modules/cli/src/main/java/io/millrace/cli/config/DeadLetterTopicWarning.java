package io.millrace.cli.config;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.query.ConfigTarget;
import io.millrace.cli.query.TopicQueries;
import io.millrace.config.ConfigValues;
import io.millrace.config.DeadLetterSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;

/// Warns if share groups cannot send records to the dead-letter topic that was chosen for a group. Brokers accept the
/// setting, as Kafka does, because the topic can be prepared later.
final class DeadLetterTopicWarning {

    private DeadLetterTopicWarning() {}

    /// Empty if the topic can be used, or if the check fails. Never throws, since the command itself has succeeded
    /// already.
    ///
    /// @param topic the new value of the setting
    static Optional<String> warning(Admin admin, String group, String topic) {
        try {
            return check(admin, topic.strip())
                    .map(reason -> "warning: dead letters of %s cannot be written: %s".formatted(group, reason));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (Exception _) {
            return Optional.empty(); // for example, the user may not see the settings of the nodes
        }
    }

    private static Optional<String> check(Admin admin, String topic) throws Exception {
        if (topic.isEmpty()) return Optional.empty();
        var node = AdminCommand.await(admin.describeCluster().controller());
        var server = values(admin, new ConfigResource(ConfigResource.Type.BROKER, node.idString()));
        boolean exists = !TopicQueries.describeExisting(admin, List.of(topic)).isEmpty();
        var settings = exists ? values(admin, new ConfigResource(ConfigResource.Type.TOPIC, topic)) : null;
        return DeadLetterSettings.refusal(topic, settings, server);
    }

    private static ConfigValues values(Admin admin, ConfigResource resource) throws Exception {
        var texts = new HashMap<String, String>();
        for (var entry : ConfigTarget.entries(admin, resource))
            if (entry.name().startsWith("errors.deadletterqueue.") && entry.value() != null)
                texts.put(entry.name(), entry.value());
        return ConfigValues.of(texts);
    }
}
