package io.millrace.cli.query;

import io.millrace.cli.command.CountFormat;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.client.topic.TopicMetadata;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/// Warns if `min.insync.replicas` of a topic is larger than its number of replicas. Brokers accept such a setting,
/// and use the number of replicas instead, so records are on fewer nodes than the setting says.
public final class MinInSyncReplicasWarning {

    public static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";

    private MinInSyncReplicasWarning() {}

    /// The warning for `topic`; empty if it has enough replicas, or if the check fails. Never throws, since the
    /// command itself has succeeded already.
    ///
    /// @param newValue the value that the user has just set; null to read it from the cluster
    public static Optional<String> warning(
            RequestSender kafka, MetadataResponseTopic topic, @Nullable String newValue) {
        return emptyOnFailure(() -> check(kafka, topic, newValue));
    }

    /// The warning for the topic of this name, after its setting was changed to `newValue`.
    public static Optional<String> warning(RequestSender kafka, String topic, String newValue) {
        return emptyOnFailure(() -> check(kafka, TopicQueries.describe(kafka, topic), newValue));
    }

    private static Optional<String> emptyOnFailure(Callable<Optional<String>> check) {
        try {
            return check.call();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (Exception _) {
            // For example no authorization, metadata that is not up to date, or a value that is not a number.
            return Optional.empty();
        }
    }

    private static Optional<String> check(RequestSender kafka, MetadataResponseTopic topic, @Nullable String newValue)
            throws Exception {
        int replicas = TopicMetadata.replicationFactor(topic);
        var value = newValue != null ? Optional.of(newValue.strip()) : configuredValue(kafka, topic.name());
        return value.filter(minimum -> Integer.parseInt(minimum) > replicas)
                .map(minimum -> warning(topic.name(), minimum, replicas));
    }

    private static Optional<String> configuredValue(RequestSender kafka, String topic) throws Exception {
        return Setting.ofTopic(kafka, topic)
                .map(settings -> Setting.values(settings).get(MIN_INSYNC_REPLICAS));
    }

    public static String warning(String topic, String value, int replicas) {
        return "warning: %s has %s, so its min.insync.replicas of %s has the effect of %d"
                .formatted(topic, CountFormat.format(replicas, "replica"), value, replicas);
    }
}
