package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.millrace.model.PartitionId;
import java.io.IOException;

/// Tests of partition 0 of `orders` on node 1, in a cluster whose other nodes are [ManualPeers].
abstract class ReplicationTest extends ReplicaTest {

    static final PartitionId ORDERS = new PartitionId(ReplicaFixture.ORDERS, 0);

    final ManualPeers peers = new ManualPeers();

    @Override
    ReplicaFixture newFixture() throws IOException {
        return new ReplicaFixture(dir, peers);
    }

    /// The partition, which must be open.
    Partition partition() {
        var open = fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0);
        assertNotNull(open);
        return open;
    }
}
