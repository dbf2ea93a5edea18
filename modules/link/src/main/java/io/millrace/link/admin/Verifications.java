package io.millrace.link.admin;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.net.Loop;
import io.millrace.request.ConcurrencyLimiter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/// Runs the steps of `link verify`. Keeps the connections to a source between steps, since a login costs more than
/// the comparison of a small partition.
final class Verifications {

    /// Each step holds megabytes of both sides; further steps wait.
    private static final int MAX_RUNNING = 2;

    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(10);

    private final LocalCluster cluster;
    private final Sources sources;
    private final ConcurrencyLimiter limiter = new ConcurrencyLimiter(MAX_RUNNING);
    private final Map<Link, Idle> idle = new HashMap<>();

    private record Idle(SourceCluster source, Loop.Timer expiry) {}

    Verifications(LocalCluster cluster, Sources sources) {
        this.cluster = cluster;
        this.sources = sources;
    }

    Promise<LinkAnswer> step(Link link, LinkRequest.Verify request) {
        return limiter.submit(
                () -> run(link, request),
                () -> new LinkAnswer.Failed(Errors.REQUEST_TIMED_OUT, "the node is stopping"));
    }

    private Promise<LinkAnswer> run(Link link, LinkRequest.Verify request) {
        var mirror = cluster.image()
                .topic(request.topic())
                .flatMap(topic -> MirroredTopic.find(cluster.image(), topic.id()))
                .filter(found -> found.mirror().link().equals(link.id())
                        && found.topic().partition(request.partition()).isPresent())
                .orElse(null);
        if (mirror == null)
            return Answers.failed(
                    Errors.RESOURCE_NOT_FOUND,
                    "link %s has no partition %s-%d".formatted(link.name(), request.topic(), request.partition()));
        var opened = take(link).map(Result::of).orElseGet(() -> sources.open(link, cluster.loop()));
        if (!(opened instanceof Result.Success<SourceCluster> source)) return Answers.invalid(opened.problem());
        return new Verification(cluster, source.value(), mirror, request.partition())
                .step(request.offset())
                .andFinally(() -> {
                    closeIdle(link);
                    idle.put(link, new Idle(source.value(), cluster.loop().schedule(IDLE_NS, () -> closeIdle(link))));
                })
                .orElse(failure -> new LinkAnswer.Failed(Errors.BROKER_NOT_AVAILABLE, failure.message()));
    }

    private Optional<SourceCluster> take(Link link) {
        var kept = Optional.ofNullable(idle.remove(link));
        kept.ifPresent(found -> found.expiry().cancel());
        return kept.map(Idle::source);
    }

    private void closeIdle(Link link) {
        take(link).ifPresent(SourceCluster::close);
    }
}
