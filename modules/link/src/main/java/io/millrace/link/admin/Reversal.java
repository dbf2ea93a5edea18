package io.millrace.link.admin;

import io.millrace.link.cluster.Brokers;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceMetadata.SourceTopic;
import io.millrace.link.cluster.Sources;
import io.millrace.link.query.LinkReport;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.MirrorPartition.Fork;
import io.millrace.model.Promise;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.PlanItem;
import io.millrace.model.link.SourceConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Begins the way back, at the former source: finds the topics that another cluster has taken over, and makes them
/// mirrors of their successors.
final class Reversal {

    /// Keeps a command well below the size of an entry in the metadata log.
    private static final int TOPICS_PER_COMMAND = 200;

    private final LocalCluster cluster;
    private final Sources sources;
    private final LinkRequest.Reverse request;
    private final List<PlanItem> items = new ArrayList<>();
    private final List<LinkCommand.ReversedTopic> reversed = new ArrayList<>();

    /// The link that has copied the topics to the other cluster; null if it is deleted.
    private @Nullable LinkSpec forward;

    Reversal(LocalCluster cluster, Sources sources, LinkRequest.Reverse request) {
        this.cluster = cluster;
        this.sources = sources;
        this.request = request;
    }

    Promise<LinkAnswer> run() {
        var problem = LinkValidation.check(
                request.name(), LinkSpec.of(request.from(), request.topics(), ""), request.config());
        if (!problem.isEmpty()) return Answers.invalid(problem);
        var link = cluster.image()
                .links()
                .find(request.name())
                .orElseGet(() -> new Link(cluster.newId(), request.name(), spec(), new Link.Source("", "")));
        if (link.spec().isBridge())
            return Answers.failed(Errors.DUPLICATE_RESOURCE, link.name() + " is a bridge: choose another name");
        return Answers.fromSource(
                sources.open(request.from(), link.source().clusterId(), request.config(), cluster.loop()),
                source -> SourceSnapshot.take(source, link.with(Link.Mode.ENDED), cluster.image()),
                snapshot -> begin(link, snapshot));
    }

    private Promise<LinkAnswer> begin(Link link, SourceSnapshot snapshot) {
        var clusterId = snapshot.metadata().clusterId();
        var problem = LinkValidation.checkSource(cluster.image(), clusterId);
        if (!problem.isEmpty()) return Answers.invalid(problem);
        for (var topic : snapshot.metadata().topics().values()) {
            var theirs = snapshot.report().mirrors().get(topic.id());
            if (theirs != null) add(topic, theirs, snapshot);
        }
        if (items.stream().noneMatch(PlanItem::isCopied))
            return Answers.invalid(
                    items.isEmpty()
                            ? request.from()
                                    + " has promoted no such topic of this cluster: send this command to the former source, and name the new source with --from"
                            : items.getFirst().name() + " cannot be reversed: "
                                    + items.getFirst().note());
        Supplier<Promise<LinkAnswer>> next = () -> Promise.completed(new LinkAnswer.Plan(clusterId, items));
        if (request.isDryRun() || reversed.isEmpty()) return next.get();
        var commands = new ArrayList<LinkCommand>(List.of(store(link, clusterId)));
        for (var some : Brokers.chunks(reversed, TOPICS_PER_COMMAND))
            commands.add(new LinkCommand.Reverse(link.id(), some));
        return Answers.afterAll(cluster, commands, next);
    }

    private void add(SourceTopic topic, LinkReport.SourceMirror theirs, SourceSnapshot snapshot) {
        var image = cluster.image();
        var local = image.topic(theirs.mirror().origin().topic())
                .filter(found -> !found.isInternal() && request.topics().matches(found.name()))
                .orElse(null);
        if (local == null) return;
        var own = image.links().mirror(local.id());
        if (own != null && !own.state().isDetached()) {
            if (own.origin().topicId().equals(topic.id()))
                items.add(PlanItem.copied(PlanItem.Kind.TOPIC, topic.name(), local.name(), "it is a mirror already"));
            return;
        }
        if (!local.id().equals(theirs.mirror().origin().topicId())) return;
        if (theirs.forks().isEmpty() || !theirs.forks().stream().allMatch(Reversal::isValid)) {
            items.add(PlanItem.skipped(PlanItem.Kind.TOPIC, topic.name(), "its promotion or failover is not complete"));
        } else if (own != null
                && own.origin().topicId().equals(topic.id())
                && own.origin().generation() > theirs.mirror().origin().generation()) {
            items.add(PlanItem.skipped(
                    PlanItem.Kind.TOPIC,
                    topic.name(),
                    "this cluster has taken it over since, so reverse it in the other cluster"));
        } else {
            forward = snapshot.report().links().get(theirs.mirror().link());
            int generation = theirs.mirror().origin().generation() + 1;
            var origin = new Mirror.Origin(
                    topic.name(), topic.id(), List.of(snapshot.metadata().clusterId()), generation);
            reversed.add(new LinkCommand.ReversedTopic(local.id(), origin, theirs.forks()));
            items.add(
                    PlanItem.copied(
                            PlanItem.Kind.TOPIC,
                            topic.name(),
                            local.name(),
                            "later records that only this cluster has are saved in another topic; a compacted or tiered topic with such records is archived and copied anew"));
        }
    }

    private static boolean isValid(Fork fork) {
        return fork.firstAffectedOffset() >= 0
                && fork.firstAffectedOffset() <= fork.offset()
                && fork.transactions().size() <= Fork.MAX_TRANSACTIONS;
    }

    private LinkCommand store(Link link, String clusterId) {
        var sealed = sources.secrets().seal(request.config(), link.id(), cluster.newId());
        if (cluster.image().links().find(link.id()).isEmpty())
            return new LinkCommand.CreateLink(link.with(spec(), new Link.Source(clusterId, sealed)));
        var before = link.spec();
        var moved = withAddress(before, before.topics(), before.copiesSchemas(), before.copiesAcls());
        return new LinkCommand.AlterLink(link.id(), moved, sealed, new TreeMap<>());
    }

    /// New topics follow as they did in the other direction, if all is reversed and the names are the same. ACLs
    /// are copied only when an administrator of this cluster asks for it.
    private LinkSpec spec() {
        if (forward == null
                || !forward.prefix().isEmpty()
                || !request.topics().equals(NamePatterns.ALL)
                || !LinkValidation.check(request.name(), forward, SourceConfig.NONE)
                        .isEmpty())
            return withAddress(LinkSpec.of("", NamePatterns.NONE, ""), NamePatterns.NONE, false, false);
        return withAddress(forward, forward.topics(), forward.copiesSchemas(), false);
    }

    private LinkSpec withAddress(LinkSpec spec, NamePatterns topics, boolean copiesSchemas, boolean copiesAcls) {
        return new LinkSpec(
                request.from(),
                topics,
                spec.prefix(),
                spec.groups(),
                copiesSchemas,
                copiesAcls,
                LinkSpec.FROM_BEGINNING,
                spec.bytesPerSecond(),
                new TreeMap<>());
    }
}
