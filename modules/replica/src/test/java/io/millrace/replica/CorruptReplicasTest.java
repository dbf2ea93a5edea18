package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.maintenance.ScrubScheduler;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.rpc.replication.FetchedPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 1 leads a partition that node 2 follows, and the second of four batches is corrupt on its disk. Every
/// batch has three records and a segment of its own.
class CorruptReplicasTest extends ReplicationTest {

    private static final List<Integer> BOTH = List.of(1, 2);

    /// The interval of the replication check.
    private static final long TICK_MS = 500;

    @BeforeEach
    void begin() throws IOException {
        fixture.orders("segment.ms", "1");
        changeState(BOTH, 1, 1);
        for (int i = 0; i < 4; i++) {
            fixture.loop.advanceTime(2);
            partition().append(fixture.batch(), (short) 1, () -> {});
            fixture.runUntilIdle();
        }
        pass(2_000);
        corrupt(3);
        new ScrubScheduler(
                        fixture.shards,
                        fixture.context,
                        fixture.context.logDirectories().main())
                .start();
        for (int i = 0; i < 200 && fixture.files.later(); i++) fixture.runUntilIdle();
        assertTrue(partition().hasCorruptRecords());
    }

    private void corrupt(long base) throws IOException {
        corrupt(base, 70);
    }

    private void corrupt(long base, int at) throws IOException {
        var file = dir.resolve("orders-0").resolve("%020d.log".formatted(base));
        var bytes = Files.readAllBytes(file);
        bytes[at] ^= 1;
        Files.write(file, bytes);
    }

    private PartitionState changeState(List<Integer> inSync, int leader, int epoch) {
        var state = new PartitionState(BOTH, inSync, List.of(), leader, epoch, epoch);
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, state));
        fixture.runUntilIdle();
        return state;
    }

    private void pass(long ms) {
        fixture.loop.advanceTime(ms);
        fixture.runUntilIdle();
    }

    private void respond(Errors code, PartitionState state) {
        peers.respond(new IsrAltered(List.of(new AlteredIsr(ORDERS, code, state))));
        fixture.runUntilIdle();
    }

    @Test
    void aCorruptLeaderIsReplacedAndFetchesTheLostRecords() {
        pass(TICK_MS);
        assertTrue(peers.isResetRequested());
        assertEquals(12, partition().logEndOffset());
        assertTrue(partition().isLeader(), "until another node does");

        var ledByTheOther = changeState(List.of(2), 2, 2);
        pass(TICK_MS);
        assertEquals(12, partition().logEndOffset(), "the controller has not responded yet");
        assertEquals(List.of(), peers.fetchPositions, "it does not follow before the response");
        respond(Errors.NONE, ledByTheOther);
        pass(TICK_MS);
        assertEquals(12, peers.fetchPositions.getFirst().offset());
        pass(60_000);
        assertEquals(12, partition().logEndOffset(), "the leader has not responded yet");
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.NONE, 12, 0, -1, -1, ByteBuffer.allocate(0)));
        fixture.runUntilIdle();
        assertEquals(List.of(), peers.durableOffsets, "it must not return to the ISR with corrupt records");
        assertEquals(3, partition().logEndOffset());
        assertFalse(partition().hasCorruptRecords());
        assertEquals(3, peers.fetchPositions.getFirst().offset());

        var restored = fixture.batch();
        new RecordBatch(restored, 0).setBaseOffsetAndEpoch(3, 1);
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.NONE, 6, 0, -1, -1, restored));
        fixture.runUntilIdle();
        assertEquals(6, partition().highWatermark());
    }

    @Test
    void theLogIsKeptWhenNoOtherReplicaHasAllRecords() {
        pass(TICK_MS);
        respond(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, partition().state());
        pass(TICK_MS);
        assertFalse(peers.isResetRequested(), "not so soon again");
        assertEquals(12, partition().logEndOffset());
        assertTrue(partition().isLeader());

        pass(10_000);
        assertTrue(peers.isResetRequested(), "another replica may have all records by now");
    }

    @Test
    void aCorruptReplicaThatMustBeKeptFollowsNevertheless() {
        pass(TICK_MS);
        changeState(BOTH, 2, 2);
        assertEquals(List.of(), peers.fetchPositions);
        respond(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, partition().state());
        assertEquals(12, peers.fetchPositions.getFirst().offset());
        assertEquals(12, partition().logEndOffset());
    }

    /// A full verification runs once a week. A follower notices a wrong checksum at once, but can only fetch
    /// again.
    @Test
    void recordsThatAFollowerCannotUseAreVerifiedSoon() throws IOException {
        corrupt(6);
        var other = new ReadContext.Follower(2, 1, 1, -1);
        for (int i = 0; i < 12; i++) {
            pass(TICK_MS);
            assertFalse(partition().log().isQuarantined(6));
            ReplicaFixture.release(partition().read(other, 6, 1 << 20, true));
        }
        for (int i = 0; i < 5; i++) {
            pass(5_000);
            for (int j = 0; j < 50 && fixture.files.later(); j++) fixture.runUntilIdle();
        }
        assertTrue(partition().log().isQuarantined(6));
    }

    /// A segment keeps deleted records as long as it has others. Followers get them, too, while they can be read.
    @Test
    void deletedRecordsThatAreCorruptNeedNotBeReplicated() throws IOException {
        changeState(List.of(1), 1, 2);
        fixture.configure("segment.ms", "1000");
        for (int i = 0; i < 3; i++) {
            if (i != 1) pass(2_000);
            partition().append(fixture.batch(), (short) 1, () -> {});
            fixture.runUntilIdle();
        }
        partition().deletions().deleteBefore(15);
        var other = new ReadContext.Follower(2, 1, 2, -1);
        assertOutOfRange(12, partition().read(other, 9, 1 << 20, true));
        corrupt(12, 10); // how long the first batch is
        var cold = assertInstanceOf(ReadResult.Cold.class, partition().read(other, 12, 1 << 20, true));
        cold.lookup().run();
        assertOutOfRange(15, partition().reader().completeLookup(cold.lookup()).orElseThrow());
    }

    private static void assertOutOfRange(long start, ReadResult result) {
        var refused = assertInstanceOf(ReadResult.Refused.class, result);
        assertEquals(Errors.OFFSET_OUT_OF_RANGE, refused.code());
        assertEquals(start, refused.logStartOffset());
    }

    @Test
    void theRequestIsSentAgainAfterATimeout() {
        pass(TICK_MS);
        peers.respond(new Refused(Errors.REQUEST_TIMED_OUT, "no response"));
        assertFalse(peers.isResetRequested());
        pass(TICK_MS);
        assertTrue(peers.isResetRequested());
    }

    @Test
    void nothingIsTruncatedBeforeAnotherNodeLeads() {
        pass(TICK_MS);
        respond(Errors.NONE, new PartitionState(BOTH, List.of(2), List.of(), 2, 2, 2));
        pass(TICK_MS);
        assertEquals(12, partition().logEndOffset(), "this node has not seen it yet");
        changeState(List.of(), PartitionState.NO_LEADER, 3);
        pass(TICK_MS);
        assertEquals(12, partition().logEndOffset(), "there is no leader to fetch from");
        assertInstanceOf(ReadResult.Refused.class, partition().read(3, 1 << 20, -1, true));
        changeState(List.of(2), 2, 4);
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.NONE, 12, 0, -1, -1, ByteBuffer.allocate(0)));
        fixture.runUntilIdle();
        assertEquals(3, partition().logEndOffset());
    }
}
