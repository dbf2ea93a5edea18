package io.millrace.link.check;

import io.millrace.link.cluster.GroupOffset;
import io.millrace.link.cluster.GroupRequests;
import io.millrace.link.cluster.GroupRequests.ListedGroup;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.link.connection.SourceText;
import io.millrace.link.cutover.SourceEnds;
import io.millrace.link.cutover.StrayWrites;
import io.millrace.link.query.ReplicaReport;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.link.sync.TopicPlan;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.link.Difference;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.Uncopied;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/// Asks both clusters which selected records and offsets would stay behind if a link was promoted or deleted now.
/// The status does not tell: its lag is a sample, and it has nothing about offsets.
///
/// Invariant: the source is asked before this cluster, so what is copied meanwhile does not count.
public final class UncopiedCheck {

    /// Further findings are only counted.
    private static final int MAX_LISTED = 200;

    private final LocalCluster cluster;
    private final SourceCluster source;
    private final Link link;
    private final SourceSnapshot snapshot;
    private final TopicPlan plan;

    private UncopiedCheck(LocalCluster cluster, SourceCluster source, Link link, SourceSnapshot snapshot) {
        this.cluster = cluster;
        this.source = source;
        this.link = link;
        this.snapshot = snapshot;
        this.plan = new TopicPlan(link, snapshot, cluster.image());
    }

    /// A source that cannot be asked is a finding too.
    public static Promise<LinkAnswer> run(
            LocalCluster cluster, Link link, Result<SourceCluster> opened, LinkRequest.FindUncopied request) {
        return Sources.use(opened, source -> {
                    var timeout = cluster.loop().schedule(LinkCheck.TIMEOUT_NS, source::close);
                    return SourceSnapshot.take(source, link, cluster.image())
                            .then(snapshot -> {
                                var check = new UncopiedCheck(cluster, source, link, snapshot);
                                var promoted = request.promoted();
                                return promoted == null ? check.ofDeletion() : check.ofPromotion(promoted);
                            })
                            .andFinally(timeout::cancel);
                })
                .orElse(failure -> List.of(Uncopied.unknown(link.name(), failure.message())))
                .map(found -> new LinkAnswer.Left(shortened(link, found)));
    }

