package io.millrace.acceptance;

import static io.millrace.acceptance.GroupMembers.assertAllConsumed;
import static io.millrace.acceptance.GroupMembers.consumedSeqs;
import static io.millrace.acceptance.GroupMembers.ownedPartitions;
import static io.millrace.acceptance.GroupMembers.parsePartitions;
import static io.millrace.acceptance.GroupMembers.produce;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests classic consumer groups, whose members join, leave and are killed. The tests mostly
/// wait, so they run in parallel.
@ExtendWith(SharedBroker.class)
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
@Tag("clients")
@Weight(2)
@Slow
class GroupScenario {

    private static final int PARTITIONS = 6;
    private static final String SESSION_MS = "6000";

    /// One member owns all partitions. A second one joins and gets half of them. The second one is killed, and
    /// after the session timeout the first one owns all again. Every record is consumed, and none again after its
    /// offset was committed.
    @ParameterizedTest
    @CsvSource({
        "Range, V2_1, V4_4",
        "Range, V4_4, V4_4",
        "RoundRobin, V2_8, V2_1",
        "RoundRobin, V4_4, V4_4",
        "Sticky, V2_8, V4_4",
        "Sticky, V4_4, V4_4",
        "CooperativeSticky, V2_8, V2_8",
        "CooperativeSticky, V4_4, V4_4"
    })
    void aMemberJoinsAndIsKilled(String assignor, JavaClient first, JavaClient second, BrokerProcess broker) {
        var topic = TestTopics.create(broker, "shared", PARTITIONS);
        var group = TestTopics.uniqueName("sharers");
        try (var a = first.start("ConsumeProgram", broker, settings(topic, group, assignor, Map.of()))) {
            a.awaitLines("all partitions", _ -> ownedPartitions(a).size() == PARTITIONS);
            produce(broker, topic, 0, 300);

            try (var b = second.startProcess("ConsumeProgram", broker, settings(topic, group, assignor, Map.of()))) {
                b.awaitLines("half of the partitions", _ -> ownedPartitions(b).size() == PARTITIONS / 2);
                a.awaitLines("the other half", _ -> ownedPartitions(a).size() == PARTITIONS / 2);
                assertEquals(all(), union(ownedPartitions(a), ownedPartitions(b)));
                if (assignor.startsWith("Cooperative")) assertKeptHalf(a);
                produce(broker, topic, 300, 300);
                a.awaitLines("records of its half", _ -> consumedSeqs(a, b).size() == 600);
                b.awaitLines("a commit", _ -> !b.lines("committed").isEmpty());

                b.kill9();
                a.awaitLines("all partitions again", _ -> ownedPartitions(a).equals(all()));
                produce(broker, topic, 600, 300);
                a.awaitLines("what came after", _ -> consumedSeqs(a, b).size() == 900);
                a.writeLine("close");
                a.awaitSuccess();

                assertAllConsumed(a, b, 900);
            }
        }
    }

    /// A static member that restarts within its session timeout keeps its partitions, without a rebalance for
    /// others.
    @ParameterizedTest
    @CsvSource({"V2_8", "V4_4"})
    void aStaticMemberRestartsWithoutARebalance(JavaClient client, BrokerProcess broker) {
        var topic = TestTopics.create(broker, "static", PARTITIONS);
        var group = TestTopics.uniqueName("statics");
        try (var a = client.start("ConsumeProgram", broker, settings(topic, group, "Range", instance("a")))) {
            a.awaitLine("owns");
            Set<Integer> ofB;
            int assignments;
            try (var b =
                    client.startProcess("ConsumeProgram", broker, settings(topic, group, "Range", instance("b")))) {
                b.awaitLines("half of the partitions", _ -> ownedPartitions(b).size() == PARTITIONS / 2);
                a.awaitLines("the other half", _ -> ownedPartitions(a).size() == PARTITIONS / 2);
                ofB = ownedPartitions(b);
                assignments = a.lines("assigned").size();
                b.kill9();
            }
            try (var restarted =
                    client.start("ConsumeProgram", broker, settings(topic, group, "Range", instance("b")))) {
                restarted.awaitLines(
                        "its old partitions", _ -> ownedPartitions(restarted).equals(ofB));
                produce(broker, topic, 0, 300);
                a.awaitLines("records of both", _ -> consumedSeqs(a, restarted).size() == 300);
                assertEquals(assignments, a.lines("assigned").size());
            }
        }
    }

    /// When two processes use the same instance id, the first one is fenced and ends.
    @Test
    void aSecondProcessWithTheSameInstanceFencesTheFirst(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "fenced", 2);
        var group = TestTopics.uniqueName("fenced");
        try (var first =
                JavaClient.V4_4.start("ConsumeProgram", broker, settings(topic, group, "Range", instance("one")))) {
            first.awaitLine("owns");
            try (var second =
                    JavaClient.V4_4.start("ConsumeProgram", broker, settings(topic, group, "Range", instance("one")))) {
                first.awaitLine("failed");
                assertEquals(List.of("FencedInstanceIdException"), first.lines("failed"));
                second.awaitLines("all partitions", _ -> ownedPartitions(second).size() == 2);
            }
        }
    }

    private static Map<String, String> settings(String topic, String group, String assignor, Map<String, String> more) {
        var settings = new TreeMap<>(Map.of(
                "topic",
                topic,
                "group",
                group,
                "commit",
                "each",
                "client.session.timeout.ms",
                SESSION_MS,
                "client.heartbeat.interval.ms",
                "500",
                "client.metadata.max.age.ms",
                "5000",
                "client.partition.assignment.strategy",
                "org.apache.kafka.clients.consumer." + assignor + "Assignor"));
        settings.putAll(more);
        return settings;
    }

    private static Map<String, String> instance(String id) {
        return Map.of("client.group.instance.id", id, "client.session.timeout.ms", "30000");
    }

    private static Set<Integer> all() {
        var all = new TreeSet<Integer>();
        for (int partition = 0; partition < PARTITIONS; partition++) all.add(partition);
        return all;
    }

    private static Set<Integer> union(Set<Integer> one, Set<Integer> other) {
        var both = new TreeSet<>(one);
        both.addAll(other);
        return both;
    }

    /// Cooperative members revoke only partitions that move to another member.
    private static void assertKeptHalf(ChildProcess member) {
        var revoked = new TreeSet<Integer>();
        member.lines("revoked").forEach(line -> revoked.addAll(parsePartitions(line)));
        assertEquals(PARTITIONS / 2, revoked.size(), "revoked " + revoked);
    }
}
