package io.millrace.link.sync;

import io.millrace.link.cluster.GroupRequests;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.link.connection.SourceText;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.Trouble;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether a new member of a group may join in this cluster. So the members of a group can move one by
/// one, and no record is processed twice.
///
/// Invariant: a group that a link selects starts here only when it has no members at the source, and its last
/// offsets are copied. [Rule] has the exceptions.
public final class GroupGate {

    private static final Logger LOG = LoggerFactory.getLogger(GroupGate.class);

    /// For how long a refusal holds, since members that are refused ask again at once.
    private static final long DECISION_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /// For how long the source is awaited if a group can start without it.
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(2);

    /// After a promotion, a source that has been unreachable for so long counts as switched off.
    private static final long SWITCHED_OFF_NS = TimeUnit.SECONDS.toNanos(5);

    /// A group counts as waiting for so long after a refusal. Longer than a request to a silent source takes.
    private static final long WAITING_NS = TimeUnit.SECONDS.toNanos(15);

    /// Members of further groups get a retriable error.
    private static final int MAX_DECISIONS = 64;

    /// Further waiting groups are not listed in the status.
    private static final int MAX_LISTED = 100;

    /// When a group starts although the source may still run it.
    private enum Rule {
        /// If the source does not tell, and the group has committed in the mirrors: it has moved, or belongs here.
        MOVING,
        /// The same, or if the source is switched off.
        PROMOTED,
        /// If the source does not tell at once.
        FAILED_OVER,
        /// Always: the topics have other names here, and a group may run in both clusters.
        RENAMED
    }

    private record Question(Link link, String group, Rule rule) {}

    private record Waiter(Uuid link, String group) {}

    private record Outage(long firstNs, long lastNs) {}

    private record Refusal(Trouble trouble, long atNs) {}

    private final LocalCluster cluster;
    private final Sources sources;
    private final Map<Question, Promise<Boolean>> decisions = new HashMap<>();
    private final Map<Waiter, Refusal> refusals = new LinkedHashMap<>();

    /// By link, if the last attempt to reach its source has failed, and is recent.
    private final Map<Uuid, Outage> outages = new HashMap<>();

    public GroupGate(LocalCluster cluster, Sources sources) {
        this.cluster = cluster;
        this.sources = sources;
    }

    /// The links that may keep a group waiting. Any thread.
    public static List<Link> linksOf(ClusterImage image, String group) {
        return image.links().all().stream()
                .filter(link -> !link.spec().isBridge()
                        && !group.isEmpty()
                        && link.spec().groups().matches(group))
                .toList();
    }

    /// @param topics that the member subscribes to; empty if they are unknown
    public Promise<Boolean> mayJoin(String group, Collection<String> topics) {
        var answers = new ArrayList<Promise<Boolean>>();
        for (var link : linksOf(cluster.image(), group))
            ruleOf(link, topics).ifPresent(rule -> answers.add(decide(new Question(link, group, rule))));
        return Promise.allOf(answers).map(all -> !all.contains(false));
    }

    /// Why groups wait at this node.
    public List<Trouble> troubles(Uuid link) {
        forgetPast();
        return refusals.entrySet().stream()
                .filter(entry -> entry.getKey().link().equals(link))
                .map(entry -> entry.getValue().trouble())
                .limit(MAX_LISTED)
                .toList();
    }

    /// Empty if the member reads nothing that concerns the link.
    private Optional<Rule> ruleOf(Link link, Collection<String> topics) {
        var image = cluster.image();
        var mirrors = topics.isEmpty()
                ? MirroredTopic.of(image, link.id(), state -> state != MirrorState.RECEIVING)
                : topics.stream()
                        .flatMap(topic -> mirrorOf(link, topic).stream())
                        .toList();
        boolean isEnded = link.mode() == Link.Mode.ENDED;
        // a topic that does not exist yet may become a mirror, or a view of one
        boolean mayGetMirrors = !isEnded
                && (topics.isEmpty()
                        || topics.stream()
                                .anyMatch(topic -> image.readableTopic(topic).isEmpty()));
        // the group may come from another region, which mirrors these topics
        if (mirrors.isEmpty() && !mayGetMirrors)
            return Optional.of(Rule.RENAMED)
                    .filter(_ -> !isEnded && !link.spec().prefix().isEmpty());
        boolean isRenamed = !link.spec().prefix().isEmpty()
                || mirrors.stream()
                        .anyMatch(
                                mirror -> !mirror.name().equals(mirror.origin().topic()));
        if (isRenamed && link.mode() != Link.Mode.FORWARDING) return Optional.of(Rule.RENAMED);
        var states = mirrors.stream().map(MirroredTopic::state).toList();
        if (states.contains(MirrorState.FAILED_OVER)) return Optional.of(Rule.FAILED_OVER);
        return Optional.of(
                !mayGetMirrors && states.stream().allMatch(MirrorState::isDetached) ? Rule.PROMOTED : Rule.MOVING);
    }

    private Optional<MirroredTopic> mirrorOf(Link link, String name) {
        var image = cluster.image();
        return image.readableTopic(name)
                .flatMap(topic -> MirroredTopic.find(image, image.sourceId(topic.id())))
                .filter(mirror -> mirror.mirror().link().equals(link.id()));
    }

