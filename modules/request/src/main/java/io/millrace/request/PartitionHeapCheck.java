package io.millrace.request;

import io.millrace.config.ViewSettings;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.CreatedTopic;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.model.PartitionMemory;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/// Refuses new partitions for which the state of clients has left no memory in the [MemoryAccount]. The controller
/// does not know that state, so the node that gets the request takes itself as typical. An instance serves one
/// request, and counts what it has admitted.
public final class PartitionHeapCheck {

    /// The reason of a refusal, and what to do.
    public static final String REFUSAL =
            "Groups, producers and other state of clients leave no heap for these partitions."
                    + " Delete unused groups, queues or topics, or give all nodes a larger heap (MILLRACE_JVM_OPTS=-Xmx...).";

    private final ClusterImage image;
    private final MemoryAccount heap;
    private final int node;
    private final long replicaBytes;
    private long admittedBytes;

    public PartitionHeapCheck(Shard shard) {
        this.image = shard.image();
        this.heap = shard.memory();
        this.node = shard.nodeId();
        this.replicaBytes =
                shard.isDormancyOn() ? PartitionMemory.DORMANT_REPLICA_BYTES : PartitionMemory.ACTIVE_REPLICA_BYTES;
    }

    /// What the [MemoryAccount] counts for the partitions of a node. Moves and repairs can put more than their
    /// budget on a node, and that must not take all memory from its clients. Any thread.
    public static long sharedBytes(ClusterImage image, Shards shards) {
        var first = shards.all().getFirst();
        long logs = 0;
        for (var shard : shards.all()) logs += shard.logCount();
        var counts = image.partitionCounts();
        long bytes = PartitionMemory.dormantBytes(counts.replicas().getOrDefault(first.nodeId(), 0), counts.all())
                + logs * (PartitionMemory.ACTIVE_REPLICA_BYTES - PartitionMemory.DORMANT_REPLICA_BYTES);
        return Math.min(bytes, first.memory().heapBytes() * PartitionMemory.MAX_HEAP_PERCENT / 100);
    }

    /// Whether so many new partitions fit. Partitions that exceed their own budget are left to the controller,
    /// whose refusal says more.
    public boolean tryAdmit(int partitions, int replicationFactor) {
        if (partitions <= 0) return true;
        int nodes = Math.max(1, NodeSettings.countTakingReplicas(image));
        long replicas = Math.ceilDiv((long) partitions * Math.clamp(replicationFactor, 1, nodes), nodes);
        var counts = image.partitionCounts();
        long existing = counts.replicas().getOrDefault(node, 0);
        if (existing + replicas > PartitionMemory.maxReplicas(heap.heapBytes(), (long) counts.all() + partitions))
            return true;
        long bytes = admittedBytes + replicas * replicaBytes + partitions * PartitionMemory.METADATA_BYTES;
        if (!heap.admits(existing * replicaBytes, bytes)) return false;
        admittedBytes = bytes;
        return true;
    }

    /// Submits the topics that fit, and adds the refusals of the other topics to the controller's response.
    static Promise<ControllerResponse> submitIfFits(
            Shard caller, CreateTopics command, Function<CreateTopics, Promise<ControllerResponse>> submit) {
        var check = new PartitionHeapCheck(caller);
        var admitted = new ArrayList<NewTopic>();
        var refused = new ArrayList<CreatedTopic>();
        for (var topic : command.topics()) {
            if (check.tryAdmit(topic, command.defaults())) admitted.add(topic);
            else refused.add(new CreatedTopic(topic.name(), Errors.POLICY_VIOLATION, REFUSAL, null, Map.of()));
        }
        if (refused.isEmpty()) return submit.apply(command);
        if (admitted.isEmpty()) return Promise.completed(new TopicsCreated(refused));
        var rest = new CreateTopics(admitted, command.defaults(), command.seed(), command.validateOnly());
        return submit.apply(rest)
                .map(response -> response instanceof TopicsCreated(var created)
                        ? new TopicsCreated(Stream.concat(created.stream(), refused.stream())
                                .toList())
                        : response);
    }

    /// Internal topics are always admitted, views have no partitions, and the controller refuses existing topics.
    private boolean tryAdmit(NewTopic topic, CreationDefaults defaults) {
        if (TopicNameRules.isInternal(topic.name())
                || topic.setting(ViewSettings.SOURCE.name()) != null
                || image.readableTopic(topic.name()).isPresent()) return true;
        var assigned = topic.assignments();
        if (!assigned.isEmpty())
            return tryAdmit(assigned.size(), assigned.getFirst().replicas().size());
        return tryAdmit(
                topic.partitions() == -1 ? defaults.partitions() : topic.partitions(),
                topic.replicationFactor() == -1 ? defaults.replicationFactor() : topic.replicationFactor());
    }
}
