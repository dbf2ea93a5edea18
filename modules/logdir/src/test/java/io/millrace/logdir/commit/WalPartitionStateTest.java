package io.millrace.logdir.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.logdir.PartitionName;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class WalPartitionStateTest {

    private static final WalPartition ORDERS = new WalPartition(Uuid.ONE_UUID, new PartitionName("orders", 0));

    private final WalPartitionState state = new WalPartitionState();

    /// A replica moved away, and came back. What the new log has was synced while the write-ahead log could not be
    /// written, so only the checkpoint says how much that is.
    @Test
    void theDurableEndOfADeletedLogDoesNotCountForTheNextOne() {
        var data = new WalEntry.Data(ORDERS, 0, 0, 100, ByteBuffer.allocate(1_000));
        state.add(0, data);
        state.add(1, new WalEntry.Deleted(ORDERS));
        state.add(2, new WalEntry.Truncated(ORDERS, 0, 500, 50));
        assertEquals(30, state.durableEnd(30));
        assertEquals(50, state.durableEnd(60));
        assertEquals(0, state.validBytes(0, data));
    }
}
