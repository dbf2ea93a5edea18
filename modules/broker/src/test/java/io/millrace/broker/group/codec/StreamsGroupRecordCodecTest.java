package io.millrace.broker.group.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.StreamsGroupMember.HeldTasks;
import io.millrace.coordinator.group.state.StreamsGroupMember.Profile;
import io.millrace.coordinator.group.state.StreamsGroupMember.QueryEndpoint;
import io.millrace.coordinator.group.state.StreamsGroupRecord;
import io.millrace.coordinator.group.state.StreamsGroupRecord.HeldTasksSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.ProfileSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.StreamsEpoch;
import io.millrace.coordinator.group.state.StreamsGroupRecord.StreamsEpochSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TargetEpochSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TargetTasksSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TopologySet;
import io.millrace.coordinator.topology.MemberTasks;
import io.millrace.coordinator.topology.StreamsTask;
import io.millrace.coordinator.topology.StreamsTopology;
import io.millrace.coordinator.topology.StreamsTopology.Copartition;
import io.millrace.coordinator.topology.StreamsTopology.InternalTopic;
import io.millrace.coordinator.topology.StreamsTopology.Subtopology;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue.TaskIds;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataValue.LastAssignmentConfig;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue.CopartitionGroup;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue.TopicConfig;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue.TopicInfo;
import org.apache.kafka.coordinator.group.streams.MemberState;
import org.junit.jupiter.api.Test;

/// The records of streams groups have the same bytes as those of Kafka's generated classes.
class StreamsGroupRecordCodecTest {

    private static final MemberTasks TASKS =
            new MemberTasks(Set.of(task(1), task(2)), Set.of(task(3)), Set.of(task(4)));

    @Test
    void epochs() {
        var key = new StreamsGroupMetadataKey().setGroupId("g");
        for (int validated : List.of(-1, 3)) {
            var value = new StreamsGroupMetadataValue()
                    .setEpoch(7)
                    .setMetadataHash(-9)
                    .setValidatedTopologyEpoch(validated)
                    .setLastAssignmentConfigs(
                            List.of(new LastAssignmentConfig().setKey("k").setValue("v")));
            assertSame(key, value, new StreamsEpochSet("g", new StreamsEpoch(7, -9, validated, Map.of("k", "v"))));
        }
        assertSame(
                new StreamsGroupTargetAssignmentMetadataKey().setGroupId("g"),
                new StreamsGroupTargetAssignmentMetadataValue()
                        .setAssignmentEpoch(7)
                        .setAssignmentTimestamp(99),
                new TargetEpochSet("g", new Assignment(7, 99)));
    }

    @Test
    void members() {
        var key = new StreamsGroupMemberMetadataKey().setGroupId("g").setMemberId("m");
        var client = new GroupCommand.Client("app", "/host");
        var value = new StreamsGroupMemberMetadataValue()
                .setInstanceId(null)
                .setRackId(null)
                .setClientId("app")
                .setClientHost("/host")
                .setRebalanceTimeoutMs(5)
                .setTopologyEpoch(2)
                .setProcessId("p");
        assertSame(key, value, new ProfileSet("g", "m", new Profile(null, null, client, 5, 2, "p", null, Map.of())));
        value.setInstanceId("i")
                .setRackId("r")
                .setUserEndpoint(new StreamsGroupMemberMetadataValue.Endpoint()
                        .setHost("h")
                        .setPort(60_000))
                .setClientTags(List.of(new StreamsGroupMemberMetadataValue.KeyValue()
                        .setKey("zone")
                        .setValue("a")));
        assertSame(
                key,
                value,
                new ProfileSet(
                        "g",
                        "m",
                        new Profile("i", "r", client, 5, 2, "p", new QueryEndpoint("h", 60_000), Map.of("zone", "a"))));
    }

    @Test
    void targetTasks() {
        assertSame(
                new StreamsGroupTargetAssignmentMemberKey().setGroupId("g").setMemberId("m"),
                new StreamsGroupTargetAssignmentMemberValue()
                        .setActiveTasks(target(1, 2))
                        .setStandbyTasks(target(3))
                        .setWarmupTasks(target(4)),
                new TargetTasksSet("g", "m", TASKS));
    }

