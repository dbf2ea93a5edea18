package io.millrace.link.sync;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Waits a moment until the compacted mirrors of a link have what their source has now. A group without offsets may
/// keep its positions in such a topic, as Kafka Connect does.
record TableCatchUp(LocalCluster cluster, SourceCluster source, SourceSnapshot snapshot) {

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_POLLS = 15;

    /// Completes with whether they have caught up.
    Task<Boolean> run(TopicPlan plan) {
        var tables = plan.topics().stream()
                .filter(topic -> topic.settings().isCompacted())
                .toList();
        var mirrors = tables.stream()
                .flatMap(topic -> Stream.ofNullable(topic.mirror()))
                .toList();
        if (mirrors.size() < tables.size()) return Task.of(false);
        var ids = new LinkedHashMap<PartitionAddress, PartitionId>();
        for (var mirror : mirrors)
            for (var address :
                    snapshot.metadata().find(mirror.origin()).orElseThrow().partitions())
                ids.put(address, new PartitionId(mirror.id(), address.index()));
        return PartitionRequests.offsets(source, List.copyOf(ids.keySet()), PartitionRequests.LATEST)
                .then(found -> {
                    var ends = new HashMap<PartitionId, Long>();
                    ids.forEach((address, id) -> ends.put(id, found.getOrDefault(address.name(), 0L)));
                    return await(MirroredTopic.ids(mirrors), ends, MAX_POLLS).asTask();
                });
    }

    private Promise<Boolean> await(List<Uuid> topics, Map<PartitionId, Long> ends, int pollsLeft) {
        return cluster.replicasOf(topics).flatMap(replicas -> {
            replicas.leaders().forEach((id, leader) -> {
                if (leader.committedEnd() >= ends.getOrDefault(id, 0L)) ends.remove(id);
            });
            return ends.isEmpty() || pollsLeft == 0
                    ? Promise.completed(ends.isEmpty())
                    : cluster.after(POLL_NS).flatMap(_ -> await(topics, ends, pollsLeft - 1));
        });
    }
}