    /// A promotion copies the rest of its mirrors and of the offsets itself, or is rolled back.
    private Task<List<Uncopied>> ofPromotion(NamePatterns promoted) {
        var topics = plan.names().entrySet().stream()
                .filter(name -> promoted.matches(name.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        return all(List.of(
                Task.of(omittedTopics(promoted)),
                promoted.equals(NamePatterns.ALL) ? hiddenTopics() : Task.of(List.of()),
                groupCheck(topics).hiddenGroups().map(this::ofLink),
                groupCheck(topics).ownOffsets().map(this::ofLink)));
    }

    private Task<List<Uncopied>> ofDeletion() {
        boolean isCopying = link.mode() != Link.Mode.ENDED;
        return all(List.of(
                Task.of(omittedTopics(NamePatterns.ALL)),
                Task.of(missingMirrors()),
                isCopying ? hiddenTopics() : Task.of(List.of()),
                isCopying ? groupCheck(Set.of()).hiddenGroups().map(this::ofLink) : Task.of(List.of()),
                lastRecords(),
                strayRecords(),
                lastOffsets()));
    }

    private List<Uncopied> omittedTopics(NamePatterns selected) {
        return plan.troubles().stream()
                .filter(trouble -> trouble.uncopiedTopic()
                        .filter(topic -> selected.matches(topic) || selected.matches(TopicPlan.mirrorName(link, topic)))
                        .isPresent())
                .map(trouble -> ofLink(trouble.reason(), trouble.remedy()))
                .toList();
    }

    private Task<List<Uncopied>> hiddenTopics() {
        return new TopicCheck(cluster, source, link, plan, snapshot)
                .hiddenTopics()
                .map(this::ofLink);
    }

    private GroupCheck groupCheck(Set<String> topics) {
        return new GroupCheck(cluster, source, link, topics);
    }

    private List<Uncopied> missingMirrors() {
        return plan.topics().stream()
                .filter(topic -> topic.mirror() == null && !topic.origin().isDelayLog())
                .map(topic -> new Uncopied("topic " + topic.name(), "it has no mirror yet", Uncopied.UNKNOWN))
                .toList();
    }

    /// Of the mirrors that the deletion would fail over.
    private Task<List<Uncopied>> lastRecords() {
        var mirrors = MirroredTopic.of(cluster.image(), link.id(), MirrorState::isCopying);
        if (mirrors.isEmpty()) return Task.of(List.of());
        return new SourceEnds(cluster, source, link, snapshot, mirrors)
                .find()
                .then(ends -> cluster.replicasOf(MirroredTopic.ids(mirrors))
                        .map(replicas -> lastRecords(mirrors, ends, replicas.leaders()))
                        .asTask());
    }

    private static List<Uncopied> lastRecords(
            List<MirroredTopic> mirrors, Map<PartitionId, Long> ends, Map<PartitionId, ReplicaReport> leaders) {
        var found = new ArrayList<Uncopied>();
        for (var mirror : mirrors) {
            long records = 0;
            boolean isKnown = true;
            boolean hasOpenTransaction = false;
            // the source may have more partitions; without the topic, it has nothing more to copy
            for (var id = new PartitionId(mirror.id(), 0);
                    ends.containsKey(id);
                    id = new PartitionId(mirror.id(), id.index() + 1)) {
                long end = ends.getOrDefault(id, -1L);
                var leader = leaders.get(id);
                isKnown &= end == 0 || (end > 0 && leader != null);
                if (leader == null) continue;
                records += Math.max(0, end - leader.committedEnd());
                hasOpenTransaction |= leader.hasOpenTransaction();
            }
            var subject = "topic " + mirror.name();
            if (records > 0) found.add(Uncopied.records(subject, records));
            if (!isKnown)
                found.add(new Uncopied(subject, "a partition cannot be compared with its source", Uncopied.UNKNOWN));
            if (hasOpenTransaction)
                found.add(new Uncopied(subject, "an open transaction is aborted here", Uncopied.UNKNOWN));
        }
        return found;
    }

    /// After the deletion, nothing would report them any more.
    private Task<List<Uncopied>> strayRecords() {
        return StrayWrites.find(cluster, source, link, snapshot).map(strays -> {
            var found = new ArrayList<Uncopied>();
            if (strays.records() > 0) found.add(Uncopied.records("link " + link.name(), strays.records()));
            strays.troubles().forEach(trouble -> found.add(ofLink(trouble.reason(), "")));
            return found;
        });
    }

    private Task<List<Uncopied>> lastOffsets() {
        if (link.spec().groups().included().isEmpty()) return Task.of(List.of());
        var names = plan.names();
        for (var mirror : MirroredTopic.of(cluster.image(), link.id(), _ -> true))
            if (snapshot.isReversed(mirror)) names.remove(mirror.origin().topic());
        return GroupRequests.list(source)
                .then(groups -> Task.flatCollect(
                        groups.stream()
                                .filter(group -> link.spec().groups().matches(group.name()))
                                .toList(),
                        group -> GroupRequests.offsets(source, group, names::containsKey, false)
                                .then(theirs -> lastOffsets(group, theirs, names))));
    }

    /// The link never replaces an offset that the group has committed here.
    private Task<List<Uncopied>> lastOffsets(ListedGroup group, List<GroupOffset> theirs, Map<String, String> names) {
        if (theirs.isEmpty()) return Task.of(List.of());
        return GroupRequests.offsets(cluster, group.name(), group.isShareGroup())
                .map(own -> {
                    long behind = theirs.stream()
                            .filter(there -> {
                                var topic = names.get(there.partition().topic());
                                var here = own.get(new TopicPartition(
                                        topic, there.partition().partition()));
                                return here == null || (!here.isOwn() && here.offset() < there.offset());
                            })
                            .count();
                    var text = behind == 1 ? "1 offset is not copied yet" : behind + " offsets are not copied yet";
                    return behind == 0
                            ? List.of()
                            : List.of(new Uncopied("group " + SourceText.excerpt(group.name()), text, behind));
                });
    }

    private List<Uncopied> ofLink(List<Difference> differences) {
        return differences.stream()
                .map(difference -> ofLink(difference.reason(), difference.remedy()))
                .toList();
    }

    private Uncopied ofLink(String reason, String remedy) {
        var text = remedy.isEmpty() ? reason : "%s (%s)".formatted(reason, remedy);
        return new Uncopied("link " + link.name(), text, Uncopied.UNKNOWN);
    }

    private static Task<List<Uncopied>> all(List<Task<List<Uncopied>>> parts) {
        return Task.flatCollect(parts, part -> part);
    }

    private static List<Uncopied> shortened(Link link, List<Uncopied> all) {
        if (all.size() <= MAX_LISTED) return all;
        var listed = new ArrayList<>(all.subList(0, MAX_LISTED));
        var rest = "%d more topics and groups are not listed".formatted(all.size() - MAX_LISTED);
        listed.add(new Uncopied("link " + link.name(), rest, Uncopied.UNKNOWN));
        return listed;
    }
}
