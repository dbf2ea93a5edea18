package io.millrace.broker.group.codec;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.ConsumerGroupRecord;
import io.millrace.coordinator.group.state.GroupCommand.Client;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupRecord.GroupDeleted;
import io.millrace.coordinator.group.state.GroupRecord.GroupStored;
import io.millrace.coordinator.group.state.GroupRecord.OffsetCommitted;
import io.millrace.coordinator.group.state.GroupRecord.OffsetDeleted;
import io.millrace.coordinator.group.state.GroupRecord.OffsetPending;
import io.millrace.coordinator.group.state.GroupRecord.StoredMember;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.ShareGroupRecord;
import io.millrace.coordinator.group.state.StreamsGroupRecord;
import io.millrace.model.DeletedUnread;
import io.millrace.model.EmptyRange;
import io.millrace.model.record.LogRecord;
import io.millrace.model.statemachine.Ephemeral;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import io.millrace.wire.DeletedUnreadField;
import io.millrace.wire.EmptyRangeField;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the records of `__consumer_offsets`, byte for byte as Kafka writes them, but for the
/// [DeletedUnreadField] and the [EmptyRangeField].
///
/// A key starts with its type: 0 and 1 for a committed offset, 2 for a classic group, others as listed in
/// [ConsumerGroupRecordCodec], [ShareGroupRecordCodec] and [StreamsGroupRecordCodec]. A value starts with its
/// version: this codec writes those that Kafka 4.4 writes, and reads all versions. A record without value is
/// a tombstone. An offset committed in a transaction has the same record, in a transactional batch. Records of
/// other types are skipped.
public final class GroupRecordCodec {

    private static final int OFFSET_KEY_V0 = 0;
    private static final int OFFSET_KEY = 1;
    private static final int GROUP_KEY = 2;

    private static final int OFFSET_VALUE_VERSION = 4;

    /// The only version with an expiration time. It has no leader epoch.
    private static final int OFFSET_VALUE_VERSION_WITH_EXPIRATION = 1;

    private static final int GROUP_VALUE_VERSION = 3;
    private static final int MAX_VALUE_VERSION = 4;
    private static final int TOPIC_ID_TAG = 0;

    private GroupRecordCodec() {}

    /// @param record      not an [Ephemeral] one, which is never written
    /// @param timestampMs the record's timestamp in the log
    public static LogRecord encode(GroupRecord record, long timestampMs) {
        return switch (record) {
            case OffsetCommitted committed ->
                LogRecord.of(
                        timestampMs,
                        offsetKey(committed.group(), committed.topic(), committed.partition()),
                        offsetValue(committed.offset()));
            case OffsetPending(var committed, var _) -> encode(committed, timestampMs);
            case OffsetDeleted deleted ->
                LogRecord.of(timestampMs, offsetKey(deleted.group(), deleted.topic(), deleted.partition()), null);
            case GroupStored stored -> LogRecord.of(timestampMs, groupKey(stored.group()), groupValue(stored));
            case GroupDeleted deleted -> LogRecord.of(timestampMs, groupKey(deleted.group()), null);
            case ConsumerGroupRecord consumerGroupRecord ->
                ConsumerGroupRecordCodec.encode(consumerGroupRecord, timestampMs);
            case ShareGroupRecord shareGroupRecord -> ShareGroupRecordCodec.encode(shareGroupRecord, timestampMs);
            case StreamsGroupRecord streamsRecord -> StreamsGroupRecordCodec.encode(streamsRecord, timestampMs);
            case Ephemeral _ ->
                throw new IllegalArgumentException("this record is never written to the log: " + record);
        };
    }

    /// Returns the record, or empty if its type is skipped.
    ///
    /// @throws IllegalArgumentException if the bytes are malformed
    public static Optional<GroupRecord> decode(@Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        if (key == null) throw new IllegalArgumentException("a record of __consumer_offsets has no key");
        var in = new KafkaFieldReader(key);
        int type = in.int16();
        return switch (type) {
            case OFFSET_KEY_V0, OFFSET_KEY -> Optional.of(offset(in, value));
            case GROUP_KEY -> Optional.of(group(in.string(false), value));
            default ->
                ConsumerGroupRecordCodec.decode(type, in, value)
                        .or(() -> ShareGroupRecordCodec.decode(type, in, value))
                        .or(() -> StreamsGroupRecordCodec.decode(type, in, value));
        };
    }

    private static ByteBuffer offsetKey(String group, String topic, int partition) {
        return new KafkaFieldWriter()
                .int16(OFFSET_KEY)
                .string(group)
                .string(topic)
                .int32(partition)
                .toBuffer();
    }

    private static ByteBuffer groupKey(String group) {
        return new KafkaFieldWriter().int16(GROUP_KEY).string(group).toBuffer();
    }

