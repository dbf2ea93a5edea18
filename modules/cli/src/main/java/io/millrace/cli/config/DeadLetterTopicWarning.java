package io.millrace.cli.config;

import io.millrace.cli.query.ConfigTarget;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.config.ConfigValues;
import io.millrace.config.DeadLetterSettings;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/// Warns if share groups cannot send records to the dead-letter topic that was chosen for a group. Brokers accept the
/// setting, as Kafka does, because the topic can be prepared later.
final class DeadLetterTopicWarning {

    private DeadLetterTopicWarning() {}

    /// Empty if the topic can be used, or if the check fails. Never throws, since the command itself has succeeded
    /// already.
    ///
    /// @param topic the new value of the setting
    static Optional<String> warning(RequestSender kafka, String group, String topic) {
        try {
            return check(kafka, topic.strip())
                    .map(reason -> "warning: dead letters of %s cannot be written: %s".formatted(group, reason));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (Exception _) {
            return Optional.empty(); // for example, the user may not see the settings of the nodes
        }
    }

    private static Optional<String> check(RequestSender kafka, String topic) throws Exception {
        if (topic.isEmpty()) return Optional.empty();
        boolean exists =
                TopicMetadata.find(kafka, topic, false).errorCode() != Errors.UNKNOWN_TOPIC_OR_PARTITION.code();
        var settings = exists ? values(kafka, new ConfigResource(ConfigResource.Type.TOPIC, topic)) : null;
        return DeadLetterSettings.refusal(topic, settings, values(kafka, ConfigTarget.node(kafka.nodeId())));
    }

    private static ConfigValues values(RequestSender kafka, ConfigResource resource) throws Exception {
        var texts = Setting.values(Setting.require(kafka, resource));
        texts.keySet().removeIf(name -> !name.startsWith("errors.deadletterqueue."));
        return ConfigValues.of(texts);
    }
}
