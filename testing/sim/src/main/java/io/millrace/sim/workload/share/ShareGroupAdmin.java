package io.millrace.sim.workload.share;

import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.CoordinatorLocator;
import io.millrace.sim.workload.RetriableErrors;
import io.millrace.sim.workload.SimKafkaClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopicCollection;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Configures a share group, reads how far it is, and resets its offsets. Runs on the client's event loop.
final class ShareGroupAdmin {

    private static final int ALTER_CONFIGS = 1;
    private static final int DESCRIBE_OFFSETS = 1;
    private static final int ALTER_OFFSETS = 0;
    private static final int REQUEST_TIMEOUT_MS = 5_000;

    /// Nodes give up a reset earlier.
    private static final int RESET_TIMEOUT_MS = 20_000;

    private static final long RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final RetriableErrors CONFIG_ERRORS =
            RetriableErrors.of(Errors.REQUEST_TIMED_OUT, Errors.NOT_CONTROLLER);

    private static final RetriableErrors GROUP_ERRORS =
            RetriableErrors.of(Errors.COORDINATOR_LOAD_IN_PROGRESS).plus(CoordinatorLocator.COORDINATOR_CHANGED);

    /// The group still has members, or a node cannot reach a coordinator.
    private static final RetriableErrors RESET_ERRORS = GROUP_ERRORS.plus(
            Set.of(Errors.NON_EMPTY_GROUP, Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.FENCED_STATE_EPOCH));

    private final SimKafkaClient client;
    private final String name;
    private final Map<String, String> configs;
    private final CoordinatorLocator coordinator;

    ShareGroupAdmin(SimKafkaClient client, String name, Map<String, String> configs) {
        this.client = client;
        this.name = name;
        this.configs = configs;
        this.coordinator = new CoordinatorLocator(client, name);
    }

    /// Sets the configs of the group; retries until that succeeds.
    Promise<Boolean> configure() {
        var configured = new Promise<Boolean>();
        configure(configured);
        return configured;
    }

    private void configure(Promise<Boolean> configured) {
        var settings = new AlterableConfigCollection();
        configs.forEach(
                (key, value) -> settings.add(new AlterableConfig().setName(key).setValue(value)));
        var resources = new AlterConfigsResourceCollection();
        resources.add(new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.GROUP.id())
                .setResourceName(name)
                .setConfigs(settings));
        var request = new IncrementalAlterConfigsRequestData().setResources(resources);
        client.<IncrementalAlterConfigsResponseData>send(
                        client.randomNode(), request, ALTER_CONFIGS, REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    var code = result.map(response -> response.responses().getFirst())
                            .map(response -> Errors.forCode(response.errorCode()))
                            .orElse(Errors.REQUEST_TIMED_OUT);
                    if (CONFIG_ERRORS.mustRetry(code, "configuring " + name))
                        client.loop().schedule(RETRY_DELAY_NS, () -> configure(configured));
                    else configured.complete(true);
                });
    }

    /// The group's start offsets in a topic, as far as they are known now.
    Promise<Map<Integer, Long>> startOffsets(String topic, int partitions) {
        var all = IntStream.range(0, partitions).boxed().toList();
        var ofTopic =
                new DescribeShareGroupOffsetsRequestTopic().setTopicName(topic).setPartitions(all);
        var group = new DescribeShareGroupOffsetsRequestGroup().setGroupId(name).setTopics(List.of(ofTopic));
        var request = new DescribeShareGroupOffsetsRequestData().setGroups(List.of(group));
        return coordinator
                .<DescribeShareGroupOffsetsResponseData>send(request, DESCRIBE_OFFSETS, REQUEST_TIMEOUT_MS)
                .map(result -> result.map(
                                response -> startOffsets(response.groups().getFirst()))
                        .orElse(Map.of()));
    }

    private Map<Integer, Long> startOffsets(DescribeShareGroupOffsetsResponseGroup response) {
        var code = Errors.forCode(response.errorCode());
        if (CoordinatorLocator.COORDINATOR_CHANGED.contains(code)) coordinator.invalidate();
        if (code == Errors.GROUP_ID_NOT_FOUND || GROUP_ERRORS.mustRetry(code, "describing " + name)) return Map.of();
        var offsets = new TreeMap<Integer, Long>();
        for (var partition : response.topics().getFirst().partitions()) {
            long offset = partition.startOffset();
            if (partition.errorCode() != Errors.NONE.code() || offset < 0) continue;
            offsets.put(partition.partitionIndex(), offset);
            if (partition.lag() < -1)
                throw new InvariantViolation("P3", "%s has a negative lag: %s".formatted(name, partition));
        }
        return offsets;
    }

    /// Resets the offsets of the group, which has no members; retries until that succeeds.
    ///
    /// @param offsets the new start offset of each partition
    /// @return whether a node may process one of the requests later
    Promise<Boolean> reset(String topic, Map<Integer, Long> offsets) {
        var done = new Promise<Boolean>();
        reset(topic, offsets, false, done);
        return done;
    }

    private void reset(String topic, Map<Integer, Long> offsets, boolean wasLost, Promise<Boolean> done) {
        var partitions = new ArrayList<AlterShareGroupOffsetsRequestPartition>();
        offsets.forEach((partition, offset) -> partitions.add(new AlterShareGroupOffsetsRequestPartition()
                .setPartitionIndex(partition)
                .setStartOffset(offset)));
        var topics = new AlterShareGroupOffsetsRequestTopicCollection();
        topics.add(new AlterShareGroupOffsetsRequestTopic().setTopicName(topic).setPartitions(partitions));
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(name).setTopics(topics);
        coordinator
                .<AlterShareGroupOffsetsResponseData>send(request, ALTER_OFFSETS, RESET_TIMEOUT_MS)
                .thenAccept(result -> {
                    boolean isLost = wasLost || result.isEmpty();
                    if (result.isPresent() && isReset(result.get())) done.complete(isLost);
                    else client.loop().schedule(RETRY_DELAY_NS, () -> reset(topic, offsets, isLost, done));
                });
    }

    /// Whether all partitions have their new offsets.
    private boolean isReset(AlterShareGroupOffsetsResponseData response) {
        var code = Errors.forCode(response.errorCode());
        if (CoordinatorLocator.COORDINATOR_CHANGED.contains(code)) coordinator.invalidate();
        if (RESET_ERRORS.mustRetry(code, "a reset of " + name)) return false;
        boolean isDone = true;
        for (var topic : response.responses())
            for (var partition : topic.partitions())
                isDone &= !RESET_ERRORS.mustRetry(Errors.forCode(partition.errorCode()), "a reset of " + name);
        return isDone;
    }
}
