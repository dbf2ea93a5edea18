package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.LogDirStatus;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node has two log directories, and the disk of the second one fails.
class FailedDirectoryTest {

    private static final int PARTITIONS = 4;

    @TempDir
    Path dir;

    private final ManualPeers peers = new ManualPeers();
    private final FaultyDisk secondDisk = new FaultyDisk();

    @SuppressWarnings("NullAway.Init")
    private ReplicaFixture fixture;

    @BeforeEach
    void begin() throws IOException {
        fixture = new ReplicaFixture(dir, secondDisk, peers);
        fixture.change(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LOG_DIRECTORIES.number()));
        fixture.createOrders(PARTITIONS);
        fixture.runUntilIdle();
        var both = new PartitionState(List.of(1, 2), List.of(1, 2), List.of(), 1, 1, 1);
        for (int index = 0; index < PARTITIONS; index++)
            fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, index, both));
        fixture.runUntilIdle();
    }

    @AfterEach
    void end() {
        secondDisk.failsWrites = false;
        fixture.close();
    }

    private int partitionIn(Path logDir) {
        for (int index = 0; index < PARTITIONS; index++) {
            var partition = fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, index);
            if (partition != null && partition.logDir().equals(logDir)) return index;
        }
        throw new AssertionError("no partition is in " + logDir);
    }

    private void append(int index) {
        var partition = fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, index);
        assertNotNull(partition);
        partition.append(fixture.batch(), (short) 1, () -> {});
        fixture.runUntilIdle();
    }

    @Test
    void otherReplicasLeadItsPartitionsAndTheRestWorksOn() {
        int lost = partitionIn(dir.resolve(ReplicaFixture.SECOND));
        int kept = partitionIn(dir);
        secondDisk.failsWrites = true;
        append(lost);
        assertNull(fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, lost));
        assertTrue(peers.isResetRequested());
        var reset = (ResetCorruptReplicas) peers.pendingCommand();
        assertTrue(reset.partitions().contains(new PartitionId(ReplicaFixture.ORDERS, lost)));
        assertFalse(reset.partitions().contains(new PartitionId(ReplicaFixture.ORDERS, kept)));

        append(kept);
        var partition = fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, kept);
        assertNotNull(partition);
        assertEquals(3, partition.durableEnd());
        assertEquals(LogDirStatus.WRITABLE, fixture.context.logDirectories().status());
    }

    @Test
    void aFailedDirectoryIsNotUsedBeforeTheNextStart() {
        int lost = partitionIn(dir.resolve(ReplicaFixture.SECOND));
        secondDisk.failsWrites = true;
        append(lost);
        secondDisk.failsWrites = false;
        fixture.loop.advanceTime(60_000);
        fixture.runUntilIdle();
        assertNull(fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, lost));
    }
}
