package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupListing;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListConsumerGroupsOptions;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests listing, describing and altering classic, consumer and offsets-only groups with the admin client, and
/// removing their members.
@ExtendWith(SharedBroker.class)
@Tag("full")
@Tag("protocol")
class GroupViewScenario {

    @Test
    void groupsAreListedByStateTypeAndProtocol(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "kinds", 1);
        var plain = TestTopics.uniqueName("kind-plain");
        var classic = TestTopics.uniqueName("kind-classic");
        var served = TestTopics.uniqueName("kind-served");
        try (var admin = TestTopics.admin(broker);
                var classicMember = member(broker, topic, classic, "classic");
                var consumerMember = member(broker, topic, served, "consumer")) {
            var offsets = Map.of(new TopicPartition(topic, 0), GroupAdminScenario.committedOffset(0));
            TestTopics.get(admin.alterConsumerGroupOffsets(plain, offsets).all());
            classicMember.awaitLine("owns");
            consumerMember.awaitLine("owns");
            Await.until(
                    "a stable group",
                    () -> listGroups(admin, inStates(GroupState.STABLE)).contains(served));

            var all = Set.of(plain, classic, served);
            assertEquals(all, ofThisTest(listGroups(admin, new ListGroupsOptions())));
            assertEquals(all, ofThisTest(listGroups(admin, ListGroupsOptions.forConsumerGroups())));
            assertEquals(Set.of(), ofThisTest(listGroups(admin, ListGroupsOptions.forShareGroups())));
            assertEquals(Set.of(classic, served), ofThisTest(listGroups(admin, inStates(GroupState.STABLE))));
            assertEquals(all, ofThisTest(listGroups(admin, inStates(GroupState.STABLE, GroupState.EMPTY))));
            assertEquals(Set.of(), ofThisTest(listGroups(admin, inStates(GroupState.DEAD, GroupState.ASSIGNING))));
            assertEquals(Set.of(plain, classic), ofThisTest(listGroups(admin, ofType(GroupType.CLASSIC))));
            assertEquals(Set.of(served), ofThisTest(listGroups(admin, ofType(GroupType.CONSUMER))));
            assertEquals(
                    Set.of(classic),
                    ofThisTest(listGroups(admin, ofType(GroupType.CLASSIC).inGroupStates(Set.of(GroupState.STABLE)))));
            assertEquals(
                    Set.of(plain),
                    ofThisTest(listGroups(admin, new ListGroupsOptions().withProtocolTypes(Set.of("")))));
            assertEquals(Set.of(served), ofThisTest(listConsumerGroups(admin)));
        }
    }

    /// The same with the deprecated `listConsumerGroups`.
    @SuppressWarnings({"removal", "deprecation"})
    private static Set<String> listConsumerGroups(Admin admin) {
        var options = new ListConsumerGroupsOptions()
                .inGroupStates(Set.of(GroupState.STABLE))
                .withTypes(Set.of(GroupType.CONSUMER));
        return TestTopics.get(admin.listConsumerGroups(options).all()).stream()
                .map(ConsumerGroupListing::groupId)
                .collect(Collectors.toSet());
    }

    private static ListGroupsOptions inStates(GroupState... states) {
        return new ListGroupsOptions().inGroupStates(Set.of(states));
    }

    private static ListGroupsOptions ofType(GroupType type) {
        return new ListGroupsOptions().withTypes(Set.of(type));
    }

    private static Set<String> listGroups(Admin admin, ListGroupsOptions options) {
        return TestTopics.get(admin.listGroups(options).all()).stream()
                .map(GroupListing::groupId)
                .collect(Collectors.toSet());
    }

    /// The groups of this test; the broker has groups of other tests as well.
    private static Set<String> ofThisTest(Set<String> groups) {
        return groups.stream().filter(group -> group.startsWith("kind-")).collect(Collectors.toSet());
    }

    /// Assignment, target assignment, epochs and regular expression of a member.
    @Test
    void aConsumerProtocolGroupIsDescribed(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "served", 2);
        var group = TestTopics.uniqueName("served");
        var settings = Map.of("pattern", topic, "group", group, "client.group.protocol", "consumer");
        try (var member = JavaClient.V4_4.start("ConsumeProgram", broker, settings);
                var admin = TestTopics.admin(broker);
                var rpc = RawConnection.connect(broker)) {
            member.awaitLines(
                    "both partitions", _ -> GroupMembers.ownedPartitions(member).size() == 2);
            var options = new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true);
            Await.until(
                    "a stable group",
                    () -> GroupAdminScenario.describe(admin, group).groupState() == GroupState.STABLE);
            var described = TestTopics.getValue(
                    TestTopics.get(admin.describeConsumerGroups(List.of(group), options)
                            .all()),
                    group);
            assertEquals(GroupType.CONSUMER, described.type());
            assertEquals("uniform", described.partitionAssignor());
            assertEquals(described.groupEpoch(), described.targetAssignmentEpoch());
            assertTrue(described.authorizedOperations().containsAll(Set.of(AclOperation.READ, AclOperation.DELETE)));
            var only = described.members().iterator().next();
            assertEquals(described.groupEpoch(), only.memberEpoch());
            assertEquals(2, only.assignment().topicPartitions().size());
            assertEquals(Optional.of(only.assignment()), only.targetAssignment());
            assertEquals(Optional.of(true), only.upgraded());

            // The admin client does not return the subscription, so read it from the response.
            var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group));
            ConsumerGroupDescribeResponseData response = rpc.call(ApiKeys.CONSUMER_GROUP_DESCRIBE, 1, request);
            var memberResponse = response.groups().getFirst().members().getFirst();
            assertEquals(topic, memberResponse.subscribedTopicRegex());
            assertEquals(List.of(), memberResponse.subscribedTopicNames());
            assertInstanceOf(
                    GroupIdNotFoundException.class,
                    AdminScenario.failureOf(
                            admin.describeClassicGroups(List.of(group)).all()));
        }
    }

    @Test
    void offsetsOfSeveralGroupsAreFetchedTogether(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "several", 2);
        var zero = new TopicPartition(topic, 0);
        var one = new TopicPartition(topic, 1);
        var first = TestTopics.uniqueName("several");
        var second = TestTopics.uniqueName("several");
        try (var admin = TestTopics.admin(broker)) {
            var noted = new OffsetAndMetadata(5, Optional.of(0), "a note");
            TestTopics.get(
                    admin.alterConsumerGroupOffsets(first, Map.of(zero, noted)).all());
            TestTopics.get(admin.alterConsumerGroupOffsets(second, Map.of(one, GroupAdminScenario.committedOffset(7)))
                    .all());
            var nobody = TestTopics.uniqueName("several");
            var all = new ListConsumerGroupOffsetsSpec();
            var some = new ListConsumerGroupOffsetsSpec().topicPartitions(List.of(zero, one));
            var responses = admin.listConsumerGroupOffsets(Map.of(first, all, second, some, nobody, all));
            assertEquals(Map.of(zero, noted), TestTopics.get(responses.partitionsToOffsetAndMetadata(first)));
            var found = new TreeMap<String, Object>();
            TestTopics.get(responses.partitionsToOffsetAndMetadata(second))
                    .forEach((partition, offset) -> found.put(partition.toString(), String.valueOf(offset)));
            assertEquals(
                    Map.of(
                            zero.toString(),
                            "null",
                            one.toString(),
                            GroupAdminScenario.committedOffset(7).toString()),
                    found);
            assertEquals(Map.of(), TestTopics.get(responses.partitionsToOffsetAndMetadata(nobody)));
        }
    }

    /// Each partition has its own error code.
    @Test
    void validOffsetsAreCommittedAndInvalidOnesRefused(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "partly", 2);
        var group = TestTopics.uniqueName("partly");
        var good = new TopicPartition(topic, 0);
        var tooLarge = new TopicPartition(topic, 1);
        var unknown = new TopicPartition(topic, 9);
        try (var admin = TestTopics.admin(broker)) {
            var offsets = Map.of(
                    good, GroupAdminScenario.committedOffset(1),
                    tooLarge, new OffsetAndMetadata(1, "x".repeat(5_000)),
                    unknown, GroupAdminScenario.committedOffset(1));
            var altered = admin.alterConsumerGroupOffsets(group, offsets);
            TestTopics.get(altered.partitionResult(good));
            assertInstanceOf(OffsetMetadataTooLarge.class, AdminScenario.failureOf(altered.partitionResult(tooLarge)));
            assertInstanceOf(
                    UnknownTopicOrPartitionException.class, AdminScenario.failureOf(altered.partitionResult(unknown)));
            var deleted = admin.deleteConsumerGroupOffsets(group, Set.of(good, tooLarge, unknown));
            TestTopics.get(deleted.partitionResult(good));
            TestTopics.get(deleted.partitionResult(tooLarge));
            assertInstanceOf(
                    UnknownTopicOrPartitionException.class, AdminScenario.failureOf(deleted.partitionResult(unknown)));
            var missing = admin.deleteConsumerGroupOffsets(TestTopics.uniqueName("partly"), Set.of(good));
            assertInstanceOf(GroupIdNotFoundException.class, AdminScenario.failureOf(missing.all()));
        }
    }

    /// After a killed member is removed, the offsets of its group can be altered at once.
    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void killedMembersAreRemoved(String protocol, BrokerProcess broker) {
        var topic = TestTopics.create(broker, "sent-off", 2);
        var group = TestTopics.uniqueName("sent-off");
        try (var admin = TestTopics.admin(broker)) {
            var settings = Map.of("topic", topic, "group", group, "client.group.protocol", protocol);
            try (var dead = JavaClient.V4_4.startProcess("ConsumeProgram", broker, settings)) {
                dead.awaitLine("owns");
                dead.kill9();
            }
            assertEquals(1, GroupAdminScenario.describe(admin, group).members().size());
            var unknownMember = new MemberToRemove("nobody");
            var refused = admin.removeMembersFromConsumerGroup(
                    group, new RemoveMembersFromConsumerGroupOptions(List.of(unknownMember)));
            assertInstanceOf(
                    UnknownMemberIdException.class, AdminScenario.failureOf(refused.memberResult(unknownMember)));

            TestTopics.get(admin.removeMembersFromConsumerGroup(group, new RemoveMembersFromConsumerGroupOptions())
                    .all());
            assertEquals(
                    GroupState.EMPTY, GroupAdminScenario.describe(admin, group).groupState());
            var offsets = Map.of(new TopicPartition(topic, 0), GroupAdminScenario.committedOffset(0));
            TestTopics.get(admin.alterConsumerGroupOffsets(group, offsets).all());
            TestTopics.get(admin.deleteConsumerGroups(List.of(group)).all());
        }
    }

    private static ChildProcess member(BrokerProcess broker, String topic, String group, String protocol) {
        return JavaClient.V4_4.start(
                "ConsumeProgram", broker, Map.of("topic", topic, "group", group, "client.group.protocol", protocol));
    }
}
