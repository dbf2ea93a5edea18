package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.plan.BatchStep;
import io.millrace.client.plan.Plan;
import io.millrace.config.ImplausibleValues;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.protocol.Errors;

/// Creates topics or views, with one request.
public record CreateTopics(List<TopicSpec> topics) implements BatchStep {

    /// Kafka's number for the cluster's default number of partitions or replicas.
    private static final int DEFAULT = -1;

    public CreateTopics(TopicSpec topic) {
        this(List.of(topic));
    }

    /// The plan for a topic as a user has typed it: times and sizes may have units, and implausible values get
    /// warnings.
    public static Plan plan(TopicSpec typed) throws ClientException {
        return new Plan(
                List.of(new CreateTopics(typed.withPlainNumbers())),
                ImplausibleValues.ofTopic(typed.name(), typed.config()));
    }

    @Override
    public List<String> descriptions() {
        return topics.stream().map(CreateTopics::describe).toList();
    }

    private static String describe(TopicSpec topic) {
        var details = new StringJoiner(", ", ": ", "").setEmptyValue("");
        if (topic.partitions() != null) details.add("partitions=" + topic.partitions());
        if (topic.replicas() != null) details.add("replicas=" + topic.replicas());
        topic.config().forEach((setting, value) -> details.add(setting + "=" + value));
        return "create topic " + topic.name() + details;
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        send(kafka, true);
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        send(kafka, false);
    }

    private void send(RequestSender kafka, boolean validateOnly) throws IOException, InterruptedException {
        var request =
                new CreateTopicsRequestData().setTimeoutMs(kafka.timeoutMs()).setValidateOnly(validateOnly);
        for (var topic : topics) {
            var wanted = new CreatableTopic()
                    .setName(topic.name())
                    .setNumPartitions(Objects.requireNonNullElse(topic.partitions(), DEFAULT))
                    .setReplicationFactor(Objects.requireNonNullElse(topic.replicas(), DEFAULT)
                            .shortValue());
            topic.config()
                    .forEach((setting, value) -> wanted.configs()
                            .add(new CreatableTopicConfig().setName(setting).setValue(value)));
            request.topics().add(wanted);
        }
        // a quota may allow only a part of the request
        while (!request.topics().isEmpty()) {
            var results = kafka.send(Call.of(request)).topics();
            boolean hasProgress = request.topics()
                    .removeIf(topic -> results.find(topic.name()).errorCode() == Errors.NONE.code());
            for (var result : results)
                if (!hasProgress || result.errorCode() != Errors.THROTTLING_QUOTA_EXCEEDED.code())
                    ClientException.check(result.errorCode(), result.errorMessage(), Subject.topic(result.name()));
        }
    }
}
