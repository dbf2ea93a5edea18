package io.millrace.broker.group.codec;

import static io.millrace.broker.group.codec.GroupRecordFields.OPTIONAL_FIELD_TAG;
import static io.millrace.broker.group.codec.GroupRecordFields.finishValue;
import static io.millrace.broker.group.codec.GroupRecordFields.key;
import static io.millrace.broker.group.codec.GroupRecordFields.logRecord;
import static io.millrace.broker.group.codec.GroupRecordFields.newValue;
import static io.millrace.broker.group.codec.GroupRecordFields.readAssignment;
import static io.millrace.broker.group.codec.GroupRecordFields.readInts;
import static io.millrace.broker.group.codec.GroupRecordFields.readNames;
import static io.millrace.broker.group.codec.GroupRecordFields.readOptionalField;
import static io.millrace.broker.group.codec.GroupRecordFields.readPartitions;
import static io.millrace.broker.group.codec.GroupRecordFields.readValue;
import static io.millrace.broker.group.codec.GroupRecordFields.writeInts;
import static io.millrace.broker.group.codec.GroupRecordFields.writeNames;

import io.millrace.coordinator.group.state.AssignmentProtocol;
import io.millrace.coordinator.group.state.ConsumerGroupMember.ClassicMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupMember.CurrentAssignment;
import io.millrace.coordinator.group.state.ConsumerGroupMember.Metadata;
import io.millrace.coordinator.group.state.ConsumerGroupMember.ResolvedRegex;
import io.millrace.coordinator.group.state.ConsumerGroupMember.State;
import io.millrace.coordinator.group.state.ConsumerGroupRecord;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.CurrentMemberAssignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Epoch;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.GroupMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.MemberMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.PartitionMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.RegularExpression;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.TargetAssignmentMember;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.TargetAssignmentMetadata;
import io.millrace.coordinator.group.state.GroupCommand.Client;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.OwnedPartitions;
import io.millrace.model.record.LogRecord;
import io.millrace.model.statemachine.Ephemeral;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the records of new-protocol consumer groups (KIP-848) in `__consumer_offsets`, byte for
/// byte as Kafka writes them. All values have version 0 and use the flexible encoding (compact fields, tagged
/// fields).
final class ConsumerGroupRecordCodec {

    private static final int GROUP_METADATA = 3;
    private static final int PARTITION_METADATA = 4;
    private static final int MEMBER_METADATA = 5;
    private static final int TARGET_ASSIGNMENT_METADATA = 6;
    private static final int TARGET_ASSIGNMENT_MEMBER = 7;
    private static final int CURRENT_MEMBER_ASSIGNMENT = 8;
    private static final int REGULAR_EXPRESSION = 16;

    private ConsumerGroupRecordCodec() {}

    static LogRecord encode(ConsumerGroupRecord record, long timestampMs) {
        var group = record.group();
        return switch (record) {
            case GroupMetadata(var _, var epoch) ->
                logRecord(timestampMs, key(GROUP_METADATA, group), epoch, ConsumerGroupRecordCodec::value);
            case PartitionMetadata(var _, boolean exists) -> {
                if (exists) throw new IllegalArgumentException("only tombstones of this type are written: " + record);
                yield LogRecord.of(timestampMs, key(PARTITION_METADATA, group), null);
            }
            case MemberMetadata(var _, var member, var metadata) ->
                logRecord(timestampMs, key(MEMBER_METADATA, group, member), metadata, ConsumerGroupRecordCodec::value);
            case TargetAssignmentMetadata(var _, var assignment) ->
                logRecord(
                        timestampMs,
                        key(TARGET_ASSIGNMENT_METADATA, group),
                        assignment,
                        GroupRecordFields::assignmentValue);
            case TargetAssignmentMember(var _, var member, var target) ->
                logRecord(
                        timestampMs,
                        key(TARGET_ASSIGNMENT_MEMBER, group, member),
                        target,
                        GroupRecordFields::targetValue);
            case CurrentMemberAssignment(var _, var member, var current) ->
                logRecord(
                        timestampMs,
                        key(CURRENT_MEMBER_ASSIGNMENT, group, member),
                        current,
                        ConsumerGroupRecordCodec::value);
            case RegularExpression(var _, var regex, var resolved) ->
                logRecord(
                        timestampMs, key(REGULAR_EXPRESSION, group, regex), resolved, ConsumerGroupRecordCodec::value);
            case Ephemeral _ ->
                throw new IllegalArgumentException("this record is never written to the log: " + record);
        };
    }

    /// Returns the record, or empty if `type` is not a record type of consumer groups.
    ///
    /// @param key positioned after the type
    static Optional<GroupRecord> decode(int type, KafkaFieldReader key, @Nullable ByteBuffer value) {
        if ((type < GROUP_METADATA || type > CURRENT_MEMBER_ASSIGNMENT) && type != REGULAR_EXPRESSION)
            return Optional.empty();
        var group = key.string(false);
        var in = readValue(value);
        return Optional.of(
                switch (type) {
                    case GROUP_METADATA -> new GroupMetadata(group, in == null ? null : readEpoch(in));
                    case PARTITION_METADATA -> new PartitionMetadata(group, in != null);
                    case MEMBER_METADATA ->
                        new MemberMetadata(group, key.string(false), in == null ? null : readMemberMetadata(in));
                    case TARGET_ASSIGNMENT_METADATA ->
                        new TargetAssignmentMetadata(group, in == null ? null : readAssignment(in));
                    case TARGET_ASSIGNMENT_MEMBER ->
                        new TargetAssignmentMember(group, key.string(false), in == null ? null : readPartitions(in));
                    case CURRENT_MEMBER_ASSIGNMENT ->
                        new CurrentMemberAssignment(
                                group, key.string(false), in == null ? null : readCurrentAssignment(in));
                    default ->
                        new RegularExpression(group, key.string(false), in == null ? null : readResolvedRegex(in));
                });
    }

