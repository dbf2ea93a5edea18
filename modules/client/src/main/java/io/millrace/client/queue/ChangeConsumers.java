package io.millrace.client.queue;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Step;
import io.millrace.config.TopicSettings;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;

/// Adds a queue to `retention.consumers` of a topic, or removes it. The cluster edits the list, so that queues
/// that are created at the same time do not drop each other.
record ChangeConsumers(String topic, String queue, boolean isAdded) implements Step {

    @Override
    public String description() {
        return "%s the records of topic %s for queue %s".formatted(isAdded ? "keep" : "no longer keep", topic, queue);
    }

    @Override
    public List<Permission> permissions() {
        return List.of(Permission.onTopic(Operation.ALTER_CONFIGS, topic));
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        // an earlier step may create the topic
        if (QueueTopic.find(kafka, topic).exists()) send(kafka, true);
    }

    @Override
    public List<Effect> effects() {
        return isAdded ? List.of() : List.of(new Effect.ConsumerRemoved(topic, queue));
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        send(kafka, false);
    }

    private void send(RequestSender kafka, boolean validateOnly) throws IOException, InterruptedException {
        var resource = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(topic);
        resource.configs()
                .add(new AlterableConfig()
                        .setName(TopicSettings.RETENTION_CONSUMERS.name())
                        .setValue(queue)
                        .setConfigOperation((isAdded ? OpType.APPEND : OpType.SUBTRACT).id()));
        var request = new IncrementalAlterConfigsRequestData().setValidateOnly(validateOnly);
        request.resources().add(resource);
        var result = kafka.send(Call.of(request)).responses().getFirst();
        ClientException.check(result.errorCode(), result.errorMessage(), Subject.topic(topic));
    }
}
