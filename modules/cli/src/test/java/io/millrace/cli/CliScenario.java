package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tests the commands against any broker that speaks Kafka's protocol. Call [#all], or a single test.
/// [GroupCommandSteps] and [TxnCommandSteps] have the tests for groups and transactions.
///
/// Each test creates topics with unique names and deletes them, so the tests can run in any order, also on a
/// cluster in use.
public final class CliScenario {

    private static final int TIMEOUT_SECONDS = 60;

    private final CommandRunner operator;

    /// @param bootstrap HOST:PORT of a broker that is up
    public CliScenario(String bootstrap) {
        operator = new CommandRunner(bootstrap);
    }

    /// Runs all tests of this class.
    public void all() throws Exception {
        cluster();
        topics();
        producesAndConsumes();
        formats();
        codecs();
        positions();
        deletesRecords();
        warnings();
        files();
        follow();
        configs();
        users();
        refusals();
    }

    private CliRun run(String... words) {
        return operator.run(words);
    }

    private CliRun run(String input, List<String> words) {
        return operator.run(input, words);
    }

    private String topic(String prefix, int partitions, String... more) {
        return operator.topic(prefix, partitions, more);
    }

    private void delete(String topic) {
        operator.delete(topic);
    }

    /// `cluster describe` and `version` show the cluster.
    public void cluster() {
        var cluster = JsonTree.object(
                run("cluster", "describe", "--json").exits(ExitCode.OK).out());
        assertFalse(String.valueOf(cluster.get("id")).isEmpty());
        assertFalse(JsonTree.objects(cluster, "nodes").isEmpty());
        assertEquals(0L, cluster.get("offline"));
        var text = run("cluster", "describe").exits(ExitCode.OK);
        assertTrue(text.lines().stream().anyMatch(line -> line.startsWith("NODE  HOST")), text.out());

        var version =
                JsonTree.object(run("version", "--json").exits(ExitCode.OK).out());
        assertEquals(cluster.get("id"), JsonTree.object(version, "cluster").get("id"));
    }

    /// A topic is created, listed, altered, described and deleted.
    public void topics() {
        var name = operator.name("topics");
        var made = run("topic", "create", name, "--partitions", "3", "--config", "retention.ms=86400000", "--json");
        var tree = JsonTree.object(made.exits(ExitCode.OK).out());
        assertEquals(name, tree.get("name"));
        assertEquals(3L, tree.get("partitions"));
        assertEquals(true, tree.get("created"));

        var again = run("topic", "create", name).exits(ExitCode.FAILED);
        assertTrue(again.err().contains("exists already"), again.err());
        var kept = run("topic", "create", name, "--if-not-exists", "--json").exits(ExitCode.OK);
        assertEquals(false, JsonTree.object(kept.out()).get("created"));
        assertEquals(tree.get("id"), JsonTree.object(kept.out()).get("id"));

        var list = run("topic", "list").exits(ExitCode.OK);
        assertTrue(list.lines().stream().anyMatch(line -> line.matches(name + " +3 +\\d+( +-)?")), list.out());
        var listed = JsonTree.objects(
                JsonTree.object(
                        run("topic", "list", "--json").exits(ExitCode.OK).out()),
                "topics");
        assertTrue(listed.stream().anyMatch(topic -> name.equals(topic.get("name"))));
        assertTrue(listed.stream().noneMatch(topic -> "__consumer_offsets".equals(topic.get("name"))));

        run(
                        "topic",
                        "alter",
                        name,
                        "--partitions",
                        "5",
                        "--config",
                        "max.message.bytes=2000",
                        "--unset",
                        "retention.ms")
                .exits(ExitCode.OK);
        run("topic", "alter", name, "--partitions", "2").exits(ExitCode.FAILED);
        var described = JsonTree.object(
                run("topic", "describe", name, "--json").exits(ExitCode.OK).out());
        var partitions = JsonTree.objects(described, "partitions");
        assertEquals(5, partitions.size());
        for (var partition : partitions) {
            assertEquals(0L, partition.get("earliest"));
            assertEquals(0L, partition.get("latest"));
            assertEquals(0L, partition.get("sizeBytes"));
            assertEquals(partition.get("replicas"), partition.get("inSync"));
        }
        var configs = JsonTree.objects(described, "configs");
        assertTrue(configs.stream()
                .anyMatch(c -> "max.message.bytes".equals(c.get("name")) && "2000".equals(c.get("value"))));
        assertTrue(configs.stream()
                .noneMatch(c -> "retention.ms".equals(c.get("name")) && "topic".equals(c.get("source"))));
        assertTrue(run("topic", "describe", name).exits(ExitCode.OK).out().contains("PARTITION  LEADER"));

        var near = run("topic", "describe", name + "x").exits(ExitCode.NOT_FOUND);
        assertTrue(near.err().contains("did you mean: " + name), near.err());
        run("produce", name, "v").exits(ExitCode.OK);
        run("topic", "delete", name).exits(ExitCode.USAGE);
        assertEquals(
                "deleted " + name + "\n",
                run("topic", "delete", name, "--yes").exits(ExitCode.OK).out());
        var gone = run("topic", "delete", name, "--yes").exits(ExitCode.NOT_FOUND);
        assertTrue(gone.err().contains(name + " does not exist"), gone.err());
        assertTrue(gone.err().contains("millrace topic list"), gone.err());
        assertFalse(gone.err().contains("create"), gone.err());
        run("topic", "delete", name, "--yes", "--if-exists").exits(ExitCode.OK);
        run("topic", "describe", name).exits(ExitCode.NOT_FOUND);
    }

