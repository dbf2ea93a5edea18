package io.millrace.link.sync;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.Task;
import io.millrace.model.link.Trouble;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The rounds in which one link copies topics, ACLs and offsets, and the troubles that the last rounds have found.
/// Runs one round at a time.
public final class LinkSync {

    private enum Part {
        SOURCE,
        EXPORTS,
        TOPICS,
        ACLS,
        OFFSETS
    }

    private final LocalCluster cluster;
    private final SourceCluster source;
    private final OffsetSync offsets;
    private final Map<Part, List<Trouble>> troubles = new EnumMap<>(Part.class);
    private boolean knowsTopics;

    public LinkSync(LocalCluster cluster, SourceCluster source) {
        this.cluster = cluster;
        this.source = source;
        this.offsets = new OffsetSync(cluster, source);
    }

    /// Creates and updates the mirrors, views and ACLs. A queue is held at the source, and the ACLs are
    /// compared, before a mirror is created.
    public Task<SourceSnapshot> copyTopics(Link link) {
        var taken = SourceSnapshot.take(source, link, cluster.image());
        taken.thenAccept(reply -> noteSource(link, reply.problem()));
        return taken.then(snapshot -> {
                    var plan = new TopicPlan(link, snapshot, cluster.image());
                    var topics = note(Part.EXPORTS, new ExportSync(cluster, link, snapshot).run(source, plan.topics()))
                            .handle(_ -> note(Part.ACLS, AclSync.run(cluster, source, link, plan, snapshot)))
                            .handle(_ -> note(
                                    Part.TOPICS,
                                    TopicSync.run(cluster, link, plan, snapshot)
                                            .then(found -> DeadLetterSync.run(cluster, link, snapshot)
                                                    .map(_ -> found))));
                    return topics.map(_ -> snapshot);
                })
                .onSuccess(_ -> knowsTopics = true)
                .onFailure(_ -> knowsTopics = false);
    }

    /// Copies the offsets in the topics that the source still has.
    public Task<List<Trouble>> copyOffsets(Link link, SourceSnapshot snapshot) {
        return note(Part.OFFSETS, offsets.run(link, snapshot));
    }

    /// Fails unless all offsets in these mirrors are stable, and copied.
    public Task<List<Trouble>> copyLastOffsets(Link link, List<MirroredTopic> mirrors, SourceSnapshot snapshot) {
        return note(Part.OFFSETS, offsets.runLast(link, mirrors, snapshot));
    }

    /// Tells a Millrace source that a link is deleted.
    public Task<List<Trouble>> release(Link link) {
        return SourceSnapshot.take(source, link.with(Link.Mode.ENDED), cluster.image())
                .then(snapshot -> new ExportSync(cluster, link, snapshot).run(source, List.of()));
    }

    private void noteSource(Link link, String failure) {
        troubles.remove(Part.SOURCE);
        if (failure.isEmpty()) return;
        // before a failover, the operator has to know which topics are missing
        troubles.keySet().removeIf(part -> part != Part.TOPICS || link.mode() == Link.Mode.ENDED);
        var remedy = link.mode() == Link.Mode.ENDED
                ? "if the source is switched off permanently, type `millrace link delete " + link.name()
                        + " --allow-loss`"
                : "";
        troubles.put(Part.SOURCE, List.of(new Trouble(failure, remedy)));
    }

    private Task<List<Trouble>> note(Part part, Task<List<Trouble>> outcome) {
        return outcome.onSuccess(found -> troubles.put(part, found))
                .onFailure(failure -> troubles.put(part, List.of(Trouble.passing(failure.message()))));
    }

    /// Whether the last round has given each selected topic a mirror or a trouble.
    public boolean knowsTopics() {
        return knowsTopics;
    }

    public List<Trouble> troubles() {
        return troubles.values().stream().flatMap(List::stream).toList();
    }

    /// Why the last round has failed to copy a topic, a view or the ACLs; empty if it has copied all of them.
    public Optional<Trouble> firstOmission() {
        return Stream.of(Part.TOPICS, Part.ACLS)
                .flatMap(part -> troubles.getOrDefault(part, List.of()).stream())
                .findFirst();
    }
}
