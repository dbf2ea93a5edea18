package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.replica.read.ReadResult;
import io.millrace.rpc.replication.FetchedPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Node 1 leads a partition that node 2 has as well, and the second of four batches is corrupt in the segment
/// that is being appended to. Every batch has three records.
class CorruptLeaderTest extends ReplicationTest {

    private static final List<Integer> BOTH = List.of(1, 2);
    private static final long CORRUPT_OFFSET = 3;

    /// Whether the node cannot open logs when it starts.
    private boolean refusesLogs;

    @BeforeEach
    void begin() throws IOException {
        lead(1);
        for (int i = 0; i < 4; i++) partition().append(fixture.batch(), (short) 1, () -> {});
        fixture.runUntilIdle();
        assertEquals(12, partition().highWatermark());
        var file = dir.resolve("orders-0").resolve("00000000000000000000.log");
        var bytes = Files.readAllBytes(file);
        bytes[bytes.length / 4 + 70] ^= 1;
        Files.write(file, bytes);
    }

    /// Starts the node again, which leads from this epoch on.
    private void start(int epoch) throws IOException {
        openFixture();
        lead(epoch);
    }

    private void lead(int epoch) {
        fixture.disk.refusesLogs = refusesLogs;
        var state = new PartitionState(BOTH, List.of(1), List.of(), 1, epoch, epoch);
        fixture.change(
                new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.NEWEST.number()),
                new TopicCreated(ReplicaFixture.ORDERS, "orders"),
                new PartitionCreated(ReplicaFixture.ORDERS, 0, state));
        fixture.runUntilIdle();
    }

    private PartitionState changeState(List<Integer> inSync, int leader, int epoch) {
        var state = new PartitionState(BOTH, inSync, List.of(), leader, epoch, epoch);
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, state));
        fixture.runUntilIdle();
        return state;
    }

    /// Reads as a consumer does, also from the disk.
    private ReadResult read(long offset) {
        var result = partition().read(offset, 1, -1, true);
        if (!(result instanceof ReadResult.Cold(var lookup))) return result;
        lookup.run();
        var refused = partition().reader().completeLookup(lookup);
        return refused.isPresent() ? refused.get() : partition().read(offset, 1, -1, true);
    }

    private void assertRetriable(ReadResult result) {
        assertEquals(
                Errors.KAFKA_STORAGE_ERROR,
                assertInstanceOf(ReadResult.Refused.class, result).code());
    }

    /// @param divergingEnd where the new leader finds other epochs, because they were lost with the records; -1 if
    ///     not
    @ParameterizedTest
    @ValueSource(ints = {-1, 6})
    void anotherReplicaIsAskedToLeadAtOnce(int divergingEnd) throws IOException {
        fixture.close();
        start(2);
        ReplicaFixture.release(read(0));
        fixture.runUntilIdle();
        assertFalse(peers.isResetRequested(), "these records are intact");

        assertRetriable(read(CORRUPT_OFFSET));
        fixture.runUntilIdle();
        assertTrue(peers.isResetRequested());
        assertRetriable(read(CORRUPT_OFFSET));

        var ledByTheOther = changeState(List.of(2), 2, 3);
        peers.respond(new IsrAltered(List.of(new AlteredIsr(ORDERS, Errors.NONE, ledByTheOther))));
        fixture.loop.advanceTime(500);
        fixture.runUntilIdle();
        peers.respondToFetch(new FetchedPartition(
                ORDERS, Errors.NONE, 12, 0, divergingEnd < 0 ? -1 : 1, divergingEnd, ByteBuffer.allocate(0)));
        fixture.runUntilIdle();
        assertEquals(CORRUPT_OFFSET, partition().logEndOffset());
        assertEquals(CORRUPT_OFFSET, peers.fetchPositions.getFirst().offset());
    }

    @Test
    void aRestartDoesNotBringACorruptReplicaBack() throws IOException {
        fixture.close();
        start(2);
        assertRetriable(read(CORRUPT_OFFSET));
        fixture.runUntilIdle();
        peers.respond(new IsrAltered(List.of()));
        fixture.close();

        start(3);
        assertTrue(partition().hasCorruptRecords());
        fixture.loop.advanceTime(500);
        fixture.runUntilIdle();
        assertTrue(peers.isResetRequested());
    }

    /// What was appended a moment ago is sent without verifying it again. A reader that finds it to be corrupt can
    /// only fetch it again.
    @Test
    void recordsThatAConsumerFetchesAgainAndAgainAreVerified() {
        for (int i = 0; i < 12; i++) {
            ReplicaFixture.release(read(CORRUPT_OFFSET));
            fixture.loop.advanceTime(100);
            fixture.runUntilIdle();
        }
        assertTrue(peers.isResetRequested());
    }

    /// A directory that is lost, for example after the file system was repaired.
    @Test
    void aReplicaWhoseDirectoryIsMissingIsRestored() throws IOException {
        fixture.close();
        var partitionDir = dir.resolve("orders-0");
        try (var files = Files.list(partitionDir)) {
            for (var file : files.toList()) Files.delete(file);
        }
        Files.delete(partitionDir);

        start(2);
        assertEquals(12, partition().logEndOffset(), "the offsets are not used again");
        assertRetriable(read(0));
        fixture.loop.advanceTime(500);
        fixture.runUntilIdle();
        assertTrue(peers.isResetRequested());
    }

    /// The controller may be of a release that does not let a leader leave itself out of the ISR.
    @Test
    void aReplicaThatCannotBeOpenedCountsAsLostDuringAnUpgrade() throws IOException {
        fixture.close();
        refusesLogs = true;
        start(2);
        fixture.change(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.SHARE_GROUPS.number()));
        changeState(BOTH, 1, 3);
        fixture.loop.advanceTime(1_000);
        fixture.runUntilIdle();
        assertTrue(peers.isResetRequested());

        peers.respond(new IsrAltered(List.of(new AlteredIsr(ORDERS, Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, null))));
        fixture.change(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.VIEWS.number()));
        fixture.loop.advanceTime(1_000);
        fixture.runUntilIdle();
        assertEquals(List.of(2), peers.requestedIsr());
    }

    @Test
    void anotherReplicaLeadsWhileTheLogCannotBeOpened() throws IOException {
        fixture.close();
        refusesLogs = true;
        start(2);
        changeState(BOTH, 1, 3);
        assertEquals(0, peers.pendingCommands(), "it may be possible a moment later");
        fixture.loop.advanceTime(1_000);
        fixture.runUntilIdle();
        assertEquals(List.of(2), peers.requestedIsr(), "this replica has all records, and stays eligible");

        fixture.disk.refusesLogs = false;
        fixture.loop.advanceTime(1_000);
        fixture.runUntilIdle();
        assertEquals(12, partition().logEndOffset());
    }

    /// It has all records, and may soon be the last one that has them.
    @Test
    void aFollowerIsNotReplacedForAFailureThatPasses() throws IOException {
        fixture.close();
        refusesLogs = true;
        start(2);
        changeState(BOTH, 2, 3);
        for (int i = 0; i < 3; i++) {
            fixture.loop.advanceTime(1_000);
            fixture.runUntilIdle();
        }
        assertEquals(0, peers.pendingCommands());

        changeState(BOTH, 1, 4);
        fixture.loop.advanceTime(1_000);
        fixture.runUntilIdle();
        assertEquals(List.of(2), peers.requestedIsr(), "another replica has to lead");
    }

    @Test
    void theControllerIsAskedOnceAtATimeToReplaceUnopenedReplicas() throws IOException {
        fixture.close();
        refusesLogs = true;
        start(2);
        changeState(BOTH, 1, 3);
        for (int i = 0; i < 5; i++) {
            fixture.loop.advanceTime(1_000);
            fixture.runUntilIdle();
        }
        peers.respond(new IsrAltered(List.of(new AlteredIsr(ORDERS, Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, null))));
        peers.respond(new IsrAltered(List.of(new AlteredIsr(ORDERS, Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, null))));
        assertEquals(0, peers.pendingCommands(), "until the next retry");
        fixture.loop.advanceTime(1_000);
        fixture.runUntilIdle();
        assertEquals(1, peers.pendingCommands());
    }
}