    /// A user is created, listed, gets another password, and is deleted.
    public void users() {
        var name = operator.name("user");
        run("short\n", List.of("user", "create", name)).exits(ExitCode.USAGE);
        assertEquals(
                "created " + name + "\n",
                run("old-secret\n", List.of("user", "create", name))
                        .exits(ExitCode.OK)
                        .out());
        var again = run("old-secret\n", List.of("user", "create", name)).exits(ExitCode.FAILED);
        assertTrue(again.err().contains("millrace user password " + name), again.err());
        var tenant = run("", List.of("user", "create", name, "--prefix", "a.")).exits(ExitCode.FAILED);
        assertTrue(tenant.err().contains("millrace acl allow " + name + " tenant a."), tenant.err());
        run("new-secret\n", List.of("user", "password", name)).exits(ExitCode.OK);
        var users = JsonTree.objects(
                JsonTree.object(run("user", "list", "--json").exits(ExitCode.OK).out()), "users");
        var listed = users.stream()
                .filter(user -> name.equals(user.get("user")))
                .findFirst()
                .orElseThrow();
        assertEquals(List.of("SCRAM-SHA-512"), listed.get("mechanisms"));
        run("user", "delete", name).exits(ExitCode.USAGE);
        run("user", "delete", name, "--yes").exits(ExitCode.OK);
        run("new-secret\n", List.of("user", "password", name)).exits(ExitCode.NOT_FOUND);
    }

