package io.millrace.link.admin;

import io.millrace.link.check.LinkCheck;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.link.duty.LinkDuties;
import io.millrace.link.sync.LinkSync;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.image.Link;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.PlanItem;
import io.millrace.model.link.SourceConfig;
import java.util.EnumSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, alters and deletes links.
record LinkCreation(LocalCluster cluster, Sources sources, LinkDuties duties) {

    private static final Logger LOG = LoggerFactory.getLogger(LinkCreation.class);

    private static final Set<PlanItem.Kind> READABLE =
            EnumSet.of(PlanItem.Kind.TOPIC, PlanItem.Kind.VIEW, PlanItem.Kind.SCHEMAS);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /// After so many, a new link is reported although some mirrors are still missing.
    private static final int MAX_POLLS = 60;

    Promise<LinkAnswer> create(LinkRequest.Create request) {
        var spec = request.spec();
        var problem = LinkValidation.check(request.name(), spec, request.config());
        if (!problem.isEmpty()) return Answers.invalid(problem);
        if (cluster.image().links().find(request.name()).isPresent())
            return Answers.failed(
                    Errors.DUPLICATE_RESOURCE,
                    "link %1$s already exists: change it with `millrace link alter %1$s`".formatted(request.name()));
        var draft = new Link(cluster.newId(), request.name(), spec, new Link.Source("", ""));
        return withStarts(draft, request.config(), resolved -> create(resolved, request));
    }

    /// Checks a link that does not exist yet.
    Promise<LinkAnswer> check(String name, LinkSpec spec, SourceConfig config) {
        var problem = LinkValidation.check(name, spec, config);
        if (!problem.isEmpty()) return Answers.invalid(problem);
        var unsaved = new Link(cluster.newId(), name, spec, new Link.Source("", ""));
        return withStarts(unsaved, config, draft -> LinkCheck.run(cluster, draft, () -> open(draft, config)));
    }

    private Promise<LinkAnswer> withStarts(Link draft, SourceConfig config, Function<Link, Promise<LinkAnswer>> next) {
        if (draft.spec().isBridge()) return next.apply(draft);
        return Answers.fromSource(
                open(draft, config),
                source -> StartOffsets.resolve(source, draft, NamePatterns.NONE, cluster.image()),
                next);
    }

    private Result<SourceCluster> open(Link link, SourceConfig config) {
        return sources.open(link.spec().from(), link.source().clusterId(), config, cluster.loop());
    }

    private Promise<LinkAnswer> create(Link draft, LinkRequest.Create request) {
        var spec = draft.spec();
        return plan(draft, request.config()).flatMap(answer -> {
            if (!(answer instanceof LinkAnswer.Plan plan) || request.isDryRun()) return Promise.completed(answer);
            var sealedConfig = sources.secrets().seal(request.config(), draft.id(), cluster.newId());
            var link = draft.with(spec, new Link.Source(plan.sourceClusterId(), sealedConfig));
            return Answers.after(
                    cluster.submit(new LinkCommand.CreateLink(link)),
                    () -> spec.isBridge() ? Promise.completed(answer) : awaitMirrors(plan, MAX_POLLS));
        });
    }

    /// So that the operator's next command finds the mirrors, and no client creates a topic in their place.
    private Promise<LinkAnswer> awaitMirrors(LinkAnswer.Plan plan, int pollsLeft) {
        boolean areCreated = plan.items().stream()
                .filter(item -> item.isCopied() && READABLE.contains(item.kind()))
                .allMatch(
                        item -> cluster.image().readableTopic(item.localName()).isPresent());
        if (areCreated || pollsLeft == 0) return Promise.completed(plan);
        return cluster.after(POLL_NS).flatMap(_ -> awaitMirrors(plan, pollsLeft - 1));
    }

