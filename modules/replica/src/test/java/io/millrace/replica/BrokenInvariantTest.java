package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.LogDirStatus;
import io.millrace.model.record.RecordBatch;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 1 leads a partition that node 2 has as well, and a defect appends copied batches although it is no mirror.
class BrokenInvariantTest extends ReplicationTest {

    @BeforeEach
    void breakInvariant() {
        fixture.change(
                new TopicCreated(ReplicaFixture.ORDERS, "orders"),
                new PartitionCreated(
                        ReplicaFixture.ORDERS,
                        0,
                        new PartitionState(List.of(1, 2), List.of(1, 2), List.of(), 1, 1, 1)));
        fixture.runUntilIdle();
        partition().append(fixture.batch(), (short) 1, () -> {});
        fixture.runUntilIdle();
        var copied = new RecordBatch(fixture.batch(), 0);
        copied.setBaseOffsetAndEpoch(3, 0);
        partition().mirror().append(List.of(copied));
        fixture.runUntilIdle();
    }

    @Test
    void onlyThatReplicaGoesOfflineAndAnotherIsAskedToLead() {
        assertNull(fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0));
        assertTrue(peers.isResetRequested());
        assertEquals(LogDirStatus.WRITABLE, fixture.context.logDirectories().status());
    }

    @Test
    void theReplicaIsRecoveredFromItsFilesLater() {
        fixture.loop.advanceTime(30_000);
        fixture.runUntilIdle();
        assertEquals(3, partition().logEndOffset());
    }
}
