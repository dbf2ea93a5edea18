package io.millrace.broker.admin;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.quota.DiskQuota;
import io.millrace.model.LogDirStatus;
import io.millrace.model.Promise;
import io.millrace.model.retention.HeldRecords;
import io.millrace.queue.delay.DelayedAppends;
import io.millrace.replica.Partition;
import io.millrace.replica.Replica;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.ApiHandler;
import io.millrace.request.DiskUsage;
import io.millrace.request.RequestContext;
import io.millrace.wire.BuildInfo;
import io.millrace.wire.BuildInfoField;
import io.millrace.wire.CopiesField;
import io.millrace.wire.CopiesField.Copies;
import io.millrace.wire.HeldRecordsField;
import io.millrace.wire.LogDirStatusField;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// DescribeLogDirs, versions 1 to 5: the log directories of this node, their disk space, and the size of each
/// partition in them. The response also says which build the node runs.
public final class DescribeLogDirsHandler
        implements ApiHandler<DescribeLogDirsRequestData, DescribeLogDirsResponseData> {

    /// The size of one partition, as its shard reports it.
    ///
    /// @param offsetLag how many offsets it lacks if it is a copy that is to replace the partition; -1 if it is
    ///                  not
    /// @param held      the records that a group keeps from being deleted
    /// @param copies    the records that count for the disk quotas of other topics
    private record PartitionSize(
            Path logDir,
            String topic,
            int partition,
            long bytes,
            long offsetLag,
            Optional<HeldRecords> held,
            List<Copies> copies) {}

    private final Shards shards;
    private final Supplier<List<DiskUsage>> logDirs;

    /// @param logDirs the current state of each log directory
    public DescribeLogDirsHandler(Shards shards, Supplier<List<DiskUsage>> logDirs) {
        this.shards = shards;
        this.logDirs = logDirs;
    }

    @Override
    public Promise<DescribeLogDirsResponseData> handle(RequestContext context, DescribeLogDirsRequestData request) {
        if (!isAboutPartitions(request)) return Promise.completed(response(context, List.of()));
        var requested = requestedPartitions(request);
        var sizes = shards.collect(context.shard(), owner -> sizes(owner, requested), List::<PartitionSize>of);
        return sizes.map(all -> response(context, all));
    }

    private static List<PartitionSize> sizes(Shard shard, @Nullable Map<String, Set<Integer>> requested) {
        var sizes = new ArrayList<PartitionSize>();
        for (var partition : candidates(shard, requested))
            if (isRequested(partition, requested))
                sizes.add(size(
                        partition,
                        partition.logDir(),
                        partition.sizeBytes(),
                        -1,
                        partition instanceof Partition open
                                ? open.deletions().consumed().held()
                                : Optional.empty(),
                        copies(shard.image(), partition)));
        for (var copy : shard.futureReplicas())
            if (isRequested(copy.partition(), requested))
                sizes.add(size(
                        copy.partition(),
                        copy.logDir(),
                        copy.sizeBytes(),
                        copy.offsetLag(),
                        Optional.empty(),
                        List.of()));
        return sizes;
    }

    private static List<Replica> candidates(Shard shard, @Nullable Map<String, Set<Integer>> requested) {
        if (requested == null) return shard.replicas();
        return requested.keySet().stream()
                .flatMap(name -> shard.image().topic(name).stream())
                .flatMap(topic -> shard.replicas(topic.id()).stream())
                .toList();
    }

    private static PartitionSize size(
            Replica partition,
            Path logDir,
            long bytes,
            long offsetLag,
            Optional<HeldRecords> held,
            List<Copies> copies) {
        return new PartitionSize(logDir, partition.topic(), partition.id().index(), bytes, offsetLag, held, copies);
    }

    /// Only the leader reports them, so that they count once.
    private static List<Copies> copies(ClusterImage image, Replica partition) {
        if (!partition.isLeader()) return List.of();
        var copies = new ArrayList<Copies>();
        var sources =
                image.provenance().deadLetterSources(partition.id().topicId()).chargedTopics();
        if (!sources.isEmpty()) copies.add(new Copies(sources, partition.sizeBytes()));
        if (!(partition instanceof Partition open)) return copies;
        DelayedAppends.waitingBytes(open)
                .forEach((id, bytes) -> image.topic(id)
                        .ifPresent(topic -> copies.add(new Copies(DiskQuota.chargedTopics(image, topic), bytes))));
        return copies;
    }

    /// Otherwise the request is only about the disk: it is answered even if event loops wait for that disk.
    public static boolean isAboutPartitions(DescribeLogDirsRequestData request) {
        return request.topics() == null || !request.topics().isEmpty();
    }

    private static @Nullable Map<String, Set<Integer>> requestedPartitions(DescribeLogDirsRequestData request) {
        if (request.topics() == null) return null;
        var requested = new HashMap<String, Set<Integer>>();
        request.topics()
                .forEach(topic -> requested
                        .computeIfAbsent(topic.topic(), _ -> new HashSet<>())
                        .addAll(topic.partitions()));
        return requested;
    }

    private static boolean isRequested(Replica partition, @Nullable Map<String, Set<Integer>> requested) {
        return requested == null
                || requested
                        .getOrDefault(partition.topic(), Set.of())
                        .contains(partition.id().index());
    }

    private DescribeLogDirsResponseData response(RequestContext context, List<List<PartitionSize>> sizes) {
        var all = sizes.stream().flatMap(List::stream).toList();
        var results = logDirs.get().stream()
                .map(logDir -> result(context, logDir, all))
                .toList();
        var response = new DescribeLogDirsResponseData().setResults(results);
        BuildInfoField.write(BuildInfo.CURRENT, response, context.version());
        return response;
    }

    private static DescribeLogDirsResult result(RequestContext context, DiskUsage logDir, List<PartitionSize> sizes) {
        var topics = new TreeMap<String, DescribeLogDirsTopic>();
        for (var size : sizes) {
            if (!size.logDir().equals(logDir.dir())) continue;
            var partition = new DescribeLogDirsPartition()
                    .setPartitionIndex(size.partition())
                    .setPartitionSize(size.bytes())
                    .setOffsetLag(Math.max(0, size.offsetLag()))
                    .setIsFutureKey(size.offsetLag() >= 0);
            size.held().ifPresent(held -> HeldRecordsField.write(held, partition, context.version()));
            CopiesField.write(size.copies(), partition, context.version());
            topics.computeIfAbsent(size.topic(), name -> new DescribeLogDirsTopic().setName(name))
                    .partitions()
                    .add(partition);
        }
        boolean isFailed = logDir.status().state() == LogDirStatus.State.FAILED;
        var result = new DescribeLogDirsResult()
                .setErrorCode((isFailed ? Errors.KAFKA_STORAGE_ERROR : Errors.NONE).code())
                .setLogDir(logDir.dir().toString())
                .setTopics(new ArrayList<>(topics.values()))
                .setTotalBytes(logDir.totalBytes())
                .setUsableBytes(logDir.usableBytes());
        LogDirStatusField.write(logDir.status(), result, context.version());
        return result;
    }
}
