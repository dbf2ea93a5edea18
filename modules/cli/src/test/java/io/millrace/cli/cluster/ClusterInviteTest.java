package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import io.millrace.cli.JsonTree;
import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterInviteTest {

    @TempDir
    Path data;

    private CliRun invite(String... more) {
        var arguments = new ArrayList<>(List.of("cluster", "invite", "--data", data.toString()));
        arguments.addAll(Arrays.asList(more));
        return CliRun.of(arguments.toArray(String[]::new));
    }

    /// Creates the files of a node in its data directory.
    private void writeNode(String address) throws IOException {
        Files.writeString(data.resolve("cluster.key"), "millrace-secret\nbegun here as node 1\n");
        Files.writeString(data.resolve("meta.properties"), "#\nversion=1\nnode.id=2\ncluster.id=c\n");
        Files.writeString(data.resolve("cluster.nodes"), "1 10.0.0.1:9093\n2 " + address + "\n");
    }

    @Test
    void aNodeOfAClusterWithLoginsIsNotOpenToEverybody() throws IOException {
        writeNode("10.0.0.2:9093");
        Files.writeString(data.resolve("invite.options"), "\n");
        assertEquals(
                "MILLRACE_TOKEN=millrace-secret millrace start --join 10.0.0.2:9093 --listen 0.0.0.0:9092\n",
                invite().exits(ExitCode.OK).out());
    }

    @Test
    void aNodeWithListenersOfItsOwnNeedsTheSameSettings() throws IOException {
        writeNode("10.0.0.2:9093");
        Files.writeString(data.resolve("invite.options"), "--config server.properties\n");
        var run = invite().exits(ExitCode.OK);
        assertEquals(
                "MILLRACE_TOKEN=millrace-secret millrace start --join 10.0.0.2:9093 --config server.properties\n",
                run.out());
        assertTrue(run.err().contains("write a file with the same settings"), run.err());
    }

    @Test
    void theCommandStartsANodeOnAnotherMachine() throws IOException {
        writeNode("10.0.0.2:9093");
        var run = invite().exits(ExitCode.OK);
        assertEquals(
                "MILLRACE_TOKEN=millrace-secret millrace start --join 10.0.0.2:9093 --listen 0.0.0.0:9092 --insecure\n",
                run.out());
        assertTrue(run.err().contains("on this one: MILLRACE_TOKEN=millrace-secret millrace start --join"), run.err());
        var json = JsonTree.object(invite("--json").exits(ExitCode.OK).out());
        assertEquals("millrace-secret", json.get("token"));
        assertEquals("10.0.0.2:9093", json.get("join"));
    }

    @Test
    void aLoopbackAddressOnlyAllowsANodeOnTheSameMachine() throws IOException {
        writeNode("127.0.0.1:9093");
        var run = invite().exits(ExitCode.OK);
        assertTrue(run.out().contains(" --data data-3 --listen 127.0.0.1:"), run.out());
        assertTrue(run.err().contains("--listen HOST:9092"), run.err());
    }

    @Test
    void theIdAndPortsOfARemovedNodeAreNotReused() {
        var nodes = new TreeMap<>(Map.of(2, "127.0.0.1:9097", 4, "127.0.0.1:9099"));
        assertEquals(
                "--data data-5 --listen 127.0.0.1:9100 --http 127.0.0.1:9648",
                LocalNodeOptions.choose(nodes, true, _ -> true));
        assertEquals(
                "--data data-3 --listen 0.0.0.0:19098 --http 127.0.0.1:9646",
                LocalNodeOptions.choose(new TreeMap<>(Map.of(2, "host:19097")), false, _ -> true));
    }

    /// The first node may have any of them as its HTTP port.
    @Test
    void portsInUseAreSkipped() {
        var nodes = new TreeMap<>(Map.of(1, "127.0.0.1:9093"));
        var inUse = Set.of(9645, 9646, 9095);
        assertEquals(
                "--data data-2 --listen 127.0.0.1:9096 --http 127.0.0.1:9647",
                LocalNodeOptions.choose(nodes, true, port -> !inUse.contains(port)));
    }

    @Test
    void aDirectoryWithoutNodeDataIsNotFound() {
        var run = invite().exits(ExitCode.NOT_FOUND);
        assertTrue(run.err().contains(data + " is not the data directory of a node"), run.err());
    }
}
