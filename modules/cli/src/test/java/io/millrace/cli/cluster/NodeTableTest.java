package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.cluster.NodeState;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.model.LogDirStatus;
import io.millrace.wire.BuildInfo;
import io.millrace.wire.LogDirStatusField;
import io.millrace.wire.ReplicaCounts;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeTableTest {

    @Test
    void theJsonHasEachLogDirectory() {
        var failed = new LogDirStatus(LogDirStatus.State.FAILED, "the disk of /b has failed");
        var dirs = List.of(
                new DescribeLogDirsResult().setLogDir("/a").setTotalBytes(100).setUsableBytes(40),
                new DescribeLogDirsResult().setLogDir("/b"));
        LogDirStatusField.write(failed, dirs.getLast(), (short) 4);
        var node = new NodeStatus(new DescribeClusterBroker(), NodeState.UP, dirs, Map.of(), null);

        var json = new NodeTable(List.of(node), new ReplicaCounts()).toJson().getFirst();
        assertEquals("up", json.get("state"));
        assertEquals("the disk of /b has failed", json.get("problem"));
        var expected = "[{path=/a, totalBytes=100, usableBytes=40, problem=null}, "
                + "{path=/b, totalBytes=null, usableBytes=null, problem=the disk of /b has failed}]";
        assertEquals(expected, String.valueOf(json.get("logDirs")));
    }

    @Test
    void eachNodeIsShownWithWhatIsKnownOfItsBuild() {
        var nodes =
                List.of(node(1, new BuildInfo("0.3.0", "0123456789")), node(2, BuildInfo.OLDER_RELEASE), node(3, null));
        var builds = new NodeTable(nodes, new ReplicaCounts())
                .toJson().stream()
                        .map(json -> json.get("version") + ", " + json.get("commit"))
                        .toList();
        assertEquals(List.of("0.3.0, 0123456789", "0.2 or older, null", "null, null"), builds);
    }

    private static NodeStatus node(int id, @Nullable BuildInfo build) {
        return new NodeStatus(new DescribeClusterBroker().setBrokerId(id), NodeState.UP, List.of(), Map.of(), build);
    }
}
