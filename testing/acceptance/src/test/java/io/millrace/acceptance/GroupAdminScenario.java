package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ClassicGroupDescription;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ClassicGroupState;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests the admin APIs for classic consumer groups, with and without live members.
@ExtendWith(SharedBroker.class)
@Tag("full")
@Tag("protocol")
class GroupAdminScenario {

    @Test
    void aLiveGroupIsDescribedAndCannotBeChanged(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "described", 3);
        var group = TestTopics.uniqueName("described");
        try (var member = member(broker, topic, group, Map.of());
                var admin = TestTopics.admin(broker)) {
            member.awaitLine("owns");

            var described = describe(admin, group);
            assertEquals(GroupState.STABLE, described.groupState());
            assertEquals("range", described.partitionAssignor());
            assertEquals(broker.port(), described.coordinator().port());
            assertEquals(1, described.members().size());
            var only = described.members().iterator().next();
            assertEquals(3, only.assignment().topicPartitions().size());
            assertEquals("acceptance-member", only.clientId());
            assertTrue(only.host().contains("127.0.0.1"), only.host());
            assertEquals(ClassicGroupState.STABLE, describeClassic(admin, group).state());
            assertEquals("consumer", describeClassic(admin, group).protocol());

            var offsets = Map.of(new TopicPartition(topic, 0), committedOffset(1));
            assertInstanceOf(
                    UnknownMemberIdException.class,
                    AdminScenario.failureOf(
                            admin.alterConsumerGroupOffsets(group, offsets).all()));
            assertInstanceOf(
                    GroupNotEmptyException.class,
                    AdminScenario.failureOf(
                            admin.deleteConsumerGroups(List.of(group)).all()));
            var first = Set.of(new TopicPartition(topic, 0));
            assertInstanceOf(
                    GroupSubscribedToTopicException.class,
                    AdminScenario.failureOf(admin.deleteConsumerGroupOffsets(group, first)
                            .partitionResult(first.iterator().next())));

            assertTrue(listGroups(admin, GroupState.STABLE).contains(group));
            assertFalse(listGroups(admin, GroupState.EMPTY).contains(group));
            member.writeLine("close");
            member.awaitSuccess();
            assertEquals(GroupState.EMPTY, describe(admin, group).groupState());
            assertTrue(listGroups(admin, GroupState.EMPTY).contains(group));
        }
    }

    @Test
    void offsetsOfAnEmptyGroupAreAlteredAndTheGroupIsDeleted(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "moved", 2);
        var group = TestTopics.uniqueName("moved");
        var zero = new TopicPartition(topic, 0);
        var one = new TopicPartition(topic, 1);
        try (var admin = TestTopics.admin(broker)) {
            TestTopics.get(
                    admin.alterConsumerGroupOffsets(group, Map.of(zero, committedOffset(7), one, committedOffset(9)))
                            .all());
            assertEquals(Map.of(zero, committedOffset(7), one, committedOffset(9)), offsets(admin, group));
            TestTopics.get(admin.deleteConsumerGroupOffsets(group, Set.of(one)).all());
            assertEquals(Map.of(zero, committedOffset(7)), offsets(admin, group));
            TestTopics.get(admin.deleteConsumerGroups(List.of(group)).all());
            assertEquals(Map.of(), offsets(admin, group));
            assertInstanceOf(
                    GroupIdNotFoundException.class,
                    AdminScenario.failureOf(
                            admin.deleteConsumerGroups(List.of(group)).all()));
            assertInstanceOf(
                    GroupIdNotFoundException.class,
                    AdminScenario.failureOf(
                            admin.describeConsumerGroups(List.of(group)).all()));
        }
    }

    @Test
    void deletingATopicDeletesItsCommittedOffsets(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "short-lived", 1);
        var group = TestTopics.uniqueName("orphans");
        try (var admin = TestTopics.admin(broker)) {
            TestTopics.get(
                    admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), committedOffset(3)))
                            .all());
            TestTopics.get(admin.deleteTopics(List.of(topic)).all());
            Await.until(
                    "offsets without the deleted topic",
                    () -> offsets(admin, group).isEmpty());
        }
    }

    @Test
    void aStaticMemberIsRemoved(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "removed", 2);
        var group = TestTopics.uniqueName("removed");
        try (var member = member(broker, topic, group, Map.of("client.group.instance.id", "static-1"));
                var admin = TestTopics.admin(broker)) {
            member.awaitLine("owns");
            var options = new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("static-1")));
            TestTopics.get(admin.removeMembersFromConsumerGroup(group, options).all());
            member.awaitLines(
                    "a second assignment, or its end",
                    _ -> member.lines("assigned").size() > 1
                            || !member.lines("failed").isEmpty());
        }
    }

    static OffsetAndMetadata committedOffset(long offset) {
        return new OffsetAndMetadata(offset);
    }

    private static ChildProcess member(BrokerProcess broker, String topic, String group, Map<String, String> more) {
        var settings = new TreeMap<>(Map.of("topic", topic, "group", group, "client.client.id", "acceptance-member"));
        settings.putAll(more);
        return JavaClient.V4_4.start("ConsumeProgram", broker, settings);
    }

    static ConsumerGroupDescription describe(Admin admin, String group) {
        return TestTopics.getValue(
                TestTopics.get(admin.describeConsumerGroups(List.of(group)).all()), group);
    }

    private static ClassicGroupDescription describeClassic(Admin admin, String group) {
        return TestTopics.getValue(
                TestTopics.get(admin.describeClassicGroups(List.of(group)).all()), group);
    }

    private static List<String> listGroups(Admin admin, GroupState state) {
        var options = ListGroupsOptions.forConsumerGroups().inGroupStates(Set.of(state));
        return TestTopics.get(admin.listGroups(options).all()).stream()
                .map(GroupListing::groupId)
                .toList();
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(Admin admin, String group) {
        return TestTopics.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
    }
}
