package io.millrace.link.duty;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.mirror.MirrorTroubles;
import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkReport;
import io.millrace.link.query.ReplicaReport;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.millrace.model.link.PartitionStatus;
import io.millrace.model.link.Trouble;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Puts the status of a link together on any node: from the metadata, the leaders of its mirrors, and the node
/// that is responsible for it.
public final class LinkStatuses {

    private static final Trouble NO_ANSWER = Trouble.passing("the partition waits for an answer of the source");
    private static final ReplicaReport.Copy UNKNOWN = new ReplicaReport.Copy(-1, -1, null, null);

    private final ClusterImage image;
    private final Link link;
    private final Map<PartitionId, ReplicaReport> leaders;

    private LinkStatuses(ClusterImage image, Link link, Map<PartitionId, ReplicaReport> leaders) {
        this.image = image;
        this.link = link;
        this.leaders = leaders;
    }

    public static Promise<LinkStatus> of(LocalCluster cluster, Link known) {
        var image = cluster.image();
        var link = image.links().find(known.id()).orElse(known);
        var mirrors = MirroredTopic.of(image, link.id(), state -> state != MirrorState.RECEIVING);
        var findings = findings(cluster, link);
        var ids = Stream.concat(mirrors.stream(), MirroredTopic.delayLogOf(image, link.id()).stream())
                .map(MirroredTopic::id)
                .toList();
        return cluster.replicasOf(ids)
                .flatMap(replicas -> findings.map(
                        found -> new LinkStatuses(image, link, replicas.leaders()).status(mirrors, found)));
    }

    /// Groups wait at their coordinators, so the other nodes are asked too.
    private static Promise<LinkReport.Findings> findings(LocalCluster cluster, Link link) {
        var responsible = LinkDuties.responsibleNode(cluster.image(), link);
        if (responsible.isEmpty())
            return Promise.completed(LinkReport.Findings.of(Trouble.passing("no node is active")));
        var query = new LinkQuery.OfFindings(link.id());
        var all = cluster.ask(responsible.get(), query, LinkReport.Findings.class)
                .orElse(failure -> LinkReport.Findings.of(Trouble.passing(failure.message())));
        for (int node : cluster.nodes()) {
            if (node == responsible.get() || link.spec().isBridge()) continue;
            var asked = cluster.ask(node, query, LinkReport.Findings.class);
            all = all.flatMap(
                    known -> asked.map(found -> known.with(found.troubles())).orElse(_ -> known));
        }
        return all;
    }

    private LinkStatus status(List<MirroredTopic> topics, LinkReport.Findings findings) {
        var mirrors = topics.stream()
                .map(topic -> new MirrorStatus(
                        topic.name(),
                        topic.origin().topic(),
                        topic.state(),
                        topic.mirror().savedTopic(),
                        topic.partitions().stream()
                                .map(id -> partition(topic, id))
                                .toList()))
                .toList();
        var state = state(topics.stream().map(MirroredTopic::state).toList());
        var rollback = link.promotion().rollbackReason();
        boolean isRolledBack =
                !rollback.isEmpty() && link.mode() != Link.Mode.ENDED && state != LinkStatus.State.REVERSING;
        return new LinkStatus(
                link.name(),
                link.spec(),
                link.source().clusterId(),
                state,
                link.spec().isBridge() ? findings.lag() : Lag.sum(lag(mirrors), lagWithoutMirror(findings)),
                isRolledBack ? "the last promotion was rolled back: " + rollback : findings.progress(),
                Stream.concat(findings.troubles().stream(), delayLogTrouble().stream())
                        .toList(),
                mirrors);
    }

