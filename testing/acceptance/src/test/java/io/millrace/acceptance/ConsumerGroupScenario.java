package io.millrace.acceptance;

import static io.millrace.acceptance.GroupMembers.assertAllConsumed;
import static io.millrace.acceptance.GroupMembers.consumedSeqs;
import static io.millrace.acceptance.GroupMembers.ownedPartitions;
import static io.millrace.acceptance.GroupMembers.produce;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Tests groups of the consumer protocol (`group.protocol=consumer`, KIP-848), whose members are processes that
/// join, leave and are killed.
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
@Tag("clients")
class ConsumerGroupScenario {

    private static final int PARTITIONS = 6;

    /// Short session timeouts, so that the partitions of a killed member are reassigned after 6 s instead of 45 s.
    private static final Map<String, String> SHORT_TIMEOUTS = Map.of(
            "group.consumer.min.session.timeout.ms", "1000",
            "group.consumer.session.timeout.ms", "6000",
            "group.consumer.min.heartbeat.interval.ms", "100",
            "group.consumer.heartbeat.interval.ms", "500",
            "group.consumer.assignment.interval.ms", "0");

    private static BrokerProcess broker;

    @BeforeAll
    static void start() {
        broker = BrokerProcess.start(SHORT_TIMEOUTS);
    }

    @AfterAll
    static void end() {
        if (broker != null) broker.close();
    }

    /// One member owns all partitions. A second one joins and gets half of them. The second one is killed, and the
    /// first one owns all again. No record is lost, and none is consumed again after its offset was committed.
    @Test
    void aMemberJoinsAndIsKilled() {
        var topic = TestTopics.create(broker, "shared", PARTITIONS);
        var group = TestTopics.uniqueName("sharers");
        try (var a = member(topic, group, Map.of())) {
            a.awaitLines("all partitions", _ -> ownedPartitions(a).size() == PARTITIONS);
            produce(broker, topic, 0, 300);
            try (var b = JavaClient.V4_4.startProcess("ConsumeProgram", broker, settings(topic, group, Map.of()))) {
                b.awaitLines("half of the partitions", _ -> ownedPartitions(b).size() == PARTITIONS / 2);
                a.awaitLines("the other half", _ -> ownedPartitions(a).size() == PARTITIONS / 2);
                produce(broker, topic, 300, 300);
                a.awaitLines("records of its half", _ -> consumedSeqs(a, b).size() == 600);
                b.awaitLines("a commit", _ -> !b.lines("committed").isEmpty());

                b.kill9();
                a.awaitLines("all partitions again", _ -> ownedPartitions(a).size() == PARTITIONS);
                produce(broker, topic, 600, 300);
                a.awaitLines("what came after", _ -> consumedSeqs(a, b).size() == 900);
                a.writeLine("close");
                a.awaitSuccess();
                assertAllConsumed(a, b, 900);
            }
        }
        assertEquals(GroupState.EMPTY, listed(group));
    }

    /// The state of a group of the consumer protocol, as the admin client describes it.
    private static GroupState listed(String group) {
        try (var admin = TestTopics.admin(broker)) {
            var found =
                    TestTopics.get(admin.describeConsumerGroups(List.of(group)).all());
            var described = TestTopics.getValue(found, group);
            assertEquals(GroupType.CONSUMER, described.type());
            return described.groupState();
        }
    }

    /// A static member that restarts within its session timeout keeps its partitions, without a rebalance for
    /// others.
    @Test
    void aStaticMemberRestartsWithoutARebalance() {
        var topic = TestTopics.create(broker, "static", PARTITIONS);
        var group = TestTopics.uniqueName("statics");
        TestTopics.setGroupConfig(broker, group, "consumer.session.timeout.ms", "45000"); // a process may start slowly
        try (var a = member(topic, group, Map.of("client.group.instance.id", "a"))) {
            a.awaitLines("all partitions", _ -> ownedPartitions(a).size() == PARTITIONS);
            Set<Integer> ofB;
            int assignments;
            try (var b = member(topic, group, Map.of("client.group.instance.id", "b"))) {
                b.awaitLines("half of the partitions", _ -> ownedPartitions(b).size() == PARTITIONS / 2);
                a.awaitLines("the other half", _ -> ownedPartitions(a).size() == PARTITIONS / 2);
                ofB = ownedPartitions(b);
                assignments = a.lines("assigned").size();
                b.writeLine("close");
                b.awaitSuccess();
            }
            try (var restarted = member(topic, group, Map.of("client.group.instance.id", "b"))) {
                restarted.awaitLines(
                        "its old partitions", _ -> ownedPartitions(restarted).equals(ofB));
                produce(broker, topic, 0, 300);
                a.awaitLines("records of both", _ -> consumedSeqs(a, restarted).size() == 300);
                assertEquals(assignments, a.lines("assigned").size());
            }
        }
    }

