package io.millrace.cli.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.client.RequestSender;
import io.millrace.client.cluster.ReplicaMove;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Test;

class ReplicaMovesTest {

    @Test
    void theSlowestNewReplicaDeterminesTheProgress() {
        assertEquals(25, ReplicaMove.copiedPercent(List.of(3, 4), Map.of(1, 200L, 3, 150L, 4, 50L)));
        assertEquals(100, ReplicaMove.copiedPercent(List.of(3), Map.of(1, 0L, 3, 0L)), "an empty partition");
        assertEquals(100, ReplicaMove.copiedPercent(List.of(), Map.of(1, 7L)), "replicas only leave");
        assertNull(ReplicaMove.copiedPercent(List.of(3), Map.of(1, 200L)), "node 3 does not respond");
        assertNull(ReplicaMove.copiedPercent(List.of(3), Map.of(3, 0L)), "only node 3 responds");
    }

    @Test
    void theSummaryNamesTheSlowestPartition() {
        var orders = new TopicPartition("orders", 0);
        var known = new ReplicaMove(orders, List.of(3), List.of(), 35);
        var unknown = new ReplicaMove(orders, List.of(4), List.of(), null);
        assertEquals("2 partitions, the slowest copied to 35%", TopicAlter.summary(List.of(unknown, known)));
        assertEquals("1 partition", TopicAlter.summary(List.of(unknown)));
    }

    @Test
    void aClusterThatCannotReassignPartitionsHasNoneInProgress() throws Exception {
        var older = (RequestSender) Proxy.newProxyInstance(
                RequestSender.class.getClassLoader(), new Class<?>[] {RequestSender.class}, (_, method, _) -> {
                    if (method.getName().equals("timeout")) return Duration.ZERO;
                    throw new UnsupportedVersionException("The node does not support LIST_PARTITION_REASSIGNMENTS");
                });
        assertEquals(List.of(), ReplicaMove.among(older, Set.of(new TopicPartition("orders", 0))));
    }
}
