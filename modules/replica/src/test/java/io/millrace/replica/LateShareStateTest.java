package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.image.Verification;
import io.millrace.model.record.RecordBatch;
import io.millrace.rpc.replication.FetchedPartition;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Node 1 has acknowledgements of share groups that the cluster has lost, and returns after the election.
class LateShareStateTest extends ReplicationTest {

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    @Test
    void theyDoNotComeBackBecauseTheirOffsetsMayHaveOtherRecords() {
        var both = List.of(1, 2);
        fixture.change(
                new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.VERIFIED_REPLICAS.number()),
                new TopicCreated(ReplicaFixture.ORDERS, TopicNameRules.SHARE_GROUP_STATE),
                new PartitionCreated(ReplicaFixture.ORDERS, 0, new PartitionState(both, both, List.of(), 2, 1, 1)));
        var batch = fixture.batch();
        new RecordBatch(batch, 0).setBaseOffsetAndEpoch(0, 1);
        for (var records : List.of(NOTHING, NOTHING, batch))
            respond(new FetchedPartition(ORDERS, Errors.NONE, records.hasRemaining() ? 3 : 0, 0, -1, -1, records));
        assertEquals(3, partition().highWatermark());

        var elected = new PartitionState(both, List.of(2), List.of(), 2, 2, 2)
                .with(Verification.NONE.withUncompared(List.of(1)));
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, elected));
        respond(new FetchedPartition(ORDERS, Errors.NONE, 0, 0, 1, 0, NOTHING));

        assertEquals(0, peers.pendingCommands());
        assertEquals(0, partition().logEndOffset());
    }

    private void respond(FetchedPartition fetched) {
        fixture.runUntilIdle();
        peers.respondToFetch(fetched);
        fixture.runUntilIdle();
    }
}
