package io.millrace.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.balance.Traffic;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaderTrafficTest {

    private static final Duration PERIOD = Duration.ofSeconds(15);

    private LeaderTraffic traffic = LeaderTraffic.UNKNOWN;
    private long bytes;

    /// A period with requests of 100 bytes.
    ///
    /// @param isLeader whether the replica leads at its end
    private Traffic measure(long bytesPerSecond, boolean isLeader) {
        bytes += bytesPerSecond * PERIOD.toSeconds();
        traffic = traffic.after(new LeaderTraffic.Counters(bytes, bytes / 100, isLeader), PERIOD.toNanos());
        return traffic.averageOrNone();
    }

    private void leadWith(long bytesPerSecond) {
        measure(0, true);
        measure(bytesPerSecond, true);
    }

    @Test
    void aNewLeaderReportsItsFirstWholePeriod() {
        assertEquals(Traffic.NONE, measure(300, true));
        assertEquals(new Traffic(1_000, 10), measure(1_000, true));
    }

    @Test
    void aBurstCountsByItsShareOfAMinute() {
        leadWith(1_000);
        assertEquals(new Traffic(2_000, 20), measure(5_000, true));
    }

    @Test
    void aFormerLeaderKeepsItsAverageForOnePeriod() {
        leadWith(1_000);
        assertEquals(new Traffic(1_000, 10), measure(300, false));
        assertEquals(Traffic.NONE, measure(300, false));
    }

    @Test
    void aPartitionThatIsOpenedAgainKeepsItsAverage() {
        leadWith(1_000);
        bytes = 0;
        assertEquals(new Traffic(1_000, 10), measure(100, true));
    }
}
