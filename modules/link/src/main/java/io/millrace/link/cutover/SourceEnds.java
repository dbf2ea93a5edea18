package io.millrace.link.cutover;

import io.millrace.link.cluster.LinkQueries;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkReport;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.metadata.image.Export;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// Finds where the sources of mirrors end. The results are by the partitions of the mirrors.
public record SourceEnds(
        LocalCluster cluster, SourceCluster source, Link link, SourceSnapshot snapshot, List<MirroredTopic> mirrors) {

    /// Fences a source that can be fenced. Then it fails until the ends are final.
    Task<Map<PartitionId, Long>> fenceAndFind() {
        for (var mirror : mirrors)
            if (snapshot.metadata()
                    .find(mirror.origin())
                    .filter(topic -> topic.partitions().size()
                            == mirror.topic().partitions().size())
                    .isEmpty()) return otherPartitions(mirror);
        return only(true)
                .fence()
                .then(ends -> only(false).find().onSuccess(ends::putAll).map(_ -> ends));
    }

    boolean areAllFenced() {
        return mirrors.stream().allMatch(this::canBeFenced);
    }

    boolean isAnyFenced() {
        return mirrors.stream().anyMatch(this::canBeFenced);
    }

    /// No fence stops the link of a source that is a mirror itself.
    private boolean canBeFenced(MirroredTopic mirror) {
        var theirs = snapshot.report().mirrors().get(mirror.origin().topicId());

        return snapshot.hasLinks() && (theirs == null || theirs.mirror().state().isDetached());
    }

    private SourceEnds only(boolean areFenced) {
        var selected = mirrors.stream()
                .filter(mirror -> canBeFenced(mirror) == areFenced)
                .toList();
        return new SourceEnds(cluster, source, link, snapshot, selected);
    }

    private Task<Map<PartitionId, Long>> fence() {
        if (mirrors.isEmpty()) return Task.of(new HashMap<>());
        var exports = new TreeMap<Uuid, Export>();
        var holding = new Export(
                link.id(), cluster.image().clusterId(), link.promotion().attempt(), Export.Fence.HOLDING, List.of(0L));
        for (var mirror : mirrors) exports.put(mirror.origin().topicId(), holding);
        return LinkQueries.ask(source::sendToAny, new LinkQuery.SetExports(exports), LinkReport.Replicas.class)
                .then(replicas -> {
                    var leaders = replicas.leaders();
                    var ends = new HashMap<PartitionId, Long>();
                    for (var mirror : mirrors) {
                        var topic = mirror.origin().topicId();
                        if (replicas.all().isEmpty()) return Task.failed("the source does not confirm the fence");
                        if (leaders.containsKey(new PartitionId(
                                topic, mirror.topic().partitions().size()))) return otherPartitions(mirror);
                        for (var id : mirror.partitions()) {
                            var leader = leaders.get(new PartitionId(topic, id.index()));
                            if (leader == null || !leader.isSettled())
                                return Task.failed("the source has not committed all of %s-%d"
                                        .formatted(mirror.origin().topic(), id.index()));
                            ends.put(id, leader.committedEnd());
                        }
                    }
                    return Task.of(ends);
                });
    }

    private static <T> Task<T> otherPartitions(MirroredTopic mirror) {
        return Task.failed(mirror.name() + " does not have the same partitions as its source");
    }

    /// The high watermarks of all partitions that the sources have.
    public Task<Map<PartitionId, Long>> find() {
        var addresses = new LinkedHashMap<PartitionId, PartitionAddress>();
        for (var mirror : mirrors)
            snapshot.metadata()
                    .find(mirror.origin())
                    .ifPresent(topic -> topic.partitions()
                            .forEach(address -> addresses.put(new PartitionId(mirror.id(), address.index()), address)));
        return PartitionRequests.offsets(source, List.copyOf(addresses.values()), PartitionRequests.LATEST)
                .map(offsets -> {
                    var ends = new LinkedHashMap<PartitionId, Long>();
                    addresses.forEach((id, address) -> ends.put(id, offsets.getOrDefault(address.name(), -1L)));
                    return ends;
                });
    }
}
