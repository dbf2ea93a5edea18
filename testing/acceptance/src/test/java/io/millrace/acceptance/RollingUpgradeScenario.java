package io.millrace.acceptance;

import static io.millrace.acceptance.Millrace.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CliRun;
import io.millrace.metadata.image.ClusterLevel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Upgrades three nodes of an earlier release by the steps of `docs/operate/upgrading.md`, while clients write
/// and read. That release has restored the cluster from a backup, and a node goes back to it on the way.
@Tag("full")
@Tag("upgrades")
@MillraceOnly("the releases are Millrace's")
@Weight(3)
class RollingUpgradeScenario {

    private static final int NODES = 3;

    /// Only after the older release does `cluster upgrade` have a feature level to raise.
    @ParameterizedTest
    @ValueSource(strings = {Releases.PREVIOUS, Releases.WITH_LOWER_LEVEL})
    void noRecordFailsOrIsLostRepeatedOrReordered(String commit, @TempDir Path store) throws Exception {
        var previous = new Millrace(Releases.distribution(commit).resolve("bin/millrace"));
        var url = "file://" + store;
        var settings = Map.of("object.store.url", url);
        try (var lost = BrokerProcess.start(previous, settings, BrokerSetup.Detour.NONE)) {
            lost.run("topic", "create", "restored");
            lost.run("produce", "restored", "from the backup");
            lost.terminate();
        }
        try (var cluster = Cluster.restore(
                NODES,
                previous,
                settings,
                url,
                Files.readString(store.resolve("cluster")).strip())) {
            var bootstrap = cluster.bootstrap();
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
                for (int id = 1; id <= NODES; id++) {
                    awaitNodesOfRelease(bootstrap, commit, NODES + 1 - id);
                    cluster.awaitHealthy();
                    cluster.stop(id);
                    traffic.awaitProgress();
                    cluster.node(id).restartAs(new Millrace());
                    // A node of the new release must also lead followers of the previous release.
                    awaitSuccess(bootstrap, "topic", "elect-leaders");
                    traffic.awaitProgress();
                }
                for (var release : List.of(previous, new Millrace())) {
                    cluster.awaitHealthy();
                    cluster.stop(1);
                    cluster.node(1).restartAs(release);
                    awaitSuccess(bootstrap, "topic", "elect-leaders");
                    traffic.awaitProgress();
                }
                awaitNodesOfRelease(bootstrap, commit, 0);
                awaitSuccess(bootstrap, "cluster", "upgrade");
                var api = HttpApi.of(cluster, NODES);
                Await.until(
                        "the newest feature level",
                        () -> api.get("cluster").required("feature_level").asInt() == ClusterLevel.NEWEST.number());
                traffic.awaitProgress();
                traffic.finishAndVerify();
                assertEquals(List.of("from the backup"), cluster.node(1).values("restored"));
                assertTrue(AllSnapshotsScenario.registerSchema(cluster.node(1), "First") > 10_000);
            }
        }
    }

    private static void awaitNodesOfRelease(String bootstrap, String release, int count) {
        Await.until(count + " nodes of " + release, () -> {
            var nodes = new ObjectMapper().readTree(awaitSuccess(bootstrap, "node", "list", "--json"));
            var commits = nodes.findValuesAsText("commit");
            return !commits.contains("null")
                    && commits.stream()
                                    .filter(commit -> commit.startsWith(release))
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
}
