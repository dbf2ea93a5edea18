package io.millrace.broker.group.codec;

import static io.millrace.broker.group.codec.GroupRecordFields.key;
import static io.millrace.broker.group.codec.GroupRecordFields.logRecord;
import static io.millrace.broker.group.codec.GroupRecordFields.newValue;
import static io.millrace.broker.group.codec.GroupRecordFields.readAssignment;
import static io.millrace.broker.group.codec.GroupRecordFields.readInts;
import static io.millrace.broker.group.codec.GroupRecordFields.readNames;
import static io.millrace.broker.group.codec.GroupRecordFields.readPartitions;
import static io.millrace.broker.group.codec.GroupRecordFields.readValue;
import static io.millrace.broker.group.codec.GroupRecordFields.writeInts;
import static io.millrace.broker.group.codec.GroupRecordFields.writeNames;
import static io.millrace.broker.group.codec.GroupRecordFields.writePartitions;

import io.millrace.coordinator.group.state.ConsumerGroupRecord.Epoch;
import io.millrace.coordinator.group.state.GroupCommand.Client;
import io.millrace.coordinator.group.state.GroupRecord;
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
import io.millrace.model.record.LogRecord;
import io.millrace.request.coordinator.KafkaFieldReader;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the records of share groups (KIP-932) in `__consumer_offsets`, in Kafka's format.
final class ShareGroupRecordCodec {

    private static final int MEMBER_METADATA = 10;
    private static final int GROUP_METADATA = 11;
    private static final int TARGET_ASSIGNMENT_METADATA = 12;
    private static final int TARGET_ASSIGNMENT_MEMBER = 13;
    private static final int CURRENT_MEMBER_ASSIGNMENT = 14;
    private static final int STATE_PARTITION_METADATA = 15;

    /// Kafka's state of a member. Those of share groups are always stable, because they revoke nothing.
    private static final int STABLE = 0;

    private ShareGroupRecordCodec() {}

    static LogRecord encode(ShareGroupRecord record, long timestampMs) {
        var group = record.group();
        return switch (record) {
            case ShareGroupMetadata(var _, var epoch) ->
                logRecord(timestampMs, key(GROUP_METADATA, group), epoch, ShareGroupRecordCodec::value);
            case ShareGroupMemberMetadata(var _, var member, var metadata) ->
                logRecord(timestampMs, key(MEMBER_METADATA, group, member), metadata, ShareGroupRecordCodec::value);
            case ShareGroupTargetAssignmentMetadata(var _, var assignment) ->
                logRecord(
                        timestampMs,
                        key(TARGET_ASSIGNMENT_METADATA, group),
                        assignment,
                        GroupRecordFields::assignmentValue);
            case ShareGroupTargetAssignmentMember(var _, var member, var target) ->
                logRecord(
                        timestampMs,
                        key(TARGET_ASSIGNMENT_MEMBER, group, member),
                        target,
                        GroupRecordFields::targetValue);
            case ShareGroupCurrentMemberAssignment(var _, var member, var current) ->
                logRecord(
                        timestampMs,
                        key(CURRENT_MEMBER_ASSIGNMENT, group, member),
                        current,
                        ShareGroupRecordCodec::value);
            case ShareGroupStatePartitionMetadata(var _, var partitions) ->
                logRecord(timestampMs, key(STATE_PARTITION_METADATA, group), partitions, ShareGroupRecordCodec::value);
        };
    }

