package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.Subject;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateTopicsRequest;

/// What a topic would get if the cluster created it at its first use.
///
/// @param settings the values by name, without secrets
public record TopicDefaults(int partitions, Map<String, String> settings) {

    /// Creates nothing. Empty if the topic exists, or if the cluster would not create or describe it for this
    /// user.
    public static Optional<TopicDefaults> of(RequestSender kafka, String name)
            throws IOException, InterruptedException {
        var request =
                new CreateTopicsRequestData().setTimeoutMs(kafka.timeoutMs()).setValidateOnly(true);
        request.topics()
                .add(new CreateTopicsRequestData.CreatableTopic()
                        .setName(name)
                        .setNumPartitions(CreateTopicsRequest.NO_NUM_PARTITIONS)
                        .setReplicationFactor(CreateTopicsRequest.NO_REPLICATION_FACTOR));
        var result = Retries.untilAnswered(kafka, () -> kafka.send(Call.of(request)))
                .topics()
                .find(name);
        var code = Errors.forCode(result.errorCode());
        if (code.exception() instanceof RetriableException)
            throw ClientException.refused(code, Optional.ofNullable(result.errorMessage()), Subject.NONE);
        // old versions of the response have no number of partitions
        if (code != Errors.NONE || result.topicConfigErrorCode() != Errors.NONE.code() || result.numPartitions() < 0)
            return Optional.empty();
        var settings = new HashMap<String, String>();
        for (var setting : result.configs()) if (setting.value() != null) settings.put(setting.name(), setting.value());
        return Optional.of(new TopicDefaults(result.numPartitions(), settings));
    }
}
