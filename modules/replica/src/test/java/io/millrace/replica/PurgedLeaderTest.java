package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PurgePoint;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.rpc.replication.FetchedPartition;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 1 is out of sync, and follows a leader that has purged tombstones and markers. It has the offsets 0 to 2.
class PurgedLeaderTest extends ReplicationTest {

    private static final long LEADER_END = 100;
    private static final PurgePoint PURGED = new PurgePoint(50, 7);

    @BeforeEach
    void begin() {
        fixture.orders("cleanup.policy", "compact");
        changeState(1, List.of(2));
        fetched(batch(0), 0, PurgePoint.NONE);
    }

    private void changeState(int epoch, List<Integer> inSync) {
        var state = new PartitionState(List.of(1, 2), inSync, List.of(), 2, epoch, epoch);
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, state));
        fixture.runUntilIdle();
    }

    private ByteBuffer batch(long offset) {
        var bytes = fixture.batch();
        new RecordBatch(bytes, 0).setBaseOffsetAndEpoch(offset, 1);
        return bytes;
    }

    private void fetched(ByteBuffer records, long start, PurgePoint point) {
        peers.respondToFetch(
                new FetchedPartition(ORDERS, Errors.NONE, LEADER_END, start, -1, -1, records, null, point, null));
        fixture.runUntilIdle();
        fixture.loop.advanceTime(100);
        fixture.runUntilIdle();
    }

    /// Leaves the follower with the offsets 0 to 2, copied at [#PURGED].
    private void copyAnew() {
        fetched(batch(3), 0, PURGED);
        assertEquals(0, partition().logEndOffset());
        fetched(batch(0), 0, PURGED);
        assertEquals(0, partition().logEndOffset(), "the purge point is written first");
        fetched(batch(0), 0, PURGED);
        assertEquals(3, partition().logEndOffset());
    }

    @Test
    void aFollowerThatHasAllPurgedOffsetsGoesOn() {
        fetched(batch(3), 0, new PurgePoint(3, 7));

        assertEquals(6, partition().logEndOffset());
    }

    @Test
    void aFollowerThatEndsBeforeThePurgePointStartsAnewOnce() {
        copyAnew();
        changeState(2, List.of(2));
        fetched(batch(60), 0, PURGED); // belongs to the fetch of the last epoch, and is dropped
        fetched(batch(60), 0, PURGED);

        assertEquals(63, partition().logEndOffset());
        assertEquals(PURGED.end(), partition().reader().purgePoint().end(), "its own followers must know");
    }

    @Test
    void aCopyStartsAnewIfTheLeaderPurgesMeanwhile() {
        copyAnew();
        fetched(batch(3), 0, new PurgePoint(PURGED.end(), PURGED.version() + 1));

        assertEquals(0, partition().logEndOffset());
    }

    @Test
    void aReplicaThatTakesItselfToBeInSyncKeepsItsRecords() {
        changeState(2, List.of(1, 2));
        fetched(batch(3), 0, PURGED); // belongs to the fetch of the last epoch, and is dropped
        fetched(batch(3), 0, PURGED);

        assertEquals(3, partition().logEndOffset());
    }

    /// Its marker may be purged, so the last stable offset would stand still for ever.
    @Test
    void aTransactionWhoseRecordsAreDeletedIsForgotten() {
        var open = new BatchBuilder()
                .producer(7, (short) 0, 0)
                .transactional()
                .startingAt(3, 1)
                .add(LogRecord.of(1, ByteBuffer.allocate(1), ByteBuffer.allocate(1)))
                .build();
        fetched(open, 4, PurgePoint.NONE);
        assertEquals(partition().logEndOffset(), partition().logStartOffset());

        for (int i = 0; i < 3; i++) fetched(batch(60), 4, PURGED);
        assertEquals(63, partition().lastStableOffset());
    }

    @Test
    void onlyACopyThatIsPresentAndAdvancesHoldsTombstones() {
        var holds = new PurgeHolds();
        holds.onCopying(2, 40, 0);
        holds.onCopying(3, 70, 0);
        assertEquals(40, holds.maxPurgedEnd(40, _ -> true, 0));
        assertEquals(0, holds.maxPurgedEnd(41, _ -> true, 0), "any purge would make node 2 start anew");
        assertEquals(70, holds.maxPurgedEnd(41, node -> node == 3, 0));

        long lateNs = PurgeHolds.MAX_STANDSTILL_NS;
        holds.onCopying(2, 40, lateNs);
        holds.onCopying(3, 71, lateNs);
        assertEquals(71, holds.maxPurgedEnd(41, _ -> true, lateNs));
    }
}
