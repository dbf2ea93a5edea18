package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.millrace.log.Log;
import io.millrace.replica.context.Peers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the logs of two partitions as if one was the copy of the other.
class LogCopyTest {

    @TempDir
    private Path dir;

    @Test
    void copyBeginsAgainIfItsSourceBeginsEarlier() throws IOException {
        try (var fixture = new ReplicaFixture(dir, new FaultyDisk(), Peers.none())) {
            fixture.createOrders(2);
            fixture.runUntilIdle();
            var source = log(fixture, 0);
            var copy = log(fixture, 1);
            assertEquals(new LogCopy.Difference.Behind(), new LogCopy(source, copy).compare());
            // a follower has copied what begins at 90, and then another leader's log, which begins at 0
            copy.truncateFullyAndStartAt(90, null);
            assertEquals(new LogCopy.Difference.Restart(0), new LogCopy(source, copy).compare());
            source.truncateFullyAndStartAt(100, null);
            assertEquals(new LogCopy.Difference.Restart(100), new LogCopy(source, copy).compare());
        }
    }

    private static Log log(ReplicaFixture fixture, int index) {
        var partition = fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, index);
        assertNotNull(partition);
        return partition.log();
    }
}