    /// Returns the record, or empty if `type` is not a record type of share groups.
    ///
    /// @param key positioned after the type
    static Optional<GroupRecord> decode(int type, KafkaFieldReader key, @Nullable ByteBuffer value) {
        if (type < MEMBER_METADATA || type > STATE_PARTITION_METADATA) return Optional.empty();
        var group = key.string(false);
        var in = readValue(value);
        return Optional.of(
                switch (type) {
                    case GROUP_METADATA ->
                        new ShareGroupMetadata(group, in == null ? null : new Epoch(in.int32(), in.int64()));
                    case MEMBER_METADATA ->
                        new ShareGroupMemberMetadata(group, key.string(false), in == null ? null : readMetadata(in));
                    case TARGET_ASSIGNMENT_METADATA ->
                        new ShareGroupTargetAssignmentMetadata(group, in == null ? null : readAssignment(in));
                    case TARGET_ASSIGNMENT_MEMBER ->
                        new ShareGroupTargetAssignmentMember(
                                group, key.string(false), in == null ? null : readPartitions(in));
                    case CURRENT_MEMBER_ASSIGNMENT ->
                        new ShareGroupCurrentMemberAssignment(
                                group, key.string(false), in == null ? null : readCurrentAssignment(in));
                    default -> new ShareGroupStatePartitionMetadata(group, in == null ? null : readStatePartitions(in));
                });
    }

    private static ByteBuffer value(Epoch epoch) {
        return newValue()
                .int32(epoch.number())
                .int64(epoch.topicsHash())
                .varint(0)
                .toBuffer();
    }

    private static ByteBuffer value(Metadata metadata) {
        var out = newValue()
                .compactString(metadata.rack())
                .compactString(metadata.client().id())
                .compactString(metadata.client().host());
        return writeNames(out, metadata.topics()).varint(0).toBuffer();
    }

    private static Metadata readMetadata(KafkaFieldReader in) {
        return new Metadata(in.stringOrNull(true), new Client(in.string(true), in.string(true)), readNames(in));
    }

    private static ByteBuffer value(CurrentAssignment current) {
        var out =
                newValue().int32(current.epoch()).int32(current.previousEpoch()).int8(STABLE);
        return writePartitions(out, current.partitions()).varint(0).toBuffer();
    }

    private static CurrentAssignment readCurrentAssignment(KafkaFieldReader in) {
        int epoch = in.int32();
        int previousEpoch = in.int32();
        in.skip(Byte.BYTES);
        return new CurrentAssignment(epoch, previousEpoch, readPartitions(in));
    }

    /// A topic whose state is being deleted is in two lists: the second one has no partitions.
    private static ByteBuffer value(StatePartitions partitions) {
        var out = newValue();
        out.arrayLength(0); // topics without state yet: here they get it with their first record
        out.arrayLength(partitions.topics().size());
        partitions
                .topics()
                .forEach((id, topic) -> writeInts(out.uuid(id).compactString(topic.name()), topic.partitions())
                        .varint(0));
        var deleting = new TreeMap<>(partitions.topics());
        deleting.values().removeIf(topic -> !topic.isDeleting());
        out.arrayLength(deleting.size());
        deleting.forEach((id, topic) -> out.uuid(id).compactString(topic.name()).varint(0));
        return out.varint(0).toBuffer();
    }

    private static StatePartitions readStatePartitions(KafkaFieldReader in) {
        var topics = new TreeMap<Uuid, StatePartitions.Topic>();
        addTopics(in, topics);
        addTopics(in, topics);
        for (int left = in.arrayLength(true); left > 0; left--) {
            var id = in.uuid();
            in.string(true);
            in.skipTags();
            topics.computeIfPresent(
                    id, (_, topic) -> new StatePartitions.Topic(topic.name(), topic.partitions(), true));
        }
        return new StatePartitions(topics);
    }

    private static void addTopics(KafkaFieldReader in, Map<Uuid, StatePartitions.Topic> topics) {
        for (int left = in.arrayLength(true); left > 0; left--) {
            var id = in.uuid();
            var name = in.string(true);
            var partitions = new TreeSet<Integer>();
            for (int number : readInts(in)) partitions.add(number);
            in.skipTags();
            var known = topics.get(id);
            if (known != null) partitions.addAll(known.partitions());
            topics.put(id, new StatePartitions.Topic(name, partitions, false));
        }
    }
}
