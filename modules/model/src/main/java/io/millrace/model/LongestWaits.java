package io.millrace.model;

import java.time.Duration;
import java.util.OptionalLong;

/// The longest waits for something, such as a disk, since it was last sampled.
///
/// @param endedNs   the longest wait that has ended; -1 if none has
/// @param ongoingNs the age of the oldest wait that has not ended; -1 if there is none
public record LongestWaits(long endedNs, long ongoingNs) {

    public static final Duration SAMPLE_INTERVAL = Duration.ofMillis(250);

    public static final LongestWaits NONE = new LongestWaits(-1, -1);

    public LongestWaits max(LongestWaits other) {
        return new LongestWaits(Math.max(endedNs, other.endedNs), Math.max(ongoingNs, other.ongoingNs));
    }

    /// The longest wait; empty if there was none. A wait that has just begun does not show how long waits take.
    public OptionalLong sampleMs() {
        if (endedNs < 0 && ongoingNs < SAMPLE_INTERVAL.toNanos()) return OptionalLong.empty();
        return OptionalLong.of(Math.max(endedNs, ongoingNs) / 1_000_000);
    }
}