    private static ByteBuffer value(Epoch epoch) {
        return finishValue(newValue().int32(epoch.number()), epoch.topicsHash());
    }

    private static Epoch readEpoch(KafkaFieldReader in) {
        return new Epoch(in.int32(), readOptionalField(in));
    }

    private static ByteBuffer value(Metadata metadata) {
        var out = newValue()
                .compactString(metadata.instanceId())
                .compactString(metadata.rack())
                .compactString(metadata.client().id())
                .compactString(metadata.client().host());
        writeNames(out, metadata.topics())
                .compactString(metadata.regex())
                .int32(metadata.rebalanceTimeoutMs())
                .compactString(metadata.assignor());
        return out.varint(1)
                .tag(OPTIONAL_FIELD_TAG, classicMetadata(metadata.classic()))
                .toBuffer();
    }

    /// The first byte says whether the metadata of the classic protocol follows.
    private static KafkaFieldWriter classicMetadata(@Nullable ClassicMetadata classic) {
        if (classic == null) return new KafkaFieldWriter().int8(0);
        var out = new KafkaFieldWriter().int8(1).int32(classic.sessionTimeoutMs());
        out.arrayLength(classic.protocols().size());
        for (var protocol : classic.protocols()) {
            out.compactString(protocol.name())
                    .compactBytes(protocol.metadata().bytes())
                    .varint(0);
        }
        return out.varint(0);
    }

    private static Metadata readMemberMetadata(KafkaFieldReader in) {
        var instance = in.stringOrNull(true);
        var rack = in.stringOrNull(true);
        var client = new Client(in.string(true), in.string(true));
        var topics = readNames(in);
        var pattern = in.stringOrNull(true);
        int rebalanceMs = in.int32();
        var assignor = in.stringOrNull(true);
        var classic = classicMetadata(in.tag(OPTIONAL_FIELD_TAG));
        return new Metadata(
                instance, rack, client, rebalanceMs, topics, pattern == null ? "" : pattern, assignor, classic);
    }

    private static @Nullable ClassicMetadata classicMetadata(@Nullable KafkaFieldReader in) {
        if (in == null || in.int8() != 1) return null;
        int sessionMs = in.int32();
        int count = in.arrayLength(true);
        var protocols = new ArrayList<AssignmentProtocol>(count);
        for (int i = 0; i < count; i++) {
            protocols.add(new AssignmentProtocol(in.string(true), OpaqueBytes.of(in.bytes(true))));
            in.skipTags();
        }
        return protocols.isEmpty() ? null : new ClassicMetadata(sessionMs, protocols);
    }

    private static ByteBuffer value(CurrentAssignment current) {
        var out = newValue()
                .int32(current.epoch())
                .int32(current.previousEpoch())
                .int8(current.state().number());
        writeOwnedPartitions(out, current.assigned());
        writeOwnedPartitions(out, current.revoking());
        return out.varint(0).toBuffer();
    }

    private static void writeOwnedPartitions(KafkaFieldWriter out, OwnedPartitions owned) {
        out.arrayLength(owned.epochs().size());
        owned.epochs().forEach((topicId, epochs) -> {
            writeInts(out.uuid(topicId), epochs.keySet());
            out.varint(1).tag(OPTIONAL_FIELD_TAG, writeInts(new KafkaFieldWriter(), epochs.values()));
        });
    }

    private static CurrentAssignment readCurrentAssignment(KafkaFieldReader in) {
        int epoch = in.int32();
        int previous = in.int32();
        var state = State.of(in.int8());
        return new CurrentAssignment(
                epoch, previous, state, readOwnedPartitions(in, epoch), readOwnedPartitions(in, epoch));
    }

    /// Older Kafka releases write no assignment epochs. Then the member epoch is used for every partition.
    private static OwnedPartitions readOwnedPartitions(KafkaFieldReader in, int epoch) {
        var topics = new TreeMap<Uuid, Map<Integer, Integer>>();
        for (int left = in.arrayLength(true); left > 0; left--) {
            var partitions = topics.computeIfAbsent(in.uuid(), _ -> new TreeMap<>());
            int[] numbers = readInts(in);
            var tag = in.tag(OPTIONAL_FIELD_TAG);
            int[] epochs = tag == null ? new int[0] : readAssignmentEpochs(tag);
            for (int i = 0; i < numbers.length; i++) {
                partitions.put(numbers[i], epochs.length == numbers.length ? epochs[i] : Math.max(epoch, 0));
            }
        }
        return new OwnedPartitions(topics);
    }

    private static int[] readAssignmentEpochs(KafkaFieldReader in) {
        int count = in.varint() - 1;
        if (count <= 0) return new int[0];
        int[] epochs = new int[Math.min(count, in.remaining() / Integer.BYTES)];
        for (int i = 0; i < epochs.length; i++) epochs[i] = in.int32();
        return epochs;
    }

    private static ByteBuffer value(ResolvedRegex resolved) {
        return writeNames(newValue(), resolved.topics())
                .int64(resolved.version())
                .int64(resolved.timeMs())
                .varint(0)
                .toBuffer();
    }

    private static ResolvedRegex readResolvedRegex(KafkaFieldReader in) {
        return new ResolvedRegex(readNames(in), in.int64(), in.int64());
    }
}