    @Test
    void heldTasks() {
        var key = new StreamsGroupCurrentMemberAssignmentKey().setGroupId("g").setMemberId("m");
        var value = new StreamsGroupCurrentMemberAssignmentValue()
                .setMemberEpoch(9)
                .setPreviousMemberEpoch(8)
                .setActiveTasks(List.of(held(1, 2).setAssignmentEpochs(List.of(4, 9))))
                .setStandbyTasks(List.of(held(3)))
                .setWarmupTasks(List.of(held(4)))
                .setActiveTasksPendingRevocation(List.of(held(5).setAssignmentEpochs(List.of(2))))
                .setStandbyTasksPendingRevocation(List.of(held(6)));
        var revoking = new MemberTasks(Set.of(task(5)), Set.of(task(6)), Set.of());
        var since = Map.of(task(1), 4, task(2), 9, task(5), 2);
        var states = Map.of(
                ConsumerGroupMember.State.STABLE,
                MemberState.STABLE,
                ConsumerGroupMember.State.REVOKING,
                MemberState.UNREVOKED_TASKS,
                ConsumerGroupMember.State.AWAITING,
                MemberState.UNRELEASED_TASKS);
        states.forEach((ours, theirs) -> assertSame(
                key,
                value.setState(theirs.value()),
                new HeldTasksSet("g", "m", new HeldTasks(9, 8, ours, TASKS, revoking, since))));
    }

    @Test
    void topologies() {
        var first = List.of((short) 0);
        var second = List.of((short) 1);
        var theirs = new StreamsGroupTopologyValue.Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of("b", "a"))
                .setSourceTopicRegex(List.of("c.*"))
                .setRepartitionSinkTopics(List.of("out"))
                .setStateChangelogTopics(List.of(new TopicInfo()
                        .setName("log")
                        .setReplicationFactor((short) -1)
                        .setTopicConfigs(List.of(new TopicConfig().setKey("k").setValue("v")))))
                .setRepartitionSourceTopics(
                        List.of(new TopicInfo().setName("in").setPartitions(4)))
                .setCopartitionGroups(
                        List.of(new CopartitionGroup().setSourceTopics(second).setRepartitionSourceTopics(first)));
        var ours = new Subtopology(
                "0",
                List.of("b", "a"),
                List.of("c.*"),
                List.of(new InternalTopic("log", 0, -1, Map.of("k", "v"))),
                List.of("out"),
                List.of(new InternalTopic("in", 4, 0, Map.of())),
                List.of(new Copartition(second, List.of(), first)));
        assertSame(
                new StreamsGroupTopologyKey().setGroupId("g"),
                new StreamsGroupTopologyValue().setEpoch(3).setSubtopologies(List.of(theirs)),
                new TopologySet("g", new StreamsTopology(3, List.of(ours))));
    }

    /// Also checks the tombstone for the key.
    private static void assertSame(ApiMessage theirKey, ApiMessage theirValue, StreamsGroupRecord ours) {
        var key = MessageUtil.toCoordinatorTypePrefixedByteBuffer(theirKey);
        var value = MessageUtil.toVersionPrefixedByteBuffer((short) 0, theirValue);
        var written = GroupRecordCodec.encode(ours, 0);
        assertEquals(key, written.key());
        assertEquals(value, written.value());
        assertEquals(Optional.of(ours), GroupRecordCodec.decode(key, value));
        var tombstone =
                GroupRecordCodec.encode(GroupRecordCodec.decode(key, null).orElseThrow(), 0);
        assertEquals(key, tombstone.key());
        assertNull(tombstone.value());
    }

    private static StreamsTask task(int partition) {
        return new StreamsTask("0", partition);
    }

    private static TaskIds held(Integer... partitions) {
        return new TaskIds().setSubtopologyId("0").setPartitions(List.of(partitions));
    }

    private static List<StreamsGroupTargetAssignmentMemberValue.TaskIds> target(Integer... partitions) {
        return List.of(new StreamsGroupTargetAssignmentMemberValue.TaskIds()
                .setSubtopologyId("0")
                .setPartitions(List.of(partitions)));
    }
}
