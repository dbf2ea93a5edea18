package io.millrace.broker.group.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Epoch;
import io.millrace.coordinator.group.state.GroupCommand.Client;
import io.millrace.coordinator.group.state.ShareGroupMember.CurrentAssignment;
import io.millrace.coordinator.group.state.ShareGroupMember.Metadata;
import io.millrace.coordinator.group.state.ShareGroupRecord;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupCurrentMemberAssignment;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupMemberMetadata;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupMetadata;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupStatePartitionMetadata;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupTargetAssignmentMember;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupTargetAssignmentMetadata;
import io.millrace.coordinator.group.state.StatePartitions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.modern.MemberState;
import org.apache.kafka.coordinator.group.modern.share.ShareGroup.InitMapValue;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Compares our records of share groups with Kafka's.
class ShareGroupRecordCodecTest {

    private static final Uuid ORDERS = new Uuid(11, -12);
    private static final Uuid BILLS = new Uuid(12, 13);
    private static final PartitionSet SOME = new PartitionSet(Map.of(ORDERS, Set.of(2, 1, 300), BILLS, Set.of(0)));

    private final GroupCoordinatorRecordSerde kafka = new GroupCoordinatorRecordSerde();

    @Test
    void groupsAreWrittenAsKafkaWritesThem() {
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupEpochRecord("g", 7, -99L),
                new ShareGroupMetadata("g", new Epoch(7, -99L)));
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupTargetAssignmentMetadataRecord("g", 8, 1_700_000_000_000L),
                new ShareGroupTargetAssignmentMetadata("g", new Assignment(8, 1_700_000_000_000L)));
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupTargetAssignmentRecord(
                        "g", "m", new TreeMap<>(SOME.byTopic())),
                new ShareGroupTargetAssignmentMember("g", "m", SOME));
    }

    @Test
    void membersAreWrittenAsKafkaWritesThem() {
        var member = new ShareGroupMember.Builder("m")
                .setRackId("north")
                .setClientId("app")
                .setClientHost("/10.0.0.1")
                .setSubscribedTopicNames(List.of("bills", "orders"))
                .setMemberEpoch(5)
                .setPreviousMemberEpoch(4)
                .setState(MemberState.STABLE)
                .setAssignedPartitions(new TreeMap<>(SOME.byTopic()))
                .build();
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupMemberSubscriptionRecord("g", member),
                new ShareGroupMemberMetadata(
                        "g", "m", new Metadata("north", new Client("app", "/10.0.0.1"), Set.of("orders", "bills"))));
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupCurrentAssignmentRecord("g", member),
                new ShareGroupCurrentMemberAssignment("g", "m", new CurrentAssignment(5, 4, SOME)));
    }

    @Test
    void partitionsWithStateAreWrittenAsKafkaWritesThem() {
        var state = Map.of(
                ORDERS, new StatePartitions.Topic("orders", Set.of(0, 1), false),
                BILLS, new StatePartitions.Topic("bills", Set.of(7), true));
        var initialized = Map.of(
                ORDERS, new InitMapValue("orders", Set.of(0, 1), 1), BILLS, new InitMapValue("bills", Set.of(7), 1));
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupStatePartitionMetadataRecord(
                        "g", Map.of(), initialized, Map.of(BILLS, "bills")),
                new ShareGroupStatePartitionMetadata("g", new StatePartitions(state)));
    }

    /// Kafka lists partitions separately while their state is being created.
    @Test
    void partitionsWhoseStateIsBeingCreatedAreRead() {
        var theirs = GroupCoordinatorRecordHelpers.newShareGroupStatePartitionMetadataRecord(
                "g",
                Map.of(ORDERS, new InitMapValue("orders", Set.of(2), 1)),
                Map.of(ORDERS, new InitMapValue("orders", Set.of(0, 1), 1)),
                Map.of());
        var all = new StatePartitions(Map.of(ORDERS, new StatePartitions.Topic("orders", Set.of(0, 1, 2), false)));
        var read = GroupRecordCodec.decode(
                ByteBuffer.wrap(kafka.serializeKey(theirs)), ByteBuffer.wrap(kafka.serializeValue(theirs)));
        assertEquals(new ShareGroupStatePartitionMetadata("g", all), read.orElseThrow());
    }

    @Test
    void deletionsAreTombstones() {
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupEpochTombstoneRecord("g"),
                new ShareGroupMetadata("g", null));
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupTargetAssignmentMetadataTombstoneRecord("g"),
                new ShareGroupTargetAssignmentMetadata("g", null));
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupMemberSubscriptionTombstoneRecord("g", "m"),
                new ShareGroupMemberMetadata("g", "m", null));
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupTargetAssignmentTombstoneRecord("g", "m"),
                new ShareGroupTargetAssignmentMember("g", "m", null));
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupCurrentAssignmentTombstoneRecord("g", "m"),
                new ShareGroupCurrentMemberAssignment("g", "m", null));
        assertSame(
                GroupCoordinatorRecordHelpers.newShareGroupStatePartitionMetadataTombstoneRecord("g"),
                new ShareGroupStatePartitionMetadata("g", null));
    }

    /// Both codecs write the same key, and each reads the value of the other. The values' bytes may differ: the
    /// order of topics is not defined.
    private void assertSame(CoordinatorRecord theirs, ShareGroupRecord ours) {
        var written = GroupRecordCodec.encode(ours, 99);
        var key = written.key();
        assertArrayEquals(kafka.serializeKey(theirs), bytes(key));
        assertEquals(ours, GroupRecordCodec.decode(key, written.value()).orElseThrow());
        byte[] value = kafka.serializeValue(theirs);
        if (value == null) {
            assertNull(written.value());
            return;
        }
        assertEquals(ours, GroupRecordCodec.decode(key, ByteBuffer.wrap(value)).orElseThrow());
        byte[] ourValue = bytes(written.value());
        assertEquals(value.length, ourValue.length);
        var back = kafka.deserialize(ByteBuffer.wrap(bytes(key)), ByteBuffer.wrap(ourValue));
        assertEquals(
                ours,
                GroupRecordCodec.decode(key, ByteBuffer.wrap(kafka.serializeValue(back)))
                        .orElseThrow());
    }

    private static byte[] bytes(@Nullable ByteBuffer buffer) {
        if (buffer == null) throw new AssertionError("null");
        var bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
