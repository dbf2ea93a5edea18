package io.millrace.link.duty;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.connection.SourceText;
import io.millrace.link.cutover.Promotion;
import io.millrace.link.cutover.Rewind;
import io.millrace.link.cutover.StrayWrites;
import io.millrace.link.query.LinkReport;
import io.millrace.link.sync.LinkSync;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.link.Lag;
import io.millrace.model.link.MirrorState;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The duty for a link between clusters. One task talks to the source, so that no older offset overtakes the last
/// offsets of a promotion. Another task does what must not wait for the source.
final class MirrorDuty implements Duty {

    private static final Logger LOG = LoggerFactory.getLogger(MirrorDuty.class);

    private static final Duration CUTOVER_PAUSE = Duration.ofMillis(50);
    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

    /// A round with many topics or groups is followed by a pause that is so many times as long.
    private static final int PAUSE_FACTOR = 4;

    /// Offsets are copied in every round.
    private static final int ROUNDS_PER_SNAPSHOT = 3;

    private final LocalCluster cluster;
    private final SourceCluster source;
    private final LinkSync sync;
    private final RepeatedTask rounds;
    private final RepeatedTask localSteps;
    private Link link;
    private @Nullable SourceSnapshot snapshot;
    private @Nullable Promotion promotion;
    private long promotionStartNs;
    private String promotionObstacle = "";
    private String rewindObstacle = "";
    private StrayWrites strays = StrayWrites.NONE;
    private int roundsUntilSnapshot;

    MirrorDuty(LocalCluster cluster, SourceCluster source, Link link) {
        this.cluster = cluster;
        this.source = source;
        this.link = link;
        this.sync = new LinkSync(cluster, source);
        this.rounds = new RepeatedTask(cluster.loop(), this::round);
        this.localSteps = new RepeatedTask(cluster.loop(), this::localStep);
    }

    @Override
    public void onChanged(Link changed) {
        link = changed;
        long attempt = has(MirrorState::isPromoting) ? link.promotion().attempt() : 0;
        if (attempt == (promotion == null ? 0 : promotion.attempt())) return;
        var rollback = link.promotion().rollbackReason();
        if (attempt > 0) LOG.info("link {}: a promotion begins", link.name());
        else
            LOG.info(
                    "link {}: the promotion {}",
                    link.name(),
                    rollback.isEmpty() ? "has ended" : "was rolled back: " + rollback);
        promotion = attempt == 0 ? null : new Promotion(cluster, source, sync, link);
        promotionStartNs = cluster.clock().monotonicNs();
        promotionObstacle = attempt == 0 ? "" : "the source has not answered yet";
        roundsUntilSnapshot = 0;
        rounds.wakeUp();
    }

    private Promise<Duration> round() {
        var current = promotion;
        if (current != null) return promote(current);
        long startNs = cluster.clock().monotonicNs();
        var known = snapshot != null && --roundsUntilSnapshot > 0 ? Task.of(snapshot) : copyTopics();
        return known.then(taken -> sync.copyOffsets(link, taken)).result().map(reply -> {
            if (reply instanceof Result.Failed) {
                roundsUntilSnapshot = 0;
                source.doubtMetadata();
                return MIN_PAUSE;
            }
            long pauseNs = PAUSE_FACTOR * (cluster.clock().monotonicNs() - startNs);
            return Duration.ofNanos(Math.clamp(pauseNs, MIN_PAUSE.toNanos(), MAX_PAUSE.toNanos()));
        });
    }

    private Task<SourceSnapshot> copyTopics() {
        roundsUntilSnapshot = ROUNDS_PER_SNAPSHOT;
        return sync.copyTopics(link).onFailure(_ -> snapshot = null).then(taken -> {
            snapshot = taken;
            return StrayWrites.find(cluster, source, link, taken)
                    .onSuccess(this::noteStrays)
                    .handle(_ -> Task.of(taken));
        });
    }

    private void noteStrays(StrayWrites found) {
        if (strays.records() == 0 && found.records() > 0)
            LOG.warn("link {}: {}", link.name(), found.troubles().getFirst().reason());
        strays = found;
    }

    private Promise<Duration> promote(Promotion current) {
        return current.step().map(_ -> Duration.ZERO).orElse(failure -> {
            if (current == promotion) promotionObstacle = SourceText.excerpt(failure.message());
            return CUTOVER_PAUSE;
        });
    }

    private Promise<Duration> localStep() {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(cluster.clock().monotonicNs() - promotionStartNs);
        if (promotion != null && elapsedMs >= link.promotion().timeoutMs())
            return promotion.rollBack(promotionObstacle).result().map(_ -> CUTOVER_PAUSE);
        if (!has(MirrorState::isRewinding)) {
            rewindObstacle = "";
            return Promise.completed(MIN_PAUSE.dividedBy(2));
        }
        return new Rewind(cluster, link, snapshot).step().result().map(reply -> {
            rewindObstacle = reply.problem();
            return rewindObstacle.isEmpty() ? CUTOVER_PAUSE : MIN_PAUSE.dividedBy(2);
        });
    }

    private boolean has(Predicate<MirrorState> states) {
        return !MirroredTopic.of(cluster.image(), link.id(), states).isEmpty();
    }

    @Override
    public LinkReport.Findings findings() {
        return new LinkReport.Findings(
                promotion != null ? promotionObstacle : rewindObstacle,
                Stream.concat(strays.troubles().stream(), sync.troubles().stream())
                        .toList(),
                sync.knowsTopics() ? Lag.NONE : null);
    }

    @Override
    public long strayRecords() {
        return strays.records();
    }

    @Override
    public void stop() {
        rounds.stop();
        localSteps.stop();
        source.close();
    }
}
