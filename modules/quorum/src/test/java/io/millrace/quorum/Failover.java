package io.millrace.quorum;

import io.millrace.quorum.log.VoterStorage;
import io.millrace.quorum.ratis.ElectionTimes;
import io.millrace.quorum.ratis.RatisStorage;
import java.nio.file.Path;
import java.time.Duration;

/// Whether the timeouts of real voters can run out during a test.
enum Failover {
    /// No pause of a busy machine deposes a leader or fences a node.
    NEVER(Duration.ofMinutes(10), Duration.ofMinutes(10)),

    /// The defaults of the product. The test must tolerate an election at any moment.
    AFTER_TIMEOUT(Duration.ofSeconds(1), Quorum.MIN_SESSION_TIMEOUT);

    private final Duration electionTimeout;
    final Duration sessionTimeout;

    Failover(Duration electionTimeout, Duration sessionTimeout) {
        this.electionTimeout = electionTimeout;
        this.sessionTimeout = sessionTimeout;
    }

    VoterStorage openStorage(Path dir, String clusterId, int node) {
        return new RatisStorage(dir, clusterId, node, new ElectionTimes(electionTimeout, Duration.ofSeconds(2)));
    }
}
