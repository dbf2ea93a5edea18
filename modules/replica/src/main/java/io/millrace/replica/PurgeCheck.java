package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.model.PurgePoint;

/// Keeps a log that copies a compacted log from missing a tombstone or a transaction marker. The source is the leader's
/// log, or the log that moves to another directory.
///
/// Invariant: records before the source's purge point are copied only into an empty log, or if the source has purged
/// nothing since the last records were copied. A log that does not know that, for example after a restart, starts anew.
final class PurgeCheck {

    /// What the copy does next.
    enum Verdict {
        /// Append what the source has.
        APPEND,

        /// Try again later: the purge point is being written.
        WAIT,

        /// [Log#startAnew].
        START_ANEW
    }

    /// That of the source when records were last copied.
    private PurgePoint accepted = PurgePoint.NONE;

    /// @param source the purge point of the source when the records at the end of `copy` were read there
    Verdict check(Log copy, PurgePoint source) {
        if (source.hasOvertaken(copy.endOffset(), accepted) && !isBlank(copy)) return Verdict.START_ANEW;
        if (copy.endOffset() < source.end() && !copy.purges().inherit(source.end())) return Verdict.WAIT;
        accepted = source;
        return Verdict.APPEND;
    }

    /// A log without records can still wait for the marker of a transaction whose records are deleted.
    private static boolean isBlank(Log log) {
        return log.startOffset() == log.endOffset() && !log.producers().hasOpenTransactions();
    }
}
