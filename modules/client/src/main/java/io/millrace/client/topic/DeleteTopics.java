package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Step;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;

/// Deletes topics with their records and views, in this order.
public record DeleteTopics(List<String> topics) implements Step {

    @Override
    public String description() {
        return topics.stream().map(topic -> "delete topic " + topic).collect(Collectors.joining("\n"));
    }

    @Override
    public List<Permission> permissions() {
        return topics.stream()
                .map(topic -> Permission.onTopic(Operation.DELETE, topic))
                .toList();
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        for (var topic : topics) {
            var request = new DeleteTopicsRequestData()
                    .setTimeoutMs(kafka.timeoutMs())
                    .setTopics(List.of(new DeleteTopicState().setName(topic)));
            for (var result : kafka.send(Call.of(request)).responses())
                ClientException.check(result.errorCode(), result.errorMessage(), "topic " + topic);
        }
    }
}
