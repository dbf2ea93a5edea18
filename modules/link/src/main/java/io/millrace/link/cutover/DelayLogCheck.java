package io.millrace.link.cutover;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.mirror.DelayLogReplay;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Checks that a promotion leaves no delayed record behind. The source is fenced by then, so all that waits for
/// the promoted topics is before the ends that its log of delayed records has at the first check.
final class DelayLogCheck {

    private final LocalCluster cluster;
    private final SourceCluster source;
    private final Link link;
    private @Nullable Map<TopicPartition, Long> sourceEnds;

    DelayLogCheck(LocalCluster cluster, SourceCluster source, Link link) {
        this.cluster = cluster;
        this.source = source;
        this.link = link;
    }

    /// The topics have got further records.
    void reset() {
        sourceEnds = null;
    }

    /// Fails while something is missing.
    Task<?> run(List<MirroredTopic> mirrors) {
        var targets = mirrors.stream()
                .filter(mirror -> mirror.hasDelays(cluster.image()))
                .flatMap(mirror -> mirror.partitions().stream()
                        .map(id -> new PartitionId(mirror.origin().topicId(), id.index())))
                .toList();
        if (targets.isEmpty()) return Task.done();
        return (sourceEnds == null ? findSourceEnds() : Task.of(sourceEnds)).then(ends -> {
            sourceEnds = ends;
            if (ends.isEmpty()) return Task.done();
            var copy = MirroredTopic.delayLogOf(cluster.image(), link.id()).orElse(null);
            if (copy == null) return notCopied();
            var byLog = targets.stream()
                    .collect(Collectors.groupingBy(
                            target -> DelayLogReplay.logOf(copy.topic(), target),
                            LinkedHashMap::new,
                            Collectors.toList()));
            return Task.collect(byLog.entrySet(), entry -> check(entry.getKey(), entry.getValue(), ends));
        });
    }

    /// Empty if no record was ever delayed.
    private Task<Map<TopicPartition, Long>> findSourceEnds() {
        return source.metadata(List.of(TopicNameRules.DELAYED_RECORDS)).then(metadata -> {
            var log = metadata.topics().get(TopicNameRules.DELAYED_RECORDS);
            if (log == null || log.code() == Errors.UNKNOWN_TOPIC_OR_PARTITION) return Task.of(Map.of());
            if (log.code() != Errors.NONE)
                return Task.failed("the source answers %s for %s".formatted(log.code(), log.name()));
            return PartitionRequests.offsets(source, log.partitions(), PartitionRequests.LATEST);
        });
    }

    /// The log learns the outcome of a transaction after the topic does.
    private Task<?> check(PartitionAddress log, List<PartitionId> targets, Map<TopicPartition, Long> ends) {
        long needed = ends.getOrDefault(new TopicPartition(TopicNameRules.DELAYED_RECORDS, log.index()), 0L);
        return PartitionRequests.offset(cluster, log, PartitionRequests.LATEST)
                .then(end -> end < needed
                        ? notCopied()
                        : DelayLogReplay.of(cluster, log)
                                .then(replay -> targets.stream().anyMatch(replay::hasOpenTransaction)
                                        ? notCopied()
                                        : Task.done()));
    }

    private static Task<?> notCopied() {
        return Task.failed("the delayed records are not all copied yet");
    }
}
