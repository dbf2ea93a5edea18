package io.millrace.sim.link;

import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirrorPartition.Stop;
import io.millrace.metadata.image.Topic;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.SourceConfig;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.SiteAdmin;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.link.LinkRunSpec.Feature;
import java.util.Comparator;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Types the commands about the link of a [LinkSimulation], and waits for their effects.
final class LinkOperator {

    private static final int PATIENCE_MS = 8_000;

    private final LinkRun run;
    private final SplittableRandom random;
    private final Function<Region, SiteClient> clients;
    private String name = "link-0";

    LinkOperator(LinkRun run, SplittableRandom random) {
        this.run = run;
        this.random = random;
        clients = run.newClients(PATIENCE_MS);
    }

    void create(long startMs) {
        var topics = NamePatterns.of(
                LinkRunSpec.EVENTS, LinkRunSpec.TABLE, LinkRunSpec.VIEW, FinalChecks.RECREATED, LateTopics.PATTERN);
        var spec = new LinkSpec(
                run.primary().site.bootstrap(),
                topics,
                "",
                NamePatterns.ALL,
                true,
                false,
                startMs,
                LinkSpec.UNLIMITED,
                new TreeMap<>());
        repeatUntil(
                new LinkRequest.Create(name, spec, SourceConfig.NONE, false),
                () -> link(run.standby()).isPresent());
        await("K9", () -> "the mirrors exist", () -> run.standby().areMirrors(MirrorState::isCopying));
    }

    /// Another operator pauses the link at any step. The next wait resumes it.
    void startPauses() {
        var otherClients = run.newClients(1_000);
        run.repeat(
                random.split(),
                12_000,
                () -> new SiteAdmin(otherClients.apply(run.standby())).link(new LinkRequest.Pause(name)));
    }

    /// Lets the link copy for a while.
    void operate() {
        if (run.spec.has(Feature.RATE_LIMIT)) setRateLimit(random.nextInt(100, 600));
        run.timeline.runFor(random.nextInt(500));
        if (run.spec.has(Feature.FORWARDING) && random.nextInt(4) > 0)
            run.isForwarding = send(new LinkRequest.Forward(name, true)).isOk();
        if (run.spec.has(Feature.PAUSES) && random.nextBoolean()) {
            send(new LinkRequest.Pause(name));
            run.timeline.runFor(random.nextInt(run.spec.has(Feature.EXPIRY) ? 8_000 : 2_000));
        }
        resumeIfNeeded();
        run.timeline.runFor(random.nextInt(run.spec.has(Feature.RATE_LIMIT) ? 5_000 : 2_000));
    }

    private void setRateLimit(long bytesPerSecond) {
        var spec = link(run.standby()).orElseThrow().spec();
        send(new LinkRequest.Alter(
                name,
                new LinkSpec(
                        spec.from(),
                        spec.topics(),
                        "",
                        spec.groups(),
                        true,
                        false,
                        spec.startMs(),
                        bytesPerSecond,
                        spec.bridge()),
                null));
    }

    private Optional<Link> link(Region region) {
        return region.image().links().find(name);
    }

    /// Asks for a promotion once. Some have too little time.
    void beginPromotion() {
        send(new LinkRequest.Promote(
                name, NamePatterns.ALL, random.nextInt(3) == 0 ? random.nextInt(1, 1_000) : 15_000));
    }

    void promote() {
        await("K9", () -> "the promotion", () -> {
            if (run.standby().areMirrors(MirrorState.COPYING::equals)) beginPromotion();
            return isWritable();
        });
    }

    void failOver() {
        run.hasFailedOver = true;
        repeatUntil(
                new LinkRequest.Failover(name, NamePatterns.ALL),
                () -> run.standby().areMirrors(MirrorState::isDetached));
        await("K9", () -> "the failover", this::isWritable);
    }

    void reverse() {
        // a command that arrives late must not meet the link of a later term
        name = "link-" + clients.apply(run.standby()).router.unansweredCount();
        repeatUntil(
                new LinkRequest.Reverse(
                        name, run.primary().site.bootstrap(), SourceConfig.NONE, NamePatterns.ALL, false),
                () -> run.standby().areMirrors(state -> !state.isDetached()));
        await(
                "K9",
                () -> "the reversal",
                () -> run.standby().areMirrors(MirrorState::isCopying)
                        && run.standby()
                                .mirrors()
                                .noneMatch(mirror -> mirror.state().isRewinding()));
    }

