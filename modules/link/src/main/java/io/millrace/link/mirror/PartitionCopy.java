package io.millrace.link.mirror;

import io.millrace.link.cluster.FetchedBatches;
import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.SourceMetadata;
import io.millrace.link.query.ReplicaReport;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.metadata.image.MirrorPartition.Stop;
import io.millrace.model.Result;
import io.millrace.model.RetryDelay;
import io.millrace.model.Task;
import io.millrace.model.link.Lag;
import io.millrace.model.link.Trouble;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The copying of one partition, for as long as this node leads it: decides whether and from where it is fetched.
///
/// Invariants:
///
/// 1. Batches and the log start are taken only from a leader whose log was compared with this log, in the same
///    leader epoch and without a failure since.
/// 2. Offsets are skipped only by a new mirror, or after an operator has accepted the gap.
final class PartitionCopy {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionCopy.class);

    private static final RetryDelay RETRY = new RetryDelay(100, 2_000);

    /// What a fetch asks for.
    record Position(PartitionAddress address, long offset) {}

    private sealed interface State {

        /// Needs metadata of the source that is requested after `notBeforeNs`.
        record Unlocated(long notBeforeNs) implements State {}

        record Located(PartitionAddress address) implements State {}

        record Comparing() implements State {}

        /// @param firstOffset nothing before it is fetched
        record Fetching(PartitionAddress address, long firstOffset) implements State {}

        /// Stops unless a [CompactionAudit] shows that nothing is missing.
        record Doubting(PartitionAddress address, Stop stop) implements State {}

        /// The metadata does not have the stop yet.
        record Stopping(Stop stop) implements State {}

        record Stopped() implements State {}
    }

    private final LedMirror mirror;
    private final Mirror.Origin origin;
    private final LagTracker lag;
    private final SourceCluster source;
    private final Forwarding forwarding;
    private State state;
    private @Nullable CopiedLog log;
    private @Nullable Trouble trouble;
    private int failures;
    private boolean isClosed;

    /// The log start of the source; -1 until it has answered a fetch.
    private long sourceStart = -1;

    /// The high watermark in that answer; -1 if it had none.
    private long sourceEnd = -1;

    PartitionCopy(LedMirror mirror, Mirror.Origin origin, LagTracker lag, SourceCluster source, LinkTraffic traffic) {
        this.mirror = mirror;
        this.origin = origin;
        this.lag = lag;
        this.source = source;
        this.forwarding = new Forwarding(mirror, source, this::forwardingAddress, traffic);
        this.state = new State.Unlocated(nowNs());
        mirror.log().setForwarder(forwarding);
    }

    /// Does what is due besides fetching.
    void tick(Link link, CompactionAudit.Limits audits) {
        var stored = mirror.stored();
        if (stored.stop() != null) state = new State.Stopped();
        switch (state) {
            case State.Unlocated _, State.Comparing _ -> {}
            case State.Located(var address) -> {
                if (mirror.ensureEpochAbove(address.leaderEpoch())
                        && (log != null || mirror.log().isSettled())) compare(address, link);
            }
            case State.Fetching fetching -> followSource(stored, fetching);
            case State.Doubting(var address, var stop) -> {
                if (mirror.log().isSettled()) audit(address, stop, audits);
            }
            case State.Stopping(var stop) -> mirror.store(stored.withStop(stop));
            case State.Stopped _ -> {
                if (stored.stop() == null) state = new State.Unlocated(nowNs());
            }
        }
    }

    boolean needsMetadata(long nowNs) {
        return state instanceof State.Unlocated(long notBeforeNs) && nowNs - notBeforeNs >= 0;
    }

    /// Whether the last metadata has not helped.
    boolean hasFailedAgain() {
        return failures > 1;
    }

    void onMetadata(SourceMetadata metadata, String link) {
        if (!(state instanceof State.Unlocated)) return;
        var address = metadata.find(origin, mirror.partition().id().index()).orElse(null);
        if (address == null)
            retryLater(MirrorTroubles.ofMissingSource(link, mirror.partition().topic(), origin, metadata));
        else if (address.leaderEpoch() > FetchedBatches.MAX_EPOCH)
            onFailure("the source names leader epoch " + address.leaderEpoch());
        else state = new State.Located(address);
    }

    private void compare(PartitionAddress address, Link link) {
        state = new State.Comparing();
        var opened = log == null ? CopiedLog.open(mirror, lag) : Task.of(log);
        opened.then(copied -> {
                    log = copied;
                    copied.setHarmlessHoles(CompactionAudit.Holes.NONE);
                    var comparison = new LogComparison(source, address, mirror, copied.last());
                    boolean isNew = copied.last() == null && mirror.stored().equals(MirrorPartition.NEW);
                    // a table needs all its keys
                    boolean startsLater = isNew
                            && link.spec().startMs() >= 0
                            && !origin.isDelayLog()
                            && !mirror.log().config().compaction().isEnabled();
                    return startsLater
                            ? comparison.findStart(link.spec().startMs(), latestStart(link, address))
                            : comparison.run();
                })
                .thenAccept(reply -> {
                    if (!(state instanceof State.Comparing) || isClosed) return;
                    if (reply instanceof Result.Success<LogComparison.Verdict> verdict)
                        onCompared(address, verdict.value());
                    else onFailure(reply.problem());
                });
    }

    private long latestStart(Link link, PartitionAddress address) {
        return mirror.cluster().image().level().includes(ClusterLevel.COMPLETE_CUTOVERS)
                ? link.startOffset(origin.topic(), origin.topicId(), address.index())
                : Long.MAX_VALUE;
    }

    private void audit(PartitionAddress address, Stop stop, CompactionAudit.Limits limits) {
        state = new State.Comparing();
        new CompactionAudit(source, address, mirror, limits).run().thenAccept(reply -> {
            if (!(state instanceof State.Comparing) || isClosed) return;
            if (!(reply instanceof Result.Success<Optional<CompactionAudit.Holes>>(var holes))) {
                onFailure(reply.problem());
            } else if (holes.isEmpty()) {
                stop(stop);
            } else {
                Objects.requireNonNull(log).setHarmlessHoles(holes.get());
                state = new State.Fetching(address, 0);
            }
        });
    }

    private void onCompared(PartitionAddress address, LogComparison.Verdict verdict) {
        long end = mirror.partition().logEndOffset();
        sourceStart = -1;
        sourceEnd = -1;
        switch (verdict) {
            case LogComparison.Verdict.Continues() -> state = new State.Fetching(address, 0);
            case LogComparison.Verdict.StartsAt(long start) when mayGoOnAfterGap() -> skipTo(address, start);
            case LogComparison.Verdict.StartsAt(long start) ->
                stop(new Stop(
                        Stop.Kind.GAP,
                        end,
                        "the source has deleted offsets %d to %d before they were copied".formatted(end, start - 1)));
            case LogComparison.Verdict.Diverged(long offset, var reason) ->
                stop(new Stop(Stop.Kind.DIVERGED, offset, reason));
        }
    }

    /// A log of delayed records deletes only what does not wait any more.
    private boolean mayGoOnAfterGap() {
        return acceptsGap() || origin.isDelayLog();
    }

    /// A mirror with records is not new, even if the controller has not stored that yet.
    private boolean acceptsGap() {
        var stored = mirror.stored();
        return stored.acceptsGap() && !(stored.equals(MirrorPartition.NEW) && log != null && log.last() != null);
    }

    /// An absent replica may have batches from the gap. Their leader epoch is that of the markers which take their
    /// place here, so it would keep them.
    private void skipTo(PartitionAddress address, long start) {
        var replicas = mirror.partition().state();
        boolean areAllEqual = mirror.log().isSettled() && replicas.inSync().containsAll(replicas.replicas());
        if (areAllEqual || origin.isDelayLog() || mirror.partition().logEndOffset() == 0)
            state = new State.Fetching(address, start);
        else onFailure("the gap is skipped when all replicas are in sync");
    }

    private void followSource(MirrorPartition stored, State.Fetching fetching) {
        if (sourceStart < 0 || log == null) return;
        long start = Math.max(sourceStart, fetching.firstOffset());
        mirror.log().advanceStart(start);
        if (!stored.acceptsGap()) log.storeCurrentTime(stored);
        else if (mirror.partition().highWatermark() >= start)
            mirror.store(MirrorPartition.copying(
                    stored.equals(MirrorPartition.NEW)
                            ? mirror.cluster().clock().wallMs()
                            : stored.currentAtMs()));
    }

    /// The leader at the source; null unless the partition is fetched from it.
    @Nullable
    PartitionAddress address() {
        return state instanceof State.Fetching fetching && !isClosed ? fetching.address() : null;
    }

    /// Null also while a batch would not come back in time. Its producer would send it again and again.
    private @Nullable PartitionAddress forwardingAddress() {
        var current = report().lag();
        return current != null && current.ms() <= Forwarding.MAX_LAG_MS ? address() : null;
    }

    /// Null while nothing is to be fetched.
    @Nullable
    Position position() {
        if (isClosed || !(state instanceof State.Fetching(var address, long firstOffset)) || log == null) return null;
        if (log.isBacklogged() || !mirror.log().obstacle().isEmpty()) return null;
        return new Position(address, Math.max(firstOffset, mirror.partition().logEndOffset()));
    }

    /// Takes the answer to a fetch from the current [#position].
    ///
    /// @param answer null if nothing has changed since the last answer
    void onFetched(Position position, FetchResponseData.@Nullable PartitionData answer) {
        if (answer != null && !accept(position, answer)) return;
        if (sourceEnd < 0) {
            lag.onFailure();
            return;
        }
        failures = 0;
        trouble = null;
        long highWatermark = mirror.partition().highWatermark();
        lag.onAnswer(sourceEnd, highWatermark, nowNs(), mirror.cluster().clock().wallMs());
        if (sourceEnd == position.offset() && mirror.partition().logEndOffset() < sourceEnd)
            Fillers.fillUpTo(mirror, sourceEnd);
    }

    private boolean accept(Position position, FetchResponseData.PartitionData answer) {
        if (answer.errorCode() != 0) {
            onFailure(PartitionRequests.explain(position.address(), Errors.forCode(answer.errorCode())));
            return false;
        }
        var fetched = FetchedBatches.of(answer);
        long skippedEnd = fetched.batches().isEmpty()
                ? position.offset()
                : fetched.batches().getFirst().baseOffset();
        var stop = position.offset() > mirror.partition().logEndOffset()
                ? Fillers.abortOpenTransactions(mirror, skippedEnd)
                : null;
        if (stop == null) stop = Objects.requireNonNull(log).append(fetched);
        if (stop != null) {
            onRefused(position, stop);
            return false;
        }
        long localEnd = Math.max(position.offset(), mirror.partition().logEndOffset());
        sourceStart = Math.clamp(answer.logStartOffset(), 0, localEnd);
        sourceEnd = Math.min(answer.highWatermark(), FetchedBatches.MAX_OFFSET);
        return true;
    }

    private void onRefused(Position position, Stop stop) {
        boolean isSuspicion = (stop.kind() == Stop.Kind.PURGED || stop.kind() == Stop.Kind.PURGED_MARKER)
                && position.offset() <= mirror.partition().logEndOffset();
        if (!isSuspicion) {
            stop(stop);
            return;
        }
        trouble = Trouble.passing("the copy is compared with its compacted source, to rule out missing tombstones");
        lag.onFailure();
        state = new State.Doubting(position.address(), stop);
    }

    void onFailure(String reason) {
        retryLater(Trouble.passing(reason));
    }

    private void retryLater(Trouble cause) {
        if (state instanceof State.Stopping || state instanceof State.Stopped) return;
        trouble = cause;
        lag.onFailure();
        state = new State.Unlocated(nowNs() + TimeUnit.MILLISECONDS.toNanos(RETRY.afterMs(++failures)));
    }

    private void stop(Stop stop) {
        LOG.error("mirror {} stops: {}", mirror, stop.reason());
        trouble = Trouble.passing(stop.reason());
        lag.reset();
        state = new State.Stopping(stop);
        forwarding.refuseAll(stop.reason());
    }

    ReplicaReport.Copy report() {
        var last = log == null ? null : log.last();
        long ageMs = last == null || last.maxTimestampMs() <= 0
                ? 0
                : mirror.cluster().clock().wallMs() - last.maxTimestampMs();
        var obstacle = mirror.log().obstacle();
        var current = lag.lag(mirror.partition().highWatermark(), ageMs, nowNs());
        // until then, a gap would go unnoticed
        if (Lag.NONE.equals(current) && mirror.stored().acceptsGap()) current = null;
        return new ReplicaReport.Copy(
                lag.sourceEnd(), lag.contactMs(), current, obstacle.isEmpty() ? trouble : Trouble.passing(obstacle));
    }

    boolean isForwarding() {
        return forwarding.isBusy();
    }

    String sourceTopic() {
        return origin.topic();
    }

    void close() {
        isClosed = true;
        lag.onFailure();
        mirror.log().setForwarder(null);
        forwarding.refuseAll("this node does not copy the partition any more");
    }

    private long nowNs() {
        return mirror.cluster().clock().monotonicNs();
    }
}
