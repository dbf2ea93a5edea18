package io.millrace.quorum.ratis;

import java.time.Duration;

/// The settings of elections among the voters.
///
/// @param timeout     see [ElectionBackoff]
/// @param restartWait see [RatisFirstElection]
public record ElectionTimes(Duration timeout, Duration restartWait) {

    static final ElectionTimes SHORT_WAIT =
            new ElectionTimes(RatisConfig.DEFAULT_ELECTION_TIMEOUT, Duration.ofSeconds(2));
}
