package io.millrace.link.admin;

import io.millrace.link.check.LinkCheck;
import io.millrace.link.check.UncopiedCheck;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.link.connection.SourceText;
import io.millrace.link.duty.LinkDuties;
import io.millrace.link.duty.LinkStatuses;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.Promise;
import io.millrace.model.Requester;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.PlanItem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Answers [LinkRequest]s.
public final class LinkAdmin {

    /// A failover of more partitions takes several commands, each well below the size of an entry in the metadata
    /// log.
    private static final int PARTITIONS_PER_FAILOVER = 5_000;

    private final LocalCluster cluster;
    private final Sources sources;
    private final LinkCreation creation;
    private final Verifications verifications;

    public LinkAdmin(LocalCluster cluster, Sources sources, LinkDuties duties) {
        this(cluster, sources, duties, new Verifications(cluster, sources));
    }

    private LinkAdmin(LocalCluster cluster, Sources sources, LinkDuties duties, Verifications verifications) {
        this.cluster = cluster;
        this.sources = sources;
        this.verifications = verifications;
        this.creation = new LinkCreation(cluster, sources, duties);
    }

    /// For one request, whose changes end when its client has given up.
    public LinkAdmin onBehalfOf(Requester requester) {
        return new LinkAdmin(cluster.onBehalfOf(requester), sources, creation.duties(), verifications);
    }

    public Promise<LinkAnswer> answer(LinkRequest request) {
        if (!cluster.image().level().includes(ClusterLevel.LINKS) && !(request instanceof LinkRequest.Describe))
            return Answers.failed(
                    Errors.UNSUPPORTED_VERSION,
                    "there are no links until all nodes run this release: then type `millrace cluster upgrade`");
        return switch (request) {
            case LinkRequest.Create create -> creation.create(create);
            case LinkRequest.Alter alter ->
                withLink(alter.name(), link -> creation.alter(link, alter, () -> describe(List.of(link))));
            case LinkRequest.Describe(var name) ->
                name == null
                        ? describe(cluster.image().links().all())
                        : withLink(name, link -> describe(List.of(link)));
            case LinkRequest.Pause(var name) ->
                withLink(name, link -> change(link, List.of(new LinkCommand.PauseLink(link.id()))));
            case LinkRequest.Resume resume -> withLink(resume.name(), link -> resume(link, resume));
            case LinkRequest.Delete(var name) -> withLink(name, creation::delete);
            case LinkRequest.Forward(var name, boolean isOn) ->
                withMirrors(name, link -> change(link, List.of(new LinkCommand.SetForwarding(link.id(), isOn))));
            case LinkRequest.Promote promote -> withMirrors(promote.name(), link -> promote(link, promote));
            case LinkRequest.Failover(var name, var topics) ->
                withMirrors(
                        name,
                        link -> changeMirrors(
                                link, topics, mirrors -> failovers(link, mirrors, topics.equals(NamePatterns.ALL))));
            case LinkRequest.Reverse reverse -> new Reversal(cluster, sources, reverse).run();
            case LinkRequest.Verify verify -> withMirrors(verify.name(), link -> verifications.step(link, verify));
            case LinkRequest.Check(var name, var spec, var config) ->
                spec == null
                        ? withLink(name, link -> LinkCheck.run(cluster, link, () -> sources.open(link, cluster.loop())))
                        : creation.check(name, spec, config);
            case LinkRequest.FindUncopied find ->
                withMirrors(
                        find.name(),
                        link -> UncopiedCheck.run(cluster, link, sources.open(link, cluster.loop()), find));
            case LinkRequest.Unfence unfence -> unfence(unfence);
        };
    }

    private Promise<LinkAnswer> resume(Link link, LinkRequest.Resume request) {
        if (link.mode() == Link.Mode.ENDED && !link.isPaused())
            return Answers.invalid(
                    "link " + link.name() + " has ended: to copy again, delete it and its topics, and create it anew");
        Function<List<MirroredTopic>, List<LinkCommand>> commands =
                mirrors -> List.of(new LinkCommand.ResumeLink(link.id(), MirroredTopic.ids(mirrors), request.repair()));
        return new RestoredSources(cluster, sources).adopt(link, () -> changeMirrors(link, request.topics(), commands));
    }

