package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ControllerResponse.ConfigsAltered;
import io.millrace.metadata.image.ConfigResource;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ReplicationFactorChangeTest {

    private final TestController cluster = new TestController();

    ReplicationFactorChangeTest() {
        cluster.execute(new CreateCluster("c"));
        for (int id = 1; id <= 4; id++) cluster.start(id, new Uuid(id, 1), id <= 2 ? "a" : "b");
    }

    private void setFactor(int factor) {
        var altered = (ConfigsAltered)
                cluster.set(ConfigResource.topic("orders"), "replication.factor", Integer.toString(factor));
        assertEquals(Errors.NONE, altered.resources().getFirst().code());
    }

    @Test
    void newReplicasGoToOtherRacksAndThenToTheEmptiestNodes() {
        cluster.create("other", 3);
        cluster.create("orders", 1);
        setFactor(3);
        assertEquals(List.of(1, 4, 2), cluster.state("orders").target());
        assertEquals(List.of(1), cluster.state("orders").inSync(), "the others have to copy it first");
    }

    @Test
    void theLeaderAndReplicasInSyncStayLongest() {
        cluster.create("orders", 2, 1, 3);
        cluster.changeIsr("orders", 2, 3);
        setFactor(2);
        assertEquals(List.of(2, 3), cluster.state("orders").replicas());
        setFactor(1);
        assertEquals(List.of(2), cluster.state("orders").replicas());
    }

    @Test
    void cordonedNodesGetNone() {
        cluster.create("orders", 1);
        cluster.set(ConfigResource.broker(3), "cordoned.log.dirs", "*");
        cluster.set(ConfigResource.broker(4), "cordoned.log.dirs", "*");
        setFactor(3);
        assertEquals(List.of(1, 2), cluster.state("orders").target(), "the balancing adds the third copy later");
    }
}
