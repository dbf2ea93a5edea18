package io.millrace.broker.group.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.AssignmentProtocol;
import io.millrace.coordinator.group.state.ConsumerGroupMember.ClassicMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupMember.CurrentAssignment;
import io.millrace.coordinator.group.state.ConsumerGroupMember.Metadata;
import io.millrace.coordinator.group.state.ConsumerGroupMember.ResolvedRegex;
import io.millrace.coordinator.group.state.ConsumerGroupMember.State;
import io.millrace.coordinator.group.state.ConsumerGroupRecord;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.CurrentMemberAssignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Epoch;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.GroupMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.MemberMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.PartitionMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.RegularExpression;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.RejoinRequested;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.TargetAssignmentMember;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.TargetAssignmentMetadata;
import io.millrace.coordinator.group.state.GroupCommand.Client;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.OwnedPartitions;
import io.millrace.model.Seeds;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue.ClassicProtocol;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupPartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupPartitionMetadataValue;
import org.apache.kafka.coordinator.group.modern.MemberState;
import org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroupMember;
import org.apache.kafka.coordinator.group.modern.consumer.ResolvedRegularExpression;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConsumerGroupRecordCodecTest {

    private static final Uuid ORDERS = new Uuid(11, -12);
    private static final Uuid BILLS = new Uuid(12, 13);
    private static final OwnedPartitions SOME =
            new OwnedPartitions(Map.of(ORDERS, Map.of(0, 3, 1, 4), BILLS, Map.of(7, 5)));
    private static final OwnedPartitions ONE = new OwnedPartitions(Map.of(BILLS, Map.of(2, 1)));

    private final GroupCoordinatorRecordSerde kafka = new GroupCoordinatorRecordSerde();

    @Test
    void epochsAreWrittenAsKafkaWritesThem() {
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupEpochRecord("g", 7, -99L),
                new GroupMetadata("g", new Epoch(7, -99L)));
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupEpochRecord("g", 7, 0),
                new GroupMetadata("g", new Epoch(7, 0)));
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupTargetAssignmentMetadataRecord(
                        "g", 8, 1_700_000_000_000L),
                new TargetAssignmentMetadata("g", new Assignment(8, 1_700_000_000_000L)));
    }

    @Test
    void membersAreWrittenAsKafkaWritesThem() {
        var plain = new Metadata(null, null, new Client("app", "/10.0.0.1"), 30_000, Set.of(), "o.*", null, null);
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupMemberSubscriptionRecord(
                        "g", member(plain).build()),
                new MemberMetadata("g", "m", plain));
        var protocols = List.of(
                new AssignmentProtocol("range", OpaqueBytes.of(new byte[] {1, 2})),
                new AssignmentProtocol("sticky", OpaqueBytes.of(new byte[200])));
        var full = new Metadata(
                "inst",
                "rack \u00e4",
                new Client("", ""),
                30_000,
                new TreeSet<>(Set.of("orders", "bills")),
                "",
                "uniform",
                new ClassicMetadata(45_000, protocols));
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupMemberSubscriptionRecord(
                        "g", member(full).build()),
                new MemberMetadata("g", "m", full));
    }

    private static ConsumerGroupMember.Builder member(Metadata profile) {
        var builder = new ConsumerGroupMember.Builder("m")
                .setInstanceId(profile.instanceId())
                .setRackId(profile.rack())
                .setClientId(profile.client().id())
                .setClientHost(profile.client().host())
                .setRebalanceTimeoutMs(profile.rebalanceTimeoutMs())
                .setSubscribedTopicNames(List.copyOf(profile.topics()))
                .setSubscribedTopicRegex(profile.regex())
                .setServerAssignorName(profile.assignor());
        if (profile.classic() != null) {
            builder.setClassicMemberMetadata(new ClassicMemberMetadata()
                    .setSessionTimeoutMs(profile.classic().sessionTimeoutMs())
                    .setSupportedProtocols(profile.classic().protocols().stream()
                            .map(one -> new ClassicProtocol()
                                    .setName(one.name())
                                    .setMetadata(one.metadata().bytes()))
                            .toList()));
        }
        return builder;
    }

    @Test
    void assignmentsAreWrittenAsKafkaWritesThem() {
        var target = new PartitionSet(Map.of(ORDERS, Set.of(2, 1, 300), BILLS, Set.of(0)));
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupTargetAssignmentRecord("g", "m", target.byTopic()),
                new TargetAssignmentMember("g", "m", target));
        for (var state : State.values()) {
            var theirs = new ConsumerGroupMember.Builder("m")
                    .setMemberEpoch(5)
                    .setPreviousMemberEpoch(4)
                    .setState(MemberState.fromValue((byte) state.number()))
                    .setAssignedPartitions(new TreeMap<>(SOME.epochs()))
                    .setPartitionsPendingRevocation(ONE.epochs())
                    .build();
            assertSame(
                    GroupCoordinatorRecordHelpers.newConsumerGroupCurrentAssignmentRecord("g", theirs),
                    new CurrentMemberAssignment("g", "m", new CurrentAssignment(5, 4, state, SOME, ONE)));
        }
    }

    @Test
    void regularExpressionsAreWrittenAsKafkaWritesThem() {
        var topics = Set.of("orders", "offers");
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupRegularExpressionRecord(
                        "g", "o.*", new ResolvedRegularExpression(topics, 12, 34)),
                new RegularExpression("g", "o.*", new ResolvedRegex(topics, 12, 34)));
    }

    @Test
    void deletionsAreTombstones() {
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupEpochTombstoneRecord("g"), new GroupMetadata("g", null));
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupSubscriptionMetadataTombstoneRecord("g"),
                new PartitionMetadata("g", false));
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupMemberSubscriptionTombstoneRecord("g", "m"),
                new MemberMetadata("g", "m", null));
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupTargetAssignmentMetadataTombstoneRecord("g"),
                new TargetAssignmentMetadata("g", null));
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupTargetAssignmentTombstoneRecord("g", "m"),
                new TargetAssignmentMember("g", "m", null));
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupCurrentAssignmentTombstoneRecord("g", "m"),
                new CurrentMemberAssignment("g", "m", null));
        assertSame(
                GroupCoordinatorRecordHelpers.newConsumerGroupRegularExpressionTombstone("g", "o.*"),
                new RegularExpression("g", "o.*", null));
    }

    @Test
    void recordsOfOlderReleasesAreRead() {
        var key = new ConsumerGroupPartitionMetadataKey().setGroupId("g");
        var value = new ConsumerGroupPartitionMetadataValue()
                .setTopics(List.of(new ConsumerGroupPartitionMetadataValue.TopicMetadata()
                        .setTopicId(ORDERS)
                        .setTopicName("orders")
                        .setNumPartitions(3)));
        assertEquals(Optional.of(new PartitionMetadata("g", true)), read(record(key, value)));

        var progress = new ConsumerGroupCurrentMemberAssignmentValue()
                .setMemberEpoch(5)
                .setPreviousMemberEpoch(4)
                .setState((byte) 0)
                .setAssignedPartitions(List.of(new ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions()
                        .setTopicId(ORDERS)
                        .setPartitions(List.of(1, 2))));
        var expected = new CurrentAssignment(
                5, 4, State.STABLE, new OwnedPartitions(Map.of(ORDERS, Map.of(1, 5, 2, 5))), OwnedPartitions.EMPTY);
        assertEquals(
                Optional.of(new CurrentMemberAssignment("g", "m", expected)),
                read(record(
                        new ConsumerGroupCurrentMemberAssignmentKey()
                                .setGroupId("g")
                                .setMemberId("m"),
                        progress)));
    }

    @Test
    void anyBytesAreDecodedOrRejected() {
        long seed = Seeds.any();
        var random = new Random(seed);
        var good = List.of(
                new CurrentMemberAssignment("g", "m", new CurrentAssignment(5, 4, State.REVOKING, SOME, ONE)),
                new TargetAssignmentMember("g", "m", SOME.partitions()),
                new RegularExpression("g", "o.*", new ResolvedRegex(Set.of("orders"), 1, 2)),
                new MemberMetadata(
                        "g",
                        "m",
                        new Metadata(
                                "i",
                                null,
                                new Client("a", "b"),
                                1,
                                Set.of("orders"),
                                "",
                                null,
                                new ClassicMetadata(
                                        9, List.of(new AssignmentProtocol("range", OpaqueBytes.of(new byte[9])))))));
        for (int i = 0; i < 50_000; i++) {
            var record = GroupRecordCodec.encode(good.get(random.nextInt(good.size())), 0);
            var bytes = bytes(record.value());
            for (int j = random.nextInt(4); j > 0; j--)
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            int length = random.nextInt(5) == 0 ? random.nextInt(bytes.length) : bytes.length;
            try {
                GroupRecordCodec.decode(record.key(), ByteBuffer.wrap(bytes, 0, length));
            } catch (IllegalArgumentException e) {
                // The declared error.
                assertEquals(IllegalArgumentException.class, e.getClass(), "seed " + seed);
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ", round " + i, e);
            }
        }
        assertThrows(
                IllegalArgumentException.class, () -> GroupRecordCodec.encode(new RejoinRequested("g", "m", true), 0));
    }

    private static CoordinatorRecord record(
            org.apache.kafka.common.protocol.ApiMessage key, org.apache.kafka.common.protocol.ApiMessage value) {
        return CoordinatorRecord.record(key, new ApiMessageAndVersion(value, (short) 0));
    }

    private Optional<?> read(CoordinatorRecord record) {
        return GroupRecordCodec.decode(
                ByteBuffer.wrap(kafka.serializeKey(record)), ByteBuffer.wrap(kafka.serializeValue(record)));
    }

    /// Both codecs write the same key, Kafka's reads our value, and ours reads both. The values' bytes may differ:
    /// the order of topics is not defined.
    private void assertSame(CoordinatorRecord theirs, ConsumerGroupRecord ours) {
        var written = GroupRecordCodec.encode(ours, 99);
        assertEquals(99, written.timestampMs());
        assertArrayEquals(kafka.serializeKey(theirs), bytes(written.key()));
        assertEquals(
                ours, GroupRecordCodec.decode(written.key(), written.value()).orElseThrow());
        byte[] value = kafka.serializeValue(theirs);
        if (value == null) {
            assertNull(written.value());
            return;
        }
        var key = written.key();
        assertEquals(ours, GroupRecordCodec.decode(key, ByteBuffer.wrap(value)).orElseThrow());
        byte[] ourValue = bytes(written.value());
        assertEquals(value.length, ourValue.length);
        var back = kafka.deserialize(ByteBuffer.wrap(bytes(written.key())), ByteBuffer.wrap(ourValue));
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