    /// The first heartbeat response comes before such a large assignment is computed.
    @Test
    void theFirstMemberGetsHundredsOfPartitions() {
        var topic = TestTopics.create(broker, "wide", 500);
        try (var a = member(topic, TestTopics.uniqueName("first"), Map.of())) {
            a.awaitLines("all partitions", _ -> ownedPartitions(a).size() == 500);
            a.writeLine("close");
            a.awaitSuccess();
        }
    }

    /// The broker evaluates a regular expression again when topics are created.
    @Test
    void aRegularExpressionFindsNewTopics() {
        var prefix = TestTopics.uniqueName("found");
        var group = TestTopics.uniqueName("finders");
        try (var admin = TestTopics.admin(broker);
                var a = member("", group, Map.of("pattern", prefix + "-.*"))) {
            a.awaitLine("assigned");
            for (int i = 1; i <= 2; i++) {
                TestTopics.get(admin.createTopics(List.of(new NewTopic(prefix + "-" + i, i, (short) 1)))
                        .all());
            }
            a.awaitLines("partitions of both", _ -> ownedPartitions(a).equals(Set.of(0, 1)));
            produce(broker, prefix + "-1", 0, 50);
            produce(broker, prefix + "-2", 50, 50);
            a.awaitLines("records of both", _ -> consumedSeqs(a).size() == 100);
        }
    }

    /// A classic group is upgraded to the consumer protocol member by member, and downgraded again, while it
    /// consumes.
    @Test
    void aGroupIsUpgradedAndDowngradedWhileItConsumes() {
        var topic = TestTopics.create(broker, "migrating", PARTITIONS);
        var group = TestTopics.uniqueName("migrants");
        var classic = Map.of("client.group.protocol", "classic", "client.session.timeout.ms", "6000");
        try (var classicMember = member(topic, group, classic)) {
            classicMember.awaitLines(
                    "all partitions", _ -> ownedPartitions(classicMember).size() == PARTITIONS);
            produce(broker, topic, 0, 300);
            classicMember.awaitLines(
                    "the first records", _ -> consumedSeqs(classicMember).size() == 300);
            try (var consumerMember = member(topic, group, Map.of())) {
                consumerMember.awaitLines(
                        "half of the partitions",
                        _ -> ownedPartitions(consumerMember).size() == PARTITIONS / 2);
                classicMember.awaitLines(
                        "the other half", _ -> ownedPartitions(classicMember).size() == PARTITIONS / 2);
                assertEquals(GroupState.STABLE, listed(group));
                produce(broker, topic, 300, 300);
                classicMember.awaitLines(
                        "records of both",
                        _ -> consumedSeqs(classicMember, consumerMember).size() == 600);

                consumerMember.writeLine("close");
                consumerMember.awaitSuccess();
                classicMember.awaitLines(
                        "all partitions again",
                        _ -> ownedPartitions(classicMember).size() == PARTITIONS);
                produce(broker, topic, 600, 300);
                classicMember.awaitLines(
                        "the last records",
                        _ -> consumedSeqs(classicMember, consumerMember).size() == 900);
                classicMember.writeLine("close");
                classicMember.awaitSuccess();
                var all = new TreeSet<>(consumedSeqs(classicMember, consumerMember));
                assertTrue(all.first() == 0 && all.last() == 899, all.toString());
            }
        }
    }

    private static ChildProcess member(String topic, String group, Map<String, String> more) {
        return JavaClient.V4_4.start("ConsumeProgram", broker, settings(topic, group, more));
    }

    private static Map<String, String> settings(String topic, String group, Map<String, String> more) {
        var settings = new TreeMap<>(Map.of(
                "topic", topic,
                "group", group,
                "commit", "each",
                "client.group.protocol", "consumer",
                "client.metadata.max.age.ms", "1000"));
        settings.putAll(more);
        return settings;
    }
}
