package io.millrace.sim.workload;

import io.millrace.sim.InvariantViolation;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;

/// Checks at the end of the run that no acknowledged config change of a topic was lost (M1).
public final class TopicConfigWorkload implements Workload {

    private static final int DESCRIBE_CONFIGS = 4;
    private static final int REQUEST_TIMEOUT_MS = 2_000;
    private static final byte TOPIC = 2;
    private static final long RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /// How long a node may return old configs.
    private static final long MAX_STALENESS_NS = TimeUnit.SECONDS.toNanos(5);

    private final SimKafkaClient client;
    private final TopicHistory history;
    private long finishNs;
    private boolean isFinished;

    public TopicConfigWorkload(WorkloadContext context, TopicHistory history) {
        this.client = context.newClient();
        this.history = history;
    }

    @Override
    public void start() {}

    @Override
    public void finish() {
        finishNs = client.nowNs();
        client.loop().execute(this::describeConfigs);
    }

    private void describeConfigs() {
        long requestNs = client.nowNs();
        var resource = new DescribeConfigsResource().setResourceType(TOPIC).setResourceName(history.topic());
        var request = new DescribeConfigsRequestData().setResources(List.of(resource.setConfigurationKeys(null)));
        client.<DescribeConfigsResponseData>send(client.randomNode(), request, DESCRIBE_CONFIGS, REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    boolean isCorrect = result.map(
                                    response -> response.results().getFirst())
                            .filter(response -> checkConfigs(response, requestNs))
                            .isPresent();
                    if (isCorrect) isFinished = true;
                    else client.loop().schedule(RETRY_DELAY_NS, this::describeConfigs);
                });
    }

    private boolean checkConfigs(DescribeConfigsResult response, long requestNs) {
        var wrong = response.configs().stream()
                .filter(entry ->
                        !history.configModel().isValidRead(entry.name(), entry.value(), requestNs, client.nowNs()))
                .map(entry -> "%s=%s instead of %s"
                        .formatted(
                                entry.name(),
                                entry.value(),
                                history.configModel().register(entry.name())))
                .toList();
        var code = Errors.forCode(response.errorCode());
        if (code == Errors.NONE && wrong.isEmpty()) return true;
        if (requestNs < finishNs + MAX_STALENESS_NS) return false;
        throw new InvariantViolation(
                "M1", "%s has lost an acknowledged config change: %s %s".formatted(history.spec(), code, wrong));
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }

    @Override
    public String toString() {
        return "reading the configs of " + history.topic();
    }
}
