package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs Kafka's own command line tools on the broker. They print the same on a broker of Apache Kafka.
@ExtendWith(SharedBroker.class)
@Tag("full")
@Tag("commands")
class KafkaCommandsScenario {

    private static final String GROUPS = "consumer.group.ConsumerGroupCommand";
    private static final String SHARE_GROUPS = "consumer.group.ShareGroupCommand";

    /// A command with what it is expected to do.
    ///
    /// @param text the class of the command and its arguments
    /// @param line a regular expression for a line of its output; empty for any output
    private record Command(String text, int exitCode, String line) {

        private boolean matches(KafkaCommandRun.Outcome outcome) {
            return exitCode == outcome.exitCode()
                    && (line.isEmpty() || outcome.lines().stream().anyMatch(printed -> printed.matches(line)));
        }
    }

    private static Command prints(String text, String line) {
        return new Command(text, 0, line);
    }

    private static Command succeeds(String text) {
        return new Command(text, 0, "");
    }

    private static Command fails(String text, String line) {
        return new Command(text, 1, line);
    }

    @Test
    void topicsAreManaged(BrokerProcess broker) throws IOException {
        var topic = TestTopics.uniqueName("tools");
        var directory = TempDirectories.createTemporary("tools");
        var offsets = Files.writeString(
                directory.resolve("offsets.json"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"%s\",\"partition\":0,\"offset\":0}]}".formatted(topic));
        var ofTopic = " --topic " + topic;
        run(
                broker,
                prints(
                        "TopicCommand --create --partitions 2 --config retention.ms=3600000" + ofTopic,
                        "Created topic.*"),
                fails("TopicCommand --create" + ofTopic, ".*Topic '" + topic + "' already exists\\."),
                fails("TopicCommand --create --config nope=1 --topic x", ".*Unknown topic config name: nope"),
                prints("TopicCommand --describe" + ofTopic, ".*\tPartitionCount: 2\t.*retention\\.ms=3600000.*"),
                prints("TopicCommand --describe" + ofTopic, "\tTopic: " + topic + "\tPartition: 1\tLeader: [0-9]+\t.*"),
                fails("TopicCommand --alter --partitions 1" + ofTopic, ".* 1 would not be an increase\\."),
                prints("GetOffsetShell" + ofTopic, topic + ":1:0"),
                prints("DeleteRecordsCommand --offset-json-file " + offsets, "partition: .*-0\tlow_watermark: 0"),
                prints("LogDirsCommand --describe --topic-list " + topic, ".*\"partition\":\"" + topic + "-1\".*"),
                succeeds("LeaderElectionCommand --election-type unclean --all-topic-partitions"),
                prints(
                        "LeaderElectionCommand --election-type preferred --partition 0" + ofTopic,
                        "Valid replica already elected for partitions " + topic + "-0"),
                prints(
                        "TransactionsCommand describe-producers --partition 0" + ofTopic,
                        "ProducerId\tProducerEpoch\t.*"),
                succeeds("TopicCommand --delete" + ofTopic));
        TempDirectories.delete(directory);
    }

    @Test
    void groupsAreManaged(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "tools", 2);
        var group = TestTopics.uniqueName("tools");
        var ofGroup = " --group " + group;
        run(
                broker,
                prints(
                        GROUPS + " --reset-offsets --to-earliest --execute --topic " + topic + ofGroup,
                        group + " +" + topic + " +1 +0 *"),
                prints(GROUPS + " --describe --group nobody", ".*Group nobody not found\\."),
                prints(GROUPS + " --list", group),
                prints(GROUPS + " --describe" + ofGroup, group + " +" + topic + " +1 +0 +0 +0 +- +- +- *"),
                prints(GROUPS + " --describe --state" + ofGroup, group + " .* Empty +0 *"),
                prints("GroupsCommand --list", group + " +Classic.*"),
                prints(GROUPS + " --delete" + ofGroup, "Deletion of requested consumer groups .* was successful\\."));
    }

