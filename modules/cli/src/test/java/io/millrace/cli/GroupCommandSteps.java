package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// Tests the `group` commands against any broker that speaks Kafka's protocol.
public final class GroupCommandSteps {

    private static final int TIMEOUT_SECONDS = 60;

    private final CommandRunner operator;

    /// @param bootstrap HOST:PORT of a broker that is up
    public GroupCommandSteps(String bootstrap) {
        operator = new CommandRunner(bootstrap);
    }

    /// A group continues from its committed offsets and shows its lag; its offsets are reset, and it is deleted.
    public void groups() {
        var topic = operator.topic("groups", 1);
        var group = operator.name("group");
        operator.run("produce", topic, "v", "--count", "10").exits(ExitCode.OK);
        operator.run("group", "describe", group).exits(ExitCode.NOT_FOUND);

        assertEquals(List.of("0", "1", "2", "3"), group(topic, group, "--max", "4"));
        assertEquals(6L, described(group).get("totalLag"));
        assertEquals(List.of("4", "5", "6", "7", "8", "9"), group(topic, group));
        assertEquals(List.of(), group(topic, group));
        var offsets = JsonTree.objects(described(group), "offsets").getFirst();
        assertEquals(topic, offsets.get("topic"));
        assertEquals(10L, offsets.get("committed"));
        assertEquals(10L, offsets.get("end"));
        assertEquals(0L, offsets.get("lag"));
        assertTrue(operator.run("group", "describe", group)
                .exits(ExitCode.OK)
                .out()
                .contains("COMMITTED"));

        assertTrue(listed(group));
        assertTrue(listed(group, "--state", "stable,empty", "--type", "classic"));
        assertFalse(listed(group, "--state", "stable"));
        assertFalse(listed(group, "--type", "consumer"));

        var dry = operator.run("group", "reset-offsets", group, "--to", "earliest")
                .exits(ExitCode.OK);
        assertTrue(dry.err().contains("--execute"), dry.err());
        for (var change :
                List.of("delete %s", "delete-offsets %s --topic " + topic, "reset-offsets %s --to 1 --execute")) {
            var words = ("group " + change.formatted(group) + " --dry-run").split(" ", -1);
            assertTrue(operator.run(words).exits(ExitCode.OK).out().startsWith("would "), change);
        }
        assertEquals(0L, described(group).get("totalLag"));
        operator.run(
                        "group",
                        "reset-offsets",
                        group,
                        "--topic",
                        topic,
                        "--partition",
                        "0",
                        "--shift",
                        "-3",
                        "--execute")
                .exits(ExitCode.OK);
        assertEquals(3L, described(group).get("totalLag"));
        var again = operator.run("group", "reset-offsets", group, "--to", "committed-2", "--json")
                .exits(ExitCode.OK);
        assertEquals(
                5L,
                JsonTree.objects(JsonTree.object(again.out()), "offsets")
                        .getFirst()
                        .get("to"));
        var last = operator.run("group", "reset-offsets", group, "--to", "end-2", "--json")
                .exits(ExitCode.OK);
        assertEquals(
                8L,
                JsonTree.objects(JsonTree.object(last.out()), "offsets")
                        .getFirst()
                        .get("to"));
        var moved = operator.run("group", "reset-offsets", group, "--to", "-1h", "--execute", "--json")
                .exits(ExitCode.OK);
        var reset = JsonTree.objects(JsonTree.object(moved.out()), "offsets").getFirst();
        assertEquals(7L, reset.get("from"));
        assertEquals(0L, reset.get("to"));
        assertEquals(10, group(topic, group).size());

        operator.run("produce", topic, "v", "--count", "5").exits(ExitCode.OK);
        operator.run("topic", "delete-records", topic, "--before", "12", "--yes")
                .exits(ExitCode.OK);
        assertEquals(3L, described(group).get("totalLag"), "deleted records cannot be read any more");

        operator.run("group", "delete", group).exits(ExitCode.USAGE);
        assertEquals(
                "deleted " + group + "\n",
                operator.run("group", "delete", group, "--yes")
                        .exits(ExitCode.OK)
                        .out());
        operator.run("group", "delete", group, "--yes").exits(ExitCode.NOT_FOUND);
        operator.run("group", "reset-offsets", group, "--to", "latest").exits(ExitCode.NOT_FOUND);
        operator.delete(topic);
    }

