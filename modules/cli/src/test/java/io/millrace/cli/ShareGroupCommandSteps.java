package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// Tests the `group` commands with share groups against any broker that speaks Kafka's protocol.
public final class ShareGroupCommandSteps {

    private static final int TIMEOUT_SECONDS = 60;

    private final CommandRunner operator;

    /// @param bootstrap HOST:PORT of a broker that is up
    public ShareGroupCommandSteps(String bootstrap) {
        operator = new CommandRunner(bootstrap);
    }

    /// A group is described with its members, and is not changed while it has any.
    public void membersAreDescribed() {
        var topic = operator.topic("shared", 2);
        var group = operator.name("shared");
        try (var first = member(topic, group);
                var second = member(topic, group)) {
            long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            while (countAssigned(group) < 2) {
                first.poll(Duration.ofMillis(50));
                second.poll(Duration.ofMillis(50));
                assertTrue(System.nanoTime() - deadlineNs < 0, "the members have no partitions");
            }
            var described = described(group);
            assertEquals("share", described.get("type"));
            assertEquals("stable", described.get("state"));
            var listed = JsonTree.objects(operator.json("group", "list", "--type", "share"), "groups").stream()
                    .filter(one -> group.equals(one.get("group")))
                    .toList();
            assertEquals(2L, listed.getFirst().get("members"));
            var reset = operator.run("group", "reset-offsets", group, "--topic", topic, "--to", "earliest", "--execute")
                    .exits(ExitCode.FAILED);
            assertTrue(reset.err().contains("is stable with 2 members"), reset.err());
            operator.run("group", "delete", group, "--yes").exits(ExitCode.FAILED);
            operator.run("group", "remove-members", group, "--all", "--yes").exits(ExitCode.FAILED);
        }
        operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);
        operator.run("group", "describe", group).exits(ExitCode.NOT_FOUND);
        operator.delete(topic);
    }

    /// Offsets are changed and deleted, and each change can be undone, also the deletion of the group.
    public void offsetsAreChanged() {
        var topic = operator.topic("tasks", 2);
        var group = operator.name("tasks");
        operator.run("produce", topic, "v", "--count", "10", "--partition", "0").exits(ExitCode.OK);
        try (var member = member(topic, group)) {
            long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            while (countAssigned(group) < 1) {
                member.poll(Duration.ofMillis(50));
                assertTrue(System.nanoTime() - deadlineNs < 0, "the member has no partitions");
            }
        }
        reset(group, "--topic", topic, "--to", "4");
        assertEquals(List.of(4L, 0L), committed(group));
        assertEquals(6L, described(group).get("totalLag"));
        reset(group, "--to", "latest");
        assertEquals(List.of(10L, 0L), committed(group));
        reset(group, "--undo");
        assertEquals(List.of(4L, 0L), committed(group));

        var some = operator.run("group", "delete-offsets", group, "--topic", topic, "--partition", "0", "--yes")
                .exits(ExitCode.FAILED);
        assertTrue(some.err().contains("only in all partitions of a topic"), some.err());
        operator.run("group", "delete-offsets", group, "--topic", topic, "--yes")
                .exits(ExitCode.OK);
        assertEquals(List.of(), committed(group));
        reset(group, "--undo");
        assertEquals(List.of(4L, 0L), committed(group));

        operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);
        reset(group, "--undo");
        assertEquals("share", described(group).get("type"));
        assertEquals(List.of(4L, 0L), committed(group));
        operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);
        operator.delete(topic);
    }

    /// `consume` accepts exactly what it has printed, and stops when the group has finished everything.
    public void recordsAreConsumed() {
        var topic = operator.topic("printed", 2);
        var group = operator.name("printed");
        operator.run("config", "set", "share.auto.offset.reset=earliest", "--group", group)
                .exits(ExitCode.OK);
        operator.run("produce", topic, "v", "--count", "10", "--partition", "1").exits(ExitCode.OK);
        assertEquals(List.of("0", "1", "2"), consume(topic, group, "--max", "3"));
        assertEquals(7L, described(group).get("totalLag"));
        assertEquals(List.of("3", "4", "5", "6", "7", "8", "9"), consume(topic, group));
        assertEquals(0L, described(group).get("totalLag"));
        assertEquals(List.of(), consume(topic, group));
        operator.run("consume", "no-" + topic, "--share-group", group).exits(ExitCode.NOT_FOUND);
        operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);
        operator.delete(topic);
    }

    /// A new group begins with new records. `consume` says so, and the command that it names delivers the others.
    public void earlierRecordsAreExplained() throws Exception {
        var topic = operator.topic("earlier", 2);
        var group = operator.name("earlier");
        operator.run("produce", topic, "old", "--count", "3", "--partition", "1")
                .exits(ExitCode.OK);
        var remedy = "millrace group reset-offsets %s --topic %s --to earliest --execute".formatted(group, topic);
        var first = operator.run("consume", topic, "--share-group", group).exits(ExitCode.OK);
        assertEquals(List.of(), first.lines());
        assertTrue(first.err().contains(remedy), first.err());
        reset(group, "--topic", topic, "--to", "earliest");
        assertEquals(List.of("0", "1", "2"), consume(topic, group));
        var finished = operator.run("consume", topic, "--share-group", group).exits(ExitCode.OK);
        assertEquals("", finished.out() + finished.err());
        operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);

        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var environment = Map.of("MILLRACE_BOOTSTRAP", operator.bootstrap());
        var context = CommandContext.of(InputStream.nullInputStream(), out, err, environment);
        var following = new CompletableFuture<Integer>();
        Thread.ofVirtual()
                .start(() -> following.complete(
                        Main.run(context, "consume", topic, "--share-group", group, "--follow", "--max", "1")));
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!err.toString(UTF_8).contains(remedy)) {
            assertTrue(System.nanoTime() - deadlineNs < 0, () -> "no explanation: " + err);
            Thread.onSpinWait();
        }
        operator.run("produce", topic, "new").exits(ExitCode.OK);
        assertEquals(ExitCode.OK, following.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        assertEquals("new\n", out.toString(UTF_8));
        operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);
        operator.delete(topic);
    }

    /// With the option for another type of group, `consume` names the right one.
    public void groupsOfOtherTypesAreExplained() {
        var topic = operator.topic("types", 1);
        for (var types : List.of(List.of("--share-group", "--group"), List.of("--group", "--share-group"))) {
            var group = operator.name("types" + types.getFirst());
            operator.run("consume", topic, types.getFirst(), group).exits(ExitCode.OK);
            var refused = operator.run("consume", topic, types.getLast(), group);
            assertTrue(
                    refused.err().contains("millrace consume %s %s %s".formatted(topic, types.getFirst(), group)),
                    refused.err());
            operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);
        }
        operator.delete(topic);
    }

    private List<String> consume(String topic, String group, String... more) {
        var words = new ArrayList<>(List.of("consume", topic, "--share-group", group, "--format", "%o"));
        words.addAll(List.of(more));
        return operator.run(words).exits(ExitCode.OK).lines();
    }

    private KafkaShareConsumer<byte[], byte[]> member(String topic, String group) {
        Map<String, Object> properties =
                Map.of("bootstrap.servers", operator.bootstrap(), "group.id", group, "enable.metrics.push", "false");
        var member = new KafkaShareConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        member.subscribe(List.of(topic));
        return member;
    }

    /// The number of members that have partitions; 0 if there is no such group yet.
    private long countAssigned(String group) {
        var run = operator.run("group", "describe", group, "--json");
        if (run.exitCode() == ExitCode.NOT_FOUND) return 0;
        return JsonTree.objects(JsonTree.object(run.exits(ExitCode.OK).out()), "members").stream()
                .filter(member -> !JsonTree.objects(member, "partitions").isEmpty())
                .count();
    }

    private void reset(String group, String... more) {
        var words = new ArrayList<>(List.of("group", "reset-offsets", group, "--execute"));
        words.addAll(List.of(more));
        operator.run(words).exits(ExitCode.OK);
    }

    private Map<?, ?> described(String group) {
        return operator.json("group", "describe", group);
    }

    private List<@Nullable Object> committed(String group) {
        var committed = new ArrayList<@Nullable Object>();
        for (var offset : JsonTree.objects(described(group), "offsets")) committed.add(offset.get("committed"));
        return committed;
    }
}
