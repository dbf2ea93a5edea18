package io.millrace.log.scrub;

import io.millrace.log.IoTask;

/// What the [LogScrubber] has to do next for the segment that it verifies.
sealed interface ScrubStep {

    /// Run the next step.
    record More() implements ScrubStep {}

    /// Run the next step after `delayMs`.
    record Later(long delayMs) implements ScrubStep {}

    /// Run `task` on the log's loop, then the next step.
    record OnLoop(IoTask task) implements ScrubStep {}

    /// The segment is done.
    record Done(Verdict verdict) implements ScrubStep {}

    /// The result for a segment.
    enum Verdict {

        /// All checksums are correct.
        INTACT,

        /// Corrupt batches were found, and the segment was replaced by one without them.
        REPAIRED,

        /// The segment was deleted or replaced, or its repair was cancelled: continue with the current
        /// segments.
        CHANGED,

        /// The log is being compacted.
        BUSY
    }
}
