package io.millrace.client.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.LogDirStatus;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.junit.jupiter.api.Test;

/// Tests [NodeState] and [PartitionHealth].
final class ClusterHealthTest {

    private static NodeState withDisks(LogDirStatus.State... states) {
        return NodeState.ofRunning(
                Arrays.stream(states)
                        .map(state -> new LogDirStatus(state, "a reason"))
                        .toList(),
                "true");
    }

    @Test
    void aNodeWorksOnWithoutAFailedDisk() {
        assertEquals(NodeState.UP, withDisks(LogDirStatus.State.FAILED, LogDirStatus.State.WRITABLE));
    }

    @Test
    void aStalledDiskCountsBeforeAFullDisk() {
        assertEquals(NodeState.FULL, withDisks(LogDirStatus.State.FULL));
        assertEquals(NodeState.STALLED, withDisks(LogDirStatus.State.FULL, LogDirStatus.State.STALLED));
    }

    @Test
    void aNodeThatMayNotLeadIsDrained() {
        assertEquals(NodeState.DRAINED, NodeState.ofRunning(List.of(), "false"));
    }

    @Test
    void partitionsAreCountedByTheirState() {
        var metadata = List.of(
                new MetadataResponsePartition()
                        .setLeaderId(1)
                        .setReplicaNodes(List.of(1, 2))
                        .setIsrNodes(List.of(1)),
                new MetadataResponsePartition().setLeaderId(-1).setReplicaNodes(List.of(2)));
        assertEquals(new PartitionHealth(2, 1, 2, 1), PartitionHealth.ofMetadata(metadata));
    }
}