    private Promise<LinkAnswer> promote(Link link, LinkRequest.Promote request) {
        if (request.timeoutMs() <= 0) return Answers.invalid("the timeout of a promotion must be positive");
        if (MirroredTopic.of(cluster.image(), link.id(), _ -> true).isEmpty())
            return Answers.invalid(
                    "link %1$s has no mirrors yet: see `millrace link status %1$s`".formatted(link.name()));
        boolean isWholeLink = request.topics().equals(NamePatterns.ALL);
        return changeMirrors(link, request.topics(), mirrors -> {
            var ids = MirroredTopic.ids(mirrors);
            return List.of(new LinkCommand.BeginPromotion(link.id(), ids, request.timeoutMs(), isWholeLink));
        });
    }

    private static List<LinkCommand> failovers(Link link, List<MirroredTopic> mirrors, boolean endsLink) {
        var commands = new ArrayList<LinkCommand>();
        var topics = new ArrayList<Uuid>();
        int partitions = 0;
        for (var mirror : mirrors) {
            topics.add(mirror.id());
            partitions += mirror.topic().partitions().size();
            if (partitions < PARTITIONS_PER_FAILOVER) continue;
            commands.add(new LinkCommand.FailOver(link.id(), List.copyOf(topics), false));
            topics.clear();
            partitions = 0;
        }
        commands.add(new LinkCommand.FailOver(link.id(), topics, endsLink));
        return commands;
    }

    private Promise<LinkAnswer> unfence(LinkRequest.Unfence request) {
        var ids = new ArrayList<Uuid>();
        var items = new ArrayList<PlanItem>();
        cluster.image().links().exports().forEach((id, exports) -> {
            var name = cluster.image().topic(id).orElseThrow().name();
            var notes = exports.stream()
                    .filter(export -> export.isFenced() || !export.copiedEnds().isEmpty())
                    .map(export -> (export.isFenced() ? "fenced by cluster " : "keeps consumed records for cluster ")
                            + export.cluster())
                    .toList();
            if (notes.isEmpty() || !request.topics().matches(name)) return;
            ids.add(id);
            items.add(PlanItem.copied(PlanItem.Kind.TOPIC, name, name, String.join("; ", notes)));
        });
        items.sort(Comparator.comparing(PlanItem::name));
        return Answers.afterAll(
                cluster,
                request.isDryRun() ? List.of() : List.of(new LinkCommand.Unfence(ids)),
                () -> Promise.completed(new LinkAnswer.Plan(cluster.image().clusterId(), items)));
    }

    private Promise<LinkAnswer> changeMirrors(
            Link link, NamePatterns topics, Function<List<MirroredTopic>, List<LinkCommand>> commands) {
        var problem = LinkValidation.check(topics);
        if (!problem.isEmpty()) return Answers.invalid(problem);
        var mirrors = MirroredTopic.of(cluster.image(), link.id(), _ -> true).stream()
                .filter(mirror -> topics.matches(mirror.name()))
                .toList();
        if (mirrors.isEmpty() && !topics.equals(NamePatterns.ALL))
            return Answers.failed(
                    Errors.RESOURCE_NOT_FOUND,
                    "no mirror of link %s matches %s".formatted(link.name(), String.join(" ", topics.included())));
        return change(link, commands.apply(mirrors));
    }

    private Promise<LinkAnswer> change(Link link, List<LinkCommand> commands) {
        return Answers.afterAll(cluster, commands, () -> describe(List.of(link)));
    }

    private Promise<LinkAnswer> describe(Collection<Link> links) {
        return Promise.allOf(links.stream()
                        .sorted(Comparator.comparing(Link::name))
                        .map(link -> LinkStatuses.of(cluster, link))
                        .toList())
                .map(LinkAnswer.Statuses::new);
    }

    private Promise<LinkAnswer> withMirrors(String name, Function<Link, Promise<LinkAnswer>> action) {
        return withLink(
                name,
                link -> link.spec().isBridge()
                        ? Answers.invalid(name + " is a bridge to RabbitMQ, and has no mirrors")
                        : action.apply(link));
    }

    private Promise<LinkAnswer> withLink(String name, Function<Link, Promise<LinkAnswer>> action) {
        return cluster.image()
                .links()
                .find(name)
                .map(action)
                .orElseGet(() -> Answers.failed(
                        Errors.RESOURCE_NOT_FOUND,
                        "there is no link " + SourceText.excerpt(name) + ": see `millrace link list`"));
    }
}
