package io.millrace.coordinator.sharestate;

/// The rest of the time for which records are not delivered again.
///
/// @param untilMs its end, on the wall clock
/// @param maxMs   its length when it was stored. So a clock that is set back does not make it longer
public record Pause(long untilMs, long maxMs) {
    public static final Pause NONE = new Pause(0, 0);

    /// What is left of it.
    public long remainingMs(long wallMs) {
        return Math.max(0, Math.min(maxMs, untilMs - wallMs));
    }
}