    private Promise<Boolean> decide(Question question) {
        var known = decisions.get(question);
        if (known != null) return known;
        if (decisions.size() >= MAX_DECISIONS) return Promise.completed(false);
        forgetPast();
        var waiter = new Waiter(question.link().id(), question.group());
        var decision = belongsHere(question)
                .then(isHere -> isHere ? checkRunning(question) : check(question, refusals.containsKey(waiter)))
                .map(obstacle -> note(waiter, obstacle.orElse(null)))
                // the coordinator here does not answer, which would refuse the member too
                .orElse(_ -> false);
        decisions.put(question, decision);
        decision.thenAccept(
                isAllowed -> cluster.loop().schedule(isAllowed ? 0 : DECISION_NS, () -> decisions.remove(question)));
        return decision;
    }

    /// Completes with what the group waits for.
    private Task<Optional<Trouble>> check(Question question, boolean hasWaited) {
        var link = question.link();
        long startNs = cluster.clock().monotonicNs();
        var handover = Sources.use(sources.open(link, cluster.loop()), source -> {
            var contact = source.metadata(List.of())
                    .onSuccess(_ -> outages.remove(link.id()))
                    .onFailure(_ -> outages.merge(
                            link.id(),
                            new Outage(startNs, cluster.clock().monotonicNs()),
                            (known, next) -> new Outage(known.firstNs(), next.lastNs())));
            var attempt = new GroupHandover(cluster, source, link, question.group(), hasWaited);
            return contact.then(_ -> question.rule() == Rule.RENAMED ? attempt.runBetweenRegions() : attempt.run());
        });
        return switch (question.rule()) {
            case MOVING, PROMOTED -> handover.recover(failure -> inDoubt(question, failure.message()));
            case FAILED_OVER, RENAMED -> ifPrompt(handover).asTask();
        };
    }

    /// A further member of a running group waits only if the source answers at once. The other members may all
    /// read local topics.
    private Task<Optional<Trouble>> checkRunning(Question question) {
        var link = question.link();
        if (!link.spec().prefix().isEmpty() || question.rule() == Rule.RENAMED || question.rule() == Rule.FAILED_OVER)
            return Task.of(Optional.empty());
        return hasCommitted(question)
                .then(hasMoved -> ifPrompt(Sources.use(sources.open(link, cluster.loop()), source -> {
                            var handover = new GroupHandover(cluster, source, link, question.group(), false);
                            return source.metadata(List.of())
                                    .then(_ -> hasMoved ? handover.checkMembers() : handover.run());
                        }))
                        .asTask());
    }

    /// Empty if the handover fails or takes too long.
    private Promise<Optional<Trouble>> ifPrompt(Task<Optional<Trouble>> handover) {
        var first = new Promise<Optional<Trouble>>();
        Consumer<Optional<Trouble>> complete = obstacle -> {
            if (!first.isDone()) first.complete(obstacle);
        };
        handover.orElse(_ -> Optional.empty()).thenAccept(complete);
        cluster.loop().schedule(PATIENCE_NS, () -> complete.accept(Optional.empty()));
        return first;
    }

    private Task<Optional<Trouble>> inDoubt(Question question, String failure) {
        var link = question.link();
        var outage = outages.get(link.id());
        boolean isPromoted = question.rule() == Rule.PROMOTED;
        if (isPromoted && outage != null && outage.lastNs() - outage.firstNs() >= SWITCHED_OFF_NS)
            return Task.of(Optional.empty());
        var trouble = new Trouble(
                "group %s waits, because it may still run at the source: %s"
                        .formatted(SourceText.excerpt(question.group()), failure),
                "%sif the source is gone, type `millrace link %s %s`; %s"
                        .formatted(
                                outage == null ? "let the link's user describe the group there; " : "",
                                link.mode() == Link.Mode.ENDED ? "delete" : "failover",
                                link.name(),
                                GroupHandover.exclusion(link, question.group())));
        return hasCommitted(question).map(hasMoved -> hasMoved ? Optional.empty() : Optional.of(trouble));
    }

    /// With a prefix, a group that has committed here is at home in both clusters, also while the link forwards.
    private Task<Boolean> belongsHere(Question question) {
        boolean mayRunInBoth = question.rule() == Rule.MOVING
                && !question.link().spec().prefix().isEmpty();
        return GroupRequests.hasMembers(cluster, question.group())
                .then(runsHere -> !runsHere && mayRunInBoth ? hasCommitted(question) : Task.of(runsHere));
    }

    /// Whether the group has offsets of its own in the mirrors.
    private Task<Boolean> hasCommitted(Question question) {
        return GroupRequests.offsets(cluster, question.group(), false)
                .map(local -> local.values().stream()
                        .anyMatch(offset -> offset.isOwn()
                                && mirrorOf(question.link(), offset.partition().topic())
                                        .isPresent()));
    }

    /// Returns whether the group may start.
    private boolean note(Waiter waiter, @Nullable Trouble obstacle) {
        if (obstacle == null) refusals.remove(waiter);
        else if (refusals.put(waiter, new Refusal(obstacle, cluster.clock().monotonicNs())) == null)
            LOG.info("{}", obstacle.reason());
        return obstacle == null;
    }

    private void forgetPast() {
        var links = cluster.image().links();
        long nowNs = cluster.clock().monotonicNs();
        refusals.values().removeIf(refusal -> nowNs - refusal.atNs() > WAITING_NS);
        refusals.keySet()
                .removeIf(waiter -> links.find(waiter.link()).stream()
                        .noneMatch(link -> link.spec().groups().matches(waiter.group())));
        outages.values().removeIf(outage -> nowNs - outage.lastNs() > WAITING_NS);
    }
}