    private static ByteBuffer offsetValue(CommittedOffset offset) {
        if (offset.expireTimeMs() >= 0) {
            return new KafkaFieldWriter()
                    .int16(OFFSET_VALUE_VERSION_WITH_EXPIRATION)
                    .int64(offset.offset())
                    .string(offset.metadata())
                    .int64(offset.commitTimeMs())
                    .int64(offset.expireTimeMs())
                    .toBuffer();
        }
        var out = new KafkaFieldWriter()
                .int16(OFFSET_VALUE_VERSION)
                .int64(offset.offset())
                .int32(offset.leaderEpoch())
                .compactString(offset.metadata())
                .int64(offset.commitTimeMs());
        var id = offset.topicId();
        boolean hasId = !id.equals(Uuid.ZERO_UUID);
        boolean hasDeleted = !offset.deleted().equals(DeletedUnread.NONE);
        boolean hasEmpty = !offset.empty().equals(EmptyRange.NONE);
        out.varint((hasId ? 1 : 0) + (hasDeleted ? 1 : 0) + (hasEmpty ? 1 : 0));
        if (hasId) out.varint(TOPIC_ID_TAG).varint(2 * Long.BYTES).uuid(id);
        if (hasDeleted) out.tag(PrivateTag.DELETED_UNREAD.number(), DeletedUnreadField.toBytes(offset.deleted()));
        if (hasEmpty) out.tag(PrivateTag.EMPTY_RANGE.number(), EmptyRangeField.toBytes(offset.empty()));
        return out.toBuffer();
    }

    private static GroupRecord offset(KafkaFieldReader key, @Nullable ByteBuffer value) {
        var group = key.string(false);
        var topic = key.string(false);
        int partition = key.int32();
        if (value == null) return new OffsetDeleted(group, topic, partition);
        return new OffsetCommitted(group, topic, partition, offset(value));
    }

    private static CommittedOffset offset(ByteBuffer value) {
        var in = new KafkaFieldReader(value);
        int version = version(in);
        boolean compact = version >= 4;
        long offset = in.int64();
        int leaderEpoch = version >= 3 ? in.int32() : -1;
        var metadata = in.string(compact);
        long commitTimeMs = in.int64();
        long expireTimeMs = version == OFFSET_VALUE_VERSION_WITH_EXPIRATION ? in.int64() : -1;
        Map<Integer, ByteBuffer> tags = compact ? in.tags() : Map.of();
        var id = tags.get(TOPIC_ID_TAG);
        var topicId = id != null && id.remaining() == 2 * Long.BYTES ? new KafkaFieldReader(id).uuid() : Uuid.ZERO_UUID;
        return new CommittedOffset(offset, leaderEpoch, metadata, commitTimeMs, expireTimeMs, topicId)
                .with(DeletedUnreadField.read(tags))
                .with(EmptyRangeField.read(tags));
    }

    private static ByteBuffer groupValue(GroupStored stored) {
        var out = new KafkaFieldWriter()
                .int16(GROUP_VALUE_VERSION)
                .string(stored.protocolType())
                .int32(stored.generation())
                .string(stored.protocol())
                .string(stored.leader())
                .int64(stored.stateSinceMs())
                .int32(stored.members().size());
        for (var member : stored.members()) {
            out.string(member.id())
                    .string(member.instanceId())
                    .string(member.client().id())
                    .string(member.client().host())
                    .int32(member.rebalanceTimeoutMs())
                    .int32(member.sessionTimeoutMs())
                    .bytes(member.subscription().bytes())
                    .bytes(member.assignment().bytes());
        }
        return out.toBuffer();
    }

    private static GroupRecord group(String group, @Nullable ByteBuffer value) {
        if (value == null) return new GroupDeleted(group);
        var in = new KafkaFieldReader(value);
        int version = version(in);
        boolean compact = version >= 4;
        var protocolType = in.string(compact);
        int generation = in.int32();
        var protocol = in.stringOrNull(compact);
        var leader = in.stringOrNull(compact);
        long sinceMs = version >= 2 ? in.int64() : -1;
        int count = in.arrayLength(compact);
        var members = new ArrayList<StoredMember>(count);
        for (int i = 0; i < count; i++) members.add(member(in, version));
        return new GroupStored(group, protocolType, generation, protocol, leader, sinceMs, members);
    }

    private static StoredMember member(KafkaFieldReader in, int version) {
        boolean compact = version >= 4;
        var id = in.string(compact);
        var instanceId = version >= 3 ? in.stringOrNull(compact) : null;
        var client = new Client(in.string(compact), in.string(compact));
        int rebalanceTimeoutMs = version >= 1 ? in.int32() : -1;
        int sessionTimeoutMs = in.int32();
        var subscription = OpaqueBytes.of(in.bytes(compact));
        var assignment = OpaqueBytes.of(in.bytes(compact));
        if (compact) in.skipTags();
        int rebalanceMs = rebalanceTimeoutMs < 0 ? sessionTimeoutMs : rebalanceTimeoutMs;
        return new StoredMember(id, instanceId, client, rebalanceMs, sessionTimeoutMs, subscription, assignment);
    }

    private static int version(KafkaFieldReader in) {
        int version = in.int16();
        if (version < 0 || version > MAX_VALUE_VERSION) {
            throw new IllegalArgumentException("unsupported version of a record's value: " + version);
        }
        return version;
    }
}
