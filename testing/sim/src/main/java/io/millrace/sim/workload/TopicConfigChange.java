package io.millrace.sim.workload;

import io.millrace.sim.InvariantViolation;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// A change of one config of a topic, which is retried until it succeeds. Runs on the client's event loop.
record TopicConfigChange(SimKafkaClient client, TopicHistory history, String name, String value) {

    private static final int ALTER_CONFIGS = 1;
    private static final int REQUEST_TIMEOUT_MS = 5_000;
    private static final byte TOPIC = 2;

    /// Runs `onDone` when the change is acknowledged.
    void send(Runnable onDone) {
        var register = history.configModel().register(name);
        var write = register.startWrite(value, client.nowNs());
        var settings = new AlterableConfigCollection();
        settings.add(new AlterableConfig().setName(name).setValue(value));
        var resources = new AlterConfigsResourceCollection();
        resources.add(new AlterConfigsResource()
                .setResourceType(TOPIC)
                .setResourceName(history.topic())
                .setConfigs(settings));
        client.<IncrementalAlterConfigsResponseData>send(
                        client.randomNode(),
                        new IncrementalAlterConfigsRequestData().setResources(resources),
                        ALTER_CONFIGS,
                        REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    var code = result.map(response -> Errors.forCode(
                                    response.responses().getFirst().errorCode()))
                            .orElse(Errors.REQUEST_TIMED_OUT);
                    if (code == Errors.NONE) {
                        register.onAcknowledged(write, client.nowNs());
                        onDone.run();
                    } else if (TopicAdmin.UNKNOWN_OUTCOME.contains(code)) {
                        client.schedule(50 + client.random().nextInt(200), () -> send(onDone));
                    } else {
                        throw new InvariantViolation(
                                "M1", "setting %s of topic %s failed with %s".formatted(name, history.topic(), code));
                    }
                });
    }
}
