package io.millrace.client.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.cluster.QuorumReplica.Role;
import java.util.List;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.junit.jupiter.api.Test;

class QuorumReplicaTest {

    private static ReplicaState replica(int node, long index, long contactMs) {
        return new ReplicaState().setReplicaId(node).setLogEndOffset(index).setLastFetchTimestamp(contactMs);
    }

    @Test
    void theLagOfAReplicaWithAnUnknownIndexIsUnknown() {
        var quorum = new DescribeQuorumResponseData.PartitionData()
                .setLeaderId(2)
                .setHighWatermark(100)
                .setCurrentVoters(List.of(replica(1, -1, -1), replica(2, 101, 9_000)))
                .setObservers(List.of(replica(3, 90, 7_000)));

        assertEquals(
                List.of(
                        new QuorumReplica(2, Role.CONTROLLER, 101L, 0L, 0L),
                        new QuorumReplica(1, Role.VOTER, null, null, null),
                        new QuorumReplica(3, Role.OBSERVER, 90L, 10L, 2_000L)),
                QuorumReplica.of(quorum));
    }
}
