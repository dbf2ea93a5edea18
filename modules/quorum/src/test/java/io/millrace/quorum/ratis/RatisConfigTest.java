package io.millrace.quorum.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

class RatisConfigTest {

    /// Otherwise a change of the voters fails as soon as one new voter responds before another.
    @Test
    void aNewVoterHasTimeToRespondHoweverLongTheElectionTimeoutIs() {
        var properties = RatisConfig.of(Path.of(""), true);
        RatisConfig.setElectionTimeout(properties, Duration.ofSeconds(60));
        assertEquals(64, RaftServerConfigKeys.stagingTimeout(properties).toLong(TimeUnit.SECONDS));
    }
}
