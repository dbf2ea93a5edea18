package io.millrace.client.storage;

import io.millrace.model.storage.PartitionStorage;
import io.millrace.model.storage.PartitionStorage.Tiering;
import io.millrace.model.storage.StorageAnswer.NodeStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// What a cluster has in its object store and on its disks, from the answers of its nodes.
///
/// @param silentNodes those that have not answered; the partitions that they lead are missing
public record StorageStatus(List<NodeStatus> nodes, List<Integer> silentNodes) {

    /// The list prices of S3 Standard in the United States, in dollars.
    private static final double PER_GIB_AND_MONTH = 0.023;
    private static final double PER_WRITE = 5 / 1e6;
    private static final double PER_READ = 0.4 / 1e6;
    private static final double MS_PER_MONTH = 365.25 * 86_400_000 / 12;

    /// The requests of a start are not typical, so they are spread over at least this time.
    private static final long MIN_UPTIME_MS = 600_000;

    /// The partitions of a topic together.
    ///
    /// @param pendingRecords how many offsets are not in the store yet; 0 if tiering is not on
    /// @param uploadLagMs    that of the slowest partition
    public record TopicStorage(
            String name,
            Tiering tiering,
            long localBytes,
            long remoteBytes,
            long objects,
            long pendingRecords,
            long uploadLagMs,
            List<PartitionStorage> partitions) {}

    public StorageStatus {
        nodes = List.copyOf(nodes);
        silentNodes = List.copyOf(silentNodes);
    }

    /// Empty if no node has a store.
    public Optional<String> location() {
        return nodes.stream()
                .map(NodeStatus::location)
                .filter(location -> !location.isEmpty())
                .findFirst();
    }

    public boolean isReadOnly() {
        return nodes.stream().anyMatch(NodeStatus::isReadOnly);
    }

    /// Why a node cannot use the store of the cluster; empty if it can, or if there is none.
    public Optional<String> problem(NodeStatus node) {
        if (node.location().equals(location().orElse("")))
            return Optional.of(node.problem()).filter(text -> !text.isEmpty());
        return Optional.of(
                node.location().isEmpty()
                        ? "it has no object store: start it with --object-store"
                        : "it has another object store, " + node.location());
    }

    /// When the newest backup of the metadata was taken, in milliseconds since 1970.
    public Optional<Long> backupMs() {
        return nodes.stream()
                .map(NodeStatus::backupWallMs)
                .filter(timeMs -> timeMs > 0)
                .max(Long::compare);
    }

    /// By name. If a partition has just changed its leader, and both have answered, the last answer counts.
    public List<TopicStorage> topics() {
        var byTopic = new TreeMap<String, TreeMap<Integer, PartitionStorage>>();
        for (var node : nodes)
            for (var partition : node.partitions())
                byTopic.computeIfAbsent(partition.topic(), _ -> new TreeMap<>()).put(partition.partition(), partition);
        return byTopic.values().stream()
                .map(partitions -> sum(List.copyOf(partitions.values())))
                .toList();
    }

    private static TopicStorage sum(List<PartitionStorage> partitions) {
        return new TopicStorage(
                partitions.getFirst().topic(),
                partitions.stream()
                        .map(PartitionStorage::tiering)
                        .min(Comparator.naturalOrder())
                        .orElseThrow(),
                partitions.stream().mapToLong(PartitionStorage::localBytes).sum(),
                partitions.stream().mapToLong(PartitionStorage::remoteBytes).sum(),
                partitions.stream().mapToLong(PartitionStorage::objects).sum(),
                partitions.stream().mapToLong(PartitionStorage::pendingRecords).sum(),
                partitions.stream()
                        .mapToLong(PartitionStorage::uploadLagMs)
                        .max()
                        .orElseThrow(),
                partitions);
    }

    /// What keeping so many bytes costs, in dollars a month.
    public static double storageCost(long bytes) {
        return bytes / (double) (1L << 30) * PER_GIB_AND_MONTH;
    }

    /// What the requests of all nodes cost at their rates since they started, in dollars a month.
    public double requestCost() {
        return nodes.stream()
                .map(NodeStatus::usage)
                .mapToDouble(usage -> (usage.writes() * PER_WRITE + usage.reads() * PER_READ)
                        * MS_PER_MONTH
                        / Math.max(MIN_UPTIME_MS, usage.uptimeMs()))
                .sum();
    }

    public long remoteBytes() {
        return topics().stream().mapToLong(TopicStorage::remoteBytes).sum();
    }
}
