package io.millrace.quorum.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.balance.Traffic;
import io.millrace.model.PartitionId;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class NodeLoadCodecTest {

    private static final Uuid ORDERS = new Uuid(7, 7);

    private static NodeLoad load(boolean isDiskFull, long requestsPerSecond) {
        return new NodeLoad(
                1000,
                200,
                Map.of(
                        new PartitionId(ORDERS, 0),
                        new PartitionLoad(1, new Traffic(2, requestsPerSecond), isDiskFull),
                        new PartitionId(ORDERS, 1),
                        new PartitionLoad(3, new Traffic(4, 2 * requestsPerSecond), false)));
    }

    @Test
    void aLoadIsReadAsItWasWritten() {
        assertEquals(load(true, 5), NodeLoadCodec.decode(NodeLoadCodec.encode(load(true, 5))));
        var delaying = new NodeLoad(1, 2, load(true, 5).partitions(), Map.of(ORDERS, 77L, new Uuid(8, 8), 3L));
        assertEquals(delaying, NodeLoadCodec.decode(NodeLoadCodec.encode(delaying)));
    }

    @Test
    void olderReleasesReportNothingAboutRequestsOrDisks() {
        var bytes = NodeLoadCodec.encode(load(true, 5));
        bytes.limit(bytes.limit() - 2);
        assertEquals(load(true, 5), NodeLoadCodec.decode(bytes.duplicate()), "without the store");
        bytes.limit(bytes.limit() - Integer.BYTES);
        assertEquals(load(true, 5), NodeLoadCodec.decode(bytes.duplicate()), "without delayed records");
        bytes.limit(bytes.limit() - 2 * Long.BYTES);
        assertEquals(load(true, 0), NodeLoadCodec.decode(bytes.duplicate()));
        bytes.limit(bytes.limit() - 2);
        assertEquals(load(false, 0), NodeLoadCodec.decode(bytes));
    }
}
