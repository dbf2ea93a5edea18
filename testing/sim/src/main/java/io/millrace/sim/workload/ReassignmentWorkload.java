package io.millrace.sim.workload;

import io.millrace.model.PartitionId;
import io.millrace.sim.InvariantViolation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// An administrator that moves random partitions to random nodes, those of internal topics too, and cancels some
/// of the moves. At the end, each partition must be where its last move was to bring it.
public final class ReassignmentWorkload implements Workload {

    private static final int METADATA = 12;
    private static final int REASSIGN = 1;
    private static final int REQUEST_TIMEOUT_MS = 5_000;
    private static final int MAX_REPLICAS = 4;

    /// With fewer, `min.insync.replicas` is 1 by default, so the loss of a disk may lose acknowledged records. It
    /// may even have happened before the partition moves, if the controller has not noticed yet.
    private static final int MIN_REPLICAS_IF_DISKS_ARE_LOST = 3;

    /// The change was not made, or its outcome is unknown; or the topic is gone, or a node has not joined yet.
    private static final Set<Errors> EXPECTED = Set.of(
            Errors.NONE,
            Errors.REQUEST_TIMED_OUT,
            Errors.NOT_CONTROLLER,
            Errors.NO_REASSIGNMENT_IN_PROGRESS,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.INVALID_REPLICA_ASSIGNMENT);

    private final SimKafkaClient client;
    private final int maxPauseMs;
    private final int minReplicas;

    /// The replicas that partitions are to have at the end.
    private final Map<PartitionId, List<Integer>> targets = new LinkedHashMap<>();

    /// Partitions with a request of unknown outcome: it may be carried out at any time.
    private final Set<PartitionId> uncertain = new HashSet<>();

    /// A partition, and the name of its topic when it was described.
    private record Described(PartitionId id, String topic) {}

    private boolean isFinishing;
    private boolean isRequestPending;
    private boolean areAllInPlace;

    /// @param mustSurviveLoss whether each partition keeps so many replicas that it can do without one
    public ReassignmentWorkload(WorkloadContext context, boolean mustSurviveLoss) {
        this.minReplicas = mustSurviveLoss ? MIN_REPLICAS_IF_DISKS_ARE_LOST : 1;
        this.client = context.newClient();
        this.maxPauseMs = 100 + client.random().nextInt(5_000);
    }

    @Override
    public void start() {
        schedule(1 + client.random().nextInt(maxPauseMs), this::requestTopics);
    }

    private void schedule(int ms, Runnable work) {
        client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    private void requestTopics() {
        if (isFinishing && areAllInPlace) return;
        client.<MetadataResponseData>send(
                        client.randomNode(), new MetadataRequestData().setTopics(null), METADATA, REQUEST_TIMEOUT_MS)
                .thenAccept(response -> {
                    var partitions =
                            response.map(ReassignmentWorkload::replicas).orElse(Map.of());
                    if (isFinishing) checkTargets(partitions);
                    else if (!partitions.isEmpty()) reassign(List.copyOf(partitions.keySet()));
                    start();
                });
    }

    private static Map<Described, List<Integer>> replicas(MetadataResponseData response) {
        var replicas = new LinkedHashMap<Described, List<Integer>>();
        for (var topic : response.topics()) {
            for (var partition : topic.partitions())
                replicas.put(
                        new Described(new PartitionId(topic.topicId(), partition.partitionIndex()), topic.name()),
                        partition.replicaNodes());
        }
        return replicas;
    }

    /// Deleted topics are missing in `partitions`, and need not be in place.
    private void checkTargets(Map<Described, List<Integer>> partitions) {
        areAllInPlace = !partitions.isEmpty()
                && !isRequestPending
                && partitions.entrySet().stream().allMatch(entry -> isInPlace(entry.getKey(), entry.getValue()));
    }

    private boolean isInPlace(Described partition, List<Integer> replicas) {
        return replicas.equals(targets.getOrDefault(partition.id(), replicas));
    }

    private void reassign(List<Described> partitions) {
        if (isRequestPending) return;
        isRequestPending = true;
        var partition = partitions.get(client.random().nextInt(partitions.size()));
        var target = client.random().nextInt(4) == 0 ? null : randomReplicas();
        targets.remove(partition.id());
        client.<AlterPartitionReassignmentsResponseData>send(
                        client.randomNode(), request(partition, target), REASSIGN, REQUEST_TIMEOUT_MS)
                .thenAccept(response -> {
                    isRequestPending = false;
                    var code = response.map(ReassignmentWorkload::errorOf).orElse(Errors.REQUEST_TIMED_OUT);
                    if (!EXPECTED.contains(code))
                        throw new InvariantViolation("M1", "moving %s failed with %s".formatted(partition, code));
                    client.simulation().trace(() -> "moving %s to %s: %s".formatted(partition, target, code));
                    if (TopicAdmin.UNKNOWN_OUTCOME.contains(code)) uncertain.add(partition.id());
                    boolean isCertain = code == Errors.NONE && !uncertain.contains(partition.id());
                    if (isCertain && target != null) targets.put(partition.id(), target);
                });
    }

    private List<Integer> randomReplicas() {
        var nodes = new ArrayList<Integer>();
        for (int id = 1; id <= client.nodes().size(); id++) nodes.add(id);
        int count = minReplicas + client.random().nextInt(MAX_REPLICAS - minReplicas + 1);
        while (nodes.size() > count) nodes.remove(/* index */ client.random().nextInt(nodes.size()));
        if (client.random().nextBoolean()) nodes.add(nodes.removeFirst());
        return List.copyOf(nodes);
    }

    private static AlterPartitionReassignmentsRequestData request(Described partition, @Nullable List<Integer> target) {
        var reassigned = new ReassignablePartition()
                .setPartitionIndex(partition.id().index())
                .setReplicas(target);
        return new AlterPartitionReassignmentsRequestData()
                .setTimeoutMs(REQUEST_TIMEOUT_MS)
                .setTopics(List.of(
                        new ReassignableTopic().setName(partition.topic()).setPartitions(List.of(reassigned))));
    }

    private static Errors errorOf(AlterPartitionReassignmentsResponseData response) {
        return Errors.forCode(
                response.errorCode() != 0
                        ? response.errorCode()
                        : response.responses()
                                .getFirst()
                                .partitions()
                                .getFirst()
                                .errorCode());
    }

    @Override
    public void finish() {
        isFinishing = true;
    }

    @Override
    public boolean isFinished() {
        return areAllInPlace;
    }

    @Override
    public String toString() {
        return "moving partitions to " + targets;
    }
}
