package io.millrace.quorum.log;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a voter that has had no leader since its start wait for the pre-votes of all voters. A majority proves
/// nothing if one of its disks is restored from a snapshot, whereas a unanimous vote elects the best of all logs.
/// After the waiting time a majority is enough, with [SkippedTerms]. Not thread-safe.
public final class FirstElection {

    private static final Logger LOG = LoggerFactory.getLogger(FirstElection.class);

    /// What a candidate does next.
    public enum Decision {
        WAIT,
        SKIP_TERMS,
        ELECT
    }

    private final Duration wait;
    private @Nullable Long majoritySinceNs;

    public FirstElection(Duration wait) {
        this.wait = wait;
    }

    /// @param votes    the pre-votes for the candidate, with its own
    /// @param voters   0 if unknown
    /// @param lastTerm of the last entry in its log
    public Decision onVotes(int votes, int voters, long lastTerm, long term, long nowNs) {
        if (voters == 0 || votes <= voters / 2) return Decision.WAIT;
        if (votes >= voters) return Decision.ELECT;
        if (majoritySinceNs == null) {
            majoritySinceNs = nowNs;
            LOG.info("the first election waits for the other voters, for up to {} ms", wait.toMillis());
        }
        if (Duration.ofNanos(nowNs - majoritySinceNs).compareTo(wait) < 0) return Decision.WAIT;
        return SkippedTerms.areBetween(lastTerm, term) ? Decision.ELECT : Decision.SKIP_TERMS;
    }
}
