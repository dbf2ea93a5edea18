package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.cli.query.LogDir;
import io.millrace.cli.query.NodeQueries;
import io.millrace.client.cluster.NodeState;
import io.millrace.model.LogDirStatus;
import java.util.List;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;

/// A node with two disks, of which one has failed.
class NodeTableTest {

    @Test
    void theJsonHasEachLogDirectory() {
        var failed = new LogDirStatus(LogDirStatus.State.FAILED, "the disk of /b has failed");
        var dirs = List.of(new LogDir("/a", 100, 40, LogDirStatus.WRITABLE), new LogDir("/b", -1, -1, failed));
        var node = new NodeQueries.RegisteredNode(
                new Node(1, "localhost", 9092), NodeState.UP, failed.reason(), false, "", dirs);
        var json = new NodeTable(List.of(node), List.of()).toJson().getFirst();
        assertEquals("up", json.get("state"));
        assertEquals("the disk of /b has failed", json.get("problem"));
        var expected = "[{path=/a, totalBytes=100, usableBytes=40, problem=null}, "
                + "{path=/b, totalBytes=null, usableBytes=null, problem=the disk of /b has failed}]";
        assertEquals(expected, String.valueOf(json.get("logDirs")));
    }
}
