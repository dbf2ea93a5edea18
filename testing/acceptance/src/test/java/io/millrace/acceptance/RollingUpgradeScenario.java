package io.millrace.acceptance;

import static io.millrace.acceptance.Millrace.run;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades three nodes of the previous release by the steps of `docs/upgrading.md`, while clients write and read.
@Tag("full")
@MillraceOnly("the releases are Millrace's")
class RollingUpgradeScenario {

    private static final String TIMEOUT = Await.DEFAULT_TIMEOUT.toSeconds() + "s";

    @Test
    void noRecordFailsOrIsLostRepeatedOrReordered(@TempDir Path home) throws Exception {
        var previous = Releases.distribution(Releases.PREVIOUS).resolve("bin/millrace");
        try (var first = new Node(previous, home.resolve("1")).awaitReady();
                var second = new Node(previous, home.resolve("2"), first.invitation());
                var third = new Node(previous, home.resolve("3"), first.invitation())) {
            var nodes = List.of(first, second.awaitReady(), third.awaitReady());
            var bootstrap = nodes.stream().map(node -> node.address).collect(joining(","));
            run(bootstrap, "cluster", "wait", "--timeout", TIMEOUT);
            awaitSuccess(
                    bootstrap,
                    "topic",
                    "create",
                    CheckedTraffic.TOPIC,
                    "--partitions=" + CheckedTraffic.PARTITIONS,
                    "--replicas=3",
                    "--if-not-exists");
            try (var traffic = new CheckedTraffic(bootstrap)) {
                traffic.awaitProgress();
                for (var node : nodes) {
                    awaitNodesOfPreviousRelease(bootstrap, nodes.size() - nodes.indexOf(node));
                    run(bootstrap, "cluster", "wait", "--timeout", TIMEOUT);
                    node.stop();
                    traffic.awaitProgress();
                    node.restart(Millrace.launcher());
                    // A node of the new release must also lead followers of the previous release.
                    awaitSuccess(bootstrap, "topic", "elect-leaders");
                    traffic.awaitProgress();
                }
                awaitNodesOfPreviousRelease(bootstrap, 0);
                awaitSuccess(bootstrap, "cluster", "upgrade");
                traffic.awaitProgress();
                traffic.finishAndVerify();
            }
        }
    }

    private static void awaitNodesOfPreviousRelease(String bootstrap, int count) {
        Await.until(count + " nodes of the previous release", () -> {
            var nodes = new ObjectMapper().readTree(awaitSuccess(bootstrap, "node", "list", "--json"));
            var commits = nodes.findValuesAsText("commit");
            return !commits.contains("null")
                    && commits.stream()
                                    .filter(commit -> commit.startsWith(Releases.PREVIOUS))
                                    .count()
                            == count;
        });
    }

    /// On a busy machine a node may be fenced for a moment, and then commands are refused.
    private static String awaitSuccess(String bootstrap, String... command) {
        return Await.value("the success of " + List.of(command), Await.DEFAULT_TIMEOUT, () -> {
            var run = CliRun.at(bootstrap, new byte[0], command);
            System.err.print(run.err());
            return run.exitCode() == 0 ? Optional.of(run.out()) : Optional.empty();
        });
    }

    /// A node that can be restarted with another release. It has only settings that both releases know.
    private static final class Node implements AutoCloseable {

        private final String address = "127.0.0.1:" + Ports.free();
        private final String clusterAddress = "127.0.0.1:" + Ports.free();
        private final Path home;
        private ChildProcess process;

        Node(Path launcher, Path home, String... options) throws IOException {
            this.home = Files.createDirectory(home);
            process = spawn(launcher, options);
        }

        private ChildProcess spawn(Path launcher, String... options) {
            var command = new ArrayList<>(List.of(launcher.toString(), "start", "--http", "off"));
            command.addAll(List.of("--listen", address, "--cluster", clusterAddress));
            command.addAll(List.of("--set", "offsets.topic.num.partitions=1"));
            command.addAll(List.of("--set", "group.initial.rebalance.delay.ms=0"));
            command.addAll(List.of(options));
            var environment = new HashMap<>(new Millrace().environment());
            if (!launcher.equals(Millrace.launcher())) environment.putAll(Releases.ENVIRONMENT);
            return ChildProcess.start("node " + address, home, command, environment);
        }

        Node awaitReady() {
            process.awaitLines("a ready line", lines -> lines.stream().anyMatch(line -> line.contains("is ready")));
            return this;
        }

        String[] invitation() throws IOException {
            var token = Files.readAllLines(home.resolve("data/cluster.key")).getFirst();
            return new String[] {"--join", clusterAddress, "--token", token};
        }

        void stop() {
            process.terminate();
            process.awaitExit(Await.DEFAULT_TIMEOUT);
        }

        void restart(Path launcher) {
            process = spawn(launcher);
            awaitReady();
        }

        @Override
        public void close() {
            process.close();
        }
    }
}
