package io.millrace.link.mirror;

import io.millrace.metadata.image.MirrorPartition;
import io.millrace.model.link.Lag;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The lag of one partition, from the high watermarks that its source has reported. It uses only clocks of this
/// node.
///
/// Invariant: the lag is unknown unless the source has answered recently, and nothing has failed since.
final class LagTracker {

    /// An idle source answers four times in this period.
    private static final long MAX_IDLE_SILENCE_NS = TimeUnit.SECONDS.toNanos(2);

    /// A large response on a slow network takes longer.
    private static final long MAX_BUSY_SILENCE_NS = TimeUnit.SECONDS.toNanos(10);

    /// With more, the sample is dropped whose neighbours are closest to each other.
    private static final int MAX_SAMPLES = 64;

    /// The source had no record beyond `end` at that time.
    private record Sample(long end, long timeNs, long timeMs) {}

    /// Samples that the mirror has not reached, the oldest first.
    private final List<Sample> ahead = new ArrayList<>(2);

    private @Nullable Sample reached;
    private @Nullable Sample latest;
    private boolean isInContact;

    void onAnswer(long sourceEnd, long committedEnd, long nowNs, long nowMs) {
        latest = new Sample(sourceEnd, nowNs, nowMs);
        isInContact = true;
        if (!ahead.isEmpty() && ahead.getLast().end() >= sourceEnd) ahead.removeLast();
        if (ahead.size() == MAX_SAMPLES) thinOut();
        ahead.add(latest);
        advance(committedEnd);
    }

    void onFailure() {
        isInContact = false;
    }

    /// The earlier answers say nothing about what is copied next.
    void reset() {
        isInContact = false;
        reached = null;
        ahead.clear();
    }

    private void thinOut() {
        int densest = 1;
        for (int i = 2; i < ahead.size() - 1; i++) if (distanceAroundNs(i) < distanceAroundNs(densest)) densest = i;
        ahead.remove(densest);
    }

    private long distanceAroundNs(int index) {
        return ahead.get(index + 1).timeNs() - ahead.get(index - 1).timeNs();
    }

    private void advance(long committedEnd) {
        while (!ahead.isEmpty() && ahead.getFirst().end() <= committedEnd) reached = ahead.removeFirst();
    }

    /// Null if it is unknown.
    ///
    /// @param lastRecordAgeMs of the last copied record; the estimate until the mirror has reached a sample
    @Nullable
    Lag lag(long committedEnd, long lastRecordAgeMs, long nowNs) {
        advance(committedEnd);
        if (!isInContact || latest == null) return null;
        long records = latest.end() - committedEnd;
        if (nowNs - latest.timeNs() > (records > 0 ? MAX_BUSY_SILENCE_NS : MAX_IDLE_SILENCE_NS)) return null;
        if (records <= 0) return Lag.NONE;
        long ageMs = reached == null ? lastRecordAgeMs : TimeUnit.NANOSECONDS.toMillis(nowNs - reached.timeNs());
        return new Lag(records, Math.max(1, ageMs));
    }

    /// See [MirrorPartition#currentAtMs].
    long currentAtMs() {
        return reached == null ? MirrorPartition.NEVER : reached.timeMs();
    }

    /// -1 before the first answer.
    long sourceEnd() {
        return latest == null ? -1 : latest.end();
    }

    /// -1 before the first answer.
    long contactMs() {
        return latest == null ? -1 : latest.timeMs();
    }
}
