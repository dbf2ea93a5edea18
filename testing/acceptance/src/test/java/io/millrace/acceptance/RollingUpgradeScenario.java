package io.millrace.acceptance;

import static io.millrace.acceptance.Millrace.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CliRun;
import io.millrace.metadata.image.ClusterLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Upgrades three nodes of an earlier release by the steps of `docs/operate/upgrading.md`, while clients write
/// and read. That release has restored the cluster from a backup, and a node goes back to it on the way.
/// It has logins and no access control, which is turned on in the end.
@Tag("full")
@Tag("upgrades")
@MillraceOnly("the releases are Millrace's")
@Weight(3)
class RollingUpgradeScenario {

    private static final int NODES = 3;
    private static final String PASSWORD = "correct-horse";
    private static final String GROWN = "grown";

    @Test
    void noRecordFailsOrIsLostRepeatedOrReordered(@TempDir Path store) throws Exception {
        upgradeFrom(Releases.PREVIOUS, Releases.PREVIOUS_LEVEL, store);
    }

    /// Releases 0.5 and 0.4.
    @Tag("nightly")
    @ParameterizedTest
    @CsvSource({"159a626, SPLITS", "5f0c0e3, LARGE_CLUSTERS"})
    void olderReleasesAreUpgradedAsWell(String commit, ClusterLevel level, @TempDir Path store) throws Exception {
        upgradeFrom(commit, level, store);
    }