    LinkStatus status() {
        var answer = run.insist("the status", () -> admin(run.standby()).link(new LinkRequest.Describe(name)));
        return ((LinkAnswer.Statuses) answer).links().getFirst();
    }

    /// Waits, and meanwhile lifts the rate limit and resumes what has stopped.
    void await(String invariant, Supplier<String> what, BooleanSupplier condition) {
        run.await(invariant, () -> what.get() + "; " + describe(status()), () -> {
            if (link(run.standby())
                    .filter(link -> link.spec().bytesPerSecond() != LinkSpec.UNLIMITED)
                    .isPresent()) setRateLimit(LinkSpec.UNLIMITED);
            resumeIfNeeded();
            return condition.getAsBoolean();
        });
    }

    SiteAdmin admin(Region region) {
        return new SiteAdmin(clients.apply(region));
    }

    private static String describe(LinkStatus status) {
        return "%s, %s, %s, %s".formatted(status.state(), status.progress(), status.troubles(), status.mirrors());
    }

    private boolean isWritable() {
        var region = run.standby();
        return region.areMirrors(MirrorState::isDetached)
                && region.mirrors()
                        .allMatch(mirror -> !mirror.state().isDetached() || mirror.isComplete(region.image()));
    }

    private void resumeIfNeeded() {
        var region = run.standby();
        for (var partition : region.partitions()) {
            var stop = region.mirrorState(partition).stop();
            if (region.areMirrors(MirrorState.COPYING::equals)
                    && stop != null
                    && stop.kind() == Stop.Kind.PURGED_MARKER) copyAnew(region, partition.topic());
        }

        if (region.areMirrors(MirrorState.COPYING::equals)) deleteNamesakes(region);
        boolean isStopped = region.areMirrors(MirrorState.COPYING::equals)
                && region.partitions().stream()
                        .anyMatch(partition -> region.mirrorState(partition).stop() != null);
        if (isPaused(region) || isStopped)
            send(new LinkRequest.Resume(name, NamePatterns.ALL, LinkRequest.Repair.SKIP_GAP));
    }

    /// During a cutover, clients may create a topic in both clusters. The status then asks to delete it here.
    private void deleteNamesakes(Region region) {
        var image = region.image();
        for (var topic : image.topics().stream()
                .sorted(Comparator.comparing(Topic::name))
                .toList())
            if (NamePatterns.of(LateTopics.PATTERN).matches(topic.name())
                    && image.links().mirror(topic.id()) == null
                    && run.primary().image().topic(topic.name()).isPresent())
                run.timeline.await(admin(region).deleteTopic(topic.id()));
    }

    private void copyAnew(Region region, String topic) {
        var id = region.image().topic(topic).orElseThrow().id();
        region.trace(() -> "the operator deletes the mirror " + topic);
        run.await("K9", () -> topic + " is copied anew; " + describe(status()), () -> {
            if (!region.image().wasDeleted(id)) run.timeline.await(admin(region).deleteTopic(id));
            else if (isPaused(region)) send(new LinkRequest.Resume(name, NamePatterns.ALL, LinkRequest.Repair.NONE));
            return region.image().wasDeleted(id) && region.image().topic(topic).isPresent();
        });
    }

    private boolean isPaused(Region region) {
        return link(region).filter(Link::isPaused).isPresent();
    }

    private void repeatUntil(LinkRequest request, BooleanSupplier hasEffect) {
        run.await("K9", () -> request.getClass().getSimpleName() + ": " + send(request), () -> {
            if (!hasEffect.getAsBoolean()) send(request);
            return hasEffect.getAsBoolean();
        });
    }

    private Outcome<LinkAnswer> send(LinkRequest request) {
        var region = run.standby();
        var command = request.getClass().getSimpleName();
        region.trace(() -> "the operator sends %s for %s".formatted(command, name));
        var outcome = run.timeline.await(admin(region).link(request));
        region.trace(() -> "%s is answered: %s".formatted(command, outcome.isOk() ? "done" : outcome));
        if (!outcome.isOk()) run.timeline.runFor(random.nextInt(500));
        return outcome;
    }
}