    /// Records are produced and consumed, with keys, headers and offsets.
    public void producesAndConsumes() {
        var topic = topic("records", 1);
        var sent = run("a:1\nb:2\nc:3\n", List.of("produce", topic, "--key-separator", ":", "--verbose"));
        assertEquals(
                List.of(
                        topic + " partition 0 offset 0",
                        topic + " partition 0 offset 1",
                        topic + " partition 0 offset 2"),
                sent.exits(ExitCode.OK).lines());
        assertTrue(sent.err().startsWith("sent 3 records (6 B) to " + topic), sent.err());

        var summarized = topic("summarized", 1);
        var summary = run("produce", summarized, "six", "seven", "--json");
        var start = "{\"topic\":\"" + summarized + "\",\"sent\":2,\"failed\":0,\"bytes\":8,\"seconds\":";
        assertTrue(summary.exits(ExitCode.OK).lines().getFirst().startsWith(start), summary::toString);
        assertEquals("", summary.err());

        run("produce", topic, "four", "five", "--key", "k", "--header", "h=1", "--header", "h=2", "-q")
                .exits(ExitCode.OK);
        assertEquals(
                List.of("1", "2", "3", "four", "five"),
                run("consume", topic).exits(ExitCode.OK).lines());
        assertEquals(
                List.of("-\ta\t1", "-\tb\t2", "-\tc\t3", "-h=1,h=2\tk\tfour", "-h=1,h=2\tk\tfive"),
                run("consume", topic, "--keys", "--headers").exits(ExitCode.OK).lines().stream()
                        .map(line -> "-" + line)
                        .toList());
        assertEquals(
                List.of("0:0 a=1", "0:1 b=2"),
                run("consume", topic, "--max", "2", "--format", "%p:%o %k=%v")
                        .exits(ExitCode.OK)
                        .lines());

        run("produce", topic, "x", "--count", "500", "--acks", "1").exits(ExitCode.OK);
        run("a\nb\nc\n", List.of("produce", topic, "--count", "2", "--acks", "0"))
                .exits(ExitCode.OK);
        // With acks=0 there is no response, so the last two records may arrive later.
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (run("consume", topic).exits(ExitCode.OK).lines().size() != 507) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "never saw 507 records");
        }
        delete(topic);
    }

    /// Records that are printed as JSON, hex or base64 can be produced again unchanged, including bytes and
    /// tombstones.
    public void formats() {
        var from = topic("formats", 2);
        var to = topic("formats-copy", 2);
        run("00ff\n", List.of("produce", from, "--format", "hex", "--partition", "0"))
                .exits(ExitCode.OK);
        run(
                        "{\"key\":\"\u00e9\",\"value\":null,\"headers\":{\"a\":\"1\"},\"partition\":1,\"timestamp\":1700000000000}\n",
                        List.of("produce", from, "--format", "json"))
                .exits(ExitCode.OK);
        run("produce", from, "text", "--partition", "1").exits(ExitCode.OK);

        var json = run("consume", from, "--json").exits(ExitCode.OK);
        assertEquals(3, json.lines().size());
        run(json.out(), List.of("produce", to, "--format", "json")).exits(ExitCode.OK);
        assertEquals(
                run("consume", from, "--partition", "1", "--format", "%o %T %k %v %h")
                        .exits(ExitCode.OK)
                        .out(),
                run("consume", to, "--partition", "1", "--format", "%o %T %k %v %h")
                        .exits(ExitCode.OK)
                        .out());
        assertEquals(
                "00ff\n",
                run("consume", to, "--partition", "0", "--format", "hex")
                        .exits(ExitCode.OK)
                        .out());
        assertEquals(
                "AP8=\n",
                run("consume", to, "--partition", "0", "--format", "base64")
                        .exits(ExitCode.OK)
                        .out());

        var tombstone = JsonTree.object(
                run("consume", to, "--partition", "1", "--max", "1", "--json").out());
        assertEquals("\u00e9", tombstone.get("key"));
        assertTrue(tombstone.containsKey("value"));
        assertEquals(null, tombstone.get("value"));
        assertEquals(1_700_000_000_000L, tombstone.get("timestamp"));
        delete(from);
        delete(to);
    }

    /// Records are produced with every compression codec, and consumed.
    public void codecs() {
        var topic = topic("codecs", 1);
        for (var codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            run("produce", topic, "compressed with " + codec, "--count", "20", "--compression", codec)
                    .exits(ExitCode.OK);
        }
        var lines = run("consume", topic).exits(ExitCode.OK).lines();
        assertEquals(100, lines.size());
        assertEquals("compressed with zstd", lines.getLast());
        delete(topic);
    }

    /// `--from` and `--until` take offsets, counts and times.
    public void positions() {
        var topic = topic("places", 2);
        var input = new StringBuilder();
        for (int i = 0; i < 10; i++) {
            for (int partition = 0; partition < 2; partition++) {
                input.append("{\"value\":\"%d\",\"partition\":%d,\"timestamp\":%d}\n"
                        .formatted(i, partition, 1_700_000_000_000L + i * 1000L));
            }
        }
        run(input.toString(), List.of("produce", topic, "--format", "json")).exits(ExitCode.OK);
        assertEquals(List.of("8", "9"), consumePartitionZero(topic, "--from", "-2"));
        assertEquals(List.of("3", "4"), consumePartitionZero(topic, "--from", "3", "--until", "5"));
        assertEquals(List.of("7", "8", "9"), consumePartitionZero(topic, "--from", "@1700000006500"));
        assertEquals(
                List.of("6", "7"),
                consumePartitionZero(topic, "--from", "2023-11-14T22:13:26Z", "--until", "2023-11-14T22:13:28Z"));
        assertEquals(List.of(), consumePartitionZero(topic, "--from", "latest"));
        assertEquals(List.of(), consumePartitionZero(topic, "--from", "-1h"));
        assertEquals(List.of("0"), consumePartitionZero(topic, "--from", "earliest", "--max", "1"));
        assertEquals(
                4,
                run("consume", topic, "--from", "-2").exits(ExitCode.OK).lines().size());
        assertEquals(
                List.of(),
                run("consume", topic, "--from", "9999").exits(ExitCode.OK).lines());
        delete(topic);
    }

    private List<String> consumePartitionZero(String topic, String... more) {
        var words = new ArrayList<>(List.of("consume", topic, "--partition", "0"));
        words.addAll(Arrays.asList(more));
        return run("", words).exits(ExitCode.OK).lines();
    }

    /// `topic delete-records` deletes the records before an offset; the others keep their offsets.
    public void deletesRecords() {
        var topic = topic("delete-records", 2);
        run("produce", topic, "v", "--count", "10", "--partition", "0").exits(ExitCode.OK);
        run("produce", topic, "v", "--count", "3", "--partition", "1").exits(ExitCode.OK);

        var unconfirmed =
                run("topic", "delete-records", topic, "--before", "latest").exits(ExitCode.USAGE);
        assertTrue(unconfirmed.err().contains("add --allow-loss"), unconfirmed.err());
        var beyond = deleteRecords(topic, "4").exits(ExitCode.FAILED);
        assertTrue(beyond.err().contains("partition 1 of " + topic + " ends at offset 3, before 4"), beyond.err());
        deleteRecords(topic, "4", "--partition", "2").exits(ExitCode.NOT_FOUND);
        deleteRecords(topic + "-not", "4").exits(ExitCode.NOT_FOUND);
        assertEquals(13, run("consume", topic).exits(ExitCode.OK).lines().size());

        var some = deleteRecords(topic, "4", "--partition", "0").exits(ExitCode.OK);
        assertEquals(List.of("PARTITION  FROM  TO", "        0     0   4"), some.lines());
        assertEquals(List.of("4", "5", "6", "7", "8", "9"), consumePartitionZero(topic, "--format", "%o"));
        var most = deleteRecords(topic, "-2", "--json").exits(ExitCode.OK);
        var moved = JsonTree.objects(JsonTree.object(most.out()), "partitions");
        assertEquals(List.of(4L, 0L), moved.stream().map(one -> one.get("from")).toList());
        assertEquals(List.of(8L, 1L), moved.stream().map(one -> one.get("to")).toList());

        deleteRecords(topic, "-1h").exits(ExitCode.OK);
        assertEquals(4, run("consume", topic).exits(ExitCode.OK).lines().size());
        deleteRecords(topic, "latest").exits(ExitCode.OK);
        assertEquals(List.of(), run("consume", topic).exits(ExitCode.OK).lines());
        run("topic", "delete-records", topic, "--before", "latest").exits(ExitCode.OK);
        delete(topic);
        rejectsDeletingFromCompactedTopics();
    }

    private void rejectsDeletingFromCompactedTopics() {
        var topic = topic("compacted", 2, "--config", "cleanup.policy=compact");
        run("produce", topic, "v", "--key", "k").exits(ExitCode.OK);
        var kept = deleteRecords(topic, "latest").exits(ExitCode.FAILED);
        assertEquals("", kept.out());
        assertTrue(kept.err().contains("its cleanup.policy is compact, without delete"), kept.err());
        var command = "config set cleanup.policy=compact,delete --topic " + topic;
        assertTrue(kept.err().contains(command), kept.err());
        run(command.split(" ")).exits(ExitCode.USAGE);
        run((command + " --allow-loss").split(" ")).exits(ExitCode.OK);
        deleteRecords(topic, "latest").exits(ExitCode.OK);
        delete(topic);
    }

    /// A `min.insync.replicas` above the number of replicas gives a warning, but no failure.
    public void warnings() {
        var name = operator.name("warnings");
        var said = "warning: " + name + " has 1 replica, so its min.insync.replicas of 2 has the effect of 1";
        var made = run(
                "topic", "create", name, "--partitions", "1", "--replicas", "1", "--config", "min.insync.replicas=2");
        assertTrue(made.exits(ExitCode.OK).err().contains(said), made.err());
        assertTrue(run("topic", "create", name, "--if-not-exists")
                .exits(ExitCode.OK)
                .err()
                .contains(said));
        run("produce", name, "v").exits(ExitCode.OK);
        assertEquals(
                "",
                run("topic", "alter", name, "--config", "min.insync.replicas=1")
                        .exits(ExitCode.OK)
                        .err());
        var altered = run("topic", "alter", name, "--config", "min.insync.replicas=2", "--json");
        assertTrue(altered.exits(ExitCode.OK).err().contains(said), altered.err());
        assertEquals(
                "warning: if the records of " + name + " have keys, 50% of the keys move to another partition,"
                        + " and their new records can be read before their older records\n",
                run("topic", "alter", name, "--partitions", "2")
                        .exits(ExitCode.OK)
                        .err());
        var set = run("config", "set", "min.insync.replicas=2", "--topic", name).exits(ExitCode.OK);
        assertTrue(set.err().contains(said), set.err());
        delete(name);
    }

    private CliRun deleteRecords(String topic, String before, String... more) {
        var words = new ArrayList<>(List.of("topic", "delete-records", topic, "--before", before, "--yes"));
        words.addAll(Arrays.asList(more));
        return run("", words);
    }

    /// A file is produced as one value, and consumed byte for byte.
    public void files() throws IOException {
        var topic = topic("files", 1);
        var file = Files.createTempFile("millrace-cli", ".bin");
        try {
            var bytes = new byte[300_000];
            long seed = System.nanoTime();
            new Random(seed).nextBytes(bytes);
            Files.write(file, bytes);
            run("produce", topic, "--file", file.toString(), "--compression", "lz4")
                    .exits(ExitCode.OK);
            var out = new ByteArrayOutputStream();
            var context = CommandContext.of(
                    new ByteArrayInputStream(new byte[0]),
                    out,
                    System.err,
                    Map.of("MILLRACE_BOOTSTRAP", operator.bootstrap()));
            assertEquals(ExitCode.OK, Main.run(context, "consume", topic, "--delimiter", ""));
            assertArrayEquals(bytes, out.toByteArray(), "seed " + seed);
        } finally {
            Files.delete(file);
        }
        run("\uFEFFa\r\n", List.of("produce", topic)).exits(ExitCode.OK);
        run("\uFEFFb\r\n", List.of("produce", topic, "--text-file")).exits(ExitCode.OK);
        run("\uFEFF{\"value\":\"c\"}\r\n", List.of("produce", topic, "--format", "json"))
                .exits(ExitCode.OK);
        assertEquals(
                "\uFEFFa\r\nb\nc\n",
                run("consume", topic, "--from", "1").exits(ExitCode.OK).out());
        delete(topic);
    }

    /// `consume --follow` prints records that are produced after it has started.
    public void follow() throws Exception {
        var topic = topic("follow", 1);
        run("produce", topic, "before").exits(ExitCode.OK);
        var following = new CompletableFuture<CliRun>();
        Thread.ofVirtual()
                .start(() -> following.complete(run("consume", topic, "--follow", "--from", "earliest", "--max", "3")));
        run("produce", topic, "during").exits(ExitCode.OK);
        run("produce", topic, "last").exits(ExitCode.OK);
        var seen = following.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).exits(ExitCode.OK);
        assertEquals(List.of("before", "during", "last"), seen.lines());
        delete(topic);
    }

    /// Settings are listed, read, set and unset.
    public void configs() {
        var topic = topic("configs", 1);
        run("config", "set", "retention.ms=1234567", "segment.bytes=20000000", "--topic", topic)
                .exits(ExitCode.OK);
        assertEquals(
                "1234567\n",
                run("config", "get", "retention.ms", "--topic", topic)
                        .exits(ExitCode.OK)
                        .out());
        run("config", "set", "max.message.bytes=5000", "--topic", topic).exits(ExitCode.OK);
        assertEquals(
                "20000000\n",
                run("config", "get", "segment.bytes", "--topic", topic)
                        .exits(ExitCode.OK)
                        .out());
        run("config", "unset", "retention.ms", "--topic", topic).exits(ExitCode.OK);
        var listed = JsonTree.object(run("config", "list", "--topic", topic, "--json")
                .exits(ExitCode.OK)
                .out());
        var own = JsonTree.objects(listed, "configs").stream()
                .filter(config -> "topic".equals(config.get("source")))
                .map(config -> String.valueOf(config.get("name")))
                .toList();
        assertEquals(List.of("max.message.bytes", "segment.bytes"), own);
        assertTrue(run("config", "list", "--topic", topic, "--all")
                        .exits(ExitCode.OK)
                        .lines()
                        .size()
                > 20);

        var near = run("config", "get", "retention.mss", "--topic", topic).exits(ExitCode.NOT_FOUND);
        assertTrue(near.err().contains("did you mean: retention.ms"), near.err());
        run("config", "set", "no.such.setting=1", "--topic", topic).exits(ExitCode.FAILED);
        run("config", "set", "retention.ms=soon", "--topic", topic).exits(ExitCode.FAILED);
        rejectsUnsettingUnknownSettings(topic);
        run("config", "list", "--topic", topic + "x").exits(ExitCode.NOT_FOUND);
        run("config", "list", "--broker", "99999").exits(ExitCode.NOT_FOUND);
        var nodes = JsonTree.objects(
                JsonTree.object(run("cluster", "describe", "--json").out()), "nodes");
        var broker = String.valueOf(nodes.getFirst().get("id"));
        var node = run("config", "list", "--broker", broker, "--all", "--json").exits(ExitCode.OK);
        assertFalse(JsonTree.objects(JsonTree.object(node.out()), "configs").isEmpty());
        delete(topic);
    }

    /// Unsetting an unknown setting fails, although brokers accept it.
    private void rejectsUnsettingUnknownSettings(String topic) {
        var misspelled =
                run("config", "unset", "retention.mss", "--topic", topic).exits(ExitCode.NOT_FOUND);
        assertTrue(misspelled.err().contains("topic " + topic + " has no setting retention.mss"), misspelled.err());
        assertTrue(misspelled.err().contains("did you mean: retention.ms"), misspelled.err());
        var altered = run("topic", "alter", topic, "--config", "retention.ms=7654321", "--unset", "segment.bites")
                .exits(ExitCode.NOT_FOUND);
        assertTrue(altered.err().contains("did you mean: segment.bytes"), altered.err());
        var kept = run("config", "get", "retention.ms", "--topic", topic).exits(ExitCode.OK);
        assertFalse(kept.out().contains("7654321"), kept.out());
        var all = run("config", "unset", "log.retention.mss", "--broker", "default")
                .exits(ExitCode.NOT_FOUND);
        assertTrue(all.err().contains("did you mean: log.retention.ms"), all.err());
        run("config", "unset", "log.retention.ms", "--broker", "default").exits(ExitCode.OK);
        var unset =
                run("config", "get", "log.retention.ms", "--broker", "default").exits(ExitCode.NOT_FOUND);
        assertTrue(unset.err().contains("is not set for all brokers; the default holds"), unset.err());
        var none =
                run("config", "get", "log.retention.mss", "--broker", "default").exits(ExitCode.NOT_FOUND);
        assertTrue(none.err().contains("did you mean: log.retention.ms"), none.err());
    }

    /// Rejected records and requests are reported, counted, and shown by the exit code.
    public void refusals() {
        var topic = topic("refusals", 1, "--config", "max.message.bytes=1000");
        var large = "x".repeat(5000) + "\n";
        var stopped = run(large, List.of("produce", topic)).exits(ExitCode.FAILED);
        assertTrue(stopped.err().contains("1 record failed"), stopped.err());
        // Slowly, so that each record is a batch: clients cannot split a batch that only this topic rejects.
        var input = "small\n" + large + "small\n";
        var kept = run(input, List.of("produce", topic, "--keep-going", "--rate", "5"))
                .exits(ExitCode.FAILED);
        assertTrue(kept.err().contains("sent 2 records"), kept.err());

        var bad = run("{\"value\":\"ok\"}\nnonsense\n", List.of("produce", topic, "--format", "json"));
        assertTrue(bad.exits(ExitCode.USAGE).err().contains("line 2: not JSON"), bad.err());
        rejectsMissingPartitions(topic);
        run("consume", topic + "x").exits(ExitCode.NOT_FOUND);
        run("topic", "create", "bad name!").exits(ExitCode.USAGE);
        run("topic", "create", topic + "-2", "--config", "no.such.setting=1").exits(ExitCode.FAILED);
        var tooManyReplicas =
                run("topic", "create", topic + "-2", "--replicas", "99").exits(ExitCode.FAILED);
        assertTrue(tooManyReplicas.err().contains("millrace node list"), tooManyReplicas.err());
        delete(topic);
    }

    /// A partition that does not exist is rejected at once, not after the timeout of one hour.
    private void rejectsMissingPartitions(String topic) {
        var said = "topic " + topic + " has no partition 7; it has 1 partition, number 0";
        var read = run("consume", topic, "--partition", "7").exits(ExitCode.NOT_FOUND);
        assertTrue(read.err().contains(said), read.err());
        var sent = run("produce", topic, "v", "--partition", "7", "--timeout", "1h")
                .exits(ExitCode.NOT_FOUND);
        assertTrue(sent.err().contains(said), sent.err());
        var lines = "{\"value\":\"a\",\"partition\":7}\n{\"value\":\"b\",\"partition\":0}\n";
        var kept = run(lines, List.of("produce", topic, "--format", "json", "--keep-going", "--timeout", "1h"))
                .exits(ExitCode.FAILED);
        assertTrue(kept.err().contains("sent 1 record") && kept.err().contains(said), kept.err());
    }

    /// `log verify` finds no errors in the log files of a broker.
    ///
    /// @param data the broker's data directory
    public void logs(Path data) {
        var run = CliRun.of("log", "verify", data.toString(), "--records", "--json")
                .exits(ExitCode.OK);
        assertEquals(true, JsonTree.object(run.out()).get("ok"));
    }
}
