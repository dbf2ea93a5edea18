package io.millrace.link.cutover;

import static io.millrace.wire.operation.DelayedRecordsOperation.DELAYED_PURGE;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.link.cluster.GroupRequests;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.connection.Call;
import io.millrace.link.query.LinkReport;
import io.millrace.link.query.ReplicaReport;
import io.millrace.link.sync.OffsetLimits;
import io.millrace.link.sync.OffsetWriter;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Links;
import io.millrace.metadata.image.MirrorPartition.Fork;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Task;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.link.MirrorState;
import io.millrace.wire.operation.DelayedRecordsOperation;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Takes the mirrors of a link that still have records of their own to [MirrorState#COPYING].
///
/// Invariant: copying begins only when every replica has truncated. Both clusters may have used the same leader
/// epochs after the fork, so a replica that came later could not find out where its log differs.
///
/// @param snapshot null while the source does not answer
public record Rewind(
        LocalCluster cluster, Link link, @Nullable SourceSnapshot snapshot) {

    /// Tries to take each mirror to its next state. A failure says what the first mirror waits for.
    public Task<List<ControllerResponse>> step() {
        var image = cluster.image();
        var mirrors = MirroredTopic.of(image, link.id(), MirrorState::isRewinding);
        return cluster.replicasOf(MirroredTopic.ids(mirrors)).then(replicas -> {
            var byTopic = replicas.all().stream()
                    .collect(
                            Collectors.groupingBy(replica -> replica.partition().topicId()));
            var truncating = mirrors.stream()
                    .filter(mirror -> mirror.state() == MirrorState.TRUNCATING)
                    .toList();
            var offsets = handOverOffsets(image, truncating);
            return Task.collect(mirrors, mirror -> {
                var ofMirror = new LinkReport.Replicas(byTopic.getOrDefault(mirror.id(), List.of()));
                return switch (mirror.state()) {
                    case REVERSING -> save(mirror, ofMirror, image.links());
                    case TRUNCATING ->
                        offsets.then(_ -> purgeDelayed(mirror)).then(_ -> removeRecords(mirror, ofMirror.all()));
                    default -> removeRecords(mirror, ofMirror.all());
                };
            });
        });
    }

    /// The open transactions of a diverged mirror belong to its source, and would never end here.
    private Task<ControllerResponse> save(MirroredTopic mirror, LinkReport.Replicas replicas, Links links) {
        var leaders = replicas.leaders();
        boolean hasOwnRecords = false;
        for (var id : mirror.partitions()) {
            var stored = links.partition(id);
            if (stored.fork() == null) continue;
            var leader = leaders.get(id);
            if (leader == null || !leader.isSettled())
                return Task.failed("%s-%d waits for its replicas".formatted(mirror.name(), id.index()));
            if (leader.hasOpenTransaction() && stored.stop() == null)
                return Task.failed("%s-%d waits for the end of the transaction from offset %d"
                        .formatted(mirror.name(), id.index(), leader.stableEnd()));
            hasOwnRecords |= leader.committedEnd() > stored.fork().offset()
                    || (stored.fork().delayedEnd() != Fork.ALL_DELAYED && mirror.hasDelays(cluster.image()));
        }
        return hasOwnRecords
                ? advance(
                        mirror, MirrorState.SAVING, mirror.topic().partitions().size())
                : removeRecords(mirror, replicas.all());
    }

    /// The new source has the records that wait here, or they are saved.
    private Task<?> purgeDelayed(MirroredTopic mirror) {
        if (!mirror.hasDelays(cluster.image()) || !cluster.image().links().isReadOnly(mirror.id())) return Task.done();
        var purge = new DelayedRecordsOperation.Question(
                mirror.name(), mirror.id(), DelayedRecordsOperation.ALL_LOGS, new DelayedQuery.Purge());
        var call = Call.of(DELAYED_PURGE.request(purge), purge.version(), purge.version(), ApiMessage.class);
        return cluster.send(cluster.nodeId(), call)
                .then(response -> DELAYED_PURGE.answerOrFailure(response) instanceof DelayedAnswer.Failed failed
                        ? Task.failed(failed.reason())
                        : Task.done());
    }

    /// The next step of a truncation, or of a new copy where that is impossible. Nothing is removed while a
    /// replica is
    /// missing, so until then a failover finds the topic whole.
    private Task<ControllerResponse> removeRecords(MirroredTopic mirror, List<ReplicaReport> replicas) {
        int sourcePartitions = snapshot == null
                ? 0
                : snapshot.metadata()
                        .find(mirror.origin())
                        .map(topic -> topic.partitions().size())
                        .orElse(0);
        boolean isImpossible =
                replicas.stream().anyMatch(replica -> replica.truncation() == ReplicaReport.Truncation.IMPOSSIBLE);
        boolean hasOwnPartitions = sourcePartitions > 0
                && sourcePartitions < mirror.topic().partitions().size();
        if (isImpossible || hasOwnPartitions || mirror.state() == MirrorState.ARCHIVING)
            return copyAnew(mirror, sourcePartitions);
        boolean isTruncating = mirror.state() == MirrorState.TRUNCATING;
        if (!isTruncating && sourcePartitions == 0 && mayHaveOwnPartitions(mirror))
            return Task.failed(mirror.name() + " may have more partitions than its source, and waits for it");
        var ready = replicas.stream()
                .filter(replica -> !isTruncating || replica.truncation() == ReplicaReport.Truncation.NONE)
                .collect(Collectors.groupingBy(
                        ReplicaReport::partition, Collectors.mapping(ReplicaReport::node, Collectors.toSet())));
        for (var id : mirror.partitions())
            for (int node : mirror.topic().partitions().get(id.index()).replicas())
                if (!ready.getOrDefault(id, Set.of()).contains(node))
                    return Task.failed("%s-%d waits until node %d has truncated it; if that node is lost, remove it"
                            .formatted(mirror.name(), id.index(), node));
        return advance(mirror, isTruncating ? MirrorState.COPYING : MirrorState.TRUNCATING, 0);
    }

    /// The source may be lost during the new copy, so all records are archived first. That includes a truncation
    /// which an upload has made impossible at the last moment.
    ///
    /// @param sourcePartitions 0 while the source does not answer
    private Task<ControllerResponse> copyAnew(MirroredTopic mirror, int sourcePartitions) {
        if (mirror.state() != MirrorState.ARCHIVING)
            return advance(
                    mirror, MirrorState.ARCHIVING, mirror.topic().partitions().size());
        if (sourcePartitions == 0)
            return Task.failed(mirror.name() + " has to be copied anew, and waits for its source");
        return advance(mirror, MirrorState.COPYING, sourcePartitions);
    }

    /// A reversal gives such a fork to the partitions that the source does not name.
    private boolean mayHaveOwnPartitions(MirroredTopic mirror) {
        var last = cluster.image().links().partition(mirror.partitions().getLast());
        var fork = last.fork();
        return last.stop() == null && fork != null && fork.offset() == 0 && fork.sourceEnd() < 0;
    }

    /// Moves the offsets of local groups back to the forks, and lets the offsets of the source replace them.
    private Task<List<Boolean>> handOverOffsets(ClusterImage image, List<MirroredTopic> mirrors) {
        var coordinators = image.topic(TopicNameRules.CONSUMER_OFFSETS)
                .map(Topic::partitions)
                .orElse(List.of());
        if (mirrors.isEmpty() || coordinators.isEmpty()) return Task.of(List.of());
        if (!coordinators.stream().allMatch(PartitionState::hasLeader))
            return Task.failed("some groups have no coordinator");
        var limits = OffsetLimits.atForks(image, mirrors);
        return GroupRequests.listAll(cluster).then(groups -> Task.collect(groups, group -> handOver(group, limits)));
    }

    private Task<Boolean> handOver(GroupRequests.ListedGroup group, OffsetLimits limits) {
        var name = group.name();
        return GroupRequests.offsets(cluster, group, limits::covers, !group.isShareGroup())
                .map(limits::translate)
                .then(offsets -> group.isShareGroup()
                        ? OffsetWriter.setStartOffsets(cluster, name, offsets)
                                .then(isWritten -> isWritten
                                        ? Task.done()
                                        : Task.failed("share group " + name + " has members here: stop them"))
                        : OffsetWriter.commit(cluster, name, offsets, CommittedOffset.HANDED_TO_LINK));
    }

    /// @param partitions of the topic that the step creates; 0 for none
    private Task<ControllerResponse> advance(MirroredTopic mirror, MirrorState next, int partitions) {
        var creation = partitions == 0
                ? null
                : new LinkCommand.Creation(cluster.newId(), partitions, cluster.creationDefaults());
        return cluster.change(new LinkCommand.AdvanceRewind(link.id(), mirror.id(), mirror.state(), next, creation));
    }
}
