package io.millrace.link.admin;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.SourceConfig;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Lets a link go on with a cluster that was restored from a backup of its source. Such a cluster has another id,
/// but the random ids of the source's topics. Only an operator's command leads here: the address might also have
/// been given to a rehearsal of a restore.
record RestoredSources(LocalCluster cluster, Sources sources) {

    /// A link can also be resumed while its source is away.
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    /// The id of the cluster at the link's address if that is its restored source; else the id that the link has.
    Promise<String> identify(Link link, SourceConfig config) {
        var known = link.source().clusterId();
        var origins = MirroredTopic.of(cluster.image(), link.id(), _ -> true).stream()
                .map(MirroredTopic::origin)
                .filter(origin -> !origin.topicId().equals(Uuid.ZERO_UUID))
                .toList();
        if (origins.isEmpty()) return Promise.completed(known);
        var opened = sources.open(link.spec().from(), "", config, cluster.loop());
        return Sources.use(opened, source -> {
                    var timeout = cluster.loop().schedule(TIMEOUT_NS, source::close);
                    return source.metadata(null).andFinally(timeout::cancel);
                })
                .map(found ->
                        origins.stream().map(found::find).anyMatch(Optional::isPresent) ? found.clusterId() : known)
                .orElse(_ -> known);
    }

    /// Gives the link the cluster that [#identify] finds, and goes on with `next`.
    Promise<LinkAnswer> adopt(Link link, Supplier<Promise<LinkAnswer>> next) {
        return sources.configOf(link) instanceof Result.Success<SourceConfig> config
                ? identify(link, config.value()).flatMap(clusterId -> adopt(link, clusterId, next))
                : next.get();
    }

    /// The same with the result of [#identify].
    Promise<LinkAnswer> adopt(Link link, String clusterId, Supplier<Promise<LinkAnswer>> next) {
        if (clusterId.equals(link.source().clusterId())) return next.get();
        if (!cluster.image().level().includes(ClusterLevel.CONSISTENT_BACKUPS))
            return Answers.failed(
                    Errors.UNSUPPORTED_VERSION,
                    "the source was restored: to follow it, first type `millrace cluster upgrade`");
        var problem = LinkValidation.checkSource(cluster.image(), clusterId);
        return problem.isEmpty()
                ? Answers.after(cluster.submit(new LinkCommand.ReplaceSource(link.id(), clusterId)), next)
                : Answers.invalid(problem);
    }
}
