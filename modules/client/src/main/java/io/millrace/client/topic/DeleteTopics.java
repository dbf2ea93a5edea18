package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Step;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.protocol.Errors;

/// Deletes topics with their records and views, with one request.
public record DeleteTopics(List<String> topics) implements Step {

    @Override
    public String description() {
        return Step.lines("delete topic ", topics);
    }

    /// The permission to delete in the cluster holds for every topic.
    @Override
    public List<Permission> permissions() {
        return topics.stream()
                .map(topic -> new Permission(Operation.DELETE, ResourceType.TOPIC, topic, true))
                .toList();
    }

    @Override
    public List<Effect> effects() {
        return topics.stream().<Effect>map(Effect.TopicDeleted::new).toList();
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        var left = new LinkedHashSet<>(topics);
        // a quota may allow only a part of the request
        while (!left.isEmpty()) {
            var request = new DeleteTopicsRequestData().setTimeoutMs(kafka.timeoutMs());
            for (var topic : left) request.topics().add(new DeleteTopicState().setName(topic));
            var results = kafka.send(Call.of(request)).responses();
            boolean hasProgress = left.removeIf(topic -> results.find(topic).errorCode() == Errors.NONE.code());
            for (var result : results)
                if (!hasProgress || result.errorCode() != Errors.THROTTLING_QUOTA_EXCEEDED.code())
                    ClientException.check(result.errorCode(), result.errorMessage(), "topic " + result.name());
        }
    }
}
