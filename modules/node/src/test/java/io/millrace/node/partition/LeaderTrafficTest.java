package io.millrace.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.balance.Traffic;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaderTrafficTest {

    private static final Duration PERIOD = Duration.ofSeconds(30);

    private LeaderTraffic traffic = LeaderTraffic.UNKNOWN;
    private long bytes;

    /// A period with requests of 100 bytes.
    ///
    /// @param isLeader whether the replica leads at its end
    private Traffic measure(long bytesPerSecond, boolean isLeader) {
        bytes += bytesPerSecond * PERIOD.toSeconds();
        traffic = traffic.after(new LeaderTraffic.Counters(bytes, bytes / 100, isLeader), PERIOD.toNanos());
        return traffic.average();
    }

    private void leadWith(long bytesPerSecond) {
        measure(0, true);
        measure(bytesPerSecond, true);
    }

    @Test
    void aNewLeaderReportsItsFirstWholePeriod() {
        assertEquals(Traffic.UNKNOWN, measure(300, true));
        assertEquals(new Traffic(1_000, 10), measure(1_000, true));
    }

    @Test
    void theFirstPeriodsCountEqually() {
        leadWith(1_000);
        assertEquals(new Traffic(3_000, 30), measure(5_000, true));
    }

    @Test
    void aBurstCountsByItsShareOfFiveMinutes() {
        leadWith(1_000);
        for (int i = 0; i < 100; i++) measure(1_000, true);
        assertEquals(new Traffic(1_400, 14), measure(5_000, true));
    }

    @Test
    void aLeaderThatReturnsAtOnceKeepsItsAverage() {
        leadWith(1_000);
        measure(300, false);
        assertEquals(new Traffic(1_000, 10), measure(300, true));
    }

    @Test
    void aFormerLeaderKeepsItsAverageForOnePeriod() {
        leadWith(1_000);
        assertEquals(new Traffic(1_000, 10), measure(300, false));
        assertEquals(Traffic.UNKNOWN, measure(300, false));
    }

    @Test
    void aPartitionThatIsOpenedAgainKeepsItsAverage() {
        leadWith(1_000);
        bytes = 0;
        assertEquals(new Traffic(1_000, 10), measure(100, true));
    }
}