    /// A group commits its position in every partition, also in those without records. So it does not skip records
    /// that arrive between two runs.
    public void commitsPositionsWithoutRecords() throws Exception {
        var topic = operator.topic("places", 2);
        var group = operator.name("places");
        var words = List.of("consume", topic, "--group", group, "--follow", "--max", "1", "--format", "%p:%o");
        var waiting = new CompletableFuture<CliRun>();
        Thread.ofVirtual().start(() -> waiting.complete(operator.run(words)));
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!operator.run("group", "describe", group, "--json").out().contains("\"committed\":0")) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "no offset is committed without records");
        }
        operator.run("produce", topic, "a", "--partition", "0").exits(ExitCode.OK);
        assertEquals(
                List.of("0:0"), waiting.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).lines());
        assertEquals(expectedOffsets(1L, 0L), committed(group));
        operator.run("produce", topic, "b", "--partition", "1", "--count", "3").exits(ExitCode.OK);
        assertEquals(3L, described(group).get("totalLag"));
        assertEquals(List.of("1:0"), operator.run(words).exits(ExitCode.OK).lines());
        assertEquals(expectedOffsets(1L, 1L), committed(group));
        operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);
        operator.delete(topic);
    }

    private boolean listed(String group, String... filters) {
        var words = new ArrayList<>(List.of("group", "list"));
        words.addAll(Arrays.asList(filters));
        return JsonTree.objects(operator.json(words.toArray(String[]::new)), "groups").stream()
                .anyMatch(one -> group.equals(one.get("group")));
    }

    private List<String> group(String topic, String group, String... more) {
        var words = new ArrayList<>(List.of("consume", topic, "--group", group, "--format", "%o", "--timeout", "60s"));
        words.addAll(Arrays.asList(more));
        return operator.run(words).exits(ExitCode.OK).lines();
    }

    private Map<?, ?> described(String group) {
        return operator.json("group", "describe", group);
    }

    /// A group with members is described with them; its offsets cannot be reset, and it cannot be deleted.
    public void groupsWithMembers() {
        var topic = operator.topic("members", 2);
        var group = operator.name("members");
        try (var _ = member(topic, group, "classic")) {
            var described = described(group);
            assertEquals("stable", described.get("state"));
            var seen = JsonTree.objects(described, "members").getFirst();
            assertEquals("anna", seen.get("client"));
            assertEquals(2, JsonTree.objects(seen, "partitions").size());
            var offsets = JsonTree.objects(described, "offsets");
            assertEquals(2, offsets.size());
            assertEquals(seen.get("member"), offsets.getFirst().get("member"));

            var refused =
                    operator.run("group", "reset-offsets", group, "--to", "earliest", "--topic", topic, "--execute");
            assertTrue(refused.exits(ExitCode.FAILED).err().contains("with 1 member"), refused.err());
            var refusedDelete = operator.run("group", "delete", group, "--yes").exits(ExitCode.FAILED);
            assertTrue(refusedDelete.err().contains("has members"), refusedDelete.err());
        }
        removesStaticMember(group);
        operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);
        operator.delete(topic);
    }

    /// A static member stays in the group after it has closed, until it is removed by command.
    private void removesStaticMember(String group) {
        assertEquals(1, JsonTree.objects(described(group), "members").size());
        operator.run("group", "remove-members", group, "bela", "--yes").exits(ExitCode.NOT_FOUND);
        operator.run("group", "remove-members", group, "worker").exits(ExitCode.USAGE);
        assertEquals(
                "removed worker\n",
                operator.run("group", "remove-members", group, "worker", "--yes")
                        .exits(ExitCode.OK)
                        .out());
        assertEquals("empty", described(group).get("state"));
        operator.run("group", "remove-members", group, "--all", "--yes").exits(ExitCode.NOT_FOUND);
    }

    /// With the consumer protocol, a member is described with its assigned partitions and its target assignment.
    public void groupsWithConsumerProtocol() {
        var topic = operator.topic("assigned", 2);
        var group = operator.name("assigned");
        try (var _ = member(topic, group, "consumer")) {
            var described = described(group);
            assertEquals("consumer", described.get("type"));
            assertTrue(JsonTree.number(described, "epoch") > 0);
            var seen = JsonTree.objects(described, "members").getFirst();
            assertEquals(2, JsonTree.objects(seen, "partitions").size());
            assertEquals(seen.get("partitions"), seen.get("target"));
            var text = operator.run("group", "describe", group).exits(ExitCode.OK);
            assertTrue(text.out().contains("TO OWN"), text.out());
            assertTrue(listed(group, "--type", "consumer"));
        }
        removesStaticMember(group);
        operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);
        operator.delete(topic);
    }

    /// A static member with the instance id `worker` that has been assigned its partitions.
    private KafkaConsumer<byte[], byte[]> member(String topic, String group, String protocol) {
        Map<String, Object> properties = Map.of(
                "bootstrap.servers",
                operator.bootstrap(),
                "group.id",
                group,
                "group.instance.id",
                "worker",
                "group.protocol",
                protocol,
                "client.id",
                "anna",
                "enable.metrics.push",
                "false");
        var member = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        member.subscribe(List.of(topic));
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (member.assignment().isEmpty()) {
            member.poll(Duration.ofMillis(100));
            assertTrue(System.nanoTime() - deadlineNs < 0, "no partitions are assigned");
        }
        return member;
    }

    /// Every change of offsets by a command can be undone, and so can the undo.
    public void undoesOffsetChanges() throws IOException {
        var topic = operator.topic("undo", 2);
        var group = operator.name("undo");
        operator.run("produce", topic, "v", "--count", "10", "--partition", "0").exits(ExitCode.OK);
        operator.run("group", "reset-offsets", group, "--undo").exits(ExitCode.NOT_FOUND);
        reset(group, "--topic", topic, "--partition", "0", "--to", "4");
        var moved = reset(group, "--topic", topic, "--to", "latest");
        assertTrue(moved.err().contains("millrace group reset-offsets " + group + " --undo --execute"), moved.err());
        assertEquals(expectedOffsets(10L, 0L), committed(group));
        assertTrue(reset(group, "--to", "latest").err().contains("already has these offsets"));

        var dry = operator.run("group", "reset-offsets", group, "--undo").exits(ExitCode.OK);
        assertEquals(
                List.of("10", "4"), List.of(dry.lines().get(1).split(" +", -1)).subList(2, 4));
        assertEquals(expectedOffsets(10L, 0L), committed(group));
        reset(group, "--undo");
        assertEquals(expectedOffsets(4L, null), committed(group));
        reset(group, "--undo");
        assertEquals(expectedOffsets(10L, 0L), committed(group));

        operator.run("group", "delete-offsets", group, "--topic", topic).exits(ExitCode.USAGE);
        operator.run("group", "delete-offsets", group, "--topic", topic, "--partition", "0", "--yes")
                .exits(ExitCode.OK);
        assertEquals(expectedOffsets(null, 0L), committed(group));
        operator.run("group", "delete-offsets", group, "--topic", topic, "--partition", "0", "--yes")
                .exits(ExitCode.NOT_FOUND);
        reset(group, "--undo");
        operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);
        reset(group, "--undo");
        assertEquals(expectedOffsets(10L, 0L), committed(group));

        var file = Files.createTempFile("millrace-offsets", ".json");
        try {
            var described = operator.run("group", "describe", group, "--json").exits(ExitCode.OK);
            Files.writeString(file, described.out());
            var other = operator.name("undo-copy");
            reset(other, "--from-file", file.toString());
            assertEquals(expectedOffsets(10L, 0L), committed(other));
            Files.writeString(file, "%s,0,3\n%s,1,99\n".formatted(topic, topic));
            reset(other, "--from-file", file.toString(), "--topic", topic);
            assertEquals(expectedOffsets(3L, 0L), committed(other));
            operator.run("group", "delete", group, other, "--yes").exits(ExitCode.OK);
        } finally {
            Files.delete(file);
        }
        operator.delete(topic);
    }

    private CliRun reset(String group, String... more) {
        var words = new ArrayList<>(List.of("group", "reset-offsets", group, "--execute"));
        words.addAll(Arrays.asList(more));
        return operator.run(words).exits(ExitCode.OK);
    }

    /// Committed offsets of a group in the partitions 0 and 1 of its only topic.
    private Map<Long, Long> committed(String group) {
        var committed = new TreeMap<Long, Long>();
        for (var one : JsonTree.objects(described(group), "offsets")) {
            committed.put(JsonTree.number(one, "partition"), JsonTree.number(one, "committed"));
        }
        return committed;
    }

    private static Map<Long, Long> expectedOffsets(@Nullable Long zero, @Nullable Long one) {
        var places = new TreeMap<Long, Long>();
        if (zero != null) places.put(0L, zero);
        if (one != null) places.put(1L, one);
        return places;
    }
}