    /// The source must answer only if its address or the credentials change, so the rest can change while it is
    /// away.
    Promise<LinkAnswer> alter(Link link, LinkRequest.Alter request, Supplier<Promise<LinkAnswer>> whenDone) {
        var spec = request.spec();
        var opened = request.config() == null ? sources.configOf(link) : Result.of(request.config());
        if (!(opened instanceof Result.Success<SourceConfig> config)) return Answers.invalid(opened.problem());
        var problem = LinkValidation.check(link.name(), spec, config.value());
        if (!problem.isEmpty()) return Answers.invalid(problem);
        if (!spec.prefix().equals(link.spec().prefix())
                || spec.isBridge() != link.spec().isBridge()
                || !spec.bridge().equals(link.spec().bridge()))
            return Answers.invalid(
                    "the prefix and the options of a bridge cannot change: delete the link and create it again");
        boolean isMoved = !spec.from().equals(link.spec().from());
        // or an administrator could have the stored password sent to a server of their own
        if (isMoved && request.config() == null && !config.value().equals(SourceConfig.NONE))
            return Answers.invalid("another address needs the credentials again: add --source-config FILE");
        var sealed = sources.secrets().seal(config.value(), link.id(), cluster.newId());
        Supplier<Promise<LinkAnswer>> store = () -> alteredStarts(link, spec, config.value())
                .flatMap(starts -> Answers.after(
                        cluster.submit(new LinkCommand.AlterLink(link.id(), spec, sealed, starts)), whenDone));
        return isMoved || request.config() != null
                ? withCheckedSource(link.with(spec, link.source()), config.value(), store)
                : store.get();
    }

    /// A new start is resolved for all topics, and the old start for the topics that are added.
    private Promise<SortedMap<String, Link.Start>> alteredStarts(Link link, LinkSpec spec, SourceConfig config) {
        boolean hasSameStart = spec.startMs() == link.spec().startMs();
        if (spec.isBridge() || (hasSameStart && spec.topics().equals(link.spec().topics())))
            return Promise.completed(link.starts());
        var altered = link.with(spec, link.source()).withStarts(hasSameStart ? link.starts() : new TreeMap<>());
        var resolved = hasSameStart ? link.spec().topics() : NamePatterns.NONE;
        return Sources.use(
                        open(altered, config),
                        source -> StartOffsets.resolve(source, altered, resolved, cluster.image()))
                .map(Link::starts)
                .orElse(failure -> {
                    LOG.warn("link {} copies further topics from their beginning: {}", link.name(), failure.message());
                    return altered.starts();
                });
    }

    private Promise<LinkAnswer> withCheckedSource(Link link, SourceConfig config, Supplier<Promise<LinkAnswer>> next) {
        var restored = new RestoredSources(cluster, sources);
        return restored.identify(link, config)
                .flatMap(clusterId -> plan(link.with(link.spec(), new Link.Source(clusterId, "")), config)
                        .flatMap(answer -> answer instanceof LinkAnswer.Failed
                                ? Promise.completed(answer)
                                : restored.adopt(link, clusterId, next)));
    }

    private Promise<LinkAnswer> plan(Link link, SourceConfig config) {
        if (link.spec().isBridge())
            return duties.bridges()
                    .map(bridges -> bridges.plan(link.name(), link.spec(), config, cluster.loop()))
                    .orElseGet(() -> Answers.failed(
                            Errors.COORDINATOR_LOAD_IN_PROGRESS, "the node is still starting: try again"));
        return Answers.fromSource(open(link, config), source -> LinkPlan.of(source, link, cluster.image()), plan -> {
            var problem = LinkValidation.checkSource(cluster.image(), plan.sourceClusterId());
            return problem.isEmpty() ? Promise.completed(plan) : Answers.invalid(problem);
        });
    }

    /// Does not wait for the source, which may be gone.
    Promise<LinkAnswer> delete(Link link) {
        return Answers.after(cluster.submit(new LinkCommand.DeleteLink(link.id())), () -> {
            if (!link.spec().isBridge())
                Sources.use(sources.open(link, cluster.loop()), source -> new LinkSync(cluster, source).release(link))
                        .onFailure(failure -> LOG.warn(
                                "link {} is deleted, but its source was not told: {}. If that is Millrace, `millrace link unfence` there ends the wait for this link",
                                link.name(),
                                failure.message()));
            return Promise.completed(new LinkAnswer.Done());
        });
    }
}