    @Test
    void shareGroupsAreManaged(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "tools", 2);
        var group = TestTopics.uniqueName("tools");
        var ofGroup = " --group " + group;
        try (var member = ShareMembers.join(broker, group, topic);
                var admin = TestTopics.admin(broker)) {
            Await.until("a member with partitions", () -> {
                member.poll(Duration.ofMillis(100));
                return hasAssignment(admin, group);
            });
            run(
                    broker,
                    prints(SHARE_GROUPS + " --list --state Stable", group + " +Stable *"),
                    prints("GroupsCommand --list --share", group + " +Share +.*"),
                    prints(SHARE_GROUPS + " --describe --members" + ofGroup, group + " .*" + topic + ":0,1 *"),
                    fails(
                            SHARE_GROUPS + " --reset-offsets --to-earliest --execute --topic " + topic + ofGroup,
                            ".*is not empty.*"),
                    prints(SHARE_GROUPS + " --delete" + ofGroup, ".* is not EMPTY\\."));
        }
        run(
                broker,
                prints(SHARE_GROUPS + " --describe --state" + ofGroup, group + " .* Empty +0 *"),
                prints(
                        SHARE_GROUPS + " --reset-offsets --to-earliest --execute --topic " + topic + ofGroup,
                        group + " +" + topic + " +1 +0 *"),
                prints(SHARE_GROUPS + " --describe --offsets" + ofGroup, group + " +" + topic + " +1 +0 +0 *"),
                prints(SHARE_GROUPS + " --delete-offsets --topic " + topic + ofGroup, topic + " +Successful *"),
                prints(SHARE_GROUPS + " --delete" + ofGroup, "Deletion of requested share groups .* was successful\\."),
                prints(SHARE_GROUPS + " --describe" + ofGroup, ".*Group " + group + " not found\\."));
    }

    private static boolean hasAssignment(Admin admin, String shareGroup) {
        var listed = TestTopics.get(admin.listGroups().valid());
        if (listed.stream().noneMatch(group -> group.groupId().equals(shareGroup))) return false;
        var described =
                TestTopics.get(admin.describeShareGroups(List.of(shareGroup)).all());
        return TestTopics.getValue(described, shareGroup).members().stream()
                .anyMatch(member -> !member.assignment().topicPartitions().isEmpty());
    }

    /// To the node that has it already: a single node cannot show more than the commands.
    @Test
    void partitionsAreReassigned(BrokerProcess broker) throws IOException {
        var topic = TestTopics.create(broker, "tools", 1);
        var directory = TempDirectories.createTemporary("tools");
        var topics = Files.writeString(
                directory.resolve("topics.json"), "{\"version\":1,\"topics\":[{\"topic\":\"%s\"}]}".formatted(topic));
        int node = nodeId(broker);
        var plan = Files.writeString(
                directory.resolve("plan.json"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"%s\",\"partition\":0,\"replicas\":[%d]}]}"
                        .formatted(topic, node));
        var command = "reassign.ReassignPartitionsCommand ";
        var ofPlan = " --reassignment-json-file " + plan;
        run(
                broker,
                prints(
                        command + "--generate --broker-list " + node + " --topics-to-move-json-file " + topics,
                        "Proposed partition reassignment configuration"),
                prints(
                        command + "--execute --throttle 1000000" + ofPlan,
                        "Successfully started partition reassignment for " + topic + "-0"),
                prints(command + "--verify" + ofPlan, "Reassignment of partition " + topic + "-0 is completed\\."),
                prints(command + "--cancel" + ofPlan, "None of the specified partition reassignments are active\\."));
        TempDirectories.delete(directory);
    }

    private static int nodeId(BrokerProcess broker) {
        try (var admin = TestTopics.admin(broker.bootstrap())) {
            return TestTopics.get(admin.describeCluster().nodes())
                    .iterator()
                    .next()
                    .id();
        }
    }

    @Test
    void theClusterIsDescribed(BrokerProcess broker) {
        run(
                broker,
                prints("MetadataQuorumCommand describe --status", "CurrentObservers: +\\[\\]"),
                prints("MetadataQuorumCommand describe --replication", "[0-9]+ +\t.*\tLeader.*"),
                prints("BrokerApiVersionsCommand", "\tProduce\\(0\\): 0 to 13 \\[usable: 13\\],"),
                prints("FeatureCommand describe", "Feature: transaction\\.version .* FinalizedVersionLevel: 2 .*"),
                prints(
                        "TransactionsCommand list",
                        "TransactionalId *\tCoordinator *\tProducerId *\tTransactionState *\t"),
                prints("reassign.ReassignPartitionsCommand --list", "No partition reassignments found\\."));
    }

    @Test
    void clusterToolShowsTheClusterAndItsNodes(BrokerProcess broker) {
        var address = " --bootstrap-server " + broker.bootstrap();
        var outcomes = KafkaCommandRun.run(
                List.of(
                        "ClusterTool cluster-id" + address,
                        "ClusterTool list-endpoints" + address,
                        "ClusterTool unregister --id 99" + address),
                Map.of());
        assertMatches("Cluster ID: [A-Za-z0-9_-]{22}", 0, outcomes.get(0));
        assertMatches(nodeId(broker) + " +127\\.0\\.0\\.1 .*unfenced +broker *", 0, outcomes.get(1));
        assertMatches(".*99.*", 1, outcomes.get(2));
    }

    private static void assertMatches(String line, int exitCode, KafkaCommandRun.Outcome outcome) {
        assertTrue(
                outcome.exitCode() == exitCode && outcome.lines().stream().anyMatch(printed -> printed.matches(line)),
                outcome::toString);
    }

    @Test
    @MillraceOnly("Kafka changes the voters")
    void removingAVoterSaysHowToRemoveTheNode(BrokerProcess broker) {
        run(
                broker,
                fails(
                        "MetadataQuorumCommand remove-controller --controller-id 7 --controller-directory-id "
                                + Uuid.randomUuid(),
                        ".* 'millrace node remove 7' removes the node\\."));
    }

    @Test
    @MillraceOnly("Kafka changes the voters")
    void addingAVoterSaysHowToAddANode(BrokerProcess broker) throws IOException {
        var directory = TempDirectories.createTemporary("tools");
        Files.writeString(
                directory.resolve("meta.properties"),
                "version=1%nnode.id=7%ncluster.id=%s%ndirectory.id=%s%n"
                        .formatted(Uuid.randomUuid(), Uuid.randomUuid()));
        var settings = Files.writeString(directory.resolve("controller.properties"), """
                process.roles=controller
                node.id=7
                controller.listener.names=CONTROLLER
                listeners=CONTROLLER://127.0.0.1:9093
                log.dirs=%s
                """.formatted(directory));
        run(
                broker,
                fails(
                        "MetadataQuorumCommand --command-config " + settings + " add-controller",
                        ".* see 'millrace cluster invite'\\."));
        TempDirectories.delete(directory);
    }

    /// The features have the levels of Kafka 4.4. It refuses the same changes, and those that it allows are tested
    /// only for the level that a feature has already.
    @Test
    void featureLevelsAreShownAndKept(BrokerProcess broker) {
        var unsupported =
                "Could not %s\\. The update failed for all features since the following feature had an error: "
                        + "Invalid update version .* only supports versions .*";
        run(
                broker,
                prints("FeatureCommand describe", "Feature: group\\.version .* FinalizedVersionLevel: 1 .*"),
                prints("FeatureCommand upgrade --feature group.version=1", "group\\.version was upgraded to 1\\."),
                prints(
                        "FeatureCommand upgrade --dry-run --feature transaction.version=2 --feature group.version=1",
                        "transaction\\.version can be upgraded to 2\\."),
                fails(
                        "FeatureCommand upgrade --feature group.version=9",
                        unsupported.formatted("upgrade group\\.version to 9")),
                fails(
                        "FeatureCommand upgrade --feature metadata.version=99",
                        unsupported.formatted("upgrade metadata\\.version to 99")),
                fails(
                        "FeatureCommand disable --feature metadata.version",
                        unsupported.formatted("disable metadata\\.version")),
                fails(
                        "FeatureCommand downgrade --feature nope=1",
                        ".* Invalid update version 1 for feature nope\\. .* does not support this feature\\."),
                fails("FeatureCommand disable --feature nope", ".* Feature nope not found\\."));
    }

    /// Runs all commands and checks the outcome of each.
    private static void run(BrokerProcess broker, Command... commands) {
        var outcomes = KafkaCommandRun.run(
                broker.bootstrap(), Arrays.stream(commands).map(Command::text).toList());
        for (int i = 0; i < commands.length; i++) {
            var command = commands[i];
            var outcome = outcomes.get(i);
            assertTrue(
                    command.matches(outcome),
                    () -> "%s, but exit %d:%n%s"
                            .formatted(command, outcome.exitCode(), String.join("\n", outcome.lines())));
        }
    }
}
