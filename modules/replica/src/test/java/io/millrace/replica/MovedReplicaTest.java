package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReplicaMove;
import io.millrace.rpc.replication.FetchedPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Partition 0 of `orders` moves to this node, node 1, or away from it.
class MovedReplicaTest extends ReplicationTest {

    @BeforeEach
    void begin() {
        fixture.orders();
    }

    /// An old image may say that this node is not a replica, while others rely on its records by now.
    @Test
    void theFilesAreDeletedWhenTheQuorumHasConfirmedTheMove() {
        peers.hasQuorumContact = false;
        change(new PartitionState(List.of(2), List.of(2), List.of(), 2, 1, 1));
        check();
        assertNull(fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0));
        assertTrue(hasFiles());

        peers.hasQuorumContact = true;
        check();
        assertFalse(hasFiles());
    }

    @Test
    void theFilesStayWhileNoOtherReplicaCanLead() {
        change(new PartitionState(List.of(2), List.of(), List.of(2), PartitionState.NO_LEADER, 1, 1));
        check();
        assertTrue(hasFiles());
    }

    @Test
    void aReplicaThatReturnsBeforeThatKeepsItsRecords() {
        peers.hasQuorumContact = false;
        change(new PartitionState(List.of(2), List.of(2), List.of(), 2, 1, 1));
        change(new PartitionState(List.of(2, 1), List.of(2), List.of(), 2, 2, 2));
        peers.hasQuorumContact = true;
        check();
        assertNotNull(fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0));
        assertTrue(hasFiles());
    }

    @Test
    void aReplicaThatReturnsAndLeavesAgainIsDeletedOnceItIsOpen() {
        peers.hasQuorumContact = false;
        change(new PartitionState(List.of(2), List.of(2), List.of(), 2, 1, 1));
        var returned = new PartitionState(List.of(2, 1), List.of(2), List.of(), 2, 2, 2);
        var left = new PartitionState(List.of(2), List.of(2), List.of(), 2, 3, 3);
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, returned));
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, left));
        peers.hasQuorumContact = true;
        fixture.loop.advanceTime(1000);
        fixture.loop.endIteration();
        assertTrue(hasFiles(), "its log is being opened");
        check();
        assertFalse(hasFiles());
    }

    /// The first deletion may wait for a slow disk.
    @Test
    void filesThatAreBeingDeletedAreNotDeletedAgain() {
        peers.hasQuorumContact = false;
        change(new PartitionState(List.of(2), List.of(2), List.of(), 2, 1, 1));
        peers.hasQuorumContact = true;
        fixture.loop.advanceTime(1000);
        fixture.loop.endIteration();
        assertTrue(hasFiles());
        fixture.shard.deleteIfMoved(ORDERS, "orders");
        fixture.loop.endIteration();
        check();
        assertFalse(hasFiles());
    }

    @Test
    void aReplicaThatReturnsAfterThatStartsEmpty() throws IOException {
        change(new PartitionState(List.of(2), List.of(2), List.of(), 2, 1, 1));
        fixture.loop.advanceTime(1000);
        fixture.loop.endIteration();
        change(new PartitionState(List.of(2, 1), List.of(2), List.of(), 2, 2, 2));
        assertNotNull(fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0), "opening waits for the deletion");
        try (var files = Files.list(dir)) {
            assertEquals(
                    1, files.filter(file -> file.toString().endsWith("-delete")).count());
        }
    }

    /// Kafka's tools throttle a reassignment with these settings.
    @Test
    void aNewReplicaCopiesAtTheRateThatKafkasToolsSet() {
        fixture.setServerValue("follower.replication.throttled.rate", "50");
        fixture.change(new ConfigSet(ConfigResource.topic("orders"), "follower.replication.throttled.replicas", "0:1"));
        assertThrottledFor(seconds(50));
    }

    @Test
    void theRateOfTheLeaderCountsIfItIsLower() {
        fixture.setServerValue("follower.replication.throttled.rate", "50");
        var topic = ConfigResource.topic("orders");
        fixture.change(
                new ConfigSet(topic, "follower.replication.throttled.replicas", "0:1"),
                new ConfigSet(topic, "leader.replication.throttled.replicas", "0:2"),
                new ConfigSet(ConfigResource.broker(2), "leader.replication.throttled.rate", "10"));
        assertThrottledFor(seconds(10));
    }

    @Test
    void otherNewReplicasCopyAtTheDefaultRate() {
        fixture.setServerValue("follower.replication.throttled.rate", "50");
        fixture.setServerValue("replica.catchup.bytes.per.second", "20");
        fixture.change(
                new ConfigSet(ConfigResource.topic("orders"), "follower.replication.throttled.replicas", "0:3,1:1"));
        assertThrottledFor(seconds(20));
    }

    /// Otherwise the replica would never catch up.
    @Test
    void theDefaultRateDoesNotLimitWhatABusyLeaderGetsMeanwhile() {
        fixture.setServerValue("replica.catchup.bytes.per.second", "20");
        assertThrottledFor(seconds(20));
        fetchSecondBatchAfterMoreWrites();
        assertEquals(6, peers.fetchPositions.getFirst().offset());
    }

    @Test
    void theDefaultRateLimitsWhatTheLeaderGetsWhileItCannotBeReached() {
        fixture.setServerValue("replica.catchup.bytes.per.second", "20");
        assertThrottledFor(seconds(20));
        peers.loseConnection();
        check();
        fetchSecondBatchAfterMoreWrites();
        assertEquals(List.of(), peers.fetchPositions);
    }

    private void fetchSecondBatchAfterMoreWrites() {
        var batch = fixture.batch().putLong(0, 3).putInt(12, 1); // base offset and leader epoch
        peers.fetchPositions = List.of();
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.NONE, 200, 0, -1, -1, batch));
        fixture.runUntilIdle();
    }

    /// The milliseconds that one batch takes at this rate.
    private long seconds(long bytesPerSecond) {
        return fixture.batch().remaining() * 1000L / bytesPerSecond;
    }

    /// This node is added, and gets one batch of many: it fetches the next one after `ms`.
    private void assertThrottledFor(long ms) {
        change(new PartitionState(
                List.of(1, 2), List.of(2), List.of(), 2, 1, 1, new ReplicaMove(List.of(2), List.of())));
        peers.fetchPositions = List.of();
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.NONE, 100, 0, -1, -1, fixture.batch()));
        fixture.runUntilIdle();
        fixture.loop.advanceTime(ms - 5);
        fixture.runUntilIdle();
        assertEquals(List.of(), peers.fetchPositions);
        fixture.loop.advanceTime(10);
        fixture.runUntilIdle();
        assertEquals(3, peers.fetchPositions.getFirst().offset());
    }

    private void change(PartitionState state) {
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, state));
        fixture.runUntilIdle();
    }

    private void check() {
        fixture.loop.advanceTime(1000);
        fixture.runUntilIdle();
    }

    private boolean hasFiles() {
        return Files.exists(dir.resolve("orders-0"));
    }
}