    /// @param level the feature level of the release, which may be the newest
    private static void upgradeFrom(String commit, ClusterLevel level, Path store) throws Exception {
        var previous = new Millrace(Releases.distribution(commit).resolve("bin/millrace"));
        var url = "file://" + store;
        var settings = Map.of(
                "object.store.url", url,
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,DETOUR:SASL_PLAINTEXT",
                "http.anonymous.ok", "true");
        try (var lost = BrokerProcess.start(previous, Map.of("object.store.url", url), BrokerSetup.Detour.NONE)) {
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
            for (var user : List.of("admin", "billing"))
                awaitSuccess(bootstrap, "user", "create", user, "--password-file", passwordFile(cluster));
            boolean hasSplits = level.includes(ClusterLevel.SPLITS);
            if (hasSplits) growTopic(bootstrap);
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
                    // A group gets the child only if the older nodes would pause its fetches too.
                    if (hasSplits && id == 1)
                        assertEquals(
                                level.includes(ClusterLevel.PAUSED_FETCHES) ? 2 : 1, partitionsOfANewGroup(cluster));
                }
                if (hasSplits) Await.until("a new group gets the child", () -> partitionsOfANewGroup(cluster) == 2);
                for (var release : List.of(previous, new Millrace())) {
                    cluster.awaitHealthy();
                    cluster.stop(1);
                    cluster.node(1).restartAs(release);
                    awaitSuccess(bootstrap, "topic", "elect-leaders");
                    traffic.awaitProgress();
                }
                awaitNodesOfRelease(bootstrap, commit, 0);
                var api = HttpApi.of(cluster, NODES);
                assertEquals(level.number(), featureLevel(api), "only `cluster upgrade` raises the level");
                var early = run(cluster, "admin", "acl", "enable", "--yes").exits(1);
                assertTrue(early.err().contains("millrace cluster upgrade"), early.err());
                awaitSuccess(bootstrap, "cluster", "upgrade");
                Await.until("the newest feature level", () -> featureLevel(api) == ClusterLevel.NEWEST.number());
                traffic.awaitProgress();
                assertEquals(List.of("from the backup"), cluster.node(1).values("restored"));
                assertTrue(AllSnapshotsScenario.registerSchema(cluster.node(1), "First") > 10_000);

                turnAccessControlOn(cluster, traffic);
                traffic.finishAndVerify();
            }
        }
    }

    /// The traffic is anonymous, and gets its permissions in time. The user billing gets none.
    private static void turnAccessControlOn(Cluster cluster, CheckedTraffic traffic) throws Exception {
        var api = HttpApi.of(cluster, 2).as("admin", PASSWORD);
        assertTrue(api.get("cluster").findValuesAsText("kind").contains("no-access-control"));
        var status = run(cluster, "admin", "status").out();
        assertTrue(status.contains("every user may do everything") && status.contains("millrace acl enable"), status);

        var settings = new HashMap<String, Object>(login(cluster, "billing"));
        settings.put("transactional.id", "billing-1");
        try (var billing = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            billing.initTransactions();
            billing.beginTransaction();
            billing.send(new ProducerRecord<>("restored", "before")).get();
            billing.commitTransaction();

            var lockedOut = run(cluster, "billing", "acl", "enable", "--yes").exits(1);
            assertTrue(lockedOut.err().contains("log in as admin"), lockedOut.err());
            var refused = run(cluster, "admin", "acl", "enable").exits(2).err();
            for (var text : List.of("User:ANONYMOUS", "write topic traffic", "read group readers", "User:billing"))
                assertTrue(refused.contains(text), refused);
            api.expect(409, "POST", "acls/enable", "");

            run(cluster, "admin", "acl", "enable", "--prepare").exits(0);
            run(cluster, "admin", "acl", "allow", "ANONYMOUS", "producer", "topic", CheckedTraffic.TOPIC)
                    .exits(0);
            run(
                            cluster,
                            "admin",
                            "acl",
                            "allow",
                            "ANONYMOUS",
                            "consumer",
                            "topic",
                            CheckedTraffic.TOPIC,
                            "--group",
                            "readers")
                    .exits(0);
            run(cluster, "billing", "topic", "describe", "restored").exits(0);

            var listed =
                    run(cluster, "admin", "acl", "enable", "--yes").exits(0).err();
            assertTrue(listed.contains("write topic restored, write transactional id billing-1"), listed);
            assertFalse(listed.contains("traffic") || listed.contains("readers"), listed);

            for (int id = 1; id <= NODES; id++) {
                var ofBilling = HttpApi.of(cluster, id).as("billing", PASSWORD);
                Await.until(
                        "node " + id + " refuses",
                        () -> ofBilling
                                        .send("GET", "topics/restored/messages", "")
                                        .status()
                                == 403);
            }
            billing.beginTransaction();
            var failure = assertThrows(
                    ExecutionException.class,
                    () -> billing.send(new ProducerRecord<>("restored", "after"))
                            .get());
            assertInstanceOf(AuthorizationException.class, failure.getCause());
            billing.close(Duration.ZERO);
        }
        assertFalse(api.get("cluster").findValuesAsText("kind").contains("no-access-control"));
        traffic.awaitProgress();
    }

    private static CliRun run(Cluster cluster, String user, String... command) throws IOException {
        var lines =
                login(cluster, user).entrySet().stream().map(Object::toString).toList();
        var file = Files.write(cluster.home().resolve(user + ".properties"), lines);
        return CliRun.of(Stream.concat(Stream.of(command), Stream.of("--command-config", file.toString()))
                .toArray(String[]::new));
    }

    private static Map<String, String> login(Cluster cluster, String user) {
        return Map.of(
                "bootstrap.servers",
                cluster.node(1).detourBootstrap(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "%s required username=\"%s\" password=\"%s\";"
                        .formatted(ScramLoginModule.class.getName(), user, PASSWORD));
    }

    private static String passwordFile(Cluster cluster) throws IOException {
        return Files.writeString(cluster.home().resolve("password"), PASSWORD).toString();
    }

    private static int featureLevel(HttpApi api) {
        return api.get("cluster").required("feature_level").asInt();
    }

    private static void growTopic(String bootstrap) {
        awaitSuccess(bootstrap, "topic", "create", GROWN, "--partitions=1", "--replicas=3", "--if-not-exists");
        awaitSuccess(bootstrap, "produce", GROWN, "before the growth");
        awaitSuccess(bootstrap, "topic", "alter", GROWN, "--partitions=2", "--keep-order");
    }

    /// How many partitions of the grown topic node 1 assigns to a group that has committed nothing.
    private static int partitionsOfANewGroup(Cluster cluster) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "group.id",
                newGroupOf(cluster, 1),
                "group.protocol",
                "consumer",
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false);
        try (var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(GROWN));
            Await.until("an assignment", () -> {
                member.poll(Duration.ofMillis(50));
                return !member.assignment().isEmpty();
            });
            return member.assignment().size();
        }
    }

    private static String newGroupOf(Cluster cluster, int coordinator) {
        return Await.value("a group of node " + coordinator, Await.DEFAULT_TIMEOUT, () -> {
            var request =
                    new FindCoordinatorRequestData().setKey(UUID.randomUUID().toString());
            try (var rpc = RawConnection.connect(cluster.node(coordinator))) {
                FindCoordinatorResponseData found = rpc.call(ApiKeys.FIND_COORDINATOR, 3, request);
                return Optional.of(request.key()).filter(_ -> found.nodeId() == coordinator);
            }
        });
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