    /// The mirror of the source's delayed records is not listed, so its first trouble counts as a trouble of the link.
    private Optional<Trouble> delayLogTrouble() {
        var log = MirroredTopic.delayLogOf(image, link.id())
                .filter(_ -> link.mode() != Link.Mode.ENDED)
                .orElse(null);
        if (log == null) return Optional.empty();
        return log.partitions().stream()
                .flatMap(id -> Stream.ofNullable(trouble(log, image.links().partition(id), leaders.get(id))))
                // the listed mirrors say that too
                .filter(trouble -> !trouble.equals(NO_ANSWER))
                .findFirst()
                .map(trouble -> new Trouble(
                        "delayed records are not copied: " + trouble.reason(),
                        trouble.remedy().isEmpty()
                                ? ""
                                : "`millrace topic delete %s` copies them anew, and gives up those that the source has lost"
                                        .formatted(log.name())));
    }

    private LinkStatus.State state(List<MirrorState> mirrors) {
        if (link.mode() == Link.Mode.ENDED)
            return mirrors.contains(MirrorState.FAILED_OVER) ? LinkStatus.State.FAILED_OVER : LinkStatus.State.PROMOTED;
        if (link.isPaused()) return LinkStatus.State.PAUSED;
        if (mirrors.stream().anyMatch(MirrorState::isPromoting)) return LinkStatus.State.PROMOTING;
        if (mirrors.stream().anyMatch(MirrorState::isRewinding)) return LinkStatus.State.REVERSING;
        return link.mode() == Link.Mode.FORWARDING ? LinkStatus.State.FORWARDING : LinkStatus.State.COPYING;
    }

    /// The lag of the selected topics that have no mirror. Older nodes do not tell if they have looked.
    private @Nullable Lag lagWithoutMirror(LinkReport.Findings findings) {
        if (findings.troubles().stream()
                .anyMatch(trouble -> trouble.uncopiedTopic().isPresent())) return null;
        return image.level().includes(ClusterLevel.UNDO) ? findings.lag() : Lag.NONE;
    }

    /// Without a mirror, nothing says that the source has nothing to copy.
    private static @Nullable Lag lag(List<MirrorStatus> mirrors) {
        var copying =
                mirrors.stream().filter(mirror -> !mirror.state().isDetached()).toList();
        var sum = copying.isEmpty() ? null : Lag.NONE;
        for (var mirror : copying) sum = Lag.sum(sum, mirror.lag());
        return sum;
    }

    private PartitionStatus partition(MirroredTopic topic, PartitionId id) {
        var stored = image.links().partition(id);
        var fork = stored.fork();
        if (topic.state().isDetached() && stored.isComplete() && fork != null)
            return new PartitionStatus(
                    PartitionStatus.State.WRITABLE,
                    fork.offset(),
                    fork.sourceEnd(),
                    fork.contactMs(),
                    null,
                    null,
                    fork.transactions());
        var leader = leaders.get(id);
        var copy = leader == null ? UNKNOWN : Objects.requireNonNullElse(leader.copy(), UNKNOWN);
        var trouble = trouble(topic, stored, leader);
        var state =
                copy.lag() == null || trouble != null ? PartitionStatus.State.WAITING : PartitionStatus.State.COPYING;
        if (link.isPaused() && !topic.state().isDetached()) state = PartitionStatus.State.PAUSED;
        if (trouble != null && !trouble.remedy().isEmpty()) state = PartitionStatus.State.STOPPED;
        long committedEnd = leader == null ? -1 : leader.committedEnd();
        return new PartitionStatus(
                state, committedEnd, copy.sourceEnd(), copy.contactMs(), copy.lag(), trouble, List.of());
    }

    private @Nullable Trouble trouble(MirroredTopic topic, MirrorPartition stored, @Nullable ReplicaReport leader) {
        if (stored.stop() != null && topic.state().isCopying())
            return MirrorTroubles.of(link.name(), topic.name(), stored.stop());
        if (leader == null) return Trouble.passing("the partition has no leader that answers");
        if (topic.state().isDetached())
            return leader.isSettled() ? leader.trouble() : Trouble.passing("the partition waits for its replicas");
        if (leader.trouble() != null
                || leader.lag() != null
                || link.isPaused()
                || !topic.state().isCopying()) return leader.trouble();
        return NO_ANSWER;
    }
}
